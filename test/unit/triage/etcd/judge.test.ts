import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HostEtcd, Installation } from '../../../../source/etcd/distributions/installation.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { commandText } from '../../../../source/messages/command-text.js';
import type { ClusterEvidence, MemberStatus } from '../../../../source/triage/evidence/cluster/evidence.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import { addHostQuota } from '../../../../source/triage/evidence/host/own-member.js';
import type { RuleId } from '../../../../source/triage/result/finding.js';
import { type Finding, isRemark, joinUnknown } from '../../../../source/triage/result/finding.js';
import { triageExitCode } from '../../../../source/triage/result/outcome.js';
import { countFindings, type Severity, worstSeverity } from '../../../../source/triage/result/severity.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import {
  calmHistory,
  clusterId,
  clusterOf,
  dayMs,
  memberId,
  memberOf,
  membersOf,
  probedAtMs,
  silentMember,
  unstartedMember,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';
import { withLocal } from '../../../support/triage/local.js';
import { stepsText } from '../../../support/triage/steps-text.js';

function findingsOf(evidence: ClusterEvidence, rule: RuleId): readonly Finding[] {
  return judgeCluster(evidence).filter((finding) => finding.rule === rule);
}

const typed = (finding: Finding | undefined): readonly string[] =>
  (finding?.commands ?? []).map((command) => commandText(command, noCommandFlags));

function severitiesOf(evidence: ClusterEvidence, rule: RuleId): readonly Severity[] {
  return findingsOf(evidence, rule).map(({ severity }) => severity);
}

test('a healthy cluster of three: every rule says ok, exit code 0', () => {
  const evidence = clusterOf(membersOf(3));
  const findings = judgeCluster(evidence);
  assert.deepEqual(
    findings.filter(({ severity }) => severity !== 'ok'),
    [],
  );
  assert.equal(new Set(findings.map(({ rule }) => rule)).size, 16);
  assert.equal(worstSeverity(findings), 'ok');
  assert.equal(triageExitCode(evidence, findings), 0);
});

test('findings are sorted worst first, and each problem has a reason, evidence and a next step', () => {
  const evidence = clusterOf([
    withStatus(1, { alarms: [{ memberId: memberId(1), alarm: 'NOSPACE' }] }),
    withStatus(2, { version: '3.5.15' }),
    memberOf(3, { certificate: { known: false, why: { reason: 'timeout', message: 'no handshake' } } }),
  ]);
  const findings = judgeCluster(evidence);
  const order = findings.map(({ severity }) => severity);
  const rank = ['critical', 'warning', 'unknown', 'ok'];
  assert.deepEqual(
    order,
    order.toSorted((a, b) => rank.indexOf(a) - rank.indexOf(b)),
  );
  assert.deepEqual(
    { ...countFindings(findings), ok: 0 },
    { critical: 1, warning: 1, unknown: 1, ok: 0, ignored: 0 },
  );
  for (const { severity, why, evidence: figures, next } of findings) {
    if (severity === 'critical' || severity === 'warning') {
      assert.ok(why && figures && stepsText(next));
    }
    if (severity === 'unknown') {
      assert.ok(figures);
    }
  }
});

const unreachable = { known: false, why: { reason: 'unreachable', message: 'refused' } } as const;
const unanswered = { quorumRead: unreachable, membership: unreachable };

test('exit codes: 1 for warnings, 2 for critical, 3 when no member responds or the quorum is not known', () => {
  const code = (evidence: ClusterEvidence) => triageExitCode(evidence, judgeCluster(evidence));
  assert.equal(code(clusterOf(membersOf(2))), 1);
  assert.equal(code(clusterOf([withStatus(1, { leader: undefined })])), 2);
  const nobody = [silentMember(1), silentMember(2), silentMember(3)];
  assert.equal(code(clusterOf(nobody, unanswered)), 3);
  const refused = { known: false, why: { reason: 'not-permitted', message: 'user name is empty' } } as const;
  assert.equal(code(clusterOf(membersOf(3), { membership: refused, quorumRead: refused })), 3);
});

test('when nobody responds, one line names all that is not known, and why', () => {
  const joined = joinUnknown(judgeCluster(clusterOf([silentMember(1), silentMember(2)], unanswered)));
  const unknown = joined.filter(({ severity }) => severity === 'unknown');
  assert.deepEqual(
    unknown.map(({ evidence }) => formatFacts(evidence)),
    ['no member returned its status'],
  );
  assert.match(unknown[0]?.title ?? '', /^quorum, leader, alarms and \d+ more/u);
});

test('members are not called down when only their certificates are refused', () => {
  const members = [silentMember(1, 'tls'), silentMember(2, 'tls')];
  const [finding, ...others] = findingsOf(clusterOf(members), 'member-answers');
  assert.ok(finding !== undefined && others.length === 0);
  assert.equal(finding.severity, 'critical');
  assert.equal(finding.code, 'no-tls-connection');
  assert.doesNotMatch(stepsText(finding.next), /systemctl/u);
});

test('where the dates of all certificates are why nobody responds, that is said once', () => {
  const expired = { subject: 'CN=etcd', validFromMs: 0, validToMs: probedAtMs - 1 };
  const members = [1, 2].map((ordinal) => ({
    ...silentMember(ordinal, 'tls'),
    certificate: { known: true, value: expired } as const,
  }));
  const problems = judgeCluster(clusterOf(members)).filter(({ severity }) => severity === 'critical');
  assert.deepEqual(
    problems.map(({ rule }) => rule),
    ['certificates'],
  );
});

test('a login that is refused at one endpoint is one sentence for all members', () => {
  const why = { reason: 'not-permitted', message: 'login at https://10.0.0.241:2379 was refused.' } as const;
  const members = [1, 2, 3].map((ordinal) => ({
    ...silentMember(ordinal),
    status: { known: false, why } as const,
  }));
  const [finding] = findingsOf(clusterOf(members), 'member-answers');
  assert.equal(formatFacts(finding?.evidence), 'login at https://10.0.0.241:2379 was refused');
});

test('a denied status names the role that helps, and no flag that the user may have given', () => {
  const members = [memberOf(1), memberOf(2), silentMember(3, 'not-permitted')];
  const advice = findingsOf(clusterOf(members), 'member-answers')
    .map(({ next }) => stepsText(next))
    .join();
  assert.match(advice, /role root/u);
  assert.doesNotMatch(advice, /--user/u);
});

