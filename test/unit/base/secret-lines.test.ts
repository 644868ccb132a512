import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { maskQuote, maskText } from '../../../source/base/credentials/mask-text.js';
import { FileLog } from '../../../source/base/debug/file-log.js';
import { explainDefect } from '../../../source/base/errors/explain-error.js';
import { comparePod } from '../../../source/host/last-run/compare-pod.js';
import { quoteLine } from '../../../source/host/logs/quote.js';
import { previewChange } from '../../../source/keyspace/watch/preview.js';
import { formatHunks } from '../../../source/triage/evidence/changes/diff-lines.js';
import { formatFact, quoteLog } from '../../../source/triage/evidence/facts.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { plantedPart } from '../../support/planted-credentials.js';
import { encodedKeyPart, harmlessLines, secretLines } from '../../support/secret-lines.js';

function previewPut(key: string, value: string): string {
  const head = Buffer.from(value);
  return previewChange({ key, head, size: head.length } as unknown as Parameters<typeof previewChange>[0]);
}

function compareArgument(argument: string): string {
  const pod = (command: readonly string[]) => ({ spec: { containers: [{ name: 'etcd', command }] } });
  const toYaml = (value: object) => JSON.parse(JSON.stringify(value), toMaps);
  return JSON.stringify(comparePod(toYaml(pod(['etcd', argument])), toYaml(pod(['etcd']))));
}

const toMaps = (_: string, value: unknown): unknown =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? new Map(Object.entries(value))
    : value;

/** Outputs that show a harmless line as it is. */
const outputs: Readonly<Record<string, (line: string) => string>> = {
  'a row': (line) => previewPut('/app/note', line),
  'a quoted log line': (message) => quoteLine({ message }),
  'the evidence of a finding': (line) => formatFact(quoteLog('etcd', line)),
  'a report': maskQuote,
  'an internal error': (line) => explainDefect(new TypeError(line)),
};

/** These also hide scripts and comments. */
const fileOutputs: typeof outputs = {
  'the diff of a file': (line) => formatHunks('', `${line}\n`).join('\n'),
  'the difference to a mirror pod': compareArgument,
};

function assertMasked(shown: string): void {
  assert.doesNotMatch(shown, plantedPart);
  assert.ok(!shown.includes(encodedKeyPart), shown);
}

for (const [name, show] of Object.entries({ ...outputs, ...fileOutputs })) {
  test(`${name} has no secret of the table, wherever it is cut`, () => {
    for (const line of secretLines) {
      assertMasked(show(line));
      for (let length = 130; length < 510; length += 9) {
        assertMasked(show(`${'. '.repeat(length / 2)}${line}`));
      }
    }
  });

  test(`${name} keeps the harmless lines of the table`, () => {
    for (const line of harmlessLines.filter((each) => name in outputs || each.startsWith('--'))) {
      assert.ok(show(line).includes(line.replace(/^--[\w-]+=/u, '')), `${line}\n${show(line)}`);
    }
  });
}

test('the debug log has no secret of the table', async (t) => {
  const log = new FileLog(path.join(await emptyFolder(t), 'debug.log'));
  for (const reason of secretLines) {
    log.event('dial', { reason });
  }
  assertMasked(readFileSync(log.path, 'utf8'));
});

test('the row of a change masks a value by the name of its key', () => {
  assert.equal(previewPut('/app/db/password', 'hunter2'), '••••');
  assert.equal(previewPut('/app/db/host', 'hunter2'), 'hunter2');
});

test('a message keeps the cause that follows a credential', () => {
  assert.equal(
    maskText('Get "http://a/healthz?token=abc&full=1": dial tcp 10.0.0.1:80: i/o timeout'),
    'Get "http://a/healthz?token=••••&full=1": dial tcp 10.0.0.1:80: i/o timeout',
  );
});

test('the URLs of a quote lose users, passwords and queries', () => {
  for (const [given = '', expected] of [
    ['http://root:pw@m1:2379 refused', 'http://m1:2379 refused'],
    ['http://root:p@/w@m1:2379', 'http://m1:2379'],
    ['m1=https://a:2380,m2=https://u:pw@b:2380', 'm1=https://a:2380,m2=https://b:2380'],
    ['https://a/path?id=abc, then', 'https://a/path?…, then'],
    ['mail ann@example.org', 'mail ann@example.org'],
  ]) {
    assert.equal(maskQuote(given), expected);
  }
});

test('no other module has its own list of the names of credentials', () => {
  const name = '(?:pass(?:w\\w*)?|secret|token|credential)';
  const list = new RegExp(`\\b${name}\\|(?:\\w+\\|)*${name}[|)/]`, 'iu');
  const files = globSync('source/**/*.{ts,tsx}').filter((file) => !file.includes('base/credentials/'));
  assert.ok(files.length > 1_000);
  assert.deepEqual(
    files.filter((file) => list.test(readFileSync(file, 'utf8'))),
    [],
  );
});
