/** Each routine event of an old, busy cluster, next to the nearest state that is a fault. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dayMs, hourMs } from '../../../../source/base/text/quantities.js';
import { isProblem } from '../../../../source/triage/result/severity.js';
import { controllersLink, essentialsLink } from '../../../../source/triage/rules/kubernetes/links.js';
import { type FakeObject, judgeFake, lookAtFake } from '../../../support/kubernetes/fake-kubernetes.js';
import {
  cordonMessage,
  deploymentPod,
  newPod,
  unschedulablePod,
} from '../../../support/kubernetes/installed-objects.js';
import {
  apiServerLease,
  certificateRequest,
  crashing,
  deletedNamespace,
  kubernetesWith,
  lease,
  minuteMs,
  neverStarted,
  node,
  nowMs,
  pod,
  timeBefore,
} from '../../../support/kubernetes/objects.js';
import { clusterOf, memberOf } from '../../../support/triage/cluster-evidence.js';

type Cluster = Parameters<typeof kubernetesWith>;

const findAlarms = async (...cluster: Cluster) =>
  (await judgeFake(kubernetesWith(...cluster), nowMs)).filter(
    ({ severity, isInGrace }) => isProblem(severity) || isInGrace,
  );

async function expectCodes(codes: readonly string[], ...cluster: Cluster): Promise<void> {
  const found = (await findAlarms(...cluster)).map(({ code, isInGrace }) => (isInGrace ? 'too new' : code));
  assert.deepEqual(found, codes, JSON.stringify(cluster[0]));
}

/** The commands of the only alarm that change something. */
async function listChanges(objects: readonly FakeObject[]): Promise<readonly string[]> {
  const [finding, ...others] = await findAlarms(objects);
  assert.deepEqual([finding?.severity, others], ['warning', []]);
  return (finding?.commands ?? [])
    .filter(({ words }) => !words.includes('get'))
    .map(({ words }) => words.join(' '));
}

const withMetadata = (object: FakeObject, more: object): FakeObject => ({
  ...object,
  metadata: { ...object.metadata, ...more },
});
const taintedWith = (...keys: readonly string[]) => ({
  taints: keys.map((key) => ({ key, effect: 'NoSchedule' })),
});
const role = 'node-role.kubernetes.io/control-plane';
const uninitialized = 'node.cloudprovider.kubernetes.io/uninitialized';
const cordon = { unschedulable: true };
const apps = ['cart', 'shop', 'web'];

const silentNode = (spec: object, ageMs = 5 * minuteMs, name = 'worker-2', labels = {}) => [
  { ...node(name, { status: 'Unknown', lastTransitionTime: timeBefore(ageMs - 50_000) }, labels), spec },
  lease('kube-node-lease', name, ageMs),
];

const event = (reason: string, ageMs: number, count = 1): FakeObject => ({
  apiVersion: 'v1',
  kind: 'Event',
  metadata: { name: `web-0.${ageMs}`, namespace: 'shop', creationTimestamp: timeBefore(ageMs) },
  involvedObject: { name: 'web-0' },
  ...{ reason, message: reason, count, lastTimestamp: timeBefore(ageMs) },
});

test('a worker that is removed or maintained has not failed, unless it stays down', async () => {
  const removals = [
    'ToBeDeletedByClusterAutoscaler',
    'karpenter.sh/disrupted',
    'aws-node-termination-handler/spot-itn',
    'cloud.google.com/impending-node-termination',
  ];
  for (const spec of [cordon, ...removals.map((key) => taintedWith(key))]) {
    await expectCodes([], silentNode(spec));
    await expectCodes(['node-not-reporting'], silentNode(spec, 2 * hourMs));
    await expectCodes(['node-not-reporting'], silentNode(spec, 5 * minuteMs, 'master-2', { [role]: '' }));
  }
  await expectCodes(
    [],
    [
      node('worker-2', {
        status: 'False',
        message: 'node is shutting down',
        lastTransitionTime: timeBefore(9_000),
      }),
    ],
  );
});

