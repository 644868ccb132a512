import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cellWidth } from '../../../../source/base/text/cells.js';
import { rowText } from '../../../../source/base/text/rows.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { verdictsRow } from '../../../../source/inspector/app/screen/status-verdicts.js';
import { EtcdObjects } from '../../../../source/kubernetes/objects/etcd-objects.js';
import { ObjectReader, rangeOf } from '../../../../source/triage/collect/kubernetes/read-objects.js';
import { buildLastingTitle, buildTitle } from '../../../../source/triage/evidence/title.js';
import { severityOrder } from '../../../../source/triage/result/severity.js';
import { eventually } from '../../../support/eventually.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';
import {
  clusterWith,
  type FakeKubernetes,
  type FakeObject,
  keyOf,
} from '../../../support/kubernetes/fake-kubernetes.js';
import {
  apiServerLease,
  crashing,
  healthyObjects,
  kubernetesWith,
  lease,
  neverStarted,
  node,
  nowMs,
  pod,
  timeBefore,
  webhook,
  workload,
} from '../../../support/kubernetes/objects.js';
import { seededRandom } from '../../../support/seeded-random.js';

const masterLease = '/registry/masterleases/10.0.0.1';

class LiveCluster {
  readonly client: FakeClient;
  readonly screen: Screen;

  constructor(client: FakeClient, screen: Screen) {
    this.client = client;
    this.screen = screen;
  }

  get top(): string {
    return this.screen.lines[0] ?? '';
  }

  get check() {
    const { kubernetes } = this.screen.inspector.runtime.getState().triage;
    assert.equal(kubernetes.kind, 'judged');
    return kubernetes;
  }

  write(key: string, value: object | undefined): void {
    this.client.write(key, value && JSON.stringify(value), this.screen.clock.nowMs());
  }

  /** Lets time pass while all leases are renewed. */
  async run(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= 15_000) {
      const ageMs = nowMs - this.screen.clock.nowMs();
      const leases = [
        ...['master-1', 'worker-1'].map((name) => lease('kube-node-lease', name, ageMs)),
        ...['kube-controller-manager', 'kube-scheduler'].map((name) => lease('kube-system', name, ageMs)),
        apiServerLease('master-1', ageMs),
      ];
      for (const each of leases) {
        this.write(keyOf(each), each);
      }
      await this.screen.advance(Math.min(left, 15_000));
    }
  }
}

function withCluster(
  kubernetes: FakeKubernetes,
  use: (cluster: LiveCluster) => Promise<void>,
): Promise<void> {
  const client = new FakeClient(clusterWith(kubernetes)).up();
  const environment = { ETCDSCOPE_ROOT: '/nonexistent' };
  return withScreen({ client, environment }, (screen) => use(new LiveCluster(client, screen)));
}

const inShop = (object: FakeObject, metadata: object = {}): FakeObject => ({
  ...object,
  metadata: { ...object.metadata, namespace: 'shop', ...metadata },
});

test('the top line follows the end and the return of the API server, and nothing is read for that', async (t) => {
  await withCluster(kubernetesWith([]), async (cluster) => {
    assert.match(cluster.top, /● etcd healthy {2}● Kubernetes {2}3\/3 members {2}leader m2/u);
    const range = t.mock.method(cluster.client.store, 'range');
    cluster.write(masterLease, undefined);
    await cluster.screen.settle();
    assert.match(cluster.top, /● etcd {2}✖ Kubernetes: no API server has run for/u);
    cluster.write(masterLease, { apiVersion: 'v1', kind: 'Endpoints', metadata: {} });
    await cluster.run(2_000);
    assert.match(cluster.top, /● Kubernetes {2}3\/3 members {2}leader m2/u);
    const keys = range.mock.calls.map(({ arguments: [request] }) => String(Buffer.from(request?.key ?? [])));
    assert.deepEqual(
      keys.filter((key) => /leases|pods|minions/u.test(key)),
      [],
    );
  });
});

test('leases whose renewals cannot arrive do not count as old, and without etcd Kubernetes is unknown', async () => {
  await withCluster(kubernetesWith([], { apiServers: [] }), async (cluster) => {
    const { client, screen } = cluster;
    const error = new EtcdError('unreachable', 'The watch broke.', '');
    client.tell({ kind: 'interrupted', error, nextRevision: client.store.revision + 1 });
    await screen.advance(25_000);
    assert.match(cluster.top, /○ Kubernetes: stale 25s {2}3\/3 members {2}leader m2/u);
    client.down(screen.clock.nowMs());
    await screen.advance(6_000);
    assert.match(cluster.top, /✖ etcd: no response for .*○ Kubernetes/u);
    client.up().tell({ kind: 'created', revision: client.store.revision, endpoint: '' });
    await cluster.run(2_000);
    assert.match(cluster.top, /● etcd healthy {2}● Kubernetes {2}3\/3 members {2}leader m2/u);
  });
});