test('one cause at several endpoints is one sentence', () => {
  const members = [1, 2, 3].map((ordinal) => {
    const member = silentMember(ordinal);
    const message = `${member.endpoint} refuses connections: check the port.`;
    return { ...member, status: { known: false, why: { reason: 'unreachable', message } } as const };
  });
  const [finding] = findingsOf(clusterOf(members), 'member-answers');
  assert.equal(
    formatFacts(finding?.evidence),
    'https://10.0.0.241:2379 refuses connections: check the port; the same at m2 and m3',
  );
});

test('a cluster without any response is critical, and rules that could not be judged are unknown', () => {
  const members = [silentMember(1), silentMember(2), silentMember(3)];
  const unreachable = { known: false, why: { reason: 'unreachable', message: 'refused' } } as const;
  const findings = judgeCluster(
    clusterOf(members, { quorumRead: unreachable, history: calmHistory(members) }),
  );
  const well = findings.filter(({ severity }) => severity === 'ok').map(({ rule }) => rule);
  assert.deepEqual(well.toSorted(), ['certificates', 'learner', 'member-count']);
  assert.deepEqual(
    findings.filter(({ severity }) => severity === 'critical').map(({ rule }) => rule),
    ['member-answers'],
  );
});

test('leader: none is critical, one member that sees another or none is a warning', () => {
  const none = [1, 2, 3].map((ordinal) => withStatus(ordinal, { leader: undefined }));
  assert.deepEqual(severitiesOf(clusterOf(none), 'leader'), ['critical']);
  const cutOff = clusterOf([memberOf(1), memberOf(2), withStatus(3, { leader: undefined, term: 37 })]);
  assert.deepEqual(severitiesOf(cutOff, 'leader'), ['warning']);
  assert.equal(findingsOf(cutOff, 'leader')[0]?.subject, 'm3');
});

test('leader: one that has just died is not called the leader', () => {
  const members = [silentMember(1), memberOf(2), silentMember(3)];
  const quorumRead = { known: false, why: { reason: 'no-leader', message: 'no leader' } } as const;
  assert.deepEqual(severitiesOf(clusterOf(members, { quorumRead }), 'leader'), ['unknown']);
});

test('leader stability: one look is not enough; two elections in ten minutes warn, four are critical', () => {
  const members = membersOf(3);
  const calm = calmHistory(members);
  const withChanges = (agesMs: readonly number[]) =>
    clusterOf(members, {
      history: {
        ...calm,
        leaderChanges: agesMs.map((ageMs) => ({
          atMs: probedAtMs - ageMs,
          from: memberId(1),
          to: memberId(2),
          terms: 1,
        })),
      },
    });
  const severity = (agesMs: readonly number[]) => severitiesOf(withChanges(agesMs), 'leader-stability')[0];
  assert.equal(
    severitiesOf(clusterOf(members, { history: { ...calm, probes: 1 } }), 'leader-stability')[0],
    'unknown',
  );
  assert.equal(severity([]), 'ok');
  assert.equal(severity([1_000]), 'ok');
  assert.equal(severity([600_000, 1_000]), 'warning');
  assert.equal(severity([600_001, 1_000]), 'ok');
  assert.equal(severity([4_000, 3_000, 2_000]), 'warning');
  assert.equal(severity([4_000, 3_000, 2_000, 1_000]), 'critical');
});

test('leader stability: what was before a leader was seen is not called calm', () => {
  const members = membersOf(3);
  const calm = calmHistory(members);
  assert.ok(calm.leader !== undefined);
  const leader = { ...calm.leader, sinceMs: probedAtMs - 4_000 };
  const [finding] = findingsOf(
    clusterOf(members, { history: { ...calm, sinceMs: 0, leader } }),
    'leader-stability',
  );
  assert.equal(finding?.title, 'no election in 4s');
});

test('leader stability: the elections of a single member are its restarts', () => {
  const members = membersOf(1);
  const judgeRestarts = (count: number) => {
    const leaderChanges = Array.from({ length: count }, (_, at) => ({
      atMs: probedAtMs - (count - at) * 60_000,
      from: memberId(1),
      to: memberId(1),
      terms: 1,
    }));
    const evidence = clusterOf(members, { history: { ...calmHistory(members), leaderChanges } });
    const { severity, title, next } =
      judgeCluster(evidence).find(({ rule }) => rule === 'leader-stability') ?? assert.fail();
    return `${severity}: ${title}; ${stepsText(next)}`;
  };
  assert.match(judgeRestarts(2), /^ok: m1 restarted twice in \w+; $/u);
  assert.match(judgeRestarts(4), /^warning: m1 restarted 4 times in .*read its log/u);
});

test('leader stability: elections with a known cause do not count', () => {
  const members = membersOf(3);
  const calm = calmHistory(members);
  const election = (minutesAgo: number, from: number, isOwn = false) => ({
    atMs: probedAtMs - minutesAgo * 60_000,
    from: memberId(from),
    to: memberId((from % 3) + 1),
    terms: 1,
    isOwn,
  });
  const loss = (minutesAgo: number, ordinal: number) => ({
    atMs: probedAtMs - minutesAgo * 60_000 + 2_000,
    id: memberId(ordinal),
    name: `m${ordinal}`,
    what: 'lost' as const,
  });
  const severity = (change: Partial<ClusterEvidence['history']>) =>
    severitiesOf(clusterOf(members, { history: { ...calm, ...change } }), 'leader-stability')[0];
  const leaderChanges = [election(8, 1), election(5, 2), election(2, 3)];
  assert.equal(severity({ leaderChanges }), 'warning');
  // A rolling restart: each old leader was down once.
  assert.equal(severity({ leaderChanges, memberChanges: [loss(8, 1), loss(5, 2), loss(2, 3)] }), 'ok');
  // One member goes down again and again.
  const same = [election(8, 1), election(5, 1), election(2, 1)];
  assert.equal(
    severity({ leaderChanges: same, memberChanges: [loss(8, 1), loss(5, 1), loss(2, 1)] }),
    'warning',
  );
  assert.equal(severity({ leaderChanges: [election(8, 1, true), election(5, 2, true)] }), 'ok');
  // An explained election does not count for the severity, but the verdict does not hide it.
  const mixed = [...leaderChanges, election(1, 1, true)];
  const verdict = judgeCluster(clusterOf(members, { history: { ...calm, leaderChanges: mixed } })).find(
    ({ rule }) => rule === 'leader-stability',
  );
  assert.equal(verdict?.severity, 'warning');
  assert.match(verdict.title, /: 4 elections in \w+, 3 without a known cause$/u);
  assert.match(JSON.stringify(verdict.evidence), /m2 was elected (60s|1m) ago/u);
  // Another program defragments one member after the other, and moves the leadership away before.
  const sizes = (minutesAgo: number, ...all: readonly number[]) => ({
    atMs: probedAtMs - minutesAgo * 60_000,
    revision: 1,
    members: all.map((dbSize, index) => ({
      id: memberId(index + 1),
      atMs: probedAtMs,
      latencyMs: 4,
      raftIndex: 1,
      dbSize,
    })),
  });
  const samples = [sizes(9, 8, 8, 8), sizes(7, 3, 8, 8), sizes(4, 3, 3, 8), sizes(1, 3, 3, 3)];
  assert.equal(severity({ leaderChanges, samples }), 'ok');
  assert.equal(severity({ leaderChanges: same, samples }), 'warning');
});

