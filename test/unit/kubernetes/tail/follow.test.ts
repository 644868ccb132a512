import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { rowText, rowWidth } from '../../../../source/base/text/rows.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import type { TailFollower } from '../../../../source/kubernetes/tail/follow.js';
import { TailSelection } from '../../../../source/kubernetes/tail/selection.js';
import { limitOf, TailModel, tailedKinds } from '../../../../source/kubernetes/tail/tail-model.js';
import { surveyModel, TailPicture } from '../../../../source/kubernetes/tail/tail-picture.js';
import {
  condition,
  crashingStatus,
  deployment,
  podEvent,
  readyStatus,
  replica,
  replicaSet,
  type StoredValue,
  stuckRollout,
  waitingStatus,
  writtenBy,
} from '../../../support/kubernetes/workloads.js';
import { type SeededRandom, seededRandom, testSeed } from '../../../support/seeded-random.js';
import { FakeObjects, follow, listRows, settle } from './fake-objects.js';

const nowMs = Date.UTC(2026, 10, 21, 10);
const pictureOf = (follower: TailFollower): TailPicture =>
  new TailPicture(follower, new TailSelection([{ kind: 'Pod' }]), nowMs);
const textOf = (follower: TailFollower): string =>
  listRows(pictureOf(follower).layOut({ columns: 120, rows: 40 }))
    .map(rowText)
    .join('\n');
const hole = { kind: 'hole', fromRevision: 2, toRevision: 9 } as const;
const cut = new EtcdError('unreachable', 'No member responds.', 'ECONNREFUSED');

/** The objects are too old to be seen live and are never scaled, so nothing in the model is history. */
function randomObject(random: SeededRandom): StoredValue {
  const [name, hash] = [random.pick(['web', 'cart']), random.pick(['a1', 'b2', 'c3'])];
  const pod = `${name}-${hash}-${random.below(4)}`;
  const atMs = nowMs - random.pick([10_000, 200_000, 5_000_000]);
  const image = `${name}:${random.below(3)}`;
  const statuses = [
    {},
    readyStatus(atMs),
    waitingStatus(atMs),
    crashingStatus(atMs, 'Error', '\x1b[2J\u202e界\n'.repeat(30)),
  ];
  return random.pick([
    () =>
      deployment(name, image, name === 'web' ? 4 : 0, writtenBy('helm', atMs), {
        readyReplicas: random.below(5),
      }),
    () => replicaSet(name, hash, image, random.below(4), atMs),
    () => replica(pod, atMs, random.pick(statuses)),
    () => replica(pod, atMs, random.pick(statuses), { uid: 'another' }),
    () => podEvent(pod, random.pick(['FailedMount', 'FailedScheduling', 'NodeNotReady']), `at ${atMs}`, atMs),
    () => ({ key: replica(pod, atMs, {}).key, value: Buffer.from('k8s\0\x0a\x7f') }),
  ])();
}

async function changeRandomly(source: FakeObjects, random: SeededRandom, most = 150): Promise<void> {
  for (let steps = random.below(most); steps > 0; steps -= 1) {
    const choice = random.below(100);
    if (choice < 55) {
      source.write(randomObject(random));
    } else if (choice < 75) {
      source.delete(random.pick(['', ...source.values.keys()]));
    } else if (choice < 99) {
      source.deliver([random.pick(source.watches)]);
    } else {
      // The back-off is over after this time.
      source.nowMs += 4_000;
      random.pick(source.watches).listener(hole);
      await settle();
    }
  }
}

