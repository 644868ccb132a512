import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { worstSeverity } from '../../../../source/triage/result/severity.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import {
  clusterOf,
  hostOf,
  memberId,
  memberOf,
  membersOf,
  observed,
  probedAtMs,
  silentMember,
  unstartedMember,
} from '../../../support/triage/cluster-evidence.js';
import type { EvidenceChange } from '../../../support/triage/local.js';

const listCodes = (evidence: ClusterEvidence, rule: string) =>
  judgeCluster(evidence).flatMap((finding) => (finding.rule === rule ? [finding.code] : []));

test('a read that fails on one member is a finding, unless this user may not read', () => {
  const judgeRead = (reason: 'timeout' | 'not-permitted') => {
    const memberReads = [
      { id: memberId(1), result: { known: true, value: {} } },
      { id: memberId(2), result: { known: false, why: { reason, message: '' } } },
    ] as const;
    return listCodes(clusterOf(membersOf(3), { memberReads }), 'member-reads');
  };
  assert.deepEqual(judgeRead('timeout'), ['member-cannot-read']);
  assert.deepEqual(judgeRead('not-permitted'), ['member-reads-ok']);
});

test('a timeout at an advertised URL on which etcd listens does not make the address unusable', () => {
  const judge = (listened: string) => {
    const member = memberOf(1, { route: 'configured', isAdvertisedSilent: true });
    const host = hostOf({
      installation: { kind: 'kubeadm', manifest: '/etc/kubernetes/manifests/etcd.yaml' },
      settings: new Map([['listen-client-urls', listened]]),
    });
    const hostChecks = {
      services: observed({ running: [], causes: [] }),
      setup: { causes: [], unchecked: [] },
    };
    return listCodes(clusterOf([member], { host, hostChecks }), 'member-setup');
  };
  assert.deepEqual(judge('https://127.0.0.1:2379,https://10.0.0.241:2379'), ['member-setup-unknown']);
  assert.deepEqual(judge('https://127.0.0.1:2379'), ['member-address-unusable']);
});

test('after a read has timed out, the cluster is not healthy until each member has served one', () => {
  const memberReads = [1, 2, 3].map(
    (ordinal) => ({ id: memberId(ordinal), result: { known: true, value: {} } }) as const,
  );
  const judge = (more: EvidenceChange) =>
    worstSeverity(judgeCluster(clusterOf(membersOf(3), { hasReadTimeout: true, ...more })));
  assert.deepEqual([judge({}), judge({ memberReads })], ['unknown', 'ok']);
});

test('a learner that was just added raises no alarm, but a voter that has not started does', () => {
  const judge = (isLearner: boolean, addedIds: readonly string[]) => {
    const hostLog = {
      known: true as const,
      value: { failedRuns: [], restarts: undefined, slowRequests: undefined, addedIds },
      readAtMs: probedAtMs,
    };
    return worstSeverity(
      judgeCluster(clusterOf([...membersOf(2), { ...unstartedMember(3), isLearner }], { hostLog })),
    );
  };
  const added = [memberId(3).toString(16)];
  assert.deepEqual([judge(true, added), judge(true, []), judge(false, added)], ['ok', 'warning', 'warning']);
});

test('a learner that was just added may be silent while it starts', () => {
  const judge = (addedIds: readonly string[]) => {
    const value = { failedRuns: [], restarts: undefined, slowRequests: undefined, addedIds };
    const members = [...membersOf(3), { ...silentMember(4), isLearner: true }];
    return worstSeverity(
      judgeCluster(clusterOf(members, { hostLog: { known: true, value, readAtMs: probedAtMs } })),
    );
  };
  assert.deepEqual([judge([memberId(4).toString(16)]), judge([])], ['ok', 'warning']);
});

test('two voters raise no alarm between two joins', () => {
  const judge = (addedIds: readonly string[]) => {
    const value = { failedRuns: [], restarts: undefined, slowRequests: undefined, addedIds };
    return worstSeverity(
      judgeCluster(clusterOf(membersOf(2), { hostLog: { known: true, value, readAtMs: probedAtMs } })),
    );
  };
  assert.deepEqual([judge([memberId(2).toString(16)]), judge([])], ['ok', 'warning']);
});