test('response times: a member that is slow for several looks, against the others and the heartbeat', () => {
  const members = membersOf(3);
  const calm = calmHistory(members);
  /** `looks` has the response times of the three members for each look. */
  const severity = (probes: readonly (readonly number[])[]) => {
    const samples = probes.map((latencies, look) => ({
      atMs: probedAtMs + look * 2_000,
      revision: 1,
      members: latencies.map((latencyMs, index) => ({
        id: memberId(index + 1),
        atMs: probedAtMs,
        latencyMs,
        raftIndex: 1,
        dbSize: 1,
      })),
    }));
    return severitiesOf(clusterOf(members, { history: { ...calm, samples } }), 'response-times')[0];
  };
  const quick = [4, 5, 6];
  assert.equal(severity([quick, quick, quick, quick]), 'ok');
  assert.equal(severity([[4, 5, 622], quick, quick, quick]), 'ok');
  assert.equal(severity([[4, 5, 622], quick, [4, 5, 310], [4, 5, 480]]), 'warning');
  // This machine is slow, or the member is far away.
  assert.equal(severity([[400, 380, 622], quick, [290, 310, 350], [480, 500, 490]]), 'ok');
  assert.equal(
    severity([
      [4, 5, 180],
      [4, 5, 182],
      [4, 5, 181],
      [4, 5, 190],
    ]),
    'ok',
  );
});

test('response times: probes at a fixed rate count each stall once', () => {
  /** Five seconds of probes. The third member responds only after the end of a stall. */
  const severity = (stallMs: number, startsMs: readonly number[]) => {
    const latencyRounds = Array.from({ length: 100 }, (_, round) => {
      const atMs = round * 50;
      const startMs = startsMs.find((each) => each <= atMs && atMs < each + stallMs);
      const waitMs = startMs === undefined ? 0 : startMs + stallMs - atMs;
      const members = [4, 5, 6 + waitMs].map((latencyMs, index) => ({ id: memberId(index + 1), latencyMs }));
      return { atMs, members };
    });
    return severitiesOf(clusterOf(membersOf(3), { latencyRounds }), 'response-times')[0];
  };
  assert.equal(severity(300, [0, 1_000, 2_000, 3_000, 4_000]), 'warning');
  assert.equal(severity(900, [0]), 'ok', 'one stall, however many probes wait for it');
  assert.equal(severity(120, [0, 2_000, 4_000]), 'ok', 'short and rare, as on a busy host');
});

test('quorum: three members survive one failure, then none; a failed linearizable read is always critical', () => {
  const severity = (evidence: ClusterEvidence) => severitiesOf(evidence, 'quorum')[0];
  assert.equal(severity(clusterOf(membersOf(3))), 'ok');
  const spareOf = (evidence: ClusterEvidence) => findingsOf(evidence, 'quorum')[0]?.title;
  assert.equal(
    spareOf(clusterOf([memberOf(1), memberOf(2), silentMember(3)])),
    'quorum 2/3, survives 0 failures',
  );
  assert.equal(spareOf(clusterOf([...membersOf(4), silentMember(5)])), 'quorum 4/5, survives 1 failure');
  const timeout = { known: false, why: { reason: 'timeout', message: 'no response in 1,500 ms' } } as const;
  assert.equal(severity(clusterOf(membersOf(3), { quorumRead: timeout })), 'critical');
  const oneLeft = clusterOf([memberOf(1), silentMember(2), silentMember(3)], { quorumRead: timeout });
  assert.equal(findingsOf(oneLeft, 'quorum')[0]?.title, 'quorum is lost: m2 and m3 do not respond');
  // One cause gives one finding, and it does not recommend to remove a member now.
  assert.deepEqual(findingsOf(oneLeft, 'member-answers'), []);
  assert.deepEqual(typed(findingsOf(oneLeft, 'quorum')[0]), ['etcdscope recover']);
});

test('quorum: members that only this host cannot reach are not called down', () => {
  const evidence = clusterOf([memberOf(1), silentMember(2), silentMember(3)]);
  assert.deepEqual(severitiesOf(evidence, 'quorum'), ['unknown']);
});

test('a member that was added and has not started counts for the quorum', () => {
  const [finding] = findingsOf(clusterOf([...membersOf(3), unstartedMember(4)]), 'member-answers');
  assert.match(finding?.why ?? '', /the next failure stops the cluster/);
  assert.deepEqual(typed(finding), ['etcdscope member remove 8e9e05c521646951']);
});

test('a member that is gone permanently is replaced by its id', () => {
  const [finding, ...others] = judgeCluster(clusterOf([memberOf(1), memberOf(2), silentMember(3)])).filter(
    ({ severity }) => severity !== 'ok',
  );
  assert.deepEqual(others, []);
  assert.equal(finding?.title, 'm3 does not respond: the next failure stops the cluster');
  assert.deepEqual(typed(finding), ['etcdscope member replace 8e9e05c521646950']);
});

