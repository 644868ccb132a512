/** No text in these tests is escaped before it reaches its exit. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import stringWidth from 'string-width';
import { parse as parseYaml } from 'yaml';
import { span } from '../../../../source/base/text/rows.js';
import { keyText, safeText } from '../../../../source/base/text/safe-text.js';
import { TailScreen } from '../../../../source/commands/kube/watch/screen.js';
import { askLine } from '../../../../source/commands/shared/ask-line.js';
import { askPassword } from '../../../../source/commands/shared/ask-password.js';
import type { CommandIo } from '../../../../source/commands/shared/command.js';
import { writeHint } from '../../../../source/commands/shared/output/hint.js';
import { createPrinter } from '../../../../source/commands/shared/output/printer.js';
import { tableText } from '../../../../source/commands/shared/output/table.js';
import { write, writeExact } from '../../../../source/commands/shared/output/write.js';
import { ProgressLine } from '../../../../source/commands/shared/progress.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { kubectlJson } from '../../../../source/kubernetes/codec/print-json.js';
import { yamlText } from '../../../../source/kubernetes/codec/print-yaml.js';
import type { TailPicture } from '../../../../source/kubernetes/tail/tail-picture.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { nastyBytes, nastyTexts, unseenCharacter } from '../../../support/nasty-text.js';

/** Hidden text, a new window title, a carriage return, a one-byte CSI and a bidi override. */
const hostile = 'a\x1b[8m\x1b]2;b\x07\r\u009b\u202e';
const escaped = String.raw`a\x1b[8m\x1b]2;b\x07\r\u{9b}\u{202e}`;

/** Returns the bytes of stdout and stderr. Each question gets an empty answer. */
async function capture(isTTY: boolean, run: (io: CommandIo) => unknown): Promise<Buffer> {
  const chunks: Buffer[] = [];
  const output = Object.assign(new PassThrough(), { isTTY }).on('data', (chunk) => chunks.push(chunk));
  const stdin = new PassThrough().end('\n');
  await run({
    stdin,
    stdout: output,
    stderr: output,
    env: {},
    signal: new AbortController().signal,
    now: () => 0,
  });
  await new Promise((resolve) => output.on('end', resolve).end());
  return Buffer.concat(chunks);
}

const captureText = async (...args: Parameters<typeof capture>) => String(await capture(...args));

const printerOf = (io: CommandIo, format: string) =>
  createPrinter({ io, flags: new Map([['write-out', format]]) });

async function printList(io: CommandIo, format: string): Promise<void> {
  const table = { columns: [], row: (item: string) => [item] };
  const list = await printerOf(io, format).beginList({ name: 'all', json: String, text: String, table });
  await list.add([hostile]);
  await list.end({ tail: {}, text: hostile });
}

const result = { json: () => hostile, text: () => hostile, notes: () => hostile };

const exits: Readonly<Record<string, (io: CommandIo) => unknown>> = {
  'a warning': (io) => write(io.stderr, hostile),
  'a hint': (io) => writeHint(io, hostile),
  'a result': (io) => printerOf(io, 'simple').print(result),
  'a record': (io) => printerOf(io, 'simple').printRecords([result]),
  'a list': (io) => printList(io, 'simple'),
  'a table': (io) => printList(io, 'table'),
  'a question': (io) => askLine(hostile, 'declined', io),
  'a prompt for a password': (io) => askPassword('root', io, hostile),
  'an announcement': (io) => new ProgressLine(io).announce(hostile),
};

