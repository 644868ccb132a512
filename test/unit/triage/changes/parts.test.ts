/** Which parts a finding can be blamed on, and which of several changes it gets. */

import assert from 'node:assert/strict';
import type { FileChange, Part } from '../../../../source/triage/evidence/changes/evidence.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import { concludeDiagnosis } from '../../../../source/triage/judge.js';
import type { Finding } from '../../../../source/triage/result/finding.js';
import { explainDiagnosis } from '../../../../source/triage/rules/changes/explain.js';
import {
  addFlags,
  controllerDown,
  day,
  describeChange,
  diagnoseMaster,
  examine,
  findNamed,
  type Master,
  manifestPath,
  minute,
  newPod,
  run,
  touch,
  working,
} from '../../../support/hosts/changed-master.js';
import { test } from '../../../support/untimed-test.js';

const [api, scheduler, manager] = ['kube-apiserver', 'kube-scheduler', 'kube-controller-manager'] as const;
const below = ['kubelet', 'runtime'] as const;

/** Gives each part a file that an error names. Returns the parts that the headline is blamed on, the first choice first. */
function listBlamed(
  master: Master,
  left: readonly Part[] = ['runtime', scheduler, 'etcd', 'kubelet', manager, api],
): Part[] {
  const changes = left.map(
    (part): FileChange => ({
      kind: 'file',
      part,
      path: `/${part}`,
      changedAtMs: 0,
      lines: [],
      isCause: true,
    }),
  );
  const plain = diagnoseMaster(master);
  const found = { known: true, value: { changes, failedAtMs: 0, complaints: {} } } as const;
  const { findings } = explainDiagnosis({
    ...plain,
    observations: { ...plain.observations, changes: found },
  });
  const blamed = findings.flatMap(({ change }) => change?.program ?? []);
  const part = left.find((each) => each === blamed[0]);
  return part === undefined
    ? []
    : [
        part,
        ...listBlamed(
          master,
          left.filter((each) => each !== part),
        ),
      ];
}

const blamedFor = (finding: Partial<Finding>, master: Partial<Master> = {}): Part[] =>
  listBlamed({ outage: 'healthy', findings: [finding], ...master });

test('a recorded outage is blamed on the part that fails, and then on the parts that it needs', () => {
  for (const [outage, parts] of Object.entries({
    'api-unknown-flag': [api, 'etcd', ...below],
    'manifest-typo': [api, 'etcd', ...below],
    'scheduler-flag': [scheduler, api, ...below],
    'etcd-data-dir': ['etcd', ...below],
    'etcd-manifest-moved': ['etcd', ...below],
    'kubelet-removed-flag': below,
    'cri-disabled': ['runtime', 'kubelet'],
    'runtime-config': [...below, api],
    healthy: [],
    'damaged-database': [],
    'hostname-changed': [],
    'kubeconfig-port': [],
    'kubelet-cert-expired': [],
  })) {
    assert.deepEqual(listBlamed({ outage }), parts, outage);
  }
});

test('a finding without a cause is blamed by its program or its link', () => {
  const elsewhere = { severity: 'warning', subject: 'm2' } as const;
  const controllers = [manager, scheduler, api, ...below];
  for (const [finding, parts] of [
    [{ program: 'etcd' }, ['etcd', ...below]],
    [{ code: 'pods-not-started', link: 'controllers' }, [...below, api]],
    [{ link: 'controllers', subject: 'cluster' }, controllers],
    [{ link: 'controllers', severity: 'warning' }, controllers],
    [{ link: 'controllers', ...elsewhere }, []],
    [{ link: 'api-server', ...elsewhere }, []],
    [{ link: 'essentials', program: api }, [api, ...below]],
    [{ link: 'essentials' }, []],
    [{ link: 'endpoint' }, []],
    [{ link: undefined }, []],
    [{ severity: 'unknown' }, []],
  ] as const) {
    assert.deepEqual(blamedFor(finding), parts, JSON.stringify(finding));
  }
});

test('a finding about etcd is blamed on this host only if it concerns the member of this host', () => {
  const parts = ['etcd', ...below];
  const [critical, warning] = [{ link: 'member' }, { link: 'member', severity: 'warning' }] as const;
  assert.deepEqual(blamedFor({ ...warning, subject: 'm1' }), parts);
  assert.deepEqual(blamedFor({ ...warning, subject: 'cluster' }), []);
  assert.deepEqual(blamedFor({ ...critical, subject: 'cluster' }), parts);
  const ofTwo: Master['etcd'] = ({ members }) => ({
    members: members.flatMap((each) => [each, { ...each, id: 2n, name: 'm2', peerUrls: [], clientUrls: [] }]),
  });
  assert.deepEqual(blamedFor({ ...critical, subject: 'm2' }, { etcd: ofTwo }), []);
  const outage = 'pause-image-missing';
  assert.deepEqual(blamedFor(warning, { outage }), parts);
  const etcd: Master['etcd'] = ({ host }) => ({ host: host && { ...host, etcd: undefined } });
  assert.deepEqual(blamedFor(warning, { outage, etcd }), []);
  assert.deepEqual(blamedFor(critical, { outage, etcd }), parts);
});

