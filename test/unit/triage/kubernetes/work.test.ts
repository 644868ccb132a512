/** The messages come from Kubernetes 1.34 with containerd. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listMain } from '../../../../source/commands/diagnose/diagnosis-text.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import { nextText } from '../../../../source/triage/result/finding.js';
import { isProblem } from '../../../../source/triage/result/severity.js';
import { summarizeWork } from '../../../../source/triage/result/work-summary.js';
import { type FakeObject, judgeFake, lookAtFake } from '../../../support/kubernetes/fake-kubernetes.js';
import {
  cordonedNode,
  cordonMessage,
  deploymentPod,
  newPod,
  unschedulablePod,
} from '../../../support/kubernetes/installed-objects.js';
import {
  certificateRequest,
  crashing,
  kubernetesWith,
  minuteMs,
  neverStarted,
  node,
  nowMs,
  pod,
  timeBefore,
} from '../../../support/kubernetes/objects.js';
import { clusterOf, membersOf } from '../../../support/triage/cluster-evidence.js';
import { diagnoseEvidence } from '../../../support/triage/diagnosis.js';

const findProblems = async (objects: readonly FakeObject[]) =>
  (await judgeFake(kubernetesWith(objects), nowMs)).filter(({ severity }) => isProblem(severity));

const placedPod = (name: string, status: object, ageMs = 5 * minuteMs, number = 0) =>
  deploymentPod(name, newPod({ nodeName: 'worker-1' }, status, ageMs), number);

const failPull = (name: string, cause: string, ageMs?: number) =>
  placedPod(
    name,
    neverStarted('ErrImagePull', `failed to do request: Head "https://registry/v2/${name}": ${cause}`),
    ageMs,
  );

const refused = 'dial tcp 10.0.0.7:443: connect: connection refused';
const names = ['cart', 'shop', 'web'];
const full = '0/2 nodes are available: 2 Insufficient cpu. preemption: 0/2 nodes are available.';

const reject = (count: number, ageMs: number) =>
  Array.from({ length: count }, (_, number) =>
    placedPod(
      'report',
      {
        phase: 'Failed',
        reason: 'OutOfcpu',
        message: 'Pod was rejected: Node didn’t have enough resource: cpu',
      },
      ageMs,
      number,
    ),
  );

test('one cause that stops many workloads is one finding, with the innermost reason', async () => {
  const [finding, ...others] = await findProblems(names.map((name) => failPull(name, refused)));
  assert.deepEqual([finding?.code, others], ['workloads-blocked', []]);
  assert.ok(
    formatFacts(finding?.evidence).startsWith(`${refused}; 3 pods of shop/cart, shop/shop and shop/web`),
  );
  const [pending] = await findProblems(names.map((name) => unschedulablePod(name, full)));
  assert.match(formatFacts(pending?.evidence), /^0\/2 nodes are available: 2 Insufficient cpu;/u);
});

test('a cordon that leaves no node is a finding, also with one workload', async () => {
  const [finding] = await findProblems([cordonedNode('worker-1'), unschedulablePod('web', cordonMessage)]);
  assert.match(nextText(finding ?? assert.fail(), noCommandFlags), /kubectl uncordon worker-1$/u);
});

test('a workload that keeps creating rejected pods is a finding', async () => {
  const [finding] = await findProblems(reject(60, minuteMs));
  assert.match(finding?.title ?? '', /^shop\/report .*OutOfcpu$/u);
});

test('the trouble of single workloads, a rollout and a drain raise no alarm', async () => {
  const running = Array.from({ length: 20 }, (_, number) => pod(`agent-${number}`));
  const tooLarge = '0/2 nodes are available: 1 Insufficient cpu, 1 node(s) were unschedulable.';
  const cases = {
    'one workload': [unschedulablePod('web', full)],
    'different causes': names.map((name) => failPull(name, `the registry does not have the image ${name}`)),
    'equal exit codes': names.map((name) => placedPod(name, { phase: 'Running', ...crashing('web') })),
    'a small share': [...running, ...names.map((name) => failPull(name, refused))],
    'a rollout': names.map((name) => failPull(name, refused, minuteMs)),
    'a drain': [cordonedNode('worker-1'), unschedulablePod('web', cordonMessage, 10_000)],
    'a cordon that has ended': [unschedulablePod('web', cordonMessage)],
    'a cordon next to a node that accepts pods': [
      cordonedNode('worker-1'),
      unschedulablePod('web', tooLarge),
    ],
    'a flood that has ended': reject(60, 10 * minuteMs),
    'a few rejections': reject(20, minuteMs),
  };
  for (const [name, objects] of Object.entries(cases)) {
    assert.deepEqual(await findProblems(objects), [], name);
  }
});

async function failSandbox(description: string) {
  const waiting = placedPod('web', neverStarted('ContainerCreating', ''));
  const event = {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name: 'web.1', namespace: 'shop' },
    involvedObject: { name: waiting.metadata.name },
    reason: 'FailedCreatePodSandBox',
    message: `Failed to create pod sandbox: rpc error: code = Unknown desc = ${description}`,
  };
  const [finding = assert.fail()] = await findProblems([waiting, event]);
  return {
    finding,
    cause: formatFacts(finding.evidence).replace(`shop/${waiting.metadata.name} has waited for 5m: `, ''),
  };
}

const networkFailure = `failed to setup network for sandbox "${'5e'.repeat(32)}"`;

test('the error of a sandbox is cut to its image or plugin, and its innermost clause', async () => {
  const image = 'failed to get sandbox image "pause:3.6"';
  const lookup = 'lookup registry.k8s.io on 127.0.0.53:53: no such host';
  const pull = await failSandbox(`${image}: failed to pull image "pause:3.6": dial tcp: ${lookup}`);
  assert.equal(pull.cause, `${image}: … ${lookup}`);
  const plain = 'failed to pull image "pause:3.6"';
  assert.equal((await failSandbox(`${plain}: dial tcp: ${lookup}`)).cause, `${plain}: … ${lookup}`);
  const denial = 'error getting ClusterInformation: connection is unauthorized: Unauthorized';
  const calico = await failSandbox(`${networkFailure}: plugin type="calico" failed (add): ${denial}`);
  assert.equal(calico.cause, `plugin type="calico" failed: … ${denial}`);
});

test('a node without free pod addresses is explained without the ID of the sandbox', async () => {
  const exhausted = 'no IP addresses available in range set: 10.244.1.1-10.244.1.254';
  const { finding, cause } = await failSandbox(
    `${networkFailure}: plugin type="bridge" failed (add): failed to allocate for range 0: ${exhausted}`,
  );
  assert.equal(cause, exhausted);
  assert.match(nextText(finding, noCommandFlags), /\/var\/lib\/cni\/networks/u);
});

test('a scheduler that does not respond is named, and is a problem only for system pods or many workloads', async () => {
  const waiting = newPod({ schedulerName: 'volcano' }, {}, 5 * minuteMs);
  assert.deepEqual(await findProblems([waiting]), []);
  const evidence = await lookAtFake(kubernetesWith([waiting]), nowMs);
  assert.match(summarizeWork(evidence) ?? '', /not ready · no response from scheduler volcano$/u);
  for (const [code, objects] of [
    ['workloads-blocked', names.map((name) => deploymentPod(name, waiting))],
    ['system-pod-pending', [{ ...waiting, metadata: { ...waiting.metadata, namespace: 'kube-system' } }]],
  ] as const) {
    const [finding, ...others] = await findProblems(objects);
    assert.deepEqual([finding?.code, others], [code, []]);
    assert.match(formatFacts(finding?.evidence), /Scheduler volcano has neither bound nor rejected/u);
  }
});

test('the line about work leaves out pods that are over, and says if it covers only a part', async () => {
  const objects = [
    placedPod('done', { phase: 'Succeeded' }),
    ...reject(3, minuteMs),
    failPull('web', refused),
  ];
  const evidence = await lookAtFake(kubernetesWith(objects), nowMs);
  assert.equal(summarizeWork(evidence), 'nodes 2 of 2 ready · pods 1 of 3 not ready');
  const podTally = { ...(evidence.podTally ?? assert.fail()), total: 900 };
  assert.match(summarizeWork({ ...evidence, podTally }) ?? '', /\(only 7 of 900 read\)$/u);
  assert.equal(summarizeWork({ ...evidence, podTally: undefined }), undefined);
});

test('a result without a problem shows the work, and each fault in a grace period with its age', async () => {
  const request = certificateRequest('csr-1', 'kubernetes.io/kubelet-serving');
  const objects = [
    node('worker-1', { status: 'False', message: 'no CNI', lastTransitionTime: timeBefore(40_000) }),
    { ...request, metadata: { name: 'csr-1', creationTimestamp: timeBefore(50_000) } },
    failPull('web', refused),
  ];
  const etcd = clusterOf(membersOf(3));
  const work = await lookAtFake(kubernetesWith(objects, { etcd }), nowMs);
  const diagnosis = diagnoseEvidence(etcd, work);
  const view = {
    diagnosis,
    work,
    advice: undefined,
    commandFlags: noCommandFlags,
    ignored: [],
    durationMs: 5,
  };
  const text = listMain(
    { ...view, subjects: { store: 'etcd', hasKubernetes: true } },
    { columns: 80, rows: 24 },
  ).join('\n');
  assert.match(text, /^ {2}nodes 1 of 2 not ready · pods 1 of 3 not ready: etcdscope tail pods$/mu);
  assert.match(text, /node worker-1 has not been ready for 40s\n.*worker-1: no CNI/u);
  assert.match(text, /1 certificate request has waited for 50s/u);
  assert.ok(!diagnosis.findings.some(({ title }) => title === '2 nodes report'));
});
