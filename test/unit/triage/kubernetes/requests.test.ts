/** The messages come from Kubernetes 1.34 on real hosts. */

import assert from 'node:assert/strict';
import { findKubeletFailure } from '../../../../source/triage/collect/kubernetes/host/api-server/kubelets.js';
import { tryList } from '../../../../source/triage/collect/kubernetes/host/api-server/throttling.js';
import type { Reply } from '../../../../source/triage/collect/kubernetes/host/request.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import { countRejections, parseRequestDump } from '../../../../source/triage/evidence/kubernetes/api-load.js';
import type {
  KubeconfigEvidence,
  KubernetesEvidence,
} from '../../../../source/triage/evidence/kubernetes/evidence.js';
import { isProblem } from '../../../../source/triage/result/severity.js';
import { summarizeWork } from '../../../../source/triage/result/work-summary.js';
import { judgeKubernetes } from '../../../../source/triage/rules/kubernetes/judge.js';
import { apiServerLink } from '../../../../source/triage/rules/kubernetes/links.js';
import { masterWith } from '../../../support/kubernetes/example-faults.js';
import { type FakeObject, lookAtFake } from '../../../support/kubernetes/fake-kubernetes.js';
import {
  certificateRequest,
  kubernetesWith,
  lease,
  minuteMs,
  node,
  nowMs,
  timeBefore,
} from '../../../support/kubernetes/objects.js';
import { stepsText } from '../../../support/triage/steps-text.js';
import { test } from '../../../support/untimed-test.js';

const admin: KubeconfigEvidence = {
  user: 'admin',
  path: '/etc/kubernetes/admin.conf',
  server: 'https://10.0.0.1:6443',
  identity: 'kubernetes-admin',
  outcome: 'works',
  detail: 'HTTP 200',
};

async function observe(objects: readonly FakeObject[], more: Partial<KubernetesEvidence> = {}) {
  const cluster = kubernetesWith(objects, { files: masterWith({}), readiness: { kind: 'ready' } });
  return { ...(await lookAtFake(cluster, nowMs)), keyFaults: [], kubeconfigs: [admin], ...more };
}

const listProblems = async (...args: Parameters<typeof observe>) =>
  judgeKubernetes(await observe(...args)).filter(({ severity }) => isProblem(severity));

const listCodes = async (...args: Parameters<typeof observe>) =>
  (await listProblems(...args)).map(({ code }) => code);

const reply = (status: number, body = '', headers = {}): Reply => ({ status, body, headers });
const replying =
  (...replies: Reply[]) =>
  async () =>
    replies.shift() ?? assert.fail('one request too many');

const rejected = reply(429, 'Too many requests, please try again later.\n', {
  'x-kubernetes-pf-flowschema-uid': 'u1',
});

test('a list is throttled only if it keeps being rejected', async () => {
  assert.deepEqual(await tryList(replying(rejected, rejected, { code: 'ETIMEDOUT' })), { throttledBy: 'u1' });
  assert.deepEqual(await tryList(replying(rejected, reply(200))), {});
  assert.deepEqual(await tryList(replying(reply(403))), {});
  const closing = reply(429, 'The apiserver is shutting down, please try again later.');
  assert.deepEqual(Object.keys(await tryList(replying(closing))), ['listFailure']);
});

test('a failed list leaves the API server unproven, and is no problem', async () => {
  const failing = { kubeconfigs: [{ ...admin, listFailure: 'HTTP 500: timeout' }] };
  assert.equal(apiServerLink.prove(await observe([])).state, 'proven');
  assert.equal(apiServerLink.prove(await observe([], failing)).state, 'unchecked');
  assert.deepEqual(await listCodes([], failing), []);
});

test('throttling names its FlowSchema, and a client only if that has most requests of the level', async () => {
  const judge = async (...users: string[]) => {
    const rows = users.map((user) => `small, ${user}, list, /api/v1/pods, pods`);
    const other = 'large, cid, list, /api/v1/pods, pods';
    const page = ['PriorityLevelName, UserName, Verb, APIPath, Resource', other, other, ...rows].join('\n');
    const requests = parseRequestDump(page, 'small') ?? [];
    const throttling = { flowSchema: 'platform', level: 'small', requests, rejected: 9 };
    assert.deepEqual(await listCodes([], { throttling }), [], 'counters alone are no fault');
    const [finding] = await listProblems([], { throttling, kubeconfigs: [{ ...admin, throttledBy: 'u1' }] });
    assert.deepEqual([finding?.code, finding?.severity], ['api-server-throttles', 'critical']);
    assert.match(finding?.title ?? '', /platform/u);
    return /\b(?:ann|bob|cid)\b/u.exec(formatFacts(finding?.evidence))?.[0];
  };
  assert.equal(await judge('ann', 'bob', 'bob'), 'bob');
  assert.equal(await judge('ann', 'bob'), undefined);
  const counter = 'apiserver_flowcontrol_rejected_requests_total';
  const page = `${counter}{flow_schema="a",reason="queue-full"} 2\n${counter}{flow_schema="a",reason="time-out"} 3\n${counter}{flow_schema="b"} 7\n`;
  assert.equal(countRejections(page, 'a'), 5);
});

