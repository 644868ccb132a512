import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Journal } from '../../../../source/actions/repair/journal.js';
import type { RemedyContext } from '../../../../source/actions/repair/remedy.js';
import {
  awaitsOtherHosts,
  explainUnverified,
  isOfOtherNodes,
} from '../../../../source/actions/repair/verification.js';
import { supervisorOf } from '../../../../source/etcd/distributions/registry.js';
import { onExamined } from '../../../../source/messages/typed-command.js';
import { findLocal } from '../../../../source/triage/evidence/host/own-member.js';
import type { LeaseEvidence, NodeEvidence } from '../../../../source/triage/evidence/kubernetes/evidence.js';
import type { Examined } from '../../../../source/triage/result/diagnosis.js';
import type { Finding } from '../../../../source/triage/result/finding.js';
import {
  allDown,
  apiServerOf,
  diagnosisOf,
  healthy,
  journalOf,
  masterOf,
  problemOf,
  quorumLost,
  withHost,
} from '../../../support/repair/diagnoses.js';
import { probedAtMs } from '../../../support/triage/cluster-evidence.js';
import { withLocal } from '../../../support/triage/local.js';
import { aloneAndDown, downWithQuorum } from '../../../support/triage/start-causes.js';
import { startingUnit, withUnit } from '../../../support/triage/unit-runs.js';

const repaired = problemOf('member-down', { link: 'member' });
const plain = journalOf([], { finding: repaired });
const continued = { ...plain, remedy: { ...plain.remedy, afterwards: [{ text: '', commands: [] }] } };
const judge = (journal: Journal, change: Partial<RemedyContext> = {}, chain: readonly object[] = []) =>
  explainUnverified(journal, { ...diagnosisOf(healthy, change), examined: { chain } as Examined });
const judgeFinding = (journal: Journal, finding: Finding) => judge(journal, { findings: [finding] });

test('a repair has failed while its finding, or another break of its link, is left', () => {
  assert.equal(judge(plain), undefined);
  assert.equal(judgeFinding(plain, problemOf('member-down')), 'member-down');
  assert.equal(judgeFinding(plain, problemOf('member-down', { subject: 'm2' })), undefined);
  assert.equal(judgeFinding(plain, problemOf('other', { link: 'member' })), 'other');
  assert.equal(judgeFinding(plain, problemOf('other', { link: 'controllers' })), undefined);
  assert.equal(judgeFinding(journalOf([]), problemOf('alarm', { link: 'consensus' })), 'alarm');
});

test('a start is not proven until systemd has accepted it', () => {
  const started = journalOf(supervisorOf({ installation: { kind: 'service', unit: 'etcd' } }).start());
  const judgeUnit = (journal: Journal, unit: Parameters<typeof withUnit>[0]) =>
    judge(journal, { etcd: withLocal({ ...healthy, hostRuns: findLocal(withUnit(unit, []))?.runs }) });
  assert.match(judgeUnit(started, startingUnit) ?? '', /etcd\.service/u);
  assert.match(judgeUnit(started, { subState: 'failed' }) ?? '', /etcd\.service/u);
  assert.equal(judgeUnit(started, { subState: 'running' }), undefined);
  assert.equal(judgeUnit(started, undefined), undefined);
  assert.equal(judgeUnit(plain, startingUnit), undefined);
});

test('only a warning about other members is left to their hosts', () => {
  const warning = problemOf('slow', { link: 'member', severity: 'warning', subject: 'm2' });
  assert.equal(judgeFinding(plain, warning), 'slow');
  assert.equal(judgeFinding(plain, { ...warning, members: ['m2'] }), undefined);
  assert.equal(judgeFinding(continued, warning), undefined);
  assert.equal(judgeFinding({ ...continued, finding: warning }, warning), undefined);
  assert.equal(judgeFinding(continued, { ...warning, members: ['m1', 'm2'] }), 'slow');
  assert.equal(judgeFinding(continued, { ...warning, severity: 'critical' }), 'slow');
});

test('a warning about the membership is excused only after the data was replaced', () => {
  const finding = problemOf('removed-member', { link: 'membership' });
  const joined = journalOf([{ text: '', command: onExamined('rejoin') }], { finding });
  const even = problemOf('even', { link: 'membership', severity: 'warning' });
  assert.equal(judgeFinding(joined, even), undefined);
  assert.equal(judgeFinding(journalOf([], { finding }), even), 'even');
  assert.equal(judgeFinding(joined, { ...even, severity: 'critical' }), 'even');
  assert.equal(judgeFinding({ ...joined, finding: repaired }, { ...even, link: 'member' }), 'even');
});