for (const [name, run] of Object.entries(exits)) {
  test(`${name} is escaped on a terminal and in a pipe`, async () => {
    for (const isTTY of [true, false]) {
      const text = await captureText(isTTY, run);
      assert.ok(text.includes(escaped), JSON.stringify(text));
      assert.doesNotMatch(text, /\x1b\[8m|[\x07\u009b\u202e]/u);
    }
  });
}

test('a progress line stays one line', async () => {
  const text = await captureText(true, (io) => new ProgressLine(io).show(`${hostile}\n`));
  assert.equal(text, `\r\x1b[K${escaped}\\n`);
});

test('the pod tail keeps its own colours, and shows the colours of a name as text', async () => {
  const lines = [{ row: [span('\x1b[31mweb\n', 'critical')] }];
  const picture = { layOut: () => ({ pinned: [], lines }) } as unknown as TailPicture;
  const subject = { subject: 'pods', namespace: undefined };
  const text = await captureText(true, (io) =>
    new TailScreen({} as EtcdClient, io, subject, undefined).show(picture),
  );
  assert.equal(text, '\x1b[31m\\x1b[31mweb\\n\x1b[0m\n');
  assert.equal(stripVTControlCharacters(text), '\\x1b[31mweb\\n\n');
});

test('a cell of a table adds no line, and moves no column', () => {
  const rows = [...nastyTexts(300), 'a\tb'].map((text) => [`a${text}`, '|']);
  const lines = tableText({ columns: [], rows }).trimEnd().split('\n');
  assert.equal(lines.length, rows.length);
  assert.doesNotMatch(lines.join(''), unseenCharacter);
  assert.equal(new Set(lines.map((line) => stringWidth(line))).size, 1);
});

test('exact bytes reach a pipe unchanged, and a terminal as escapes', async () => {
  for (const bytes of nastyBytes(200)) {
    const run = (io: CommandIo) => writeExact(io.stdout, bytes);
    assert.deepEqual(await capture(false, run), Buffer.from(bytes));
    const shown = new TextDecoder('utf-8', { fatal: true }).decode(await capture(true, run));
    assert.doesNotMatch(shown.replaceAll(/[\n\t]/gu, ''), unseenCharacter);
  }
});

test('random text leaves without control characters, and nothing is escaped twice', async () => {
  const pass = (text: string) => captureText(true, (io) => write(io.stdout, text));
  for (const text of nastyTexts(200)) {
    const shown = await pass(text);
    assert.doesNotMatch(shown.replaceAll('\n', ''), unseenCharacter);
    for (const before of [shown, safeText(text), keyText(Buffer.from(text))]) {
      assert.equal(await pass(before), before);
    }
  }
});

test('JSON and YAML keep their values', async () => {
  const marks = '\u0301'.repeat(5);
  const texts = [...nastyTexts(300), `a${marks}`, `a\nb${marks}\n`, 'a \u0301'].map((text) =>
    text.toWellFormed(),
  );
  assert.deepEqual(parseYaml(await captureText(false, (io) => write(io.stdout, yamlText(texts)))), texts);
  assert.deepEqual(JSON.parse(await captureText(false, (io) => write(io.stdout, kubectlJson(texts)))), texts);
  const printed = await captureText(true, (io) => printerOf(io, 'json').print({ json: () => texts }));
  assert.deepEqual(JSON.parse(printed), texts);
});

test('the linter refuses a new exit', async (t) => {
  const root = path.resolve(import.meta.dirname, '../../../..');
  const copy = await emptyFolder(t);
  for (const name of ['biome.json', 'scripts/nested-conditionals.jsonc']) {
    cpSync(path.join(root, name), path.join(copy, name));
  }
  for (const name of ['output-exits', 'host-kinds', 'simulated-ports']) {
    cpSync(path.join(root, `scripts/${name}.grit`), path.join(copy, `scripts/${name}.grit`));
  }
  const sources = [
    "process.stdout.write('a');",
    'export const { stderr } = process;',
    "export const options = { stdio: 'inherit' };",
    "export { Box, Text } from 'ink';",
  ];
  mkdirSync(path.join(copy, 'source'));
  for (const [index, source] of sources.entries()) {
    writeFileSync(path.join(copy, `source/${index}.ts`), source);
  }
  const flags = ['lint', '--vcs-enabled=false', '--reporter=github', 'source'];
  const { stdout } = spawnSync(path.join(root, 'node_modules/.bin/biome'), flags, {
    cwd: copy,
    encoding: 'utf8',
  });
  assert.equal(stdout.match(/opens an exit/gu)?.length, sources.length, stdout);
});