test('a member whose replacement is there already is only removed', () => {
  const bad = judgeCluster(clusterOf([silentMember(1), ...membersOf(4).slice(1)])).filter(
    ({ severity }) => severity === 'warning' || severity === 'critical',
  );
  assert.deepEqual(
    bad.map(({ code, subject }) => [code, subject]),
    [['member-down', 'm1']],
  );
  assert.deepEqual(typed(bad[0]), ['etcdscope member remove 8e9e05c52164694e']);
});

test('three members with one cause are one finding that names them', () => {
  const members = [...membersOf(4), silentMember(5), silentMember(6), silentMember(7)];
  const silent = findingsOf(clusterOf(members), 'member-answers');
  assert.deepEqual(
    silent.map(({ code, subject }) => [code, subject]),
    [['member-down', 'm5, m6 and m7']],
  );
  const alarms = [1, 2, 3].map((ordinal) => ({ memberId: memberId(ordinal), alarm: 'NOSPACE' }));
  const full = { alarms, dbSize: 990, dbSizeInUse: 900, quota: { kind: 'reported', bytes: 1000 } } as const;
  const about = judgeCluster(clusterOf([1, 2, 3].map((ordinal) => withStatus(ordinal, full)))).filter(
    ({ severity }) => severity !== 'ok',
  );
  assert.deepEqual(
    about.map(({ code, subject }) => [code, subject]),
    [['nospace-alarm', 'm1, m2 and m3']],
  );
  assert.match(formatFacts(about[0]?.evidence), /m1 99 % of 1\.0 kB, m2 99 %.*, m3 99 %/);
});

test('quorum: a member that could not be asked leaves the margin unknown', () => {
  const evidence = clusterOf([memberOf(1), memberOf(2), silentMember(3, 'not-asked')]);
  assert.deepEqual(severitiesOf(evidence, 'quorum'), ['unknown']);
});

test('quorum: a learner does not count', () => {
  const members = [...membersOf(3), memberOf(4, { isLearner: true })];
  assert.match(findingsOf(clusterOf(members), 'quorum')[0]?.title ?? '', /quorum 3\/3, survives 1 failure/);
});

test('member count: an odd number is ok, an even one is a warning', () => {
  const severity = (count: number) => severitiesOf(clusterOf(membersOf(count)), 'member-count')[0];
  assert.deepEqual([1, 2, 3, 4, 5].map(severity), ['ok', 'warning', 'ok', 'warning', 'ok']);
});

test('a single member is ok, and one finding says what that means', () => {
  const evidence = clusterOf(membersOf(1));
  const findings = judgeCluster(evidence);
  assert.equal(triageExitCode(evidence, findings), 0);
  const about = findings.filter(({ title, why }) => /failure|snapshot/u.test(title + why));
  assert.deepEqual(
    about.map(({ code }) => code),
    ['single-member'],
  );
  assert.ok(about.every(isRemark));
});

test('triage suggests to promote a ready learner when the number of voters is even', () => {
  const learner = { ...withStatus(3, { isLearner: true }), isLearner: true };
  const findings = judgeCluster(clusterOf([memberOf(1), memberOf(2), learner]));
  const promote = ['etcdscope member promote 8e9e05c521646950'];
  const told = findings.filter(({ rule }) => rule === 'member-count' || rule === 'learner');
  assert.deepEqual(told.map(typed), [promote, promote]);
  const three = clusterOf([...membersOf(3), { ...withStatus(4, { isLearner: true }), isLearner: true }]);
  assert.equal(triageExitCode(three, judgeCluster(three)), 0);
  assert.ok(findingsOf(three, 'learner').every(isRemark));
});

test('members: a silent one is a warning, one that refuses us is unknown, one that never started is named', () => {
  const unstarted = unstartedMember(3);
  const findings = findingsOf(
    clusterOf([memberOf(1), silentMember(2, 'not-permitted'), unstarted]),
    'member-answers',
  );
  assert.deepEqual(
    findings.map(({ severity, code }) => [severity, code]),
    [
      ['warning', 'member-never-started'],
      ['unknown', 'member-answers-unknown'],
    ],
  );
  const learner = { ...unstartedMember(4), isLearner: true };
  const about = judgeCluster(clusterOf([...membersOf(3), learner])).filter(
    ({ severity }) => severity !== 'ok',
  );
  assert.deepEqual(
    about.map(({ rule }) => rule),
    ['member-answers'],
  );
});

test('alarms: each is reported once, however many members report it', () => {
  const alarms = [{ memberId: memberId(2), alarm: 'NOSPACE' }];
  const evidence = clusterOf([1, 2, 3].map((ordinal) => withStatus(ordinal, { alarms })));
  const findings = findingsOf(evidence, 'alarms');
  assert.deepEqual(
    findings.map(({ severity, subject }) => [severity, subject]),
    [['critical', 'm2']],
  );
});

test('alarms: the commands for NOSPACE are only those that are still needed', () => {
  const commandsAt = (dbSize: number, owner = memberId(1), others: MemberStatus['alarms'] = []) => {
    const alarms = [{ memberId: owner, alarm: 'NOSPACE' }, ...others];
    const member = withStatus(1, {
      dbSize,
      quota: { kind: 'reported', bytes: 1000 },
      alarms,
      revision: 4_200,
    });
    const findings = findingsOf(clusterOf([member]), 'alarms');
    return typed(findings.find(({ code }) => code.endsWith('nospace-alarm')));
  };
  const [look, lookByKey, free, ...others] = commandsAt(1000);
  assert.deepEqual([look, lookByKey], ['etcdscope du', 'etcdscope du --by key']);
  assert.match(free ?? '', /^etcdscope reclaim --snapshot etcd-\d{8}-\d{6}\.db$/);
  assert.deepEqual(others, []);
  assert.deepEqual(commandsAt(200), ['etcdscope disarm']);
  // A member that was removed left its alarm behind.
  assert.deepEqual(commandsAt(200, 5n), ['etcdscope disarm']);
  // Disarming NOSPACE first would let writes in, although members hold different data.
  assert.deepEqual(commandsAt(1000, memberId(1), [{ memberId: 0n, alarm: 'CORRUPT' }]), []);
});

