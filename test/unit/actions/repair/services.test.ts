import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findServiceRemedy } from '../../../../source/actions/repair/remedies/services.js';
import type { RemedyContext } from '../../../../source/actions/repair/remedy.js';
import type { CauseId } from '../../../../source/triage/causes/catalogue.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import {
  allDown,
  causeOf,
  choosing,
  diagnosisOf,
  filesOf,
  healthy,
  manifests,
  masterOf,
  parkedPod,
  problemOf,
  staticPod,
  withData,
  withEtcd,
  withHiddenVoter,
  withHost,
  withOtherCluster,
} from '../../../support/repair/diagnoses.js';
import { listAfterwards, listEffects, outline, toRemedy } from '../../../support/repair/outline.js';
import { memberOf, silentMember, unstartedMember } from '../../../support/triage/cluster-evidence.js';
import { splitOf } from '../../../support/triage/split-evidence.js';
import {
  aloneAndDown,
  downWithQuorum,
  staleDatabase,
  withStartCause,
} from '../../../support/triage/start-causes.js';
import { stepsText } from '../../../support/triage/steps-text.js';

const noQuorum = problemOf('quorum-lost', { link: 'consensus' });
const kubeletDown = problemOf('kubelet-down', { link: 'host', cause: 'kubelet-down' });
/** Whatever its id, the cause gets one step, whose command names that id. */
const correctable = (id: CauseId) => causeOf(id, { details: { kind: 'silent-runtime', unit: id } });
const stoppedKubelet = { kubernetes: masterOf({ downServices: [correctable('kubelet-down')] }) };
const startUnit = (until: string) => [
  'systemctl reset-failed etcd',
  `systemctl restart --no-block etcd, until ${until}`,
];
const ask = async (etcd: ClusterEvidence, finding = noQuorum, change: Partial<RemedyContext> = {}) =>
  findServiceRemedy(finding, diagnosisOf(etcd, change));
const withOwn = (own: ClusterEvidence['members'][number]) => ({
  ...downWithQuorum,
  members: downWithQuorum.members.with(0, own),
});

test('no member is started that would fail again, or could become a second cluster', async () => {
  const unsafe = {
    'no data': withData(allDown, undefined),
    'force-new-cluster': withEtcd(allDown, { forceNewClusterIn: ['/etc/default/etcd'] }),
    'damaged data': withStartCause(allDown, staleDatabase),
    'a fault without steps': withStartCause(allDown, correctable('wrong-owner'), causeOf('unknown-flag')),
    'it runs already': withHost(allDown, { isListening: true }),
    'it was never started': withOwn(unstartedMember(1)),
    'another cluster responds': withOtherCluster(allDown),
    'a split brain': { ...allDown, split: splitOf() },
    'a hidden voter': withHiddenVoter(allDown),
  };
  for (const [name, evidence] of Object.entries(unsafe)) {
    assert.equal(await ask(evidence), undefined, name);
  }
  assert.equal(await ask(allDown, noQuorum, choosing({ isNewCluster: true })), undefined);
  assert.deepEqual(outline(await ask(allDown)), startUnit('etcd-runs'));
  assert.deepEqual(outline(await ask(withHiddenVoter(downWithQuorum))), startUnit('member-serves'));
});

test('a cause that ends with the next start does not prevent it', async () => {
  for (const cause of [
    causeOf('start-limit'),
    causeOf('start-pending'),
    causeOf('torn-wal', { concerns: 'self-repair' }),
  ]) {
    assert.deepEqual(outline(await ask(withStartCause(aloneAndDown, cause))), startUnit('member-serves'));
  }
});

test('a start answers only a finding about the quorum, the services or one of its causes', async () => {
  const evidence = withStartCause(aloneAndDown, causeOf('start-limit'));
  assert.equal(await ask(evidence, problemOf('disk-almost-full', { link: 'host' })), undefined);
  assert.equal(await findServiceRemedy(undefined, diagnosisOf(evidence)), undefined);
  toRemedy(await ask(evidence, problemOf('any', { cause: 'start-limit' })));
  toRemedy(await ask(evidence, problemOf('any', { rule: 'host-services' })));
});

test('a start waits for reads only if it completes a quorum, and names the hosts that are left', async () => {
  const secondRuns = { ...allDown, members: allDown.members.with(1, memberOf(2)) };
  assert.deepEqual(outline(await ask(secondRuns)), startUnit('member-serves'));
  assert.match(stepsText(toRemedy(await ask(secondRuns)).afterwards?.[0]?.text), /host of m3:/u);
  assert.match(stepsText(toRemedy(await ask(allDown)).afterwards?.[0]?.text), /hosts of m2 and m3:/u);
  assert.deepEqual(listAfterwards(await ask(downWithQuorum)), []);
  assert.deepEqual(
    outline(await ask(withOwn({ ...silentMember(1), isLearner: true }))),
    startUnit('member-responds'),
  );
  const unprobed = { ...allDown, quorumRead: healthy.quorumRead };
  assert.deepEqual(outline(await ask(unprobed)), startUnit('member-serves'));
});

