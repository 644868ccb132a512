import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dayMs } from '../../../../source/base/text/quantities.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import { isProblem } from '../../../../source/triage/result/severity.js';
import { summarizeWork } from '../../../../source/triage/result/work-summary.js';
import { type FakeObject, judgeFake, lookAtFake } from '../../../support/kubernetes/fake-kubernetes.js';
import {
  kubernetesWith,
  nowMs,
  pod,
  replicaFailure,
  webhook,
  workload,
} from '../../../support/kubernetes/objects.js';

const findProblems = async (objects: readonly FakeObject[]) =>
  (await judgeFake(kubernetesWith(objects), nowMs)).filter(({ severity }) => isProblem(severity));

const moveTo = (namespace: string, object: FakeObject): FakeObject => ({
  ...object,
  metadata: { ...object.metadata, namespace },
});

const reject = (describe: (name: string) => string, ageMs = 85_000, namespace?: string) =>
  ['shop', 'pay', 'mail'].map((name) =>
    moveTo(namespace ?? name, workload('Deployment', name, replicaFailure(describe(name), ageMs))),
  );

const forbid = (reason: string) => (name: string) =>
  `pods "${name}-6774798b95-x2x7k" is forbidden: ${reason}`;
const policy = forbid(
  "ValidatingAdmissionPolicy 'require-team' with binding 'require-team' denied request: failed expression: false",
);
const running = Array.from({ length: 100 }, (_, number) => pod(`agent-${number}`));

test('a policy that rejects new pods is named, in a small cluster and in a large cluster', async () => {
  for (const objects of [reject(policy, 9 * dayMs), [...running, ...reject(policy)]]) {
    const [finding, ...others] = await findProblems(objects);
    assert.deepEqual([finding?.code, others], ['workloads-blocked', []]);
    assert.match(formatFacts(finding?.evidence), /'require-team'.* 6 pods$/u);
  }
});

test('a webhook that cannot be called is one finding, whether or not etcd shows its fault', async () => {
  const failing = reject(() => 'Internal error occurred: failed calling webhook "gate.acme.io": EOF');
  const listRules = async (objects: readonly FakeObject[]) =>
    (await findProblems(objects)).map(({ rule }) => rule);
  assert.deepEqual(await listRules(failing), ['workloads']);
  assert.deepEqual(await listRules([...failing, webhook('policy', 'gate')]), ['webhooks']);
});

test('the limits and mistakes of tenants, and a rollout, raise no alarm', async () => {
  const cases = {
    quotas: reject(forbid('exceeded quota: compute, requested: pods=1, used: pods=4, limited: pods=4')),
    'limit ranges': reject(forbid('maximum cpu usage per Container is 1, but limit is 2')),
    'different constraints': reject(
      (name) => `admission webhook "validation.gatekeeper.sh" denied the request: [${name}] no`,
    ),
    'Pod Security': [...running, ...reject(forbid('violates PodSecurity "baseline:latest": privileged'))],
    'one tenant': [...running, ...reject(policy, 85_000, 'shop')],
    'forgotten workloads': [...running, ...reject(policy, 9 * dayMs)],
    'an installation': reject(policy, 10_000),
    'a rollout': ['shop', 'pay', 'mail'].map((name) =>
      moveTo(name, workload('Deployment', name, { replicas: 1 })),
    ),
  };
  for (const [name, objects] of Object.entries(cases)) {
    assert.deepEqual(await findProblems(objects), [], name);
  }
});

test('pods that a controller wants and lacks count as not ready', async () => {
  const empty = ['Deployment', 'StatefulSet', 'DaemonSet'].map((kind) =>
    moveTo('shop', workload(kind, 'web')),
  );
  assert.match(
    summarizeWork(await lookAtFake(kubernetesWith(empty), nowMs)) ?? '',
    /pods 6 of 8 not ready$/u,
  );
});