test('the system pods of a worker get time to start after its reboot', async () => {
  const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime: timeBefore(9 * minuteMs) }];
  const agent = pod('agent-x2x7k', { conditions }, 'worker-2');
  const since = (status: string, ageMs: number) => ({
    ...node('worker-2', { status, lastTransitionTime: timeBefore(ageMs) }),
    spec: cordon,
  });
  await expectCodes([], [agent, since('False', 5 * minuteMs)]);
  await expectCodes([], [agent, since('True', 20_000)]);
  await expectCodes(['system-pod-not-ready'], [agent, since('True', 5 * minuteMs)]);
});

test('a cordon excuses neither an earlier failure nor half of the nodes', async () => {
  const taints = [
    { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule', timeAdded: timeBefore(minuteMs) },
  ];
  await expectCodes(['node-not-reporting'], silentNode({ ...cordon, taints }));
  await expectCodes(['node-not-reporting'], silentNode(cordon, 5 * minuteMs, 'worker-1'));
});

test('nodes with one fault are one finding, which an old failure does not date', async () => {
  const [silent] = await findAlarms([...silentNode({}), ...silentNode({}, 90 * dayMs, 'worker-3')]);
  assert.match(silent?.title ?? '', /5m to 90d/u);
  const stalled = ['3m5.2s', '1h2m7s'].map((age, index) =>
    node(`pool-${index}`, { status: 'False', message: `pleg was last seen active ${age} ago` }),
  );
  await expectCodes(['node-not-ready'], stalled);
});

const newNode = (ageMs: number, status: string, changedMs = ageMs) =>
  withMetadata(node('worker-2', { status, lastTransitionTime: timeBefore(changedMs) }), {
    creationTimestamp: timeBefore(ageMs),
  });

test('a worker that joins is no fault, unless it was ready already or takes too long', async () => {
  await expectCodes([], [newNode(25_000, 'False')]);
  await expectCodes(['too new'], [newNode(2 * minuteMs, 'False', 10_000)]);
  await expectCodes(['node-not-ready'], [newNode(4 * minuteMs, 'False')]);
});

test('a failed sandbox counts only while it is the state of this pod', async () => {
  const creating = (more = {}) =>
    newPod({ nodeName: 'worker-1' }, { ...neverStarted('ContainerCreating', ''), ...more });
  const failure = (ageMs: number, count = 1) => event('FailedCreatePodSandBox', ageMs, count);
  for (const events of [
    [failure(58_000), event('Pulling', 45_000)],
    [failure(9 * minuteMs)],
    [failure(5_000)],
  ]) {
    await expectCodes([], [creating(), ...events]);
  }
  for (const events of [[failure(58_000)], [failure(5_000, 2)], [event('Pulled', 55_000), failure(40_000)]]) {
    await expectCodes(['pods-not-started'], [creating(), ...events]);
  }
  await expectCodes(
    [],
    [creating({ conditions: [{ type: 'PodReadyToStartContainers', status: 'True' }] }), failure(58_000)],
  );
  const withoutVolume = ['a', 'b', 'c'].map((namespace) =>
    withMetadata(creating(), { namespace, creationTimestamp: timeBefore(dayMs) }),
  );
  await expectCodes(['pods-not-started'], [...withoutVolume, creating(), failure(58_000)]);
});

test('a drain and a claim in use are no stuck deletions', async () => {
  const deleted = (object: FakeObject, ageMs: number, ...finalizers: readonly string[]) =>
    withMetadata(object, { deletionTimestamp: timeBefore(ageMs), finalizers });
  const draining = (ageMs: number) => deleted(node('worker-1'), ageMs, 'karpenter.sh/termination');
  const machine = { apiVersion: 'karpenter.sh/v1', kind: 'NodeClaim', metadata: { name: 'a' } };
  const keys = {
    '/registry/karpenter.sh/nodeclaims/a': JSON.stringify(
      deleted(machine, hourMs, 'karpenter.sh/termination'),
    ),
  };
  const definition = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'nodeclaims.karpenter.sh' },
    spec: {
      group: 'karpenter.sh',
      names: { plural: 'nodeclaims' },
      versions: [{ name: 'v1', storage: true }],
    },
  };
  await expectCodes([], [definition, draining(hourMs)], { keys });
  await expectCodes(['deletion-stuck'], [definition], { keys });
  await expectCodes(['deletion-stuck'], [draining(2 * dayMs)]);
  const claim = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data', namespace: 'shop' },
  };
  await expectCodes([], [deleted(claim, 30 * dayMs, 'kubernetes.io/pvc-protection')]);
  await expectCodes(
    ['deletion-stuck'],
    [deleted(claim, hourMs, 'kubernetes.io/pvc-protection', 'acme.io/keep')],
  );
});

