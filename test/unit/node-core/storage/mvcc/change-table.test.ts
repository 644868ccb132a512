import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RevisionKey } from '../../../../../node-core/formats/schema/revision-key.js';
import { ChangeTable } from '../../../../../node-core/storage/mvcc/change-table.js';
import { encodeKeyValue, encodeTombstone } from '../../../../../node-core/storage/mvcc/key-value-encoding.js';
import { type SeededRandom, seededRandom, testSeed } from '../../../../support/seeded-random.js';
import { listPackedKeys } from './packed-lines.js';

interface Change extends RevisionKey {
  readonly key: string;
  readonly lease: bigint;
  readonly version: number;
  readonly createRevision: number;
}

const seed = testSeed();
const beginnings = [
  '',
  '\0',
  '\0\0',
  'a',
  'a\0',
  'a\0\0\0',
  '/registry/pods/',
  '/registry/pods/kube-system/',
  '\xff',
];

/** Returns keys of which many are the beginning of others, and some end with zeros. */
function randomKey(random: SeededRandom): string {
  const rest = Array.from({ length: random.below(6) }, () => random.pick(['\0', '\x01', 'a', 'b', '\xff']));
  return random.pick(beginnings) + rest.join('');
}

/** Makes transactions of up to three changes, as a store would. */
function randomChanges(random: SeededRandom, count: number, keyOf: () => string): Change[] {
  const lives = new Map<string, Pick<Change, 'version' | 'createRevision'>>();
  return Array.from({ length: count }, (_, i) => {
    const [main, sub, key] = [2 + Math.floor(i / 3), i % 3, keyOf()];
    const life = lives.get(key);
    if (life !== undefined && random.chance(30)) {
      lives.delete(key);
      return { main, sub, key, tombstone: true, lease: 0n, version: 0, createRevision: 0 };
    }
    const next = { version: (life?.version ?? 0) + 1, createRevision: life?.createRevision ?? main };
    lives.set(key, next);
    return {
      main,
      sub,
      key,
      tombstone: false,
      lease: random.chance(20) ? random.pick([7n, -1n, 2n ** 63n - 1n]) : 0n,
      ...next,
    };
  });
}

/** Returns two tables that each got half of the changes from the other one, as those of two threads do. */
function fillTables(changes: readonly Change[]) {
  const [table, other] = [new ChangeTable(true), new ChangeTable(true)];
  for (const [i, change] of changes.entries()) {
    const key = Buffer.from(change.key, 'latin1');
    const fields = { ...change, key, modRevision: change.main, value: Buffer.from('a value') };
    const target = i < changes.length / 2 ? table : other;
    target.add(change, change.tombstone ? encodeTombstone(key) : encodeKeyValue(fields));
  }
  const firstHalf = structuredClone(table.contents);
  table.absorb(structuredClone(other.contents));
  other.absorb(firstHalf);
  return { table, other };
}

function expectedLines(changes: readonly Change[]): string[] {
  const byKey = Map.groupBy(changes, ({ key }) => Buffer.from(key, 'latin1').toString('hex'));
  return [...byKey.keys()].sort().map((key) => {
    const own = byKey.get(key) ?? [];
    const history = own.map(({ main, sub, tombstone }) => `${main}.${sub}${tombstone ? 't' : ''}`);
    const newest = own.at(-1);
    return `${key} ${history.join(' ')} version ${newest?.version} lease ${newest?.lease}`;
  });
}

for (const [what, keyOf] of [
  ['keys of any bytes', randomKey],
  ['keys that are long and much alike', (random) => `${'/registry/'.repeat(30)}${random.below(900)}`],
  [
    'keys of which a few begin differently',
    (random) => `${'/registry/'.slice(0, random.below(3_000))}${random.below(900)}`,
  ],
  ['one key', () => 'the only one'],
  ['keys of half a megabyte', (random) => 'x'.repeat(500_000 + random.below(3))],
  ['keys of two megabytes', (random) => 'x'.repeat(2_000_000 + random.below(3))],
] as const satisfies readonly (readonly [string, (random: SeededRandom) => string])[]) {
  test(`changes in any order come out by key and revision: ${what} (TEST_SEED=${seed})`, () => {
    const random = seededRandom(seed);
    for (const count of what.includes('megabyte') ? [20] : [0, 1, 12, 50, 3_000]) {
      const changes = randomChanges(random, count, () => keyOf(random));
      const shuffled = changes
        .map((change) => ({ change, at: random.below(1_000_000) }))
        .sort((one, other) => one.at - other.at)
        .map(({ change }) => change);
      const { table, other } = fillTables(shuffled);
      const expected = expectedLines(changes);
      assert.deepEqual(listPackedKeys(table.pack()), expected);
      assert.deepEqual([table.pack('lower'), other.pack('upper')].flatMap(listPackedKeys), expected);
    }
  });
}
