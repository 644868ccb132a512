import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { openDatabase } from '../../../../../node-core/formats/bbolt/reader.js';
import { Event, KeyValue } from '../../../../../proto/generated/mvccpb.js';
import { createPrivateFile } from '../../../../../source/etcd/files/private-file.js';
import { listChains } from '../../../../../source/etcd/snapshots/gardener/list-chains.js';
import { mergeChain } from '../../../../../source/etcd/snapshots/gardener/merge-chain.js';
import { compareParts, parsePartName } from '../../../../../source/etcd/snapshots/gardener/part-name.js';
import type { BackupPart } from '../../../../../source/etcd/snapshots/gardener/stores.js';
import { openSnapshotFile } from '../../../../../source/etcd/snapshots/snapshot-file.js';
import { encodeDelta, nameOfPart } from '../../../../support/etcd/gardener.js';
import { fileOf, sampleDatabase, withHash } from '../../../../support/etcd/snapshots.js';
import { scaleRounds } from '../../../../support/rounds.js';
import { seededRandom, testSeed } from '../../../../support/seeded-random.js';

const fullRevision = 701;
const seed = testSeed();
const listRevisions = (first: number, last: number) =>
  Array.from({ length: last - first + 1 }, (_, index) => first + index);

/** Each revision creates one to three keys. */
const listEvents = (first: number, last: number): Event[] =>
  listRevisions(first, last).flatMap((modRevision) =>
    listRevisions(0, modRevision % 3).map((sub) => {
      const key = Buffer.from(`/${modRevision}/${sub}`);
      const kv = KeyValue.create({ key, value: key, modRevision, createRevision: modRevision, version: 1 });
      return Event.create({ kv });
    }),
  );

function createPart(name: string, data: Buffer): BackupPart {
  const named = parsePartName(name) ?? assert.fail(name);
  const read = () => Readable.from([data]);
  return { ...named, path: name, bytes: data.length, read, isExcluded: async () => false };
}

const full = createPart(nameOfPart('Full', 0, fullRevision, 1), Buffer.alloc(1));
const createDelta = (
  first: number,
  last: number,
  seconds: number,
  data = encodeDelta(listEvents(first, last)),
) => createPart(nameOfPart('Incr', first, last, seconds), data);

async function createMerger(t: TestContext) {
  const snapshot = await openSnapshotFile(
    await fileOf(t, withHash(await sampleDatabase(undefined, Buffer.alloc(1)))),
  );
  const target = await createPrivateFile('a copy');
  t.after(() => Promise.all([snapshot.close(), target.close()]));
  return async (deltas: readonly BackupPart[]) => {
    await target.truncate(0);
    const task = { signal: t.signal, onProgress: () => undefined };
    const merged = await mergeChain(snapshot, { full, deltas: deltas.toSorted(compareParts) }, target, task);
    const file = await openSnapshotFile(target.path);
    const values: string[] = [];
    const bucket = await (await openDatabase(file.database)).findBucket(Buffer.from('key'));
    for await (const batch of bucket?.entries() ?? []) {
      const added = batch
        .map(({ value }) => KeyValue.decode(value))
        .filter((kv) => kv.modRevision > fullRevision);
      values.push(...added.map(({ value }) => Buffer.from(value).toString()));
    }
    await file.close();
    return { ...merged, values };
  };
}

const listValues = (last: number) => listEvents(fullRevision + 1, last).map(({ kv }) => `${kv?.value}`);

test(`any deltas of one history merge up to the first revision that none has intact (TEST_SEED=${seed})`, async (t) => {
  const random = seededRandom(seed);
  const merge = await createMerger(t);
  for (let round = 0; round < scaleRounds(40); round += 1) {
    const deltas = listRevisions(1, 2 + random.below(8)).map((seconds) => {
      const first = fullRevision - 3 + random.below(16);
      const last = Math.max(fullRevision + 1, first + random.below(10));
      return createDelta(first, last, seconds, random.below(6) === 0 ? Buffer.alloc(0) : undefined);
    });
    let reached = fullRevision;
    const has = (delta: BackupPart) =>
      delta.bytes > 0 && delta.firstRevision <= reached + 1 && delta.lastRevision > reached;
    while (deltas.some(has)) {
      reached += 1;
    }
    const isWhole = deltas.every(({ lastRevision }) => lastRevision <= reached);
    const names = deltas.map(({ name, bytes }) => `${name}:${bytes}`).join(' ');
    const { revision, values, broken, last } = await merge(deltas);
    assert.deepEqual(
      [revision, values, broken === undefined],
      [reached, listValues(reached), isWhole],
      names,
    );
    const row = listChains([full, ...deltas])[0]?.row;
    assert.ok(row?.kind === 'chain');
    assert.deepEqual(
      [row.path, row.revision, row.reason === undefined],
      [last.path, reached, isWhole],
      names,
    );
  }
});

test(`deltas that disagree end the history at a delta that opens by itself (TEST_SEED=${seed})`, async (t) => {
  const random = seededRandom(seed);
  const merge = await createMerger(t);
  const sound = [createDelta(702, 706, 1), createDelta(707, 712, 2), createDelta(713, 720, 3)];
  for (let round = 0; round < scaleRounds(20); round += 1) {
    const first = 702 + random.below(19);
    const last = first + random.below(8);
    const differing = first + random.below(Math.min(last, 720) - first + 1);
    const events = listEvents(first, last);
    const at = events.findLastIndex(({ kv }) => kv?.modRevision === differing);
    const changed = (fields: Partial<KeyValue>) =>
      Event.create({ kv: KeyValue.create({ ...events[at]?.kv, ...fields }) });
    const other = random.pick([
      events.with(at, changed({ value: Buffer.from('other') })),
      events.with(at, changed({ lease: 7n })),
      events.toSpliced(at, 0, changed({ key: Buffer.from('/more') })),
    ]);
    const rival = createDelta(first, last, 4, encodeDelta(other));
    const deltas = [...sound, rival];
    const merged = await merge(deltas);
    assert.match(merged.broken ?? '', new RegExp(`disagree about revision ${differing}$`, 'u'), rival.name);
    assert.ok(merged.broken?.includes(rival.name));
    const named = await merge(deltas.filter((delta) => compareParts(delta, merged.last) <= 0));
    assert.deepEqual([named.broken, named.values], [undefined, merged.values], rival.name);
  }
});