test('a namespace may wait for pods that shut down slowly', async () => {
  const ending = (ageMs: number, more = {}) => [
    withMetadata(
      deletedNamespace('old', {
        NamespaceContentRemaining: 'Some resources are remaining: pods. has 2 resource instances',
        ...more,
      }),
      { deletionTimestamp: timeBefore(ageMs) },
    ),
  ];
  await expectCodes([], ending(20 * minuteMs));
  await expectCodes(['namespace-terminating'], ending(2 * hourMs));
  await expectCodes(
    ['namespace-terminating'],
    ending(20 * minuteMs, { NamespaceDeletionContentFailure: 'unexpected items still remain' }),
  );
});

test('an old lease counts only if its controller is installed and uses it', async () => {
  const cloud = lease('kube-system', 'cloud-controller-manager', 180 * dayMs);
  await expectCodes([], [cloud]);
  await expectCodes(
    ['cloud-controller-manager-down'],
    [cloud, { ...node('worker-1'), spec: taintedWith(uninitialized) }],
  );
  await expectCodes(
    ['cloud-controller-manager-down', 'system-pod-failing'],
    [cloud, pod('aws-cloud-controller-manager-x2x7k', crashing('manager'))],
  );
  const old = [lease('kube-system', 'kube-scheduler', 180 * dayMs)];
  const scheduler = { program: 'kube-scheduler', state: 'healthy', observation: '', startedAtMs: 0 } as const;
  await expectCodes(['scheduler-down'], old, { observed: { components: [scheduler] } });
  await expectCodes([], old, { observed: { components: [{ ...scheduler, skipsLease: true }] } });
});

test('the API server of a master without a Node and a member is not missed', async () => {
  const etcd = clusterOf([{ ...memberOf(1), name: 'master-1' }]);
  const old = apiServerLease('master-2', 20 * minuteMs);
  await expectCodes([], [old], { etcd });
  await expectCodes(['api-server-instance-down'], [old, node('master-2')], { etcd });
});

test('only a certificate request that a kubelet still awaits is offered for approval', async () => {
  const signerName = 'kubernetes.io/kubelet-serving';
  const old = certificateRequest('csr-a', signerName);
  await expectCodes([], [{ ...old, spec: { signerName, username: 'system:node:gone' } }]);
  const next = withMetadata(old, { name: 'csr-b', creationTimestamp: timeBefore(10 * minuteMs) });
  assert.deepEqual(await listChanges([old, next]), ['kubectl certificate approve csr-b']);
});

const taintMessage = '0/2 nodes are available: 2 node(s) had untolerated taint(s). no new claims';
const master = (name: string, ...keys: readonly string[]) => ({
  ...node(name, {}, { [role]: '' }),
  spec: taintedWith(...keys),
});
const onlyMasters = (...keys: readonly string[]) =>
  ['master-1', 'worker-1'].map((name) => master(name, ...keys));

