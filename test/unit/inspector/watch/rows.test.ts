import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { rowText, rowWidth } from '../../../../source/base/text/rows.js';
import type { ChangeWords, LogEntry, LoggedChange } from '../../../../source/keyspace/watch/log-entry.js';
import { previewText } from '../../../../source/keyspace/watch/preview.js';
import { changeRow } from '../../../../source/keyspace/watch/rows/change-row.js';
import { markRow } from '../../../../source/keyspace/watch/rows/mark-row.js';
import { nameSpans } from '../../../../source/keyspace/watch/rows/name-spans.js';
import { change } from '../../../support/inspector/changes.js';

const atMs = new Date(2026, 10, 21, 10, 42, 5, 118).getTime();

function put(key: string, value: string | Uint8Array, revision = 29_253_467): LoggedChange {
  const head = typeof value === 'string' ? new Uint8Array(Buffer.from(value)) : value;
  return { ...change(key, revision), atMs, size: head.length, head };
}

const text = (entry: LogEntry, width: number): string =>
  rowText(entry.kind === 'change' ? changeRow(entry, width) : markRow(entry, width));

const say = (base: LoggedChange, words: ChangeWords): LoggedChange => ({
  ...base,
  notes: { masked: { words } },
});

describe('a line of the log', () => {
  const pod = put('/registry/pods/default/web-1', '{"kind":"Pod"}');
  const words = { parts: ['phase Pending→Running', 'ready 0/1→1/1'], writer: 'kubelet' };

  test('abbreviates a kind as kubectl does, if it has no room', () => {
    const name = { resource: 'replicasets', name: 'web-66f59b6cb' };
    assert.match(rowText(nameSpans(name, 20)), /^rs web-66f59b6cb/u);
    assert.match(rowText(nameSpans(name, 30)), /^replicasets web-66f59b6cb/u);
  });

  test('says what happened, and who did it', () => {
    assert.match(
      text(say(pod, words), 180),
      /^ 10:42:05\.118 ~ pods default\/web-1 +phase Pending→Running · ready 0\/1→1\/1 +by kubelet +14 B +29,253,467$/u,
    );
    assert.match(
      text(say(pod, words), 76),
      /^ 10:42:05 ~ pods default\/web-1 +phase Pending→Running … +by kubelet/u,
    );
    assert.match(text(say(pod, words), 36), /^ 10:42:05 ~ pods default\/web-1 +$/u);
  });

  test('has its columns at the same places in every row', () => {
    const changes = [pod, put(`/${'long'.repeat(30)}`, 'v'), { ...pod, isReplayed: true } as const];
    for (const width of [76, 96, 116, 136, 196]) {
      const lines = changes.map((each, at) =>
        text(say(each, { parts: ['node n1'], writer: 'w'.repeat(1 + 20 * at) }), width),
      );
      for (const word of ['~', 'node n1', 'by w']) {
        const places = new Set(lines.map((line) => line.indexOf(word)));
        assert.ok(places.size === 1 && !places.has(-1), lines.join('\n'));
      }
    }
  });

  test('keeps the reason of trouble, before routine words and the writer', () => {
    for (const [part, reason] of [
      ['status ContainerCreating→ErrImageNeverPull', 'ErrImageNeverPull'],
      ['status Init:0/1→Init:CreateContainerConfigError', 'Init:CreateContainerConfigError'],
      ['status CreateContainerConfigError', 'CreateContainerConfigError'],
      ['Available True→False (MinimumReplicasUnavailable)', 'MinimumReplicasUnavailable'],
    ] as const) {
      const parts = ['image registry.example/web:1.4', 'restarts 1→2', part];
      const failing = say(pod, { parts, ratings: [undefined, 'warning', 'critical'], writer: 'kubelet' });
      for (let width = 76; width < 200; width += 1) {
        assert.ok(text(failing, width).includes(reason), text(failing, width));
      }
    }
  });

  test('cuts a sentence at its end, also if it has an arrow', () => {
    const parts = ['same content, re-encrypted: aescbc key old → aesgcm key new'];
    assert.match(text(say(pod, { parts, writer: '' }), 116), /same content, re-encrypted/u);
  });

  test('keeps the tag of an image, the suffix of a pod and the last digits of a revision', () => {
    const long = put(
      '/registry/pods/production/storefront-567776b684-gw7f5',
      '{"kind":"Pod"}',
      12_000_345_678,
    );
    const rollout = say(long, { parts: ['image registry.example/shop/storefront:1.4.2→1.5.0'], writer: '' });
    assert.match(text(rollout, 76), /storefront…gw7f5 +image .*:1\.4\.2→1\.5\.0/u);
    for (const width of [116, 136, 196]) {
      assert.match(text(rollout, width), /345,678$/u);
    }
  });

  test('shows the beginning of the value where it cannot be said in words', () => {
    const line = text(put('/config/limits', '{\n  "rate": 200\n}'), 180);
    assert.match(line, /~ \/config\/limits +\{ "rate": 200 \} +17 B +29,253,467$/);
  });

  test('marks creation and deletion by a sign', () => {
    assert.match(text({ ...put('k', 'v'), type: 'created' }, 80), /^ 10:42:05 \+ k/);
    const deleted: LoggedChange = { ...put('k', ''), type: 'deleted', size: undefined };
    assert.match(text(deleted, 116), /− k +deleted +29,253,467$/);
  });

  test('fills its width exactly, whatever the key is', () => {
    const keys = [
      'k',
      'x'.repeat(300),
      `/registry/pods/${'n'.repeat(90)}/${'p'.repeat(90)}`,
      '\x1b[31m\xff',
      '鍵',
    ];
    for (const key of keys) {
      for (const width of [20, 36, 44, 54, 80, 116, 200]) {
        const plain = put(Buffer.from(key).toString('latin1'), 'v');
        for (const row of [plain, say(plain, words)].map((each) => changeRow(each, width))) {
          assert.equal(rowWidth(row), width, `${JSON.stringify(key)} at ${width}`);
          assert.doesNotMatch(rowText(row), /[\x00-\x1f\x7f-\x9f]/);
        }
      }
    }
  });

  test('draws what happened to the watch', () => {
    assert.equal(
      text(
        { kind: 'reconnected', atMs, revision: 29_253_440, endpoint: 'https://m3:2379', nothingLost: true },
        80,
      ),
      '┄┄ reconnected to m3:2379 at rev 29,253,440, nothing lost ┄┄',
    );
    assert.equal(
      text({ kind: 'hole', atMs, fromRevision: 1_000, toRevision: 2_000 }, 80),
      '┄┄ revs 1,000 to 2,000 are lost: compacted before they came ┄┄',
    );
    assert.doesNotMatch(text({ kind: 'cut', atMs, reason: 'no\x1b[2J' }, 80), /\x1b/);
  });
});