test('unhealthy pods and nodes are counted in all namespaces, as they change and as time passes', async () => {
  const pods = Array.from({ length: 1_200 }, (_, at) =>
    inShop(pod(`web-${at}`, at % 400 === 399 ? crashing('web') : {})),
  );
  const young = inShop(pod('new', neverStarted('ContainerCreating', '')), {
    creationTimestamp: timeBefore(117_000),
  });
  await withCluster(kubernetesWith([...pods, young]), async (cluster) => {
    const counts = () =>
      [cluster.check.pods, cluster.check.nodes].map((each) => `${each?.unhealthy}/${each?.total}`);
    assert.deepEqual(counts(), ['3/1203', '0/2']);
    cluster.write('/registry/pods/shop/web-399', undefined);
    cluster.write('/registry/minions/worker-1', node('worker-1', { status: 'False' }));
    await cluster.run(6_000);
    assert.deepEqual(counts(), ['3/1202', '1/2']);
    assert.deepEqual(
      cluster.check.pods?.worst.map(({ status }) => status),
      ['CrashLoopBackOff', 'CrashLoopBackOff', 'ContainerCreating'],
    );
  });
});

test('pods count by their Ready condition, failures that are over do not, and a stuck deletion is named', async () => {
  const ended = (name: string, phase: string, kind: string, owner: string, ageMs: number) =>
    inShop(pod(name, { phase }), {
      ownerReferences: [{ kind, name: owner }],
      creationTimestamp: timeBefore(ageMs),
    });
  const pods = [
    inShop(pod('gated', { conditions: [{ type: 'Ready', status: 'False' }] })),
    inShop(pod('held', { phase: 'Succeeded' }), { deletionTimestamp: timeBefore(600_000) }),
    ended('shut', 'Failed', 'ReplicaSet', 'web-7d9f', 900_000),
    ended('report-1', 'Failed', 'Job', 'report-29971965', 900_000),
    ended('report-2', 'Succeeded', 'Job', 'report-29971970', 600_000),
    ended('report-3', 'Failed', 'Job', 'report-29971975', 300_000),
  ];
  await withCluster(kubernetesWith(pods), async ({ check }) => {
    assert.deepEqual(
      check.pods?.worst.map(({ name, status }) => `${name} ${status}`),
      ['gated Running, not ready', 'held Succeeded, terminating', 'report-3 Failed'],
    );
    assert.equal(check.pods?.superseded, 2);
  });
});

test('workloads are counted by the READY column of kubectl', async () => {
  const all = [
    workload('Deployment', 'crashing', { replicas: 2 }),
    workload('Deployment', 'new', { observedGeneration: 0 }, 0),
    workload('Deployment', 'surging', { replicas: 3, readyReplicas: 2 }),
    workload('StatefulSet', 'half', { replicas: 2, readyReplicas: 1 }),
    workload('DaemonSet', 'agent', { currentNumberScheduled: 2, numberReady: 1 }),
    workload('DaemonSet', 'whole', { currentNumberScheduled: 2, numberReady: 2 }),
    workload('DaemonSet', 'nowhere', { desiredNumberScheduled: 0 }),
  ];
  await withCluster(kubernetesWith(all.map((each) => inShop(each))), async ({ check }) => {
    assert.deepEqual(
      check.workloads?.worst.map(({ name, status }) => `${name} ${status}`),
      ['crashing 0/2 ready', 'new 0/2 ready', 'half 1/2 ready', 'agent 1/2 ready'],
    );
  });
});

test('workloads that lack pods are followed, and the good verdict then names the control plane', async () => {
  const web = inShop(workload('Deployment', 'web'));
  await withCluster(kubernetesWith([web]), async (cluster) => {
    assert.deepEqual(
      cluster.check.workloads?.worst.map(({ status }) => status),
      ['0/2 ready'],
    );
    assert.match(cluster.top, /● control plane {2}3\/3 members {2}leader m2/u);
    cluster.write(keyOf(web), inShop(workload('Deployment', 'web', { replicas: 2, readyReplicas: 2 })));
    await cluster.run(3_000);
    assert.match(cluster.top, /● Kubernetes {2}3\/3 members {2}leader m2/u);
    const dns = workload('Deployment', 'coredns');
    cluster.write(keyOf(dns), dns);
    await cluster.run(3_000);
    assert.match(cluster.top, /▲ K8s: kube-.*dns has 0 of 2 pods {2}3\/3 members/u);
  });
});