describe('the follower of pods', () => {
  test('after any changes, in any order of their watches, has the model of the final objects', async (t) => {
    const seed = testSeed();
    t.diagnostic(`TEST_SEED=${seed}`);
    const random = seededRandom(seed);
    for (let round = 0; round < Number(process.env['ETCDSCOPE_SEEDS'] ?? 10); round += 1) {
      const source = new FakeObjects(
        Array.from({ length: random.below(20) }, () => randomObject(random)),
        nowMs,
      );
      const follower = await follow(source);
      await changeRandomly(source, random);
      source.deliver();
      follower.historyGaps = [];
      const [followed, read] = [pictureOf(follower), pictureOf(await follow(source))];
      const room = { columns: 30 + random.below(100), rows: 3 + random.below(40) };
      const draw = (picture: TailPicture) =>
        [undefined, ...(picture.views ?? []).map(({ id }) => id)].flatMap((id) =>
          listRows(picture.layOut(room, { opened: id })),
        );
      assert.deepEqual(follower.model?.pods, (await follow(source)).model?.pods);
      assert.deepEqual(draw(followed), draw(read));
      for (const row of draw(followed)) {
        assert.ok(rowWidth(row) <= room.columns, rowText(row));
        assert.doesNotMatch(rowText(row), /[\p{Cc}\p{Cf}]|undefined|NaN/u);
      }
    }
  });

  test('makes the picture of a new read, after earlier pictures and with changes between its steps', async (t) => {
    const seed = testSeed();
    t.diagnostic(`TEST_SEED=${seed}`);
    const random = seededRandom(seed);
    const source = new FakeObjects([], nowMs);
    const follower = await follow(source);
    const draw = (picture: TailPicture) =>
      [undefined, ...(picture.views ?? []).map(({ id }) => id)].flatMap((id) =>
        listRows(picture.layOut({ columns: 120, rows: 40 }, { opened: id })),
      );
    for (let round = 0; round < 4 * Number(process.env['ETCDSCOPE_SEEDS'] ?? 10); round += 1) {
      await settle();
      source.deliver();
      const atMs = nowMs + round * 20_000;
      const selection = () => new TailSelection([{ kind: 'Pod' }]);
      const expected = new TailPicture(
        await follow(new FakeObjects(source.list(), nowMs)),
        selection(),
        atMs,
      );
      const { model, stream, cost, rereads } = follower;
      assert.ok(model);
      const survey = await follower.hold(async () => {
        const steps = surveyModel(model, selection(), atMs);
        for (let next = steps.next(); ; next = steps.next()) {
          if (next.done === true) {
            return next.value;
          }
          source.write(randomObject(random));
          source.delete(random.chance(40) ? random.pick([...source.values.keys()]) : '');
          source.deliver([random.pick(source.watches)]);
        }
      });
      const picture = new TailPicture({ model, stream, cost, rereads }, selection(), atMs, undefined, survey);
      assert.deepEqual(draw(picture), draw(expected));
      await changeRandomly(source, random, 6);
    }
  });

  test('says that the connection is cut until every watch is back', async () => {
    const source = new FakeObjects(stuckRollout(nowMs), nowMs);
    const follower = await follow(source);
    for (const { listener } of source.watches) {
      listener({ kind: 'interrupted', error: cut });
    }
    for (const { listener } of source.watches) {
      assert.match(textOf(follower), /No member responds\. This view is outdated/u);
      listener({ kind: 'created' });
    }
    assert.deepEqual(follower.stream, { kind: 'live' });
  });

  test('keeps the old view after a compaction until a read succeeds', async () => {
    const source = new FakeObjects(stuckRollout(nowMs), nowMs);
    const retries: (() => void)[] = [];
    const follower = await follow(source, retries);
    source.delete('/registry/pods/shop/web-7d9f-p8qq');
    source.failure = cut;
    source.watches[0]?.listener(hole);
    await settle();
    assert.match(textOf(follower), /outdated.*OOMKilled/su);
    source.failure = undefined;
    retries.pop()?.();
    await settle();
    assert.doesNotMatch(textOf(follower), /outdated|OOMKilled/u);
    assert.match(pictureOf(follower).cost, /again after a compaction/u);
    assert.equal(source.watches.length, tailedKinds.length);
  });

  test('gives tenths of seconds only for what it saw happen', async () => {
    const source = new FakeObjects([], nowMs);
    const follower = await follow(source);
    const writeAt = (afterMs: number, object: StoredValue): void => {
      source.nowMs = nowMs + afterMs;
      source.write(object);
      source.deliver();
    };
    writeAt(200, replica('web-a1-live', nowMs, {}));
    writeAt(300, replica('web-a1-live', nowMs, waitingStatus(nowMs)));
    // The start is reported together with the readiness, two seconds late.
    writeAt(6_400, replica('web-a1-live', nowMs, readyStatus(nowMs)));
    writeAt(9_000, replica('web-a1-late', nowMs, {}));
    writeAt(9_000, replica('web-a1-late', nowMs, readyStatus(nowMs)));
    assert.match(textOf(follower), /web-a1-live +Running .* scheduled 0\.1 s · started 4 s · ready 6\.2 s/u);
    assert.match(textOf(follower), /web-a1-late +Running .* scheduled 0 s · started 4 s · ready 6 s/u);
  });

  test('remembers why a deleted pod was evicted, but not more pods than a limit', async () => {
    const source = new FakeObjects([], nowMs);
    const follower = await follow(source);
    const target = condition('DisruptionTarget', 'True', nowMs, {
      reason: 'PreemptionByScheduler',
      message: 'to make room',
    });
    for (let index = 0; index < 600; index += 1) {
      const pod = replica(`web-a1-${index}`, 0, { conditions: [target] });
      source.write(pod);
      source.delete(pod.key);
    }
    source.deliver();
    assert.match(textOf(follower), /500 pods +gone .* Preempted\s+to make room/u);
    assert.equal(follower.model?.pods.size, 0);
  });

  test('after a flood, has the model of the final objects, and is live again', async (t) => {
    const seed = testSeed();
    t.diagnostic(`TEST_SEED=${seed}`);
    const random = seededRandom(seed);
    const source = new FakeObjects([], nowMs);
    const periodEnds: (() => void)[] = [];
    const follower = await follow(source, periodEnds);
    const evicted = replica('web-a1-evicted', 0, {
      conditions: [condition('DisruptionTarget', 'True', nowMs, { reason: 'EvictionByEvictionAPI' })],
    });
    const busy = replica('web-a1-evicted', 0, {});
    const flood = (): void => {
      for (let index = 0; index < 3_000; index += 1) {
        source.write(busy);
      }
      source.deliver();
    };
    const put = t.mock.method(TailModel.prototype, 'put');
    flood();
    for (let period = 0; period < 5; period += 1) {
      flood();
      periodEnds.pop()?.();
      await settle();
    }
    assert.equal(put.mock.callCount(), 1, 'a flood that lasts is shown, and its pod is decoded once');
    source.write(evicted);
    source.delete(evicted.key);
    source.write(busy);
    source.deliver();
    await changeRandomly(source, random);
    source.deliver();
    periodEnds.pop()?.();
    await settle();
    source.write(replica('web-a1-later', 0, {}));
    source.deliver();
    const fresh = await follow(new FakeObjects(source.list(), nowMs));
    assert.deepEqual(follower.model?.pods, fresh.model?.pods);
    assert.deepEqual(
      follower.model?.gonePods.map(({ name }) => name),
      ['web-a1-evicted'],
    );
    assert.deepEqual(periodEnds, []);
  });

  test('keeps a bounded number of objects, and says so', () => {
    const [kind] = tailedKinds;
    assert.ok(kind);
    const model = new TailModel();
    const value = Buffer.from('{"apiVersion":"apps/v1","kind":"Deployment"}');
    for (let index = 0; index <= limitOf(kind); index += 1) {
      model.put(kind, { key: `${index}`, namespace: 'shop', name: `${index}`, revision: 1, value });
    }
    assert.equal(model.workloads.size, limitOf(kind));
    assert.deepEqual(model.incompleteKinds, [kind]);
  });
});