test('no edit explains a fault of the disk, the data, the network or a certificate', () => {
  const codes = `kubeconfig-broken admin-not-authorized manifest-duplicate manifest-shadowed kube-certificate-expired
    repair-unfinished nospace-alarm data-differs webhook-unavailable damaged-value object-flood disk-almost-full slow-disk`;
  const causes = `kubelet-certificate kubelet-swap disk-full disk-error disk-hung unmounted-directory process-frozen
    cgroup-frozen port-blocked wrong-owner duplicate-manifest`;
  for (const [field, names] of Object.entries({ code: codes, cause: causes })) {
    for (const name of names.split(/\s+/u)) {
      assert.deepEqual(blamedFor({ [field]: name }), [], name);
    }
  }
});

test('nothing is blamed while the clock or a split brain is the headline', () => {
  const findingsAfter = (first: Partial<Finding>) => [{ ...first, link: undefined }, {}];
  for (const first of [
    { rule: 'clock', code: 'clock-ahead' },
    { rule: 'host-clock', code: 'kube-clock-wrong' },
    { rule: 'split-brain', code: 'second-cluster' },
  ] as const) {
    assert.deepEqual(listBlamed({ outage: 'healthy', findings: findingsAfter(first) }), [], first.code);
    assert.deepEqual(
      listBlamed({ outage: 'healthy', findings: [{ link: undefined }, first] }),
      [],
      first.code,
    );
  }
  assert.equal(
    listBlamed({ outage: 'healthy', findings: findingsAfter({ code: 'disk-almost-full' }) })[0],
    api,
  );
});

test('only hosts with plain static pods are compared, because other distributions write their manifests', () => {
  const isCompared = (kind: 'static-pod' | 'k3s' | 'openshift') =>
    blamedFor({}, { kubernetes: ({ host }) => ({ host: host && { ...host, kind } }) }).length > 0;
  assert.deepEqual(
    [isCompared('static-pod'), isCompared('k3s'), isCompared('openshift')],
    [true, false, false],
  );
});

test('a healthy host is not compared', async () => {
  const { examined } = await examine({ outage: 'healthy', edits: [addFlags(api, ['--v=2'])] });
  assert.equal(examined.observations.changes, undefined);
});

test('a later diagnosis gets only the findings that the changes explain', async () => {
  const master = { outage: 'api-unknown-flag', edits: [addFlags(api, ['--v=2'], 10 * minute)] };
  const { examined, finding } = await examine(master);
  const { observations, ofEtcd, ofKubernetes } = diagnoseMaster(master);
  const changes = examined.observations.changes ?? assert.fail();
  assert.deepEqual(concludeDiagnosis({ ...observations, changes }, ofEtcd, ofKubernetes).explained, [
    finding,
  ]);
  assert.deepEqual(concludeDiagnosis(observations, ofEtcd, ofKubernetes).explained, []);
});

const rejected = (...programs: readonly string[]) => ({
  edits: programs.map((each) => addFlags(each, ['--no-such-flag'])),
  pods: Object.fromEntries(programs.map((each) => [each, [run(`${each} rejects a flag`)]])),
});
const [ofApi, ofScheduler] = [`cause ${manifestPath(api)} 15+`, `cause ${manifestPath(scheduler)} 13+`];
const listNamed = async (master: Master) => (await examine(master)).examined.findings.map(describeChange);
/** A finding of this rule is no consequence of the headline. */
const ofManifest = (program: string) =>
  ({ rule: 'static-pods', code: 'manifest-unreadable', program }) as const;

test('two faults get a manifest each, and one change explains one finding', async () => {
  const master = { outage: 'api-unknown-flag', ...rejected(api, scheduler) };
  assert.deepEqual(await listNamed({ ...master, findings: [{}, ofManifest(scheduler)] }), [
    ofApi,
    ofScheduler,
  ]);
  assert.deepEqual(await listNamed({ ...master, findings: [{}, ofManifest(api)] }), [ofApi, 'nothing']);
  assert.deepEqual(await listNamed({ ...master, findings: [{}, controllerDown(scheduler)] }), [
    ofApi,
    'nothing',
  ]);
});

