/** Tests how `repair` reads a diagnosis, and its advice in triage. */

import assert from 'node:assert/strict';
import { adviseCaller, findRepairAdvice } from '../../../../source/actions/repair/advice.js';
import { formatChoices, hasChoice, noChoices } from '../../../../source/actions/repair/choices.js';
import {
  chooseRemedy,
  explainNoRepair,
  hasOtherRoot,
  prepareRepair,
} from '../../../../source/actions/repair/choose-remedy.js';
import { findClockRemedy } from '../../../../source/actions/repair/remedies/clock.js';
import { findSpaceRemedy } from '../../../../source/actions/repair/remedies/space.js';
import type { RemedyContext } from '../../../../source/actions/repair/remedy.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { renderPlain } from '../../../../source/messages/render.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import type { KubernetesEvidence } from '../../../../source/triage/evidence/kubernetes/evidence.js';
import type { Examined } from '../../../../source/triage/result/diagnosis.js';
import type { Finding } from '../../../../source/triage/result/finding.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import {
  causeOf,
  choosing,
  diagnosisOf,
  filesOf,
  healthy,
  manifests,
  masterOf,
  problemOf,
  quorumLost,
  withEtcd,
  withHost,
} from '../../../support/repair/diagnoses.js';
import { expire, valid } from '../../../support/repair/master-files.js';
import { listOptions, outline, toRemedy } from '../../../support/repair/outline.js';
import { dayMs, observed, probedAtMs, silentMember } from '../../../support/triage/cluster-evidence.js';
import { hostIn, withLocal } from '../../../support/triage/local.js';
import { test } from '../../../support/untimed-test.js';

/** The first finding is the headline. */
const examine = (findings: readonly Finding[], etcd = healthy, kubernetes?: KubernetesEvidence) =>
  ({
    findings,
    headline: findings[0],
    observations: { etcd, kubernetes: observed(kubernetes), gaps: [] },
  }) as unknown as Examined;

const alarm = problemOf('stale-nospace-alarm', { link: 'consensus' });

test('remedies see Kubernetes only if this host is one of its nodes', () => {
  const prepare = (kubernetes: KubernetesEvidence) =>
    prepareRepair(examine([], healthy, kubernetes), diagnosisOf(healthy)).kubernetes;
  const master = masterOf();
  assert.equal(prepare(master), master);
  assert.equal(prepare(masterOf({ host: undefined })), undefined);
});

test('remedies see the problems behind an unfinished repair, and nothing that is no problem', () => {
  const findings = [
    problemOf('unfinished', { rule: 'repair' }),
    alarm,
    problemOf('fine', { severity: 'ok' }),
  ];
  assert.deepEqual(prepareRepair(examine(findings), diagnosisOf(healthy)).findings, [alarm]);
});

test('no remedy applies to the store of a distribution, or to a disk that hangs', () => {
  const explain = (etcd: ClusterEvidence, kubernetes?: KubernetesEvidence) =>
    explainNoRepair(diagnosisOf(etcd, { kubernetes }));
  assert.equal(explain(healthy, masterOf()), undefined);
  assert.equal(explain(healthy, masterOf({}, { kind: 'static-pod' })), undefined);
  assert.equal(explain(withHost(healthy, { etcd: undefined })), undefined);
  assert.ok(explain(healthy, masterOf({}, { kind: 'k3s' })));
  assert.ok(explain({ ...healthy, sqlStore: { name: 'kine' } }));
  assert.ok(explain(withHost(healthy, { hungDisk: causeOf('disk-hung') })));
  assert.deepEqual(
    [undefined, '', '/', '/mnt'].map((root) => hasOtherRoot({ ETCDSCOPE_ROOT: root })),
    [false, false, false, true],
  );
});