test('a repair is not proven without a quorum, this host’s member and its API server', () => {
  assert.ok(judge(plain, { etcd: quorumLost }));
  assert.equal(
    judge(plain, { etcd: downWithQuorum, findings: [problemOf('full', { link: 'host' })] }),
    'full',
  );
  assert.ok(judge(plain, { kubernetes: masterOf(apiServerOf('refused')) }));
  for (const kind of ['ready', 'unchecked'] as const) {
    assert.equal(judge(plain, { kubernetes: masterOf(apiServerOf(kind)) }), undefined);
  }
});

test('while the quorum needs other hosts, only this host and its member must work', () => {
  const awaits = (journal: Journal, etcd = healthy) => awaitsOtherHosts(journal, diagnosisOf(etcd));
  assert.deepEqual(
    [
      awaits(continued, quorumLost),
      awaits(plain, quorumLost),
      awaits(continued),
      awaits(continued, aloneAndDown),
    ],
    [true, false, false, false],
  );
  const judgeWith = (change: Partial<Finding>) =>
    judge(continued, { etcd: quorumLost, findings: [problemOf('fault', change)] });
  assert.deepEqual([judgeWith({ link: 'host' }), judgeWith({ link: 'member' })], ['fault', 'fault']);
  assert.equal(judgeWith({ link: 'consensus' }), undefined);
  assert.equal(judgeWith({ link: 'host', severity: 'warning' }), undefined);
  assert.ok(judge(continued, { etcd: allDown }));
  assert.equal(judge(continued, { etcd: withHost(allDown, { isListening: true }) }), undefined);
});

function withLeases(renewals: Readonly<Record<string, number>>) {
  const items = Object.entries(renewals).map(
    ([name, renewedAtMs]) =>
      ({ name, renewedAtMs, revision: renewedAtMs, durationMs: 40_000 }) as LeaseEvidence,
  );
  const counts = { read: items.length, total: items.length };
  const nodes = { items: items.map(({ name }) => ({ name }) as NodeEvidence), ...counts };
  return { kubernetes: masterOf({ nodeLeases: { items, ...counts }, nodes }) };
}

test('a repair of the kubelet needs a heartbeat of this node after the plan', () => {
  const ofKubelet = { ...plain, finding: problemOf('host-kubelet-down'), plannedAtMs: 100 };
  const silent = withLeases({ m2: 200, m1: 99 });
  assert.ok(judge(ofKubelet, silent));
  assert.ok(judge({ ...ofKubelet, finding: { ...repaired, cause: 'kubelet-down' } }, silent));
  assert.equal(judge(ofKubelet, withLeases({ m2: 0, m1: 100 })), undefined);
  assert.equal(judge(ofKubelet, withLeases({})), undefined);
  assert.equal(judge({ ...ofKubelet, finding: repaired }, silent), undefined);
  assert.equal(
    judge(ofKubelet, { ...silent, findings: [problemOf('api-server-address-unreachable')] }),
    undefined,
  );
});

test('a repaired link of Kubernetes must have been checked', () => {
  const judgeLink = (link: 'controllers' | 'member', id: string, state: string) =>
    judge({ ...plain, finding: { ...repaired, link } }, {}, [{ id, state, finding: problemOf('unread') }]);
  assert.equal(judgeLink('controllers', 'controllers', 'unchecked'), 'unread');
  assert.equal(judgeLink('controllers', 'controllers', 'proven'), undefined);
  assert.equal(judgeLink('controllers', 'essentials', 'unchecked'), undefined);
  assert.equal(judgeLink('member', 'member', 'unchecked'), undefined);
});

test('silent nodes and the endpoint are left to other hosts only if this host is not at fault', () => {
  const silent = problemOf('node-not-reporting');
  const [now, old] = [probedAtMs, probedAtMs - 600_000];
  const otherIsSilent = diagnosisOf(healthy, withLeases({ m1: now, m2: old }));
  assert.equal(isOfOtherNodes(silent, otherIsSilent), true);
  assert.equal(isOfOtherNodes(repaired, otherIsSilent), false);
  assert.equal(isOfOtherNodes(silent, diagnosisOf(healthy, withLeases({ m1: old, m2: now }))), false);
  assert.equal(isOfOtherNodes(silent, diagnosisOf(healthy)), false);
  for (const master of ['m2', undefined]) {
    const outage = {
      ready: [{ endpoint: '', isCertified: true }],
      isOnHost: false,
      isBlocked: false,
      master,
      balancers: [],
    };
    const kubernetes = masterOf({ endpoint: { server: '', state: 'broken', detail: '', outage } });
    assert.equal(
      isOfOtherNodes(problemOf('any', { link: 'endpoint' }), diagnosisOf(healthy, { kubernetes })),
      master !== undefined,
    );
  }
});
