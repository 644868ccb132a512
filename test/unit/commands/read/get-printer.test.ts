import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { describe, test } from 'node:test';
import { RangeResponse } from '../../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { parseArguments } from '../../../../source/commands/parse.js';
import { getCommand } from '../../../../source/commands/read/get.js';
import { KeyPrinter } from '../../../../source/commands/read/get-printer.js';
import { GapTally } from '../../../../source/keyspace/history/log/gap-tally.js';
import { entry, field, stored } from '../../../support/kubernetes/wire-writer.js';
import { readBuffered } from '../../../support/read-buffered.js';

const pair = (key: string, value: string | Uint8Array): KeyValue => ({
  ...KeyValue.create(),
  key: Buffer.from(key),
  value: Buffer.from(value),
  modRevision: 7,
});

const settings = pair(
  '/registry/configmaps/shop/app',
  stored('v1', 'ConfigMap', field(1, field(1, 'app')), entry(2, 'mode', 'on')),
);
const settingsYaml = 'apiVersion: v1\ndata:\n  mode: "on"\nkind: ConfigMap\nmetadata:\n  name: app\n';
const secret = pair('/registry/secrets/shop/db', stored('v1', 'Secret', entry(2, 'password', 'hunter2')));
const widget = pair(
  '/registry/acme.io/widgets/shop/w',
  '{"apiVersion":"acme.io/v1","kind":"Widget","metadata":{"managedFields":[{"manager":"m"}],"name":"w"}}',
);

async function print(
  kvs: readonly KeyValue[],
  isTTY: boolean,
  ...argv: string[]
): Promise<readonly [string, string]> {
  const { flags } = parseArguments(['k', ...argv], getCommand.flags);
  const stdout = Object.assign(new PassThrough({ encoding: 'latin1' }), { isTTY });
  const { signal } = new AbortController();
  const io = { stdin: new PassThrough(), stdout, stderr: new PassThrough(), env: {}, signal, now: () => 0 };
  const printer = new KeyPrinter({ flags, io }, { gaps: new GapTally(), readJsonFields: async () => ({}) });
  await printer.printPage(kvs);
  await printer.end({ ...RangeResponse.create(), count: kvs.length });
  return [String(readBuffered(stdout)), [...printer.remarks].join('\n')];
}

const hidden = /hunter2|aHVudGVyMg/;

describe('get', () => {
  test('prints objects as YAML on a terminal, without who wrote which field unless asked', async () => {
    const [text] = await print([settings, widget], true);
    const widgetYaml = 'apiVersion: acme.io/v1\nkind: Widget\nmetadata:\n  name: w\n';
    assert.equal(text, `${settings.key}\n${settingsYaml}\n${widget.key}\n${widgetYaml}`);
    assert.match((await print([widget], true, '--show-managed-fields'))[0], /manager: m/);
    assert.equal((await print([settings], true, '--print-value-only'))[0], settingsYaml);
  });

  test('writes bytes into a pipe, or YAML with -w yaml', async () => {
    const bytes = Buffer.from(settings.value).toString('latin1');
    assert.equal((await print([settings], false, '--print-value-only'))[0], `${bytes}\n`);
    assert.equal(
      (await print([settings, pair('/a', 'on\n'), pair('/b', '{"a":[1]}')], false, '-w', 'yaml'))[0],
      `# ${settings.key}\n${settingsYaml}---\n# /a\n|\n  on\n---\n# /b\na:\n- 1\n`,
    );
  });

  test('masks Secrets on a terminal unless asked not to, but not for a program', async () => {
    for (const argv of [
      [],
      ['--hex'],
      ['-w', 'json'],
      ['-w', 'table'],
      ['-w', 'yaml'],
      ['--print-value-only'],
    ]) {
      const [text, remark] = await print([secret], true, ...argv);
      assert.doesNotMatch(text, hidden, argv.join(' '));
      assert.ok(!text.includes(Buffer.from('hunter2').toString('hex')), argv.join(' '));
      assert.match(text, /masked/, argv.join(' '));
      if (argv[1] !== 'table') {
        assert.match(remark, /--show-secrets/, argv.join(' '));
      }
    }
    assert.doesNotMatch((await print([secret], false, '-w', 'yaml'))[0], hidden);
    assert.match((await print([secret], true, '--show-secrets'))[0], /password: aHVudGVyMg==/);
    assert.match((await print([secret], false))[0], hidden);
    assert.doesNotMatch((await print([pair('/registry/secrets/shop/x', 'hunter2')], true))[0], hidden);
  });

  test('names who encrypted a value, and what is wrong with a damaged one', async () => {
    const sealed = pair('/registry/secrets/shop/x', 'k8s:enc:aescbc:v1:key1:\x01\x02');
    assert.match((await print([sealed], true))[0], /\n# it is encrypted at rest with aescbc, key key1/);
    const [text, remark] = await print([pair('/registry/pods/a/b', 'k8s\0garbage')], true);
    assert.equal(text, '/registry/pods/a/b\nk8s\\x00garbage\n');
    assert.match(remark, /^\/registry\/pods\/a\/b: it begins as a Kubernetes object, but /);
  });
});

test('a person who pipes an object is told once how to decode it, and the pipe gets the stored bytes', async () => {
  for (const [isTTY, argv, notes] of [
    [true, [], 1],
    [false, [], 0],
    [true, ['--hex'], 0],
  ] as const) {
    const { flags } = parseArguments(['k', '--print-value-only', ...argv], getCommand.flags);
    const [stdout, stderr] = [new PassThrough(), Object.assign(new PassThrough(), { isTTY })];
    const io = {
      stdin: new PassThrough(),
      stdout,
      stderr,
      env: {},
      signal: new AbortController().signal,
      now: () => 0,
    };
    const printer = new KeyPrinter({ flags, io }, { gaps: new GapTally(), readJsonFields: async () => ({}) });
    await printer.printPage([settings]);
    await printer.printPage([settings]);
    assert.equal(String(readBuffered(stderr)).split('-w yaml').length - 1, notes);
    const line = `${Buffer.from(settings.value).toString(argv.length === 0 ? 'latin1' : 'hex')}\n`;
    assert.equal(readBuffered(stdout).toString('latin1'), line.repeat(2));
  }
});