test('alarms: nothing has to be freed for a removed member, also under CORRUPT', () => {
  const alarms = [
    { memberId: 5n, alarm: 'NOSPACE' },
    { memberId: 0n, alarm: 'CORRUPT' },
  ];
  const member = withStatus(1, { dbSize: 200, quota: { kind: 'reported', bytes: 1000 }, alarms });
  const finding = findingsOf(clusterOf([member]), 'alarms').find(
    ({ code }) => code === 'stale-nospace-alarm',
  );
  assert.match(finding?.title ?? '', /removed member/u);
  assert.doesNotMatch(stepsText(finding?.next), /defragment/u);
});

test('alarms: their order does not depend on the order in a member’s answer', () => {
  const full = { memberId: memberId(2), alarm: 'NOSPACE' };
  const corrupt = { memberId: memberId(3), alarm: 'CORRUPT' };
  const orders = [
    [full, corrupt],
    [corrupt, full],
  ].map((alarms) => findingsOf(clusterOf([withStatus(1, { alarms }), ...membersOf(3).slice(1)]), 'alarms'));
  assert.equal(orders[0]?.length, 2);
  assert.deepEqual(orders[0], orders[1]);
});

const gibibyte = 1024 ** 3;

test('quota: 80 % warns, 95 % is critical, an unreported quota is assumed, and unknown if the file contradicts it', () => {
  const told = (ratio: number) =>
    severitiesOf(
      clusterOf([withStatus(1, { dbSize: ratio * 1000, quota: { kind: 'reported', bytes: 1000 } })]),
      'quota',
    )[0];
  assert.deepEqual([0.799, 0.8, 0.949, 0.95, 1.2].map(told), [
    'ok',
    'warning',
    'warning',
    'critical',
    'critical',
  ]);
  const untold = (dbSize: number) =>
    findingsOf(clusterOf([withStatus(1, { dbSize, quota: { kind: 'not-reported' } })]), 'quota')[0];
  assert.equal(untold(gibibyte)?.severity, 'ok');
  assert.match(untold(gibibyte)?.title ?? '', /assumed/);
  assert.equal(untold(1.7 * gibibyte)?.severity, 'warning');
  assert.equal(untold(1.99 * gibibyte)?.severity, 'warning');
  assert.match(untold(1.99 * gibibyte)?.title ?? '', /may have used/);
  assert.equal(untold(2.1 * gibibyte)?.severity, 'unknown');
  assert.equal(severitiesOf(clusterOf([withStatus(1, { quota: { kind: 'none' } })]), 'quota')[0], 'ok');
});

test('quota: NOSPACE on a small file contradicts the default quota', () => {
  const small = { dbSize: 2_400_000, quota: { kind: 'not-reported' } } as const;
  const usedIn = (alarms: MemberStatus['alarms'], dbSize: number = small.dbSize) =>
    formatFacts(findingsOf(clusterOf([withStatus(1, { ...small, dbSize, alarms })]), 'alarms')[0]?.evidence);
  assert.doesNotMatch(usedIn([{ memberId: memberId(1), alarm: 'NOSPACE' }]), /quota/);
  assert.match(usedIn([{ memberId: memberId(1), alarm: 'NOSPACE' }], 2 * gibibyte), /m1 100 % of 2\.1 GB/);
  assert.equal(usedIn([]), '');
});

test("quota: this host's files give the quota of its member, which is assumed for the others", () => {
  const withFiles = (etcd: Partial<HostEtcd>, dbSize: number) =>
    addHostQuota(
      withLocal({
        ...clusterOf(
          [1, 2, 3].map((ordinal) => withStatus(ordinal, { dbSize, quota: { kind: 'not-reported' } })),
        ),
        host: {
          etcd: {
            installation: { kind: 'k3s' },
            name: undefined,
            peerUrls: ['https://10.0.0.242:2380'],
            clientUrls: [],
            metricsUrls: [],
            quotaBytes: 8 * gibibyte,
            ...etcd,
          },
          isSource: false,
          readAtMs: probedAtMs,
        },
      }),
    );
  assert.deepEqual(
    findingsOf(withFiles({}, 2.05e9), 'quota').map(({ severity, title }) => [severity, title]),
    [['ok', 'quota 24 % of 8.6 GB']],
  );
  assert.deepEqual(
    findingsOf(withFiles({}, 7.9 * gibibyte), 'quota').map(({ severity }) => severity),
    ['critical'],
  );
  assert.match(stepsText(findingsOf(withFiles({}, 7.9 * gibibyte), 'quota')[0]?.next), /etcd-arg/);
  const ofAnotherCluster = { peerUrls: ['https://10.9.9.9:2380'] };
  assert.equal(findingsOf(withFiles(ofAnotherCluster, 2.05e9), 'quota')[0]?.severity, 'warning');
  assert.deepEqual(severitiesOf(withFiles({ quotaBytes: 'none' }, 9e9), 'quota'), ['ok']);
});

test('advice names the commands of the installation that was found', () => {
  const next = (installation: Installation) => {
    const etcd = {
      installation,
      name: 'm1',
      peerUrls: [],
      clientUrls: [],
      metricsUrls: [],
      quotaBytes: undefined,
    };
    const evidence = clusterOf([silentMember(1), memberOf(2), memberOf(3)]);
    const host = { etcd, isSource: true, readAtMs: probedAtMs };
    return stepsText(findingsOf(withLocal({ ...evidence, host }), 'member-answers')[0]?.next);
  };
  assert.match(next({ kind: 'k3s' }), /systemctl status k3s; .*journalctl -u k3s/);
  assert.match(next({ kind: 'service', unit: 'etcd-main' }), /systemctl status etcd-main/);
  assert.match(
    next({ kind: 'rke2', dataDirectory: '/mnt/my disk' }),
    /'\/mnt\/my disk\/bin\/crictl' -c '\/mnt\/my disk\/agent\/etc\/crictl.yaml' ps/,
  );
});

test("without any response, an endpoint shows whether this host's files are about the cluster", () => {
  const next = (url: string) => {
    const unlisted = { ...silentMember(1), id: undefined, name: '', peerUrls: [], clientUrls: [url] };
    const etcd = {
      installation: { kind: 'k3s' },
      name: undefined,
      peerUrls: [],
      clientUrls: ['https://127.0.0.1:2379'],
      metricsUrls: [],
      quotaBytes: undefined,
    } as const;
    const host = { etcd, isSource: false, readAtMs: probedAtMs };
    return stepsText(findingsOf(withLocal({ ...clusterOf([unlisted]), host }), 'member-answers')[0]?.next);
  };
  assert.match(next('https://127.0.0.1:2379'), /systemctl status k3s/);
  assert.doesNotMatch(next('https://10.0.0.9:2379'), /k3s/);
});

