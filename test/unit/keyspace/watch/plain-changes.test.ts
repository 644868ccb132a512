import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { WatchResponse } from '../../../../proto/generated/etcdserverpb.js';
import { Event, Event_EventType, KeyValue } from '../../../../proto/generated/mvccpb.js';
import { JsonBytes } from '../../../../source/base/text/json-bytes.js';
import { eventLine } from '../../../../source/commands/watch/event-line.js';
import { formatChangeLines } from '../../../../source/keyspace/watch/change-json.js';
import type { LoggedChange } from '../../../../source/keyspace/watch/log-entry.js';
import { markReplayed, toLoggedChange } from '../../../../source/keyspace/watch/logged-change.js';
import { notePlainChanges } from '../../../../source/keyspace/watch/plain-changes.js';
import { formatPlainCreations } from '../../../../source/keyspace/watch/plain-creations.js';
import { field, stored } from '../../../support/kubernetes/wire-writer.js';
import { secretLines } from '../../../support/secret-lines.js';
import { type SeededRandom, seededRandom, testSeed } from '../../../support/seeded-random.js';

const pem = `-----BEGIN EC PRIVATE KEY-----\n${'MIIEQZJ'.repeat(9)}\n-----END EC PRIVATE KEY-----`;
const managed = '"metadata":{"name":"w","managedFields":[{"manager":"helm","time":"2026-01-01T00:00:00Z"}]}';

const ordinaryTexts = [
  '',
  'a',
  'on\n',
  '{"id":1}',
  '{"id":2,"名":"值\u202e\x7f"}',
  'a "b" \\ \x1b[2J \ufffd',
];
const specialTexts = [
  ...secretLines,
  ...['', 'x', 'xx'].map((offset) => Buffer.from(offset + pem).toString('base64')),
  '{"items":[{"kind" : "Secret","data":{"a":"UVpK"}}]}',
  '{"kind":"OAuthClient","secret":"QZJ"}',
  '{"apiVersion":"v1","kind":"Helm release"}',
  `{"apiVersion":"acme.io/v1","kind":"Widget",${managed}}`,
  `{"\\u0061piVersion":"acme.io/v1","kind":"Widget",${managed}}`,
  'k8s:enc:aescbc:v1:key1:0123456789abcdef',
];
const objects = ['Secret', 'Pod'].map((kind) => stored('v1', kind, field(1, field(1, 'web'))));
const keys = [
  '/app/a',
  '/app/"é"\\\x7f',
  'secrets/a',
  '/app/secrets/a',
  '/app/masterleases/a',
  '/registry/pods/shop/web',
  '/other/pods/shop/web',
  '/other/acme.io/widgets/w',
].map((key) => Buffer.from(key));

function createValue(random: SeededRandom, specialPercent: number): Buffer {
  if (!random.chance(specialPercent)) {
    return Buffer.from(random.pick(ordinaryTexts));
  }
  const text = random.pick(specialTexts);
  return random.pick([
    Buffer.from(text),
    Buffer.from(text),
    Buffer.from(`${'x'.repeat(300)}${text}`),
    Buffer.from(`ab\xff${text}`, 'latin1'),
    Buffer.from(text, 'utf16le'),
    gzipSync(text),
    random.pick(objects),
  ]);
}

function createEvent(random: SeededRandom, specialPercent: number): Event {
  const key = random.chance(10) ? Buffer.of(0xff, 0x22) : random.pick(keys);
  const createVersion = (version: number): KeyValue => ({
    key,
    value: createValue(random, specialPercent),
    createRevision: 5,
    modRevision: 4 + version,
    version,
    lease: random.pick([0n, 26n]),
  });
  const prevKv = random.chance(90) ? createVersion(1) : undefined;
  return random.pick([
    Event.create({ kv: createVersion(1) }),
    Event.create({ kv: createVersion(2), prevKv }),
    Event.create({ type: Event_EventType.DELETE, kv: KeyValue.create({ key, modRevision: 6 }), prevKv }),
  ]);
}

/** The values of most responses share one buffer. Decrypted values, for example, do not. */
function* listResponses(): Generator<readonly Event[]> {
  const random = seededRandom(testSeed());
  for (let round = 0; round < 1_000; round += 1) {
    const specialPercent = random.pick([0, 20, 100]);
    const events = Array.from({ length: 1 + random.below(5) }, () => createEvent(random, specialPercent));
    const copies = structuredClone(events);
    yield random.chance(80) ? WatchResponse.decode(WatchResponse.encode({ events })).events : copies;
  }
}

const toChanges = (events: readonly Event[]): readonly LoggedChange[] =>
  events.flatMap((event) => toLoggedChange(event, 0, Number.POSITIVE_INFINITY) ?? []);

const formatAll = (changes: readonly LoggedChange[]): readonly string[] => [
  formatChangeLines(changes, { showsSecrets: false, isDecoded: true }),
  ...changes.map((change) => eventLine(change, { isDecoded: true, withPrevious: true })),
];

test('the search of a response prints and masks the same as the check of each value', () => {
  const seen = new Set<boolean>();
  for (const events of listResponses()) {
    const changes = toChanges(events);
    notePlainChanges(changes);
    assert.deepEqual(formatAll(changes), formatAll(toChanges(events)));
    for (const { notes } of changes) {
      seen.add(notes.isPlain === true);
    }
  }
  assert.equal(seen.size, 2);
});

test('the fast path for new keys prints the same as the general path, or declines', () => {
  const json = new JsonBytes();
  const seen = new Set<boolean>();
  for (const all of listResponses()) {
    const creations = all.filter(({ kv }) => kv?.version === 1);
    for (const events of [all, creations, ...creations.map((event) => [event])]) {
      const lines = formatPlainCreations(events, 0, json);
      seen.add(lines === undefined);
      if (lines !== undefined) {
        const changes = toChanges(events).map((change) => markReplayed(change, undefined));
        assert.deepEqual(
          lines,
          Buffer.from(formatChangeLines(changes, { showsSecrets: false, isDecoded: true })),
        );
      }
    }
  }
  assert.equal(seen.size, 2);
});

const readBytes = (fields: Record<string, string>, name: string): Buffer =>
  name in fields ? Buffer.from(fields[name] ?? '') : Buffer.from(fields[`${name}Base64`] ?? '', 'base64');

test('each JSON line parses to the bytes of its event, and has no raw control character', () => {
  for (const events of listResponses()) {
    const lines = formatChangeLines(toChanges(events), { showsSecrets: true, isDecoded: true }).split('\n');
    assert.equal(lines.length, events.length + 1);
    for (const [index, { kv, prevKv }] of events.entries()) {
      assert.doesNotMatch(lines[index] ?? '', /\p{C}/u);
      const line = JSON.parse(lines[index] ?? '');
      for (const [fields, expected] of [
        [line.kv ?? line, kv],
        [line.previous, prevKv],
      ]) {
        assert.deepEqual(
          fields && [readBytes(fields, 'key'), readBytes(fields, 'value'), fields.modRevision],
          expected && [Buffer.from(expected.key), Buffer.from(expected.value), expected.modRevision],
        );
      }
    }
  }
});