describe('the preview of a value', () => {
  const bytes = (value: string): Uint8Array => new Uint8Array(Buffer.from(value));

  test('is the text on one line', () => {
    assert.equal(previewText('k', bytes('a\n  b'), 5), 'a b');
  });

  test('is text also with the joiner of an emoji', () => {
    assert.equal(previewText('k', bytes('🧑\u200d💻'), 11), '🧑\\u{200d}💻');
  });

  test('hides Secrets', () => {
    assert.doesNotMatch(previewText('/registry/secrets/default/token', bytes('hunter2'), 7), /hunter/);
  });

  test('says what is not text', () => {
    assert.equal(previewText('k', Uint8Array.of(0, 1, 255), 3), 'binary');
    assert.equal(previewText('k', bytes(''), 0), 'empty');
    assert.equal(previewText('k', bytes('k8s:enc:aescbc:v1:key1:\x01'), 24), 'encrypted with aescbc key1');
    const pod = Buffer.concat([
      Buffer.from('k8s\0'),
      Buffer.from([10, 9, 10, 2]),
      Buffer.from('v1'),
      Buffer.from([18, 3]),
      Buffer.from('Pod'),
    ]);
    assert.equal(previewText('k', new Uint8Array(pod), 900), 'Pod v1');
  });

  test('names the kind of an object that is stored as JSON, and is its text where it has none', () => {
    const map = '{"kind":"ConfigMap","apiVersion":"v1","data":{"a":"b"}}';
    assert.equal(previewText('k', bytes(map), map.length), 'ConfigMap v1');
    assert.equal(previewText('k', bytes('{"kind":"x"}'), 12), '{"kind":"x"}');
  });

  test('is text still when its end cuts through a character', () => {
    const cut = bytes('größe').subarray(0, 3);
    assert.equal(previewText('k', cut, 7), 'gr');
  });
});