test('a deletion that gets stuck after the start is found, ages, and ends with its object', async () => {
  await withCluster(kubernetesWith([]), async (cluster) => {
    const findTitle = () => cluster.check.findings.find(({ code }) => code === 'deletion-stuck')?.title;
    const metadata = {
      name: 'held',
      namespace: 'shop',
      finalizers: ['acme.io/keep'],
      deletionTimestamp: timeBefore(600_000),
    };
    cluster.write('/registry/configmaps/shop/held', { apiVersion: 'v1', kind: 'ConfigMap', metadata });
    await cluster.run(75_000);
    assert.match(findTitle() ?? '', /shop\/held has been Terminating for 11m$/u);
    await cluster.run(60_000);
    assert.match(findTitle() ?? '', / for 12m$/u);
    cluster.write('/registry/configmaps/shop/held', undefined);
    await cluster.run(3_000);
    assert.equal(findTitle(), undefined);
    assert.match(cluster.top, /● Kubernetes /u);
  });
});

test('renewed leases cause no further survey, and leave no check outdated', async (t) => {
  await withCluster(kubernetesWith([]), async (cluster) => {
    const range = t.mock.method(cluster.client.store, 'range');
    await cluster.run(75_000);
    const keys = range.mock.calls.map(({ arguments: [request] }) => String(Buffer.from(request?.key ?? [])));
    assert.deepEqual(
      keys.filter((key) => key.startsWith('/registry/namespaces')),
      [],
    );
    assert.ok(cluster.check.findings.every(({ rule }) => rule !== 'coverage'));
  });
});

test('among renewed leases, a changed node gets its verdict with the next probe', async () => {
  await withCluster(kubernetesWith([]), async (cluster) => {
    // Some of these changes follow a verdict, and some a probe that the renewals have let pass.
    for (const renewals of [1, 2, 3, 4]) {
      for (let round = 0; round < renewals; round += 1) {
        await cluster.run(2_000);
      }
      const unhealthy = renewals % 2;
      cluster.write('/registry/minions/worker-1', node('worker-1', unhealthy ? { status: 'False' } : {}));
      await cluster.run(2_000);
      assert.equal(cluster.check.nodes?.unhealthy, unhealthy);
    }
  });
});

test('a further survey reads only the kinds that were written, and keeps the others', async (t) => {
  const map = (text: string) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'a' },
    data: { text },
  });
  const account = inShop({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'a' } });
  await withCluster(kubernetesWith([inShop(map('')), account]), async (cluster) => {
    const getBytes = (name: string) =>
      cluster.check.evidence.storage.survey?.kinds.find(({ resource }) => resource === name)?.bytes;
    const range = t.mock.method(cluster.client.store, 'range');
    const longer = inShop(map('longer'));
    cluster.write(keyOf(longer), longer);
    await cluster.run(105_000);
    assert.deepEqual(
      ['configmaps', 'serviceaccounts'].map(getBytes),
      [longer, account].map((each) => JSON.stringify(each).length),
    );
    const values = range.mock.calls
      .flatMap(({ result }) => result?.kvs ?? [])
      .filter((kv) => kv.value.length > 0);
    assert.ok(!values.some(({ key }) => String(Buffer.from(key)) === keyOf(account)));
  });
});

test('the top line cuts no word but a long name', () => {
  const healthy = { severity: 'ok', text: 'healthy', others: 0 } as const;
  for (const [{ title: text, titleParts }, shown] of [
    [buildLastingTitle('no controller manager has worked', '2m11s'), 'no controller manager has worked'],
    [buildLastingTitle('node node-4 has not reported', '4m13s'), 'node node-4 has not reported'],
    [buildTitle('kube-system/coredns-7d4b9c8f5b-x2x7k fails', 'Error'), 'kube-system/c…9c8f5b-x2x7k fails'],
    [buildTitle('the controller manager had stopped 5m before'), 'the controller manager had…'],
    [buildTitle('the certificate has expired 12 days ago'), 'the certificate has expired…'],
  ] as const) {
    const shortText = titleParts?.statement;
    const row = verdictsRow(healthy, { severity: 'critical', text, shortText, others: 0 }, 47);
    assert.equal(rowText(row), `● etcd  ✖ K8s: ${shown}`);
  }
});

test('a Kubernetes that begins later is found, and so is the service of a new webhook', async () => {
  await withCluster({ objects: [] }, async (cluster) => {
    assert.doesNotMatch(cluster.top, /Kubernetes/u);
    for (const each of healthyObjects) {
      cluster.write(keyOf(each), each);
    }
    await cluster.run(3_000);
    assert.match(cluster.top, /● Kubernetes {2}3\/3 members {2}leader m2/u);
    const guard = webhook('policy', 'guard');
    cluster.write(keyOf(guard), guard);
    await cluster.run(3_000);
    assert.match(cluster.top, /✖ K8s: webhook guard/u);
  });
});