test('risks are asked after the broken links, and not behind a critical break', async () => {
  const listAsked = async (findings: readonly Finding[], change = {}) => {
    const asked: (string | undefined)[] = [];
    const { finding } = await chooseRemedy(diagnosisOf(healthy, { findings, ...change }), [
      (each) => void asked.push(each?.code),
    ]);
    return [asked, finding?.code];
  };
  const [risk, slow] = [problemOf('risk'), problemOf('slow', { link: 'host', severity: 'warning' })];
  assert.deepEqual(await listAsked([risk, slow]), [['slow', 'risk'], 'slow']);
  assert.deepEqual(await listAsked([risk, slow, alarm]), [['slow', alarm.code], alarm.code]);
  assert.deepEqual(await listAsked([{ ...slow, ignored: true }]), [[], undefined]);
  assert.deepEqual(await listAsked([], choosing({ backup: '/b.db' })), [[undefined], undefined]);
});

test('each choice has its flag, and only a choice of data counts as one', () => {
  const all = {
    isNewCluster: true,
    backup: 'B',
    identity: 'I',
    joinUrl: 'U',
    allowsOtherCluster: true,
    change: 'revert',
  } as const;
  assert.equal(
    formatChoices(all).join(' '),
    '--new-cluster --from B --identity I --join U --allow-other-cluster --revert',
  );
  assert.equal(hasChoice({ ...noChoices, change: 'revert' }), false);
});

test('a wrong clock refuses every repair, and a doubtful clock does not', async () => {
  const ask = async (nowMs: number) => {
    const clock = observed({ nowMs, writes: [{ path: '/var/lib/etcd', atMs: probedAtMs }] });
    return findClockRemedy(alarm, diagnosisOf(withHost({ ...healthy, probedAtMs: nowMs }, { clock })));
  };
  assert.equal(listOptions(await ask(probedAtMs - 200 * dayMs))[0], 'timedatectl set-ntp true');
  assert.equal(await ask(probedAtMs - 2 * dayMs), undefined);
});

test('space is reclaimed after a snapshot, and compaction is advised if nothing compacts', async () => {
  const full = problemOf('nospace-alarm');
  const ask = async (finding: Finding, change: Partial<RemedyContext> = {}) =>
    findSpaceRemedy(finding, diagnosisOf(healthy, change));
  assert.deepEqual(toRemedy(await ask(full)).steps[0]?.command.words, [
    'reclaim',
    '--snapshot',
    '/repair/before-reclaim.db',
  ]);
  assert.deepEqual(outline(await ask(alarm)), ['disarm NOSPACE']);
  assert.equal(await ask(problemOf('corrupt-alarm')), undefined);
  assert.equal(await ask(full, choosing({ backup: '/b.db' })), undefined);
  const retaining = (time: string) => ({
    etcd: withEtcd(healthy, { settings: new Map([['auto-compaction-retention', time]]) }),
  });
  for (const [change, count] of [
    [{}, 1],
    [retaining('0h'), 1],
    [retaining('1h'), 0],
    [{ kubernetes: masterOf() }, 0],
  ] as const) {
    assert.equal(toRemedy(await ask(full, change)).afterwards?.length, count);
  }
});

const advise = (findings: readonly Finding[], etcd = healthy, environment = {}) =>
  findRepairAdvice(
    examine(findings, etcd),
    { host: filesOf(), environment: { XDG_STATE_HOME: '/nonexistent', ...environment } },
    probedAtMs,
  );

test('triage gets no advice while a repair runs, for a mounted host, or without a remedy', async () => {
  const advice = await advise([alarm]);
  assert.ok(advice !== undefined && 'steps' in advice);
  assert.deepEqual([advice.finding, outline(advice), advice.doubts], [alarm, ['disarm NOSPACE'], []]);
  const repair = observed({ title: '', doneSteps: 0, steps: 1, nextStep: '', processId: 7 });
  assert.equal(await advise([alarm], withHost(healthy, { repair })), undefined);
  assert.equal(await advise([alarm], healthy, { ETCDSCOPE_ROOT: '/mnt' }), undefined);
  assert.equal(await advise([problemOf('other', { link: 'consensus' })]), undefined);
  const refusal = await advise([problemOf('quorum-lost', { link: 'consensus' })], quorumLost);
  assert.ok(refusal !== undefined && 'reason' in refusal);
});

