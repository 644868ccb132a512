import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dayMs } from '../../../../source/base/text/quantities.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import { isProblem } from '../../../../source/triage/result/severity.js';
import { type FakeObject, judgeFake } from '../../../support/kubernetes/fake-kubernetes.js';
import {
  crashing,
  kubernetesWith,
  minuteMs,
  neverStarted,
  node,
  nowMs,
  pod,
  timeBefore,
  workload,
} from '../../../support/kubernetes/objects.js';

const findProblems = async (...objects: readonly FakeObject[]) =>
  (await judgeFake(kubernetesWith(objects), nowMs)).filter(({ severity }) => isProblem(severity));

const listCodes = async (...objects: readonly FakeObject[]) =>
  (await findProblems(...objects)).map(({ code }) => code);

const amend = (object: FakeObject, metadata: object): FakeObject => ({
  ...object,
  metadata: { ...object.metadata, ...metadata },
});

const unreadyFor = (ageMs: number) => ({
  conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: timeBefore(ageMs) }],
});

const daemon = (status: object, number = 0) =>
  amend(pod(`agent-0000${number}`, status, 'worker-1'), {
    ownerReferences: [{ kind: 'DaemonSet', name: 'agent' }],
  });

test('the grace period of an old pod begins when it becomes unready, and covers no crash loop', async () => {
  assert.deepEqual(await listCodes(daemon(unreadyFor(5_000))), []);
  assert.deepEqual(await listCodes(daemon(unreadyFor(3 * minuteMs))), ['system-pod-not-ready']);
  assert.deepEqual(await listCodes(daemon({ ...unreadyFor(5_000), ...crashing('agent') })), [
    'system-pod-failing',
  ]);
});

test('a workload that loses most of its replicas is reported at once', async () => {
  const unready = [0, 1].map((number) => daemon(unreadyFor(5_000), number));
  assert.deepEqual(await listCodes(...unready, daemon({}, 2)), ['system-pod-not-ready']);
  assert.deepEqual(await listCodes(...unready, daemon({}, 2), daemon({}, 3)), []);
});

const limitTo = (memory: string) => ({ resources: { limits: { memory } } });
const limitAgent = (memory: string) => ({ containers: [{ name: 'agent', ...limitTo(memory) }] });

test('a restart is evidence only if it is close to the fault', async () => {
  const describe = async (ageMs: number) => {
    const lastState = { terminated: { exitCode: 137, reason: 'OOMKilled', finishedAt: timeBefore(ageMs) } };
    const containerStatuses = [{ name: 'agent', restartCount: 12, state: { running: {} }, lastState }];
    const [finding = assert.fail()] = await findProblems({
      ...daemon({ ...unreadyFor(5 * minuteMs), containerStatuses }),
      spec: { nodeName: 'worker-1', ...limitAgent('1Gi') },
    });
    return formatFacts(finding.evidence);
  };
  assert.match(await describe(5 * minuteMs), /OOMKilled.*limit is 1Gi.*12 restarts/u);
  assert.doesNotMatch(await describe(200 * dayMs), /OOMKilled|limit|restarts/u);
});

function oomKilled(spec: object, status: object = {}, number = 0): FakeObject {
  const state = { waiting: { reason: 'CrashLoopBackOff' } };
  const lastState = { terminated: { exitCode: 137, reason: 'OOMKilled' } };
  const containerStatuses = [{ name: 'agent', restartCount: 3, state, lastState, ...status }];
  return { ...daemon({ containerStatuses }, number), spec: { nodeName: 'worker-1', ...spec } };
}

test('an OOM kill names the memory limit that applies to the killed container', async () => {
  const describe = async (...pods: readonly FakeObject[]) => {
    const [finding = assert.fail()] = await findProblems(...pods);
    return `${finding.title}; ${formatFacts(finding.evidence)}`;
  };
  const sidecar = { name: 'sidecar', ...limitTo('32Mi') };
  const containers = [sidecar, { name: 'agent' }];
  assert.match(
    await describe(oomKilled({ containers: [sidecar, ...limitAgent('1Gi').containers] })),
    /fails: OOMKilled, memory limit 1Gi;.*its memory limit is 1Gi/u,
  );
  assert.match(await describe(oomKilled({ containers })), /OOMKilled, no memory limit/u);
  assert.match(
    await describe(oomKilled({ containers, ...limitTo('2Gi') })),
    /its pod’s memory limit is 2Gi/u,
  );
  // A resize in place has not reached the container yet.
  assert.match(await describe(oomKilled(limitAgent('1Gi'), limitTo('64Mi'))), /its memory limit is 64Mi/u);
  assert.match(
    await describe(oomKilled(limitAgent('1Gi')), oomKilled(limitAgent('2Gi'), {}, 1)),
    /2 pods .* fail: CrashLoopBackOff/u,
  );
  for (const other of [
    { lastState: { terminated: { exitCode: 137, reason: 'Error' } } },
    { state: { waiting: { reason: 'ImagePullBackOff' } } },
  ]) {
    assert.doesNotMatch(await describe(oomKilled(limitAgent('1Gi'), other)), /memory limit/u);
  }
});

test('a DaemonSet may start slowly on a joining node, but not forever, and not in a new cluster', async () => {
  const join = (name: string, minutes: number) =>
    amend(node(name), { creationTimestamp: timeBefore(minutes * minuteMs) });
  const starting = daemon(neverStarted('ContainerCreating', ''));
  assert.deepEqual(await listCodes(join('worker-1', 4), starting), []);
  assert.deepEqual(await listCodes(join('worker-1', 11), starting), ['system-pod-pending']);
  assert.deepEqual(await listCodes(join('master-1', 5), join('worker-1', 4), starting), [
    'system-pod-pending',
  ]);
  assert.deepEqual(await listCodes(join('worker-1', 4), daemon(crashing('agent'))), ['system-pod-failing']);
});

test('a node that is being removed excuses its pods, but not the last replica of a Deployment', async () => {
  const spec = { taints: [{ key: 'ToBeDeletedByClusterAutoscaler', effect: 'NoSchedule' }] };
  const draining = { ...node('worker-1'), spec };
  const down = {
    ...node('worker-1', { status: 'Unknown', lastTransitionTime: timeBefore(4 * minuteMs) }),
    spec,
  };
  const unready = unreadyFor(4 * minuteMs);
  const short = workload('DaemonSet', 'logs', { currentNumberScheduled: 1 });
  assert.deepEqual(await listCodes(draining, daemon(unready)), []);
  assert.deepEqual(await listCodes(draining, daemon(crashing('agent'))), ['system-pod-failing']);
  assert.deepEqual(
    await listCodes(
      down,
      daemon(unready),
      short,
      pod('nginx-proxy-worker-1', unready, 'worker-1'),
      pod('coredns-7d4b9c8f5b-bbbbb', unready, 'worker-1'),
    ),
    [],
  );
  assert.deepEqual(await listCodes(down, pod('coredns-7d4b9c8f5b-x2x7k', unready, 'worker-1')), [
    'system-pod-not-ready',
  ]);
});
