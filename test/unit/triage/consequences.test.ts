import assert from 'node:assert/strict';
import { isProblem } from '../../../source/triage/result/severity.js';
import {
  apiServerLog,
  exampleFaults,
  manifests,
  masterWith,
  refused,
} from '../../support/kubernetes/example-faults.js';
import { type FakeKubernetes, lookAtFake } from '../../support/kubernetes/fake-kubernetes.js';
import { newPod } from '../../support/kubernetes/installed-objects.js';
import { kubernetesWith, lease, minuteMs, node, nowMs } from '../../support/kubernetes/objects.js';
import { mirrorPod, newVersion } from '../../support/kubernetes/upgrades.js';
import { clusterOf, dayMs, hostOf, membersOf, silentMember } from '../../support/triage/cluster-evidence.js';
import { diagnoseEvidence } from '../../support/triage/diagnosis.js';
import { test } from '../../support/untimed-test.js';

const hostname = { '/proc/sys/kernel/hostname': 'master-1' };
const ready = { kind: 'ready' } as const;
const deadWorker = [lease('kube-node-lease', 'worker-2', 10 * minuteMs), node('worker-2')];
const lostLease = lease('kube-system', 'kube-scheduler', 2 * minuteMs, 'master-1_029e584c');

/** The codes of the problems. A consequence has an arrow. */
async function listCodes(kubernetes: FakeKubernetes, etcd = clusterOf(membersOf(3))) {
  const { findings, consequences } = diagnoseEvidence(etcd, await lookAtFake(kubernetes, nowMs));
  return findings
    .filter(({ severity }) => isProblem(severity))
    .map((each) => (consequences.includes(each) ? `→ ${each.code}` : each.code));
}

test('a dead worker is no consequence of a fault that leaves the API server working', async () => {
  for (const rule of ['host-certificates', 'host-services', 'values', 'webhooks', 'controllers'] as const) {
    const fault = exampleFaults[rule][0] ?? assert.fail();
    const files = { ...fault.files, ...hostname };
    const codes = await listCodes({ ...fault, files, objects: [...deadWorker, ...fault.objects] });
    assert.deepEqual(codes.slice(1), ['node-not-reporting'], rule);
  }
});

test('an expired certificate explains a dead worker once the only API server is down', async () => {
  const { host = assert.fail() } = exampleFaults['host-certificates'][0] ?? {};
  const observed = { hostApiServer: { address: '10.0.0.1', readiness: refused, log: undefined } };
  const findLast = async (...apiServers: string[]) =>
    (await listCodes(kubernetesWith(deadWorker, { host, observed, apiServers }))).at(-1);
  assert.equal(await findLast('10.0.0.1'), '→ node-not-reporting');
  assert.equal(await findLast('10.0.0.1', '10.0.0.2'), 'node-not-reporting');
});

test('an expired certificate does not explain an API server that exits with an error of its own', async () => {
  const { host = assert.fail() } = exampleFaults['host-certificates'][0] ?? {};
  const exitWith = async (error: string) => {
    const files = masterWith(apiServerLog(`Error: ${error}`));
    return (await listCodes(kubernetesWith([], { host, files, readiness: refused }))).at(-1);
  };
  assert.equal(await exitWith('loading audit policy file: failed decoding'), 'api-server-unhealthy');
  assert.equal(await exitWith('context deadline exceeded'), '→ api-server-unhealthy');
});

test('an expired file of a member that serves hides neither a dead member nor a dead worker', async () => {
  const dates = { validFromMs: nowMs - 400 * dayMs, validToMs: nowMs - 35 * dayMs };
  const certificates = [{ path: '/etc/etcd/client.crt', subject: 'CN=client', ...dates }];
  const etcd = clusterOf([...membersOf(2), silentMember(3)], {
    host: hostOf(),
    certificateFiles: { certificates, problems: [], readAtMs: nowMs },
  });
  const { certificateFiles: _files, ...withoutFile } = etcd;
  assert.deepEqual(await listCodes(kubernetesWith(deadWorker), etcd), [
    'certificate-file-expired',
    ...(await listCodes(kubernetesWith(deadWorker), withoutFile)),
  ]);
});

test('a dead scheduler does not explain a pod that waits for its kubelet', async () => {
  assert.deepEqual(await listCodes(kubernetesWith([lostLease, newPod({ nodeName: 'worker-1' })])), [
    'scheduler-down',
    'pods-not-started',
  ]);
});

test('a probe of a closed port is blamed for a lost lease, although the API server is ready', async () => {
  const probe = (port: number | string, containerPort = 6443) => {
    const container = {
      command: ['kube-apiserver', '--client-ca-file=/etc/kubernetes/pki/ca.crt'],
      ports: [{ name: 'probe-port', containerPort }],
      livenessProbe: { httpGet: { host: '127.0.0.1', path: '/livez', port } },
    };
    const text = JSON.stringify({ metadata: { name: 'kube-apiserver' }, spec: { containers: [container] } });
    const files = masterWith({ ...hostname, [`${manifests}/kube-apiserver.yaml`]: text });
    return listCodes(kubernetesWith([lostLease], { files, readiness: ready }));
  };
  for (const codes of [await probe(6444), await probe('probe-port', 6444)]) {
    assert.deepEqual(codes, ['api-server-denies-probes', '→ scheduler-down']);
  }
  for (const codes of [await probe(6443), await probe('probe-port')]) {
    assert.deepEqual(codes, ['scheduler-down']);
  }
});

test('an API server that keeps restarting is blamed for a lost lease, until its pod is ready or stays up', async () => {
  const restart = (runMs: number, isReady: string, hasLostLease = true) => {
    const quiet = { fatal: undefined, complaint: undefined, failingLists: [], problem: undefined };
    const log = { ...quiet, keepsRestarting: true, startedAtMs: nowMs - runMs };
    const down = {
      program: 'kube-scheduler',
      state: 'down',
      observation: '',
      startedAtMs: undefined,
    } as const;
    const observed = {
      hostApiServer: { address: '10.0.0.1', readiness: ready, log },
      components: [{ ...down, lostLeaseAtMs: hasLostLease ? nowMs - minuteMs : undefined }],
    };
    const pod = mirrorPod('kube-apiserver', 'master-1', newVersion, minuteMs, isReady);
    return listCodes(kubernetesWith([lostLease, pod], { files: masterWith(hostname), observed }));
  };
  assert.deepEqual(await restart(30_000, 'False'), ['api-server-unhealthy', '→ scheduler-down']);
  assert.deepEqual(await restart(30_000, 'True'), ['scheduler-down']);
  assert.deepEqual(await restart(30_000, 'False', false), ['scheduler-down']);
  assert.deepEqual(await restart(20 * minuteMs, 'False'), ['scheduler-down']);
});