test('the data is corrected before the runtime, and the runtime before the kubelet', async () => {
  const causes = (['kubelet-down', 'runtime-down', 'wrong-owner'] as const).map(correctable);
  const remedy = toRemedy(await ask(withStartCause(aloneAndDown, ...causes)));
  assert.deepEqual(outline(remedy), [
    'systemctl restart wrong-owner',
    'systemctl restart runtime-down',
    'systemctl restart kubelet-down',
    ...startUnit('member-serves'),
  ]);
  assert.deepEqual(
    remedy.steps.slice(0, 3).map(({ effects }) => effects?.[0]?.kind),
    [undefined, 'starts-kubelet', 'starts-kubelet'],
  );
});

test('a frozen member is resumed and not restarted, and only a stopped unit is enabled', async () => {
  const host = filesOf({ '/run/systemd/system/x': '' });
  const frozen = withStartCause(withHost(aloneAndDown, { isListening: true }), correctable('process-frozen'));
  const resumed = toRemedy(await ask(frozen, noQuorum, { host }));
  assert.deepEqual(outline(resumed), ['systemctl restart process-frozen, until member-serves']);
  assert.match(resumed.title, /^Resume/u);
  const started = toRemedy(await ask(aloneAndDown, noQuorum, { host }));
  assert.deepEqual(outline(started), ['systemctl enable etcd', ...startUnit('member-serves')]);
  assert.match(started.title, /^Start/u);
});

const best = { path: '/tmp/kube-scheduler.yaml', proof: { kind: 'proven' } } as const;
const staticPods = [
  {
    program: 'kube-scheduler',
    path: `${manifests}/kube-scheduler.yaml`,
    state: { kind: 'missing', copies: [best.path], best },
  },
] as const;
const moveScheduler = 'mv -n kube-scheduler.yaml kube-scheduler.yaml';
const moveEtcd = 'mv -n etcd.yaml etcd.yaml';

test('a start puts the moved manifests back, and creates their directory once', async () => {
  const wake = ['pkill kube-apiserver', 'systemctl restart kubelet, until member-serves'];
  const [parked, host] = [withEtcd(aloneAndDown, parkedPod), filesOf({ '/run/systemd/system/x': '' })];
  assert.deepEqual(outline(await ask(withEtcd(aloneAndDown, staticPod))), wake);
  assert.deepEqual(outline(await ask(parked, noQuorum, { host })), ['mkdir -p manifests', moveEtcd, ...wake]);
  assert.deepEqual(outline(await ask(parked, noQuorum, { host, kubernetes: masterOf({}, { staticPods }) })), [
    'mkdir -p manifests',
    moveScheduler,
    moveEtcd,
    ...wake,
  ]);
});

test('the kubelet is not started while it would start an etcd that has another fault', async () => {
  const wiped = withData(withEtcd(aloneAndDown, staticPod), undefined);
  const remedy = toRemedy(await ask(wiped, kubeletDown, stoppedKubelet));
  assert.deepEqual(outline(remedy), [
    'mv etcd.yaml etcd.yaml.stopped, until etcd-stopped',
    'systemctl restart kubelet-down',
  ]);
  assert.equal(remedy.cautions?.length, 1);
  assert.deepEqual(listEffects(remedy), ['starts-kubelet']);
  const withPods = { kubernetes: { ...stoppedKubelet.kubernetes, host: masterOf({}, { staticPods }).host } };
  for (const outOfReach of [
    withEtcd(wiped, parkedPod),
    withHost(wiped, { isListening: true }),
    withData(aloneAndDown, undefined),
  ]) {
    assert.deepEqual(outline(await ask(outOfReach, kubeletDown, withPods)), [
      'systemctl restart kubelet-down',
    ]);
  }
  assert.equal(await ask(wiped, noQuorum, stoppedKubelet), undefined);
});

test('before the kubelet starts, the programs that still run get their manifests back', async () => {
  const { downServices } = stoppedKubelet.kubernetes;
  const kubernetes = masterOf({ downServices }, { staticPods });
  assert.deepEqual(outline(await ask(withEtcd(healthy, parkedPod), kubeletDown, { kubernetes })), [
    moveScheduler,
    moveEtcd,
    'systemctl restart kubelet-down',
  ]);
  assert.deepEqual(outline(await ask(withEtcd(healthy, staticPod), kubeletDown, stoppedKubelet)), [
    'systemctl restart kubelet-down',
  ]);
  const withoutSteps = masterOf({ downServices: [causeOf('kubelet-down')] });
  assert.equal(await ask(healthy, kubeletDown, { kubernetes: withoutSteps }), undefined);
});

test('a load balancer is started if it was stopped, and not if it has failed', async () => {
  const finding = problemOf('api-server-address-unreachable', { link: 'endpoint' });
  const withBalancer = (state: 'stopped' | 'failed') => {
    const balancers = [
      { name: 'haproxy', role: 'proxy', state, isConfigured: true, isDisabled: true, line: undefined },
    ] as const;
    const outage = {
      ready: [{ endpoint: '', isCertified: true }],
      isOnHost: true,
      isBlocked: false,
      master: undefined,
      balancers,
    };
    return {
      kubernetes: masterOf({ endpoint: { server: '', state: 'broken', detail: 'ECONNREFUSED', outage } }),
    };
  };
  const remedy = toRemedy(await ask(healthy, finding, withBalancer('stopped')));
  assert.deepEqual(outline(remedy), ['systemctl enable haproxy', 'systemctl start haproxy']);
  assert.match(remedy.title, /^Enable .* and start haproxy$/u);
  assert.equal(await ask(healthy, finding, withBalancer('failed')), undefined);
  assert.equal(await ask(healthy, finding), undefined);
});