test('a range that follows changes equals a new read of it, and knows its total beyond its limit', async () => {
  for (let seed = 1; seed <= 20; seed += 1) {
    const random = seededRandom(seed);
    const { kv, watch, store } = new FakeClient(clusterWith({ objects: [] })).up();
    const createReader = () =>
      new ObjectReader(
        new EtcdObjects({ kv, watch, onDiscontinuity: () => () => undefined }, '/registry/'),
        new AbortController().signal,
      );
    const read = (reader: ObjectReader, limit: number) =>
      reader.read(rangeOf('pods', [], limit), (_, { key, revision }) => [`${key} ${revision}`]);
    const change = () => {
      const name = `web-${random.below(12)}`;
      const value = [JSON.stringify(pod(name)), JSON.stringify(pod(name)), 'k8s\0damaged', undefined][
        random.below(4)
      ];
      return store.write(`/registry/pods/shop/${name}`, value);
    };
    const follower = createReader();
    // The watch lags behind the read.
    const late = Array.from({ length: 10 }, change);
    const reading = Promise.all([read(follower, 100), read(follower, 3)]);
    late.slice(0, 5).forEach(follower.apply, follower);
    await reading;
    late.slice(5).forEach(follower.apply, follower);
    for (let step = 0; step < 30; step += 1) {
      const event = change();
      // etcd has no event for the deletion of a key that is not there.
      if (event.kv?.version !== 0 || event.prevKv !== undefined) {
        follower.apply(event);
      }
    }
    const [followed, fresh] = [await read(follower, 100), await read(createReader(), 100)];
    assert.deepEqual(
      { ...followed, items: followed.items.toSorted() },
      { ...fresh, items: fresh.items.toSorted() },
      `seed ${seed}`,
    );
    assert.equal((await read(follower, 3)).total, fresh.total, `seed ${seed}`);
  }
});

test('objects beyond a limit are read once they fit, but not each time that their count falls to it', async () => {
  const limit = 10_000;
  const pods = Array.from({ length: limit + 1 }, (_, at) => pod(`web-${String(at).padStart(5, '0')}`));
  await withCluster(kubernetesWith(pods), async (cluster) => {
    const count = () => `${cluster.check.evidence.pods.read} of ${cluster.check.evidence.pods.total}`;
    // A read yields by the real clock, so a busy machine needs more turns for it.
    const reach = (wanted: string) => eventually(`${wanted} are read`, () => count() === wanted);
    const remove = async (amount: number): Promise<void> => {
      for (const each of pods.splice(0, amount)) {
        cluster.write(keyOf(each), undefined);
      }
      await cluster.run(6_000);
    };
    const add = (name: string) => cluster.write(keyOf(pod(name)), pod(name));
    await reach('10000 of 10003');
    await remove(2);
    await reach('9998 of 10001');
    await remove(1);
    await reach('10000 of 10000');
    add('late');
    await remove(1);
    await reach('9999 of 10000');
    await remove(1_000);
    await reach('9000 of 9000');
  });
});

test('a range that stays close to its limit is read again after ten minutes', async () => {
  const { kv, watch, store } = new FakeClient(clusterWith({ objects: [] })).up();
  const reader = new ObjectReader(
    new EtcdObjects({ kv, watch, onDiscontinuity: () => () => undefined }, '/registry/'),
    new AbortController().signal,
  );
  const write = (at: number, value?: string) => reader.apply(store.write(`/registry/pods/shop/${at}`, value));
  const readAt = async (minutes: number) => {
    reader.forgetPartialReads(minutes * 60_000);
    return (await reader.read(rangeOf('pods', [], 1), () => [])).read;
  };
  const value = JSON.stringify(pod('web'));
  write(0, value);
  const counts = [await readAt(0)];
  for (const at of [1, 2]) {
    write(at, value);
    write(at - 1);
    counts.push(await readAt(at));
  }
  assert.deepEqual([...counts, await readAt(10), await readAt(11)], [1, 1, 0, 0, 1]);
});

test('both verdicts fit the top line of 80 columns, and the worse one keeps a reason', () => {
  const verdicts = severityOrder.map((severity) =>
    severity === 'ok'
      ? { severity, text: 'healthy', others: 0 }
      : {
          severity,
          text: `${severity} because of something with a long name: and its long explanation`,
          others: 2,
        },
  );
  const roomBesideLongestName = 43;
  for (const [at, etcd] of verdicts.entries()) {
    for (const [other, kubernetes] of verdicts.entries()) {
      const text = rowText(verdictsRow(etcd, kubernetes, roomBesideLongestName));
      assert.ok(cellWidth(text) <= roomBesideLongestName, text);
      assert.match(text, /^. etcd.* {2}. (?:Kubernetes|K8s)/u);
      assert.ok(text.includes(verdicts[Math.min(at, other)]?.text.slice(0, 7) ?? ''), text);
    }
  }
});