test('fragmentation: half of a file and 100 MB are a remark, and a warning from half of the quota', () => {
  const judge = (dbSize: number, dbSizeInUse: number | undefined, bytes = 400e6) =>
    findingsOf(
      clusterOf([withStatus(1, { dbSize, dbSizeInUse, quota: { kind: 'reported', bytes } })]),
      'fragmentation',
    )
      .map(({ severity, code }) => `${severity} ${code}`)
      .join();
  assert.equal(judge(200e6, 100e6), 'warning database-fragmented');
  assert.equal(judge(200e6, 100e6, 401e6), 'ok database-fragmented');
  assert.equal(judge(200e6, 101e6), 'ok fragmentation-ok');
  assert.equal(judge(199e6, 99.5e6), 'ok fragmentation-ok');
  assert.equal(judge(200e6, undefined), 'unknown fragmentation-unknown');
});

test('raft lag: 1,000 entries warn, more than 5,000 are critical, and no leader is unknown', () => {
  const severity = (lag: number) =>
    severitiesOf(
      clusterOf([memberOf(1), memberOf(2), withStatus(3, { raftIndex: 31_204_118 - lag })]),
      'raft-lag',
    )[0];
  assert.deepEqual([999, 1_000, 5_000, 5_001].map(severity), ['ok', 'warning', 'warning', 'critical']);
  const leaderless = [silentMember(1), memberOf(2), memberOf(3)];
  assert.deepEqual(severitiesOf(clusterOf(leaderless), 'raft-lag'), ['unknown']);
});

test('raft lag: entries that the leader committed between two responses do not count as lag', () => {
  const late = { respondedAtMs: probedAtMs + 1_004 };
  const members = [withStatus(1, late), memberOf(2), withStatus(3, { raftIndex: 31_204_118 - 1_200 })];
  const calm = calmHistory(members);
  const [first, last] = calm.samples;
  assert.ok(first && last);
  const slower = first.members.map((each) => ({ ...each, raftIndex: each.raftIndex - 600_000 }));
  const history = { ...calm, samples: [{ ...first, members: slower }, last] };
  assert.deepEqual(severitiesOf(clusterOf(members, { history }), 'raft-lag'), ['ok']);
});

test('raft lag: says whether it grows or shrinks against the look before', () => {
  const members = [memberOf(1), memberOf(2), withStatus(3, { raftIndex: 31_204_118 - 6_000 })];
  const title = (lagBefore: number) => {
    const calm = calmHistory(members);
    const [first, last] = calm.samples;
    assert.ok(first && last);
    const before = first.members.map((each) =>
      each.id === memberId(3) ? { ...each, raftIndex: 31_204_118 - lagBefore } : each,
    );
    const history = { ...calm, samples: [{ ...first, members: before }, last] };
    return findingsOf(clusterOf(members, { history }), 'raft-lag')[0]?.title ?? '';
  };
  assert.match(title(5_000), /6,000 entries behind the leader and falling further behind/);
  assert.match(title(7_000), /and catching up/);
  assert.doesNotMatch(title(6_000), /falling|catching/);
});

test('apply lag: more than 500 entries warn, more than 5,000 make etcd refuse requests', () => {
  const severity = (lag: number) =>
    severitiesOf(clusterOf([withStatus(1, { appliedIndex: 31_204_118 - lag })]), 'apply-lag')[0];
  assert.deepEqual([500, 501, 5_000, 5_001].map(severity), ['ok', 'warning', 'warning', 'critical']);
});

test('apply lag: a member that received the whole database only reports an old index', () => {
  const judgeAt = (revision: number) => {
    const late = withStatus(3, { appliedIndex: 534, raftIndex: 14_038, revision });
    const others = [1, 2].map((ordinal) => withStatus(ordinal, { revision: 14_031 }));
    return findingsOf(clusterOf([...others, late]), 'apply-lag').map(({ severity, code }) => [
      severity,
      code,
    ]);
  };
  assert.deepEqual(judgeAt(14_031), [['warning', 'applied-index-stale']]);
  assert.deepEqual(judgeAt(9_000), [['critical', 'entries-not-applied']]);
});

test('learner: stuck only when it is behind and has stood still for a minute', () => {
  const behind = 31_204_118 - 2_000;
  const evidence = (stoodMs: number, raftIndex: number) => {
    const learner = withStatus(4, { raftIndex, isLearner: true });
    const members = [...membersOf(3), { ...learner, isLearner: true }];
    const calm = calmHistory(members);
    const [first, last] = calm.samples;
    assert.ok(first && last);
    const at = (sample: typeof first, atMs: number) => ({
      ...sample,
      atMs,
      members: sample.members.map((each) => ({ ...each, atMs })),
    });
    const samples = [at(first, probedAtMs + 4 - stoodMs), at(last, probedAtMs + 4)];
    return clusterOf(members, { history: { ...calm, samples } });
  };
  assert.deepEqual(severitiesOf(evidence(60_000, behind), 'learner'), ['warning']);
  assert.deepEqual(severitiesOf(evidence(59_999, behind), 'learner'), ['ok']);
  assert.equal(findingsOf(evidence(60_000, 31_204_118), 'learner')[0]?.code, 'learner-ready');
});

const versionsOf = (versions: readonly string[], change: Partial<MemberStatus> = {}) =>
  findingsOf(
    clusterOf(versions.map((version, index) => withStatus(index + 1, { version, ...change }))),
    'versions',
  );

