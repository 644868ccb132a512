import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describeValue } from '../../../../source/kubernetes/codec/describe.js';
import { EtcdObjects } from '../../../../source/kubernetes/objects/etcd-objects.js';
import { podTable } from '../../../../source/kubernetes/objects/tables/pods.js';
import { countPods } from '../../../../source/triage/collect/kubernetes/census.js';
import {
  readObjectEvidence,
  readWorkEvidence,
} from '../../../../source/triage/collect/kubernetes/collect.js';
import {
  type NotReadyPod,
  readAllPods,
} from '../../../../source/triage/collect/kubernetes/not-ready-pods.js';
import { ObjectReader, rangeOf } from '../../../../source/triage/collect/kubernetes/read-objects.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { withScreen } from '../../../support/inspector/harness.js';
import { clusterWith, type FakeObject, keyOf } from '../../../support/kubernetes/fake-kubernetes.js';
import { deploymentPod, newPod } from '../../../support/kubernetes/installed-objects.js';
import {
  crashing,
  kubernetesWith,
  minuteMs,
  neverStarted,
  nowMs,
} from '../../../support/kubernetes/objects.js';
import { type SeededRandom, seededRandom, testSeed } from '../../../support/seeded-random.js';

const placed = { nodeName: 'worker-1' };
const running = {
  phase: 'Running',
  containerStatuses: [{ name: 'web', ready: true, state: { running: {} } }],
};
const unschedulable = (message: string) => ({
  conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }],
});

function createCluster(objects: readonly FakeObject[]) {
  const { kv, watch, store } = new FakeClient(clusterWith(kubernetesWith(objects))).up();
  const createReader = () =>
    new ObjectReader(
      new EtcdObjects({ kv, watch, onDiscontinuity: () => () => undefined }, '/registry/'),
      new AbortController().signal,
    );
  return { store, createReader };
}

const readObjects = (reader: ObjectReader, probedAtMs = nowMs) =>
  readObjectEvidence(reader, 100, { probedAtMs });

async function judgePods(reader: ObjectReader, atMs: number) {
  const [objects, pods] = [await readObjects(reader, atMs), await readAllPods(reader, 1_000)];
  return { ...(await readWorkEvidence(reader, objects, pods)), census: await countPods(pods, atMs) };
}

function generatePod(random: SeededRandom): FakeObject {
  const [spec, status] = random.pick<readonly [object, object]>([
    [placed, running],
    [placed, { phase: 'Running', ...crashing('web') }],
    [placed, neverStarted('ContainerCreating', '')],
    [placed, neverStarted('ErrImagePull', 'dial tcp 10.0.0.7:443: connect: connection refused')],
    [placed, { phase: 'Failed', reason: 'OutOfcpu', message: 'Pod was rejected' }],
    [placed, { phase: 'Succeeded' }],
    [placed, {}],
    [{}, {}],
    [{}, unschedulable(`0/2 nodes are available: ${random.below(3)} Insufficient cpu.`)],
  ]);
  const name = random.pick(['api', 'cart', 'db', 'job', 'web']);
  const pod = deploymentPod(name, newPod(spec, status, random.below(4 * minuteMs)), random.below(40));
  const ownerReferences = [{ kind: 'Job', name: `job-2997196${random.below(3)}`, controller: true }];
  return name === 'job' ? { ...pod, metadata: { ...pod.metadata, ownerReferences } } : pod;
}

test('the verdict about followed pods equals the verdict of a new read, as pods change and time passes', async () => {
  const seed = testSeed();
  const [random, context] = [seededRandom(seed), `TEST_SEED=${seed}`];
  const { store, createReader } = createCluster([]);
  const [follower, values] = [createReader(), new Map<string, string>()];
  await judgePods(follower, nowMs);
  for (let round = 0; round < 15; round += 1) {
    const overlapping: Promise<unknown>[] = [];
    for (let left = random.below(200); left > 0; left -= 1) {
      const pod = generatePod(random);
      const key = keyOf(pod);
      const value = random.chance(3) ? 'k8s\0damaged' : JSON.stringify(pod);
      const isDeleted = random.chance(30) && values.delete(key);
      if (!isDeleted) {
        values.set(key, value);
      }
      follower.apply(store.write(key, values.get(key)));
      if (random.chance(2)) {
        overlapping.push(readAllPods(follower, 1_000));
        await nextTurn();
      }
    }
    // The cluster's time goes back when its API servers stop.
    const atMs = nowMs + random.below(minuteMs) - minuteMs / 2;
    const followed = await judgePods(follower, atMs);
    assert.deepEqual(followed, await judgePods(createReader(), atMs), context);
    const inTable = [...values.values()].filter((value) => {
      const described = describeValue(Buffer.from(value));
      return described.kind === 'object' && !podTable.isHealthy(described.tree, atMs);
    });
    assert.equal(followed.census.unhealthy + (followed.census.superseded ?? 0), inTable.length, context);
    await Promise.all(overlapping);
  }
});