const unreached = 'HTTP 503: error trying to reach service:';
const closed = `${unreached} dial tcp 10.0.0.2:10250: connect: no route to host`;
const alert = `${unreached} remote error: tls: internal error`;

const failingWith = (failure: string, isRepeated = false) => ({
  kubelets: { asked: [{ node: 'worker-1', failure }], isPartial: false, isRepeated },
});

test('a retry that runs out of time keeps the error of the first request to a kubelet', async () => {
  const read = replying(reply(503, '{"message":"no route"}'), { code: 'ETIMEDOUT' });
  assert.equal(await findKubeletFailure(read, 'worker-1'), 'HTTP 503: no route');
});

test('only a failed connection to a kubelet leads to its port', async () => {
  for (const [failure, isOfPort] of [
    [closed, true],
    [alert, false],
    [`${unreached} tls: failed to verify certificate: x509: certificate signed by unknown authority`, false],
    [`${unreached} proxyconnect tcp: dial tcp 10.9.9.9:3128: connect: connection refused`, false],
    ['HTTP 401: Unauthorized', false],
  ] as const) {
    const [finding, ...others] = await listProblems([], failingWith(failure));
    assert.deepEqual(
      [finding?.code, finding?.subject, others],
      ['api-server-cannot-reach-kubelet', 'worker-1', []],
    );
    assert.equal(/\bport\b/u.test(stepsText(finding?.next)), isOfPort, failure);
  }
});

test('a timeout of a kubelet counts only at the second attempt', async () => {
  assert.deepEqual(await listCodes([], failingWith('ETIMEDOUT')), []);
  assert.deepEqual(await listCodes([], failingWith('ETIMEDOUT', true)), ['api-server-cannot-reach-kubelet']);
  assert.deepEqual(await listCodes([], failingWith('ECONNRESET', true)), []);
});

test('the kubelet of a node that is not ready, new, cordoned or silent gets no alarm of its own', async () => {
  const worker = node('worker-1');
  for (const [object, codes] of [
    [node('worker-1', { status: 'False' }), ['node-not-ready']],
    [{ ...worker, metadata: { name: 'worker-1', creationTimestamp: timeBefore(20_000) } }, []],
    [{ ...worker, spec: { unschedulable: true } }, []],
    [lease('kube-node-lease', 'worker-1', 35_000), []],
  ] as const) {
    assert.deepEqual(await listCodes([object], failingWith(closed)), codes);
  }
});

test('a kubelet without a serving certificate names its newest request at once', async () => {
  const requests = [20 * minuteMs, 5_000].map((ageMs, index) => ({
    ...certificateRequest('', 'kubernetes.io/kubelet-serving'),
    metadata: { name: `csr-${index}`, creationTimestamp: timeBefore(ageMs) },
  }));
  const [finding, ...others] = await listProblems(requests, failingWith(alert));
  assert.deepEqual([finding?.code, others], ['csr-not-approved', []]);
  assert.deepEqual(finding?.commands?.at(-1)?.words, [
    'kubectl',
    'certificate',
    'approve',
    'csr-1',
    '--kubeconfig=/etc/kubernetes/admin.conf',
  ]);
  assert.deepEqual(await listCodes(requests.slice(1)), []);
  assert.deepEqual(await listCodes(requests.slice(1), failingWith(closed)), [
    'api-server-cannot-reach-kubelet',
  ]);
});

test('the line about work says if kubelets were left out', async () => {
  const kubelets = { ...failingWith(closed).kubelets, isPartial: true };
  assert.match(summarizeWork(await observe([], { kubelets })) ?? '', /only 1 kubelets? asked/u);
});

test('a kubelet without a Node is a problem, unless it has just started', async () => {
  const judge = (ageMs: number, isNotFound: boolean) =>
    listCodes([], {
      components: [{ program: 'kubelet', state: 'healthy', observation: '', startedAtMs: nowMs - ageMs }],
      kubeconfigs: [{ ...admin, user: 'kubelet', identity: 'system:node:master-2', isNotFound }],
    });
  assert.deepEqual(await judge(10 * minuteMs, true), ['node-not-registered']);
  assert.deepEqual(await judge(10 * minuteMs, false), []);
  assert.deepEqual(await judge(5_000, true), []);
});