test('an alarm keeps its own commands without root, and on a host without a member', async (t) => {
  assert.equal(
    await advise(
      [alarm],
      withLocal({ ...healthy, host: { ...(hostIn(healthy) ?? assert.fail()), etcd: undefined } }),
    ),
    undefined,
  );
  t.mock.method(process as { geteuid(): number }, 'geteuid', () => 1001);
  const given = { host: filesOf(), environment: { XDG_STATE_HOME: '/nonexistent' } };
  assert.equal(await adviseCaller(examine([alarm], healthy), given, probedAtMs), undefined);
});

test('advice replaces the steps of the headline only if it is about the same fault', async () => {
  const findSubject = async (headline: Partial<Finding>, change: Partial<Finding> = {}) =>
    (await advise([problemOf('headline', headline), { ...alarm, ...change }]))?.finding.code;
  const [sameLink, later] = [{ link: 'consensus' }, { link: 'essentials', severity: 'warning' }] as const;
  const change = { path: '/x', program: 'etcd', basis: 'correlation', changedAtMs: 0, lines: [] } as const;
  assert.equal(await findSubject(sameLink), 'headline');
  assert.equal(await findSubject({ ...later, cause: 'disk-full' }, { cause: 'disk-full' }), 'headline');
  assert.equal(await findSubject(sameLink, { severity: 'warning' }), alarm.code);
  assert.equal(await findSubject(sameLink, { change }), alarm.code);
  assert.equal(await findSubject(later), alarm.code);
  assert.equal(await findSubject(later, { cause: 'disk-full' }), alarm.code);
  assert.equal(await findSubject({ ...later, code: 'certificate-expired' }), alarm.code);
});

test('advice has the doubts of the plan and the gaps of the evidence', async (t) => {
  const tree = await createHostTree();
  t.after(tree.remove);
  await tree.write({
    '/proc/11/stat': '11 (kubeadm) S 1 1',
    '/proc/11/cmdline': 'kubeadm\0join\0',
  });
  const examined = examine([alarm]);
  const gaps = [{ probe: 'the search for a second cluster', hides: 'member' }] as const;
  const given = { host: machineHostFiles(tree.root), environment: { XDG_STATE_HOME: '/nonexistent' } };
  const advice = await findRepairAdvice(
    { ...examined, observations: { ...examined.observations, gaps } },
    given,
    probedAtMs,
  );
  assert.ok(advice !== undefined && 'doubts' in advice);
  assert.match(advice.doubts.map(renderPlain).join('\n'), /kubeadm join.*\n.*second cluster/u);
});

test('a remedy whose plan would be refused is not advised', async () => {
  const ignored = [{ path: `${manifests}/etcd.bak`, problem: undefined, flags: [], isEqual: true }];
  const staticPods = [
    { program: 'etcd', path: `${manifests}/etcd.yaml`, state: { kind: 'there' }, ignored },
  ] as const;
  const finding = problemOf('manifest-duplicate', { severity: 'warning' });
  const ask = (etcd: ClusterEvidence) =>
    findRepairAdvice(examine([finding], etcd, masterOf({}, { staticPods })), diagnosisOf(etcd), probedAtMs);
  assert.equal((await ask(healthy))?.finding, finding);
  const needsMember = { ...healthy, members: healthy.members.with(2, silentMember(3)) };
  assert.equal(await ask(needsMember), undefined);
});

test('a renewal is the advice for any headline about an expiry', async () => {
  const host = filesOf({ ...valid, ...expire('apiserver') });
  const first = problemOf('member-tls-failed', { link: 'member', severity: 'warning' });
  const findSubject = async (code: string) => {
    const examined = examine([problemOf(code, { link: 'api-server' }), first], {
      ...healthy,
      probedAtMs: Date.now(),
    });
    return (await findRepairAdvice(examined, diagnosisOf(healthy, { host }), Date.now()))?.finding.code;
  };
  assert.equal(await findSubject('certificate-expired'), 'certificate-expired');
  assert.equal(await findSubject('other'), first.code);
});