test('versions: upgrades and downgrades are distinguished, and mixed patch releases are ok', () => {
  const titles = (versions: readonly string[], change?: Partial<MemberStatus>) =>
    versionsOf(versions, change).map(({ title }) => title);
  assert.equal(versionsOf(['3.6.13', '3.7.4', '3.7.4'])[0]?.code, 'upgrade-unfinished');
  assert.deepEqual(titles(['3.6.13', '3.7.4'], { downgradeTo: '3.6.0' }), [
    'a downgrade to 3.6 is under way',
  ]);
  assert.deepEqual(titles(['3.7.4'], { downgradeTo: '3.6.0' }), [
    'a downgrade to 3.6 is enabled, and no member runs 3.6 yet',
  ]);
  assert.equal(
    versionsOf(['3.7.4'], { downgradeTo: '3.6.0', storageVersion: '3.7.0' })[0]?.code,
    'downgrade-preparing',
  );
  assert.deepEqual(
    versionsOf(['3.6.13', '3.6.16']).map(({ severity }) => severity),
    ['ok'],
  );
  assert.deepEqual(
    versionsOf(['banana']).map(({ severity }) => severity),
    ['unknown'],
  );
  assert.match(titles(['3.4.23'])[0] ?? '', /3\.4 is end of life/);
});

test('versions: the release that etcd requires before 3.6 comes before any further upgrade', () => {
  const [early] = versionsOf(['3.5.25', '3.6.16', '3.5.32']);
  assert.match(early?.title ?? '', /3\.5\.32 comes first/);
  assert.match(early?.why ?? '', /3\.5\.26/);
  assert.match(stepsText(early?.next), /before m1 runs 3\.5\.32/);
  assert.match(stepsText(versionsOf(['3.5.32', '3.6.16'])[0]?.next), /upgrade m1 to 3\.6/);
  assert.match(versionsOf(['3.5.30'])[0]?.title ?? '', /3\.5\.32 or later before 3\.6/);
});

test('versions: releases that can corrupt data, by the last patch that does', () => {
  const about = (version: string, members = 3) =>
    versionsOf(Array.from({ length: members }, () => version)).find(({ why }) => why !== '');
  for (const version of ['3.5.2', '3.5.5', '3.4.21']) {
    assert.equal(about(version)?.severity, 'warning', version);
  }
  // Nothing is wrong with the cluster, but an operator who defragments it should know.
  for (const version of ['3.4.37', '3.5.22', '3.6.4']) {
    const remark = about(version);
    assert.ok(remark !== undefined && isRemark(remark), version);
    assert.match(remark.title, /^m1, m2 and m3 run [\d.]+, in which defragmenting can corrupt a member$/);
  }
  for (const version of ['3.4.38', '3.5.23', '3.6.5']) {
    assert.equal(about(version), undefined, version);
  }
  // A single member receives no database from a leader.
  assert.equal(about('3.4.37', 1), undefined);
  // The last release with each bug, and the first without it, are those of etcd's changelogs.
  for (const [bug, members, last, fixed] of [
    [/after an interrupted one/u, 1, '3.4.3', '3.4.4'],
    [/restarts while auth is enabled/u, 3, '3.4.7', '3.4.8'],
    [/saves a Raft snapshot/u, 1, '3.4.7', '3.4.8'],
    [/single voting member/u, 1, '3.4.20', '3.4.21'],
    [/single voting member/u, 1, '3.5.4', '3.5.5'],
    [/revoke live leases/u, 3, '3.4.30', '3.4.31'],
    [/revoke live leases/u, 3, '3.5.12', '3.5.13'],
    [/during a compaction/u, 1, '3.4.31', '3.4.32'],
    [/during a compaction/u, 3, '3.5.13', '3.5.14'],
    [/applied in part/u, 1, '3.5.16', '3.5.17'],
  ] as const) {
    assert.match(about(last, members)?.why ?? '', bug);
    assert.doesNotMatch(about(fixed, members)?.why ?? '', bug);
  }
  assert.equal(about('3.5.4', 1)?.severity, 'warning');
  assert.doesNotMatch(about('3.5.4', 3)?.why ?? '', /single voting member/u);
});

test('certificates: 30 days warn, 7 days and expired are critical, no TLS is ok, no handshake is unknown', () => {
  const expiringIn = (ms: number) =>
    severitiesOf(
      clusterOf([
        memberOf(1, {
          certificate: {
            known: true,
            value: { subject: 'CN=m1', validFromMs: probedAtMs - 335 * dayMs, validToMs: probedAtMs + ms },
          },
        }),
      ]),
      'certificates',
    )[0];
  assert.deepEqual([30 * dayMs + 1, 30 * dayMs, 7 * dayMs + 1, 7 * dayMs, 0, -dayMs].map(expiringIn), [
    'ok',
    'warning',
    'warning',
    'critical',
    'critical',
    'critical',
  ]);
  const future = { subject: 'CN=m1', validFromMs: probedAtMs + 1, validToMs: probedAtMs + dayMs };
  const notYet = clusterOf([memberOf(1, { certificate: { known: true, value: future } })]);
  assert.deepEqual(severitiesOf(notYet, 'certificates'), ['critical']);
  const plain = clusterOf([memberOf(1, { certificate: { known: true, value: undefined } })]);
  assert.equal(findingsOf(plain, 'certificates')[0]?.title, 'no TLS on the client port');
  const failed = { known: false, why: { reason: 'tls', message: 'handshake failed' } } as const;
  assert.deepEqual(severitiesOf(clusterOf([memberOf(1, { certificate: failed })]), 'certificates'), [
    'unknown',
  ]);
  const silent = { ...silentMember(1), certificate: failed };
  assert.deepEqual(severitiesOf(clusterOf([silent]), 'certificates'), ['unknown']);
});

test('endpoints: one of another cluster is critical, a detour to a member is mentioned', () => {
  const answer = { endpoint: 'https://10.9.9.9:2379', revision: 2, insteadOf: undefined };
  const other = { clusterId: clusterId + 1n, memberNames: ['x1'], responses: [answer] };
  const foreign = clusterOf(membersOf(3), { otherClusters: [other] });
  assert.match(
    findingsOf(foreign, 'endpoints')[0]?.title ?? '',
    /10\.9\.9\.9:2379 belongs to another cluster/,
  );
  const stranger = { endpoint: 'https://10.9.9.9:2379', memberId: 5n };
  const removed = clusterOf(membersOf(3), { strangers: [stranger] });
  assert.equal(findingsOf(removed, 'endpoints')[0]?.code, 'unlisted-member');
  assert.deepEqual(severitiesOf(foreign, 'endpoints'), ['critical']);
  const detour = memberOf(1, { route: 'configured', endpoint: 'https://203.0.113.7:2379' });
  const finding = findingsOf(clusterOf([detour, memberOf(2), memberOf(3)]), 'endpoints')[0];
  assert.equal(finding?.severity, 'ok');
  assert.match(finding?.title ?? '', /203\.0\.113\.7.*cannot be reached from here/);
  const dead = { endpoint: 'https://10.0.0.9:2379', message: 'https://10.0.0.9:2379 refuses connections.' };
  const misled = clusterOf(membersOf(3), { deadEndpoints: [dead] });
  assert.deepEqual(severitiesOf(misled, 'endpoints'), ['warning']);
  assert.match(formatFacts(findingsOf(misled, 'endpoints')[0]?.evidence), /refuses connections/);
});