test('the time of the first failure dates only the headline', async () => {
  const edits = [addFlags('etcd', ['--v=2']), touch('/etc/kubernetes/pki/sa.pub')];
  const master = { outage: 'api-unknown-flag', edits, findings: [{}, ofManifest(scheduler)] };
  assert.deepEqual(await listNamed(master), [`correlation ${manifestPath('etcd')} 15+`, 'nothing']);
});

test('a manifest that failed comes before one that starts, and that before one that became ready', async () => {
  const master = { outage: 'api-unknown-flag', findings: [controllerDown(scheduler)] };
  const { edits, pods } = rejected(api);
  const harmless = (program: string) => addFlags(program, ['--v=2'], 150);
  assert.equal(await findNamed({ ...master, edits: [harmless(scheduler), ...edits], pods }), ofApi);
  const objects = [...working, newPod(scheduler, '["kube-scheduler",', '$&"--v=2",', 140)];
  const both = [harmless(scheduler), harmless(api)];
  assert.equal(await findNamed({ ...master, edits: both, objects }), `correlation ${manifestPath(api)} 15+`);
});

test('the first failure is the last renewal of a stale lease that needs the part', async () => {
  const [apiKey, schedulerFile] = ['/etc/kubernetes/pki/sa.pub', '/etc/kubernetes/scheduler.conf'];
  const ages = { 'kube-controller-manager': 90, 'kube-apiserver': 80, node: 70, 'kube-scheduler': 60 };
  const ofKubelet = { cause: 'kubelet-down' } as const;
  for (const [finding, path, leaseAges, when] of [
    [{}, apiKey, ages, '10s before'],
    [{ link: 'member' }, '/etc/kubernetes/pki/etcd/peer.crt', ages, '10s before'],
    [{}, apiKey, { ...ages, 'kube-controller-manager': 15 }, '20s before'],
    [{}, apiKey, { ...ages, 'kube-controller-manager': null, 'kube-apiserver': 15 }, '30s before'],
    [controllerDown(scheduler), schedulerFile, ages, '40s before'],
    [controllerDown(scheduler), schedulerFile, { 'kube-scheduler': 25 }, '75s before'],
    [controllerDown(scheduler), schedulerFile, { ...ages, 'kube-scheduler': 15 }, '100s ago'],
    [ofKubelet, '/var/lib/kubelet/kubeadm-flags.env', ages, '30s before'],
    [{}, apiKey, { 'kube-controller-manager': 110 }, 'at the time of the first failure'],
  ] as const) {
    const { evidence } = (
      await examine({ outage: 'healthy', findings: [finding], leaseAges, edits: [touch(path, 100)] })
    ).finding;
    assert.ok(
      formatFacts(evidence).startsWith(`a correlation: ${path} was changed ${when}`),
      formatFacts(evidence),
    );
  }
});

test('the leases of other masters do not date a failure on this host', async () => {
  const { finding } = await examine({
    outage: 'healthy',
    findings: [{}],
    leaseAges: { 'kube-apiserver': 80, node: 70 },
    edits: [touch('/etc/kubernetes/pki/sa.pub', 100)],
    kubernetes: ({ systemLeases, nodeLeases }) => ({
      systemLeases: {
        ...systemLeases,
        items: systemLeases.items.map((each) => ({ ...each, hostname: 'm2' })),
      },
      nodeLeases: { ...nodeLeases, items: nodeLeases.items.map((each) => ({ ...each, name: 'm2' })) },
    }),
  });
  assert.match(formatFacts(finding.evidence), /was changed 100s ago/u);
});

test('while etcd is down, the first failure is its last write', async () => {
  const edits = [touch('/var/lib/kubelet/kubeadm-flags.env', day + 30)];
  const { finding } = await examine({ outage: 'kubelet-removed-flag', failedAge: day, edits });
  assert.match(formatFacts(finding.evidence), /^a correlation: .* 30s before the first failure/u);
});

test('a warning without a time of failure gets no correlation', async () => {
  const master = { outage: 'healthy', findings: [{ severity: 'warning' }] } as const;
  const edits = [touch('/etc/kubernetes/pki/sa.pub')];
  assert.equal(await findNamed({ ...master, edits }), 'nothing');
  assert.match(await findNamed({ ...master, edits, leaseAges: { node: 50 } }), /^correlation/u);
  assert.equal(await findNamed({ ...master, ...rejected(api) }), ofApi);
});
