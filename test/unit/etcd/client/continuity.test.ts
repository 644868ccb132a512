import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  DeleteRangeRequest,
  DeleteRangeResponse,
  type RangeRequest,
  RangeResponse,
  RequestOp,
  ResponseHeader,
  ResponseOp,
} from '../../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { findDiscontinuity } from '../../../../source/etcd/client/continuity/check.js';
import { SeenHistory } from '../../../../source/etcd/client/continuity/seen-history.js';
import { EtcdError, type EtcdErrorKind } from '../../../../source/etcd/client/errors.js';
import { type SeededRandom, seededRandom, testSeed } from '../../../support/seeded-random.js';

/** One change for each revision from 2 on. */
type History = readonly KeyValue[];

const refuse = (kind: EtcdErrorKind) => Promise.reject(new EtcdError(kind, kind, ''));
const findLiving = (history: History, key: Uint8Array | undefined) =>
  history
    .filter((kv) => kv.key[0] === key?.[0])
    .slice(-1)
    .find(({ version }) => version > 0);

function write(history: History, name: number, value?: string): History {
  const [key, modRevision] = [Uint8Array.of(name), history.length + 2];
  const { createRevision = modRevision, version = 0 } = findLiving(history, key) ?? {};
  const put = { createRevision, version: version + 1, value: Buffer.from(value ?? 'new') };
  return [
    ...history,
    KeyValue.create({ key, modRevision, ...((value !== undefined || version === 0) && put) }),
  ];
}

const extend = (history: History, random: SeededRandom, value: string): History =>
  Array.from({ length: random.below(12) }).reduce<History>(
    (all) => write(all, random.below(6), random.chance(25) ? undefined : value),
    history,
  );

const serve =
  (history: History, compacted = 0, raftTerm = 2) =>
  async ({ key, revision = 0 }: Partial<RangeRequest>) => {
    const kv = findLiving(revision === 0 ? history : history.slice(0, revision - 1), key);
    const header = ResponseHeader.create({ revision: history.length + 1, raftTerm });
    return revision > 0 && revision < compacted
      ? refuse('compacted')
      : RangeResponse.create({ header, kvs: kv ? [kv] : [] });
  };

function see(history: History): SeenHistory {
  const seen = new SeenHistory();
  for (const kv of history) {
    seen.noteWrite(kv);
  }
  return seen;
}

const first = write([], 0, 'first');
const second = write(first, 1, 'second');
const seed = testSeed();

test(`one history is never broken, and a lost put never continues (seed ${seed})`, async () => {
  const random = seededRandom(seed);
  for (let round = 0; round < 500; round += 1) {
    const backup = extend(first, random, 'shared');
    const later = extend(backup, random, 'later');
    const compacted = random.below(later.length + 2);
    assert.equal(await findDiscontinuity(serve(later), see(backup), []), undefined);
    assert.notEqual((await findDiscontinuity(serve(later, compacted), see(backup), []))?.kind, 'broken');

    const lost = see(write(extend(backup, random, 'lost'), random.below(6), 'lost'));
    assert.equal((await findDiscontinuity(serve(later), lost, []))?.kind, 'broken');
    assert.notEqual(await findDiscontinuity(serve(later, compacted), lost, []), undefined);
  }
});

test('present keys prove a compacted twin by their versions, and by the revision of a read', async () => {
  const judge = async (twin: History, seen: SeenHistory) =>
    (await findDiscontinuity(serve(twin, twin.length + 1), seen, []))?.kind;
  const updated = write(first, 0, 'updated');
  assert.equal(await judge(write(updated, 0, 'later'), see(updated)), 'unknown');
  assert.equal(await judge(write(second, 0, 'later'), see(updated)), 'broken');

  const read = new SeenHistory();
  read.noteResponse(await serve(second)({ key: Uint8Array.of(0) }), {});
  assert.equal(await judge(write(second, 2, 'later'), read), undefined);
  assert.equal(await judge(write(second, 0, 'later'), read), 'unknown');
  assert.equal(await judge(write(updated, 2, 'later'), read), 'broken');
});

test('a key that the client has deleted proves a restore if it is back', async () => {
  const seen = see(second);
  const requestDeleteRange = DeleteRangeRequest.create({ key: Uint8Array.of(0) });
  const responses = [ResponseOp.create({ responseDeleteRange: DeleteRangeResponse.create({ deleted: 1 }) })];
  seen.noteResponse(
    { header: ResponseHeader.create({ revision: 4 }), succeeded: true, responses },
    { success: [RequestOp.create({ requestDeleteRange })] },
  );
  assert.equal(await findDiscontinuity(serve(write(second, 0), 4), seen, []), undefined);
  assert.equal((await findDiscontinuity(serve(write(second, 2, 'new'), 4), seen, []))?.kind, 'broken');
});

test('a member that lags is asked for the present, and decides nothing without a quorum', async () => {
  let member = serve(first);
  const catchUp = (request: Partial<RangeRequest>) => {
    member = request.serializable ? member : serve(second);
    return member(request);
  };
  assert.equal(await findDiscontinuity(catchUp, see(second), []), undefined);
  const cutOff = (request: Partial<RangeRequest>) =>
    request.serializable ? serve(first)(request) : refuse('no-leader');
  await assert.rejects(findDiscontinuity(cutOff, see(second), []), { kind: 'no-leader' });
});

test('a refused read of the newest write proves nothing', async () => {
  const range = (request: Partial<RangeRequest>) =>
    request.key?.[0] === 1 ? refuse('permission-denied') : serve(second)(request);
  assert.partialDeepStrictEqual(await findDiscontinuity(range, see(second), []), { reason: 'refused' });
});

test('an old write proves nothing if the term went back, or a quiet range has changed', async () => {
  const seen = see(first);
  seen.noteHeader({ revision: 3, raftTerm: 5 });
  const quiet = (name: number) => [
    { key: Uint8Array.of(name), rangeEnd: Uint8Array.of(), after: 2, until: 3 },
  ];
  assert.equal(await findDiscontinuity(serve(second, 0, 5), seen, quiet(0)), undefined);
  assert.partialDeepStrictEqual(await findDiscontinuity(serve(second, 0, 2), seen, quiet(0)), {
    reason: 'term',
  });
  assert.partialDeepStrictEqual(await findDiscontinuity(serve(second, 0, 5), seen, quiet(1)), {
    reason: 'undelivered',
  });
});