test('errors that members report are shown as safe text', () => {
  const evidence = clusterOf([withStatus(1, { errors: ['disk \u001b[31mfailing'] })]);
  const [finding] = findingsOf(evidence, 'member-errors');
  assert.equal(finding?.severity, 'warning');
  assert.match(finding?.title ?? '', /disk \\x1b\[31mfailing/);
});

test('names from the cluster cannot act on a terminal', () => {
  const evil = memberOf(3, { ...silentMember(3), name: 'm3\u001b]0;x\u0007\u202e' });
  for (const { title, why, evidence, next, subject } of judgeCluster(
    clusterOf([memberOf(1), memberOf(2), evil]),
  )) {
    assert.doesNotMatch(
      [title, why, formatFacts(evidence), stepsText(next), subject].join(''),
      /[\u001b\u0007\u202e]/,
    );
  }
});

const fileOf = (path: string, daysLeft: number, renewal?: string) => ({
  path,
  subject: 'CN=x',
  validFromMs: probedAtMs - 300 * dayMs,
  validToMs: probedAtMs + daysLeft * dayMs,
  renewal,
});

test('certificate files: judged only on a host of the cluster, by the first to expire, with the command to renew it', () => {
  const evidence = clusterOf(membersOf(3));
  assert.deepEqual(findingsOf(evidence, 'certificate-files'), []);
  const judged = (...certificates: readonly ReturnType<typeof fileOf>[]) =>
    findingsOf(
      { ...evidence, certificateFiles: { certificates, problems: [], readAtMs: probedAtMs } },
      'certificate-files',
    );
  assert.deepEqual(
    judged(fileOf('/a', 31), fileOf('/b', 400)).map(({ severity, title }) => [severity, title]),
    [['ok', '2 certificate files valid for 31d or longer']],
  );
  const [worst, soon] = judged(
    fileOf('/ca', 400),
    fileOf('/a', 20, 'kubeadm certs renew a'),
    fileOf('/b', -2),
  );
  assert.deepEqual([worst?.severity, worst?.title], ['critical', '/b expired 2d ago']);
  assert.deepEqual(
    [soon?.severity, soon?.title, stepsText(soon?.next)],
    ['warning', '/a expires in 20d', 'kubeadm certs renew a'],
  );
  assert.deepEqual(
    judged({ ...fileOf('/a', 300), validFromMs: probedAtMs + dayMs }).map(({ severity }) => severity),
    ['critical'],
  );
});

test('certificate files: an unusable file is a warning, an unreadable one is unknown', () => {
  const evidence = clusterOf(membersOf(3));
  const problems = [
    { path: '/etc/\x1b[31m', sentence: 'it holds no PEM certificate', isForbidden: false },
    { path: '/etc/key', sentence: 'it may not be read by this user', isForbidden: true },
    { path: '/etc/other', sentence: 'it may not be read by this user', isForbidden: true },
  ];
  const findings = findingsOf(
    { ...evidence, certificateFiles: { certificates: [], problems, readAtMs: probedAtMs } },
    'certificate-files',
  );
  assert.deepEqual(
    findings.map(({ severity }) => severity),
    ['warning', 'unknown'],
  );
  assert.doesNotMatch(findings[0]?.title ?? '', /\x1b/);
  assert.match(findings[1]?.title ?? '', /2 certificate files/);
});

test('data: different hashes prove nothing across versions or compactions, but equal hashes prove equal data', () => {
  const hashed = (hash: number, version = '3.6.16', compactRevision = 7) => ({
    version,
    hash: { known: true, value: { hash, compactRevision } } as const,
  });
  const judgedData = (...members: readonly ReturnType<typeof hashed>[]) => {
    const all = members.map((member, index) => ({ id: memberId(index + 1), ...member }));
    const dataCheck = { comparedAtMs: probedAtMs, revision: 9, members: all };
    return findingsOf(clusterOf(membersOf(3), { dataCheck }), 'data')[0];
  };
  assert.equal(judgedData(hashed(1), hashed(1, '3.4.23'), hashed(1))?.severity, 'ok');
  const versions = judgedData(hashed(1), hashed(2, '3.4.23'), hashed(1));
  assert.deepEqual([versions?.severity, versions?.title], ['unknown', 'data of the members']);
  assert.equal(judgedData(hashed(1), hashed(2, '3.6.16', 8), hashed(1))?.severity, 'unknown');
  const differing = judgedData(hashed(1), hashed(2, '3.6.14'), hashed(1));
  assert.equal(differing?.severity, 'critical');
  assert.match(stepsText(differing?.next), /save each side.*Choose/u);
});

test('certificate files: repair is advised on a kubeadm host only if the key of the CA is there', () => {
  const pki = '/etc/kubernetes/pki/etcd';
  const installation = { kind: 'kubeadm', manifest: '/etc/kubernetes/manifests/etcd.yaml' } as const;
  const etcd = {
    installation,
    name: 'm1',
    peerUrls: [],
    clientUrls: [],
    metricsUrls: [],
    quotaBytes: undefined,
  };
  const host = { etcd, isSource: true, readAtMs: probedAtMs };
  const countCommands = (isExternalAuthority: boolean) => {
    const certificates = [
      fileOf(`${pki}/peer.crt`, 20),
      { ...fileOf(`${pki}/ca.crt`, 400), isExternalAuthority },
    ];
    const certificateFiles = { certificates, problems: [], readAtMs: probedAtMs };
    return (
      findingsOf(clusterOf(membersOf(3), { host, certificateFiles }), 'certificate-files')[0]?.commands
        ?.length ?? 0
    );
  };
  assert.deepEqual([countCommands(false), countCommands(true)], [1, 0]);
});