test('the advice removes the taint that the node has, and only if that opens the node', async () => {
  const advise = (...keys: readonly string[]) =>
    listChanges([...onlyMasters(...keys), unschedulablePod('web', taintMessage)]);
  assert.deepEqual(await advise(role), [`kubectl taint nodes --all ${role}-`]);
  assert.deepEqual(await advise('maintenance'), ['kubectl taint nodes master-1 maintenance:NoSchedule-']);
  assert.deepEqual(await advise(role, 'maintenance'), []);
  assert.deepEqual(await advise(), []);
  assert.deepEqual(await advise(uninitialized), []);
});

test('a taint of the workers is named if it stops many workloads', async () => {
  const nodes = [master('master-1', role), { ...node('worker-1'), spec: taintedWith('maintenance') }];
  await expectCodes([], [...nodes, unschedulablePod('web', taintMessage)]);
  const [finding] = await findAlarms([...nodes, ...apps.map((name) => unschedulablePod(name, taintMessage))]);
  assert.match(finding?.title ?? '', /worker-1 .*maintenance:NoSchedule/u);
});

test('a cordon is blamed only if its node may accept the pods', async () => {
  const pending = unschedulablePod('web', cordonMessage);
  const pooled = { ...node('worker-1'), spec: { ...cordon, ...taintedWith('pool') } };
  await expectCodes([], [pending, pooled, { ...node('worker-2'), spec: taintedWith('pool') }]);
  assert.deepEqual(await listChanges([pending, pooled]), []);
  const plain = {
    ...node('worker-2'),
    spec: { ...cordon, ...taintedWith('node.kubernetes.io/unschedulable') },
  };
  assert.deepEqual(await listChanges([pending, pooled, plain]), ['kubectl uncordon worker-2']);
});

test('an autoscaler gets time to add a node, and the masters keep their taint', async () => {
  for (const sign of [lease('kube-system', 'cluster-autoscaler'), event('TriggeredScaleUp', minuteMs)]) {
    const cluster = [...onlyMasters(role), sign];
    await expectCodes([], [...cluster, unschedulablePod('web', taintMessage)]);
    await expectCodes(['too new'], [...cluster, ...apps.map((name) => unschedulablePod(name, taintMessage))]);
    assert.deepEqual(
      await listChanges([...cluster, unschedulablePod('web', taintMessage, 20 * minuteMs)]),
      [],
    );
  }
});

test('a dead node does not hide a registry that is down', async () => {
  const pulling = newPod(
    { nodeName: 'worker-1' },
    neverStarted('ErrImagePull', 'connection refused'),
    5 * minuteMs,
  );
  await expectCodes(
    ['node-not-reporting', 'workloads-blocked'],
    [...silentNode({}), ...apps.map((name) => deploymentPod(name, pulling))],
  );
});

test('a scaling has no time of its own, so the leases before it date it', async () => {
  const managedFields = [{ manager: 'autoscaler', subresource: 'scale' }, { time: timeBefore(dayMs) }];
  const scaled = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web', namespace: 'shop', generation: 8, managedFields },
    spec: { replicas: 3 },
    status: { observedGeneration: 7, replicas: 2 },
  };
  await expectCodes([], [lease('kube-system', 'kube-scheduler', 1_000), scaled]);
  await expectCodes(['deployments-not-observed'], [scaled]);
});

test('unread events of a waiting pod, and unread workloads of a tenant, leave their link unproven', async () => {
  const waiting = newPod({ nodeName: 'worker-1' }, neverStarted('ContainerCreating', ''));
  for (const [link, key, detail] of [
    [controllersLink, '/registry/events/shop/a', /events of some waiting pods/u],
    [essentialsLink, '/registry/statefulsets/shop/a', /0 of 1 workloads/u],
  ] as const) {
    const prove = async (keys = {}) =>
      link.prove(await lookAtFake(kubernetesWith([waiting], { keys }), nowMs));
    assert.doesNotMatch((await prove()).detail, /were (?:not )?read/u);
    assert.match((await prove({ [key]: 'damaged' })).detail, detail);
  }
});
