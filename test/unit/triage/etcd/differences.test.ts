import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chooseSnapshotSource } from '../../../../source/actions/plans/snapshot-source.js';
import { describeRecovery } from '../../../../source/actions/recovery/guide.js';
import { memberCells } from '../../../../source/inspector/members/view/table.js';
import { renderPlain } from '../../../../source/messages/render.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { type Finding, joinSteps } from '../../../../source/triage/result/finding.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import {
  clusterOf,
  memberId,
  memberOf,
  membersOf,
  notRead,
  silentMember,
  withIssuer,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';
import { flatten, withLocal } from '../../../support/triage/local.js';
import { memberResponse, rowOf } from '../../../support/triage/peer-table.js';
import { downWithQuorum, withStartCause } from '../../../support/triage/start-causes.js';

const gibibyte = 1024 ** 3;

const find = (evidence: ClusterEvidence, code: string) =>
  judgeCluster(evidence).find((finding) => finding.code === code);
const stepsOf = (finding: Finding | undefined) => renderPlain(joinSteps(finding?.next));
const listProblems = (evidence: ClusterEvidence) =>
  judgeCluster(evidence).flatMap(({ severity, code }) => (/warning|critical/u.test(severity) ? code : []));

/** Quotas and the size of the database in GiB. The members with a full quota have raised the alarm. */
function withQuotas(quotas: readonly number[], size: number) {
  const alarms = quotas.flatMap((quota, at) =>
    size >= quota ? { memberId: memberId(at + 1), alarm: 'NOSPACE' } : [],
  );
  const sizes = { dbSize: size * gibibyte, dbSizeInUse: size * gibibyte };
  return clusterOf(
    quotas.map((quota, at) =>
      withStatus(at + 1, { ...sizes, alarms, quota: { kind: 'reported', bytes: quota * gibibyte } }),
    ),
  );
}

test('a smaller quota is a remark, then a warning, then the cause, and is raised before anything is deleted', () => {
  const expected = [
    [1, 'different-quotas', 'ok'],
    [1.7, 'quota-almost-full', 'warning'],
    [2, 'nospace-alarm', 'critical'],
  ] as const;
  for (const [quotas, small] of [
    [[8, 8, 2], 'm3'],
    [[8, 2, 2], 'm2 and m3'],
  ] as const) {
    for (const [size, code, severity] of expected) {
      const evidence = withQuotas(quotas, size);
      const finding = find(evidence, code);
      assert.equal(finding?.severity, severity);
      assert.match(
        stepsOf(finding),
        new RegExp(`of ${small}\\b.*--quota-backend-bytes=8589934592.*quorum holds`, 'u'),
      );
      assert.ok(!(finding?.commands ?? []).some(({ words }) => words.includes('reclaim')));
      assert.equal(find(evidence, 'different-quotas') !== undefined, code === 'different-quotas');
    }
  }
});

test('space is freed if the largest quota is full too, or hardly larger', () => {
  for (const evidence of [
    withQuotas([8, 8, 2], 8),
    withQuotas([8, 8, 7.45], 7.45),
    withQuotas([2, 2, 2], 2),
  ]) {
    assert.ok(find(evidence, 'nospace-alarm')?.commands?.some(({ words }) => words.includes('reclaim')));
  }
});

test('a quota that is only assumed differs from nothing', () => {
  const own = withStatus(1, { quota: { kind: 'configured', bytes: 8 * gibibyte, isOwn: true } });
  const assumed = withStatus(2, { quota: { kind: 'configured', bytes: gibibyte, isOwn: false } });
  const evidence = clusterOf([own, assumed, withStatus(3, { quota: { kind: 'not-reported' } })]);
  assert.equal(find(evidence, 'different-quotas'), undefined);
});

const plain = { clientUrls: ['http://10.0.0.243:2379'], peerUrls: ['http://10.0.0.243:2380'] };

test('both ports of the odd member are one remark, and a loopback URL does not count', () => {
  const loopback = memberOf(2, { clientUrls: ['http://127.0.0.1:2379', 'https://10.0.0.242:2379'] });
  const evidence = clusterOf([memberOf(1), loopback, memberOf(3, plain)]);
  const remarks = judgeCluster(evidence).filter(({ code }) => code === 'different-schemes');
  assert.deepEqual(
    remarks.map(({ members }) => members),
    [['m3']],
  );
  assert.match(remarks[0]?.title ?? '', /client and peer/u);
  assert.deepEqual(listProblems(evidence), []);
});

test('two CAs with one name differ by their keys, but only if each certificate has the key id', () => {
  const judge = (...keys: readonly (string | undefined)[]) =>
    find(clusterOf(keys.map((key, at) => withIssuer(at + 1, 'CN=etcd-ca', key))), 'different-issuers')
      ?.members;
  assert.deepEqual(judge('aa01', 'bb02', 'aa01'), ['m2']);
  assert.equal(judge('aa01', 'aa01', 'aa01'), undefined);
  assert.equal(judge('aa01', undefined, 'aa01'), undefined);
});

test('self-signed certificates do not differ in their issuers', () => {
  const evidence = clusterOf([1, 2, 3].map((ordinal) => withIssuer(ordinal, `CN=m${ordinal}`)));
  assert.equal(find(evidence, 'different-issuers'), undefined);
});

test('Members has a column only for the settings that differ, also at 80 columns', () => {
  const listHeadings = (evidence: ClusterEvidence) =>
    memberCells({ evidence, before: undefined, findings: [] }, 76).columns.map(({ heading }) => heading);
  const added = (evidence: ClusterEvidence) =>
    listHeadings(evidence).filter((each) => !listHeadings(clusterOf(membersOf(3))).includes(each));
  assert.deepEqual(added(withQuotas([2, 2, 2], 1)), []);
  assert.deepEqual(added(withQuotas([8, 8, 2], 1)), ['QUOTA SIZE']);
  assert.deepEqual(added(clusterOf([memberOf(1), memberOf(2), memberOf(3, plain)])), ['CLIENTS', 'PEERS']);
});

test('a member for which this host lacks the CA is unknown, and the finding names the flags', () => {
  const why = { reason: 'tls', message: 'unknown authority', lacksTlsFile: true } as const;
  const evidence = clusterOf([memberOf(1), memberOf(2), memberOf(3, { status: { known: false, why } })]);
  assert.deepEqual(listProblems(evidence), []);
  const unknown = judgeCluster(evidence).find(
    ({ subject, severity }) => subject === 'm3' && severity === 'unknown',
  );
  assert.match(stepsOf(unknown), /--cacert.*--cert and --key/u);
});

test('a snapshot never leaves a connection with TLS', () => {
  const outside = (ordinal: number) => memberOf(ordinal, { isOutsideTls: true });
  const source = chooseSnapshotSource(clusterOf([memberOf(1), outside(2), outside(3)]));
  assert.equal(source.kind === 'member' && source.responding.member.name, 'm1');
  assert.equal(chooseSnapshotSource(clusterOf([silentMember(1), outside(2), outside(3)])).kind, 'none');
});

test('members that crash on the entry of a newer member are not sent to a new cluster', () => {
  const down = {
    ...downWithQuorum,
    members: [1, 2, 3].map((ordinal) => silentMember(ordinal)),
    quorumRead: notRead('refused', 'unreachable'),
  };
  const withPeers = (evidence: ClusterEvidence, cluster: string) => {
    const rows = [
      rowOf(2, memberResponse, { versions: { server: '3.6.4', cluster } }),
      rowOf(3, { kind: 'refused' }),
    ];
    const { start } = flatten(evidence);
    return withLocal({ ...evidence, start: start && { ...start, peers: { rows } } });
  };
  const cause = {
    id: 'newer-entry',
    concerns: 'configuration',
    title: 'it crashes',
    evidence: 'panic',
  } as const;
  for (const evidence of [
    withPeers(withStartCause(down, cause), '3.4'),
    withPeers(withStartCause(down), '3.4'),
  ]) {
    assert.deepEqual(describeRecovery(evidence).ways, []);
    assert.match(stepsOf(find(evidence, 'no-member-responds')), /host of m3.*upgrade it/su);
  }
  // A cluster has the version 3.0 until all its members have run.
  assert.notDeepEqual(describeRecovery(withPeers(withStartCause(down), '3.0')).ways, []);
});
