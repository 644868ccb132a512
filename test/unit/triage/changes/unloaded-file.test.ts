/** A process that still uses a file which has been replaced, such as a renewed certificate. */

import assert from 'node:assert/strict';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import {
  addFlags,
  controllerDown,
  day,
  describeChange,
  examine,
  findNamed,
  type Master,
  minute,
  run,
  touch,
} from '../../../support/hosts/changed-master.js';
import { test } from '../../../support/untimed-test.js';

const manager = 'kube-controller-manager';
const kubeconfig = '/etc/kubernetes/controller-manager.conf';
const certificate = '/etc/kubernetes/pki/apiserver-etcd-client.crt';
const hour = 60 * minute;

const renewed: Master = {
  outage: 'healthy',
  findings: [controllerDown(manager)],
  processes: { [manager]: day },
  edits: [touch(kubeconfig, hour)],
};

test('a controller that is older than its kubeconfig must be restarted', async () => {
  const { named, finding, steps, remedy } = await examine(renewed);
  assert.equal(named, `not-loaded ${kubeconfig}`);
  assert.match(finding.title, /^the controller manager still uses the old controller-manager\.conf/u);
  assert.equal(finding.shortTitle?.title, 'the controller manager must be restarted');
  assert.match(
    formatFacts(finding.evidence),
    /replaced 60m ago, but the process started 24h ago; the title of the rule; the evidence/u,
  );
  assert.match(steps, /^restart the controller manager.*etcdscope repair$/u);
  assert.match(remedy?.title ?? '', /^Restart kube-controller-manager/u);
});

test('a process has loaded a file from before its start, or from the same moment', async () => {
  const startedAt = (age: number) => findNamed({ ...renewed, processes: { [manager]: age } });
  assert.equal(await startedAt(hour - 10), 'nothing');
  assert.equal(await startedAt(hour + 2), 'nothing');
  assert.equal(await startedAt(hour + 5), `not-loaded ${kubeconfig}`);
});

test('a chmod, or a program that does not run, needs no restart', async () => {
  assert.equal(
    await findNamed({ ...renewed, edits: [{ ...touch(kubeconfig, hour), kind: 'mode' }] }),
    'nothing',
  );
  assert.equal(await findNamed({ ...renewed, processes: {} }), 'nothing');
});

test('no restart is advised unless the new kubeconfig and the keys are known to work', async () => {
  const variants: readonly NonNullable<Master['kubernetes']>[] = [
    ({ kubeconfigs }) => ({
      kubeconfigs: kubeconfigs?.map((each) =>
        each.user === manager ? { ...each, outcome: 'unreachable' } : each,
      ),
    }),
    () => ({ keyFaults: undefined }),
  ];
  for (const kubernetes of variants) {
    assert.equal(await findNamed({ ...renewed, kubernetes }), 'nothing');
  }
});

test('the kubelet has its kubeconfig too, although no manifest names it', async () => {
  const path = '/etc/kubernetes/kubelet.conf';
  const master = {
    findings: [{ rule: 'host-services' as const }],
    processes: { kubelet: day },
    edits: [touch(path, hour)],
  };
  assert.equal(await findNamed({ ...renewed, ...master }), `not-loaded ${path}`);
});

const notReady: Master['kubernetes'] = ({ hostApiServer }) => ({
  hostApiServer: hostApiServer && {
    ...hostApiServer,
    readiness: { kind: 'not-ready', status: 500, checks: ['etcd'], reason: '' },
  },
});
const ofApiServer: Master = {
  outage: 'healthy',
  findings: [{}],
  processes: { 'kube-apiserver': day },
  edits: [touch(certificate, hour)],
};

test('an API server needs a restart only if it runs and is not ready', async () => {
  assert.equal(await findNamed({ ...ofApiServer, kubernetes: notReady }), `not-loaded ${certificate}`);
  assert.equal(await findNamed(ofApiServer), 'nothing');
  assert.equal(await findNamed({ ...ofApiServer, outage: 'api-unknown-flag' }), 'nothing');
});

test('a file that is not loaded explains only the finding about its own process', async () => {
  const findings = [controllerDown(manager), { rule: 'static-pods' as const }];
  const { examined } = await examine({ ...ofApiServer, kubernetes: notReady, findings });
  assert.deepEqual(examined.findings.map(describeChange), ['nothing', `not-loaded ${certificate}`]);
});

test('a file that is not loaded comes before a correlation, and after a cause', async () => {
  const recent = touch(kubeconfig);
  const starting = addFlags('kube-apiserver', ['--no-such-flag']);
  assert.equal(await findNamed({ ...renewed, edits: [recent, starting] }), `not-loaded ${kubeconfig}`);
  const pods = { 'kube-apiserver': [run('kube-apiserver rejects a flag')] };
  assert.match(await findNamed({ ...renewed, edits: [recent, starting], pods }), /^cause/u);
});