/** Returns the most objects that `work` has noted in one turn of the event loop. */
async function countLongestTurn(
  work: (note: (object: unknown) => void) => Promise<unknown>,
): Promise<number> {
  const noted = new Set<unknown>();
  let [most, isDone] = [0, false];
  const working = work((object) => noted.add(object)).finally(() => {
    isDone = true;
  });
  do {
    await nextTurn();
    most = Math.max(most, noted.size);
    noted.clear();
  } while (!isDone);
  await working;
  return most;
}

test('only changed objects are decoded again, and few of them in one turn', async () => {
  const pods = Array.from({ length: 1_000 }, (_, at) => deploymentPod('web', newPod(), at));
  const { store, createReader } = createCluster(pods);
  const reader = createReader();
  let onDecoded = (_key: string): void => {};
  const read = () =>
    reader.read(rangeOf('pods', [], 2_000), (_, { key }) => {
      onDecoded(key);
      return [];
    });
  const change = (changed: readonly FakeObject[]) => {
    for (const pod of changed) {
      reader.apply(store.write(keyOf(pod), JSON.stringify(pod)));
    }
  };
  await read();
  const decoded: string[] = [];
  onDecoded = (key) => decoded.push(key);
  change(pods.slice(0, 1));
  change(pods.slice(0, 1));
  await read();
  assert.deepEqual(decoded, pods.slice(0, 1).map(keyOf));
  change(pods);
  const most = await countLongestTurn((note) => {
    onDecoded = note;
    return read();
  });
  assert.ok(most > 0 && most <= 100, `${most} objects`);
});

test('a zone of unhealthy pods is counted in slices, and the rules get a few groups', async () => {
  const samples = [newPod(), newPod({}, unschedulable('0/9 nodes are available: 9 Insufficient cpu.'))];
  const reader = createCluster(samples.map((pod, at) => deploymentPod('web', pod, at))).createReader();
  const [objects, { items }] = [await readObjects(reader), await readAllPods(reader, 10)];
  const [copies, total] = [15_000, 30_000];
  const most = await countLongestTurn(async (note) => {
    const watch = <T extends object>(target: T, id: string): T =>
      new Proxy(target, {
        get: (...access) => {
          note(id);
          return Reflect.get(...access);
        },
      });
    const copy = ({ work, blocked, ...pod }: NotReadyPod, id: string): NotReadyPod =>
      watch({ ...pod, work: work && watch(work, id), blocked: blocked && watch(blocked, id) }, id);
    const zone = items.flatMap((pod) =>
      Array.from({ length: copies }, (_, at) => copy(pod, `${pod.key}${at}`)),
    );
    const pods = { items: zone, read: total, total };
    const { work, podTally } = await readWorkEvidence(reader, objects, pods);
    assert.deepEqual(
      work.items.map(({ count }) => count),
      [copies],
    );
    assert.deepEqual(
      podTally.items.map(({ all }) => all.pods),
      [copies],
    );
    assert.equal((await countPods(pods, nowMs)).starting, total);
    const { unhealthy, starting } = await countPods(pods, nowMs + 2 * minuteMs);
    assert.deepEqual([unhealthy, starting], [total, 0]);
  });
  assert.ok(most > 0 && most <= 5_000, `${most} pods`);
});

test('the inspector shows the pods that it has read so far, and then all, with the changes meanwhile', async () => {
  const [healthy, broken] = [
    newPod(placed, running),
    newPod(placed, { phase: 'Running', ...crashing('web') }),
  ];
  const pods = Array.from({ length: 21_000 }, (_, at) => deploymentPod('web', healthy, at));
  const client = new FakeClient(clusterWith(kubernetesWith([...pods, deploymentPod('zoo', broken)]))).up();
  await withScreen({ client, environment: { ETCDSCOPE_ROOT: '/nonexistent' } }, async (screen) => {
    const getCheck = () => {
      const { kubernetes } = screen.inspector.runtime.getState().triage;
      assert.notEqual(kubernetes.kind, 'failed');
      return kubernetes.kind === 'judged' ? kubernetes : undefined;
    };
    while (getCheck()?.pods === undefined) {
      await screen.settle();
    }
    assert.equal(getCheck()?.pods?.problem, 'still reading');
    assert.equal(getCheck()?.findings.find(({ rule }) => rule === 'controller-work')?.severity, 'unknown');
    const first = deploymentPod('web', broken);
    client.write(keyOf(first), JSON.stringify(first), screen.clock.nowMs());
    while (getCheck()?.pods?.problem === 'still reading') {
      await screen.advance(500);
    }
    const { read, total, worst, problem } = getCheck()?.pods ?? assert.fail();
    assert.deepEqual([read, problem], [total, undefined]);
    assert.deepEqual(
      worst.map(({ name }) => name),
      ['web-6774798b95-0', 'zoo-6774798b95-0'],
    );
  });
});
