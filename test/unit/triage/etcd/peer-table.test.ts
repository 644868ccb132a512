import assert from 'node:assert/strict';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import type { ClusterEvidence, MemberEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import type { PeerResponse, PeerRow, PeerTable } from '../../../../source/triage/evidence/peers/evidence.js';
import { nextText } from '../../../../source/triage/result/finding.js';
import { isProblem } from '../../../../source/triage/result/severity.js';
import { joinJudgements } from '../../../../source/triage/rules/join-judgements.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import {
  clusterOf,
  hostOf,
  memberId,
  memberOf,
  notRead,
  observed,
  silentMember,
  unstartedMember,
  withMetrics,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';
import { blockedRow, memberResponse, rowOf } from '../../../support/triage/peer-table.js';
import { test } from '../../../support/untimed-test.js';

const working = [1, 2, 3].map((ordinal) => withMetrics(ordinal));
const leaderless = withStatus(1, { leader: undefined });
const noQuorum = { quorumRead: notRead('no leader', 'no-leader') };

function triage(
  peers: PeerTable,
  members: readonly MemberEvidence[] = working,
  more: Parameters<typeof clusterOf>[1] = {},
) {
  const hostChecks = { services: observed({ running: [], causes: [] }), peers };
  const evidence: ClusterEvidence = clusterOf(members, { host: hostOf(), hostChecks, ...more });
  const { findings, headline, consequences } = joinJudgements(
    { findings: judgeCluster(evidence), chain: [] },
    undefined,
  );
  const problems = findings.filter(({ severity }) => isProblem(severity));
  return {
    headline,
    codes: problems.map(({ code }) => code),
    consequences: consequences.map(({ code }) => code),
    steps: headline === undefined ? '' : nextText(headline, noCommandFlags),
    text: problems.map((each) => `${each.title}\n${nextText(each, noCommandFlags)}`).join('\n'),
    ofPaths: findings.find(({ rule }) => rule === 'peer-paths'),
  };
}

const untrusted: PeerResponse = {
  kind: 'tls-fails',
  refusal: { by: 'this-host', reason: 'authority' },
  detail: '',
};
const otherCluster: PeerResponse = { kind: 'other-cluster', clusterId: 7n, members: [] };
const ofRunning: readonly PeerResponse[] = [
  memberResponse,
  otherCluster,
  untrusted,
  { kind: 'hangs-up' },
  { kind: 'other-scheme', served: 'http' },
  { kind: 'untested' },
];
const ofLost: readonly PeerResponse[] = [
  { kind: 'refused' },
  { kind: 'silent' },
  { kind: 'unknown-name', isFinal: true },
  { kind: 'stalls', losesLargePackets: false },
  { kind: 'no-peer-port', detail: 'HTTP 404' },
];

test('a member whose peer port answers is never called silent, started or replaced', () => {
  for (const response of ofRunning) {
    for (const third of [silentMember(3), { ...silentMember(3), isLearner: true }, unstartedMember(3)]) {
      const states = [
        triage({ rows: [rowOf(2), rowOf(third, response)] }, [memberOf(1), memberOf(2), third]),
        triage(
          { rows: [rowOf(2, response), rowOf(third, response)] },
          [leaderless, silentMember(2), third],
          noQuorum,
        ),
      ];
      for (const { text, codes } of states) {
        assert.ok(codes.length > 0);
        assert.doesNotMatch(
          text,
          /not respond|\bstart (?:m\d|the member|etcd)|member replace/iu,
          response.kind,
        );
      }
    }
  }
});

test('a quorum that is really lost keeps its remedy, whatever has the addresses now', () => {
  for (const second of ofLost) {
    for (const third of ofLost) {
      const rows = [rowOf(2, second), rowOf(3, third)];
      const { headline, steps } = triage({ rows }, [leaderless, silentMember(2), silentMember(3)], noQuorum);
      assert.equal(headline?.code, 'quorum-lost');
      assert.match(steps, /start m2 and m3.*etcdscope recover/iu);
    }
  }
});

test('a broken path ranks above the lost quorum that it causes, whose code stays', () => {
  const rows = [rowOf(2, { kind: 'refused' }), rowOf(3, untrusted)];
  const { headline, consequences, text } = triage(
    { rows },
    [leaderless, silentMember(2), silentMember(3)],
    noQuorum,
  );
  assert.deepEqual([headline?.code, headline?.severity], ['peer-certificate-refused', 'critical']);
  assert.deepEqual(consequences, ['quorum-lost']);
  assert.match(text, /m2 does not respond, and m3 answers/u);
  assert.doesNotMatch(text, /etcdscope recover/u);
  assert.match(formatFacts(headline?.evidence), /m2 .* refused; m3 .* this host refuses it/u);
});

test('a member that is down stays a problem of its own next to a broken path', () => {
  const members = [1, 2, 3].map((ordinal) => memberOf(ordinal)).concat(silentMember(4), silentMember(5));
  const rows = [rowOf(2), rowOf(3), rowOf(4, { kind: 'refused' }), rowOf(5, untrusted)];
  const { codes, consequences } = triage({ rows }, members);
  assert.deepEqual(
    [codes, consequences],
    [['peer-certificate-refused', 'member-down', 'member-down'], ['member-down']],
  );
});

test('the side that does not work with a third member is the one to correct', () => {
  assert.match(
    triage({ rows: [rowOf(2), rowOf(3, untrusted)].map((row) => ({ ...row, hasConnection: false })) }).steps,
    /on the host of m3, put the CA/u,
  );
  const rows = [2, 3].map((ordinal) => rowOf(ordinal, untrusted, { hasConnection: false }));
  assert.match(triage({ rows }).steps, /on this host, put the CA/u);
});

test('another cluster at a peer URL is named, although its member has published no client URL', () => {
  const third = { ...silentMember(3), clientUrls: [] };
  const { headline } = triage({ rows: [rowOf(2), rowOf(third, otherCluster)] }, [
    memberOf(1),
    memberOf(2),
    third,
  ]);
  assert.deepEqual([headline?.code, headline?.subject], ['peer-of-other-cluster', 'm3']);
});

test('a live connection of etcd overrules the probe of its direction, and only of that direction', () => {
  for (const row of [blockedRow(3), rowOf(3, untrusted), rowOf(3, { kind: 'hangs-up' })]) {
    const judge = (more: Partial<PeerRow>) => triage({ rows: [rowOf(2), { ...row, ...more }] });
    const kept = judge({ hasConnection: true });
    if (row.response === untrusted) {
      // No firewall or NAT can make etcd's next handshake differ from the probe.
      assert.deepEqual(kept.codes, ['restart-would-fail']);
    } else {
      assert.deepEqual(kept.codes, []);
      assert.match(kept.ofPaths?.title ?? '', /a new connection fails/u);
    }
    assert.equal(judge({ hasConnection: false, isCalling: true }).headline?.rule, 'peer-paths');
  }
});

test('without the sockets, a name that only etcd’s container resolves raises no alarm while etcd is connected', () => {
  const rows = [rowOf(2, { kind: 'unknown-name', isFinal: false }), rowOf(3)];
  const page = { cutOff: [memberId(2).toString(16)] };
  assert.equal(triage({ rows }).ofPaths?.code, 'peer-paths-unknown');
  const cutOff = working.with(0, withMetrics(1, page, { ms: 1_000, page }));
  assert.equal(triage({ rows }, cutOff).ofPaths?.code, 'peer-name-unresolved');
});

test('a peer that does not call is a fault, unless this member is frozen or is not in its list', () => {
  const judge = (ofOwn: PeerResponse, ofPeer: PeerResponse) =>
    triage({
      own: { url: 'https://m1:2380', response: ofOwn },
      rows: [rowOf(2), rowOf(3, ofPeer, { isCalling: false })],
    });
  assert.match(judge(memberResponse, memberResponse).headline?.title ?? '', /^m3 cannot connect to m1/u);
  assert.deepEqual(judge({ kind: 'stalls', losesLargePackets: false }, memberResponse).codes, []);
  assert.deepEqual(judge(memberResponse, { kind: 'member', members: [memberOf(3)] }).codes, []);
});

test('rejected calls from another source address name that address', () => {
  const refusal = { by: 'this-host', reason: 'address' } as const;
  const rejected = {
    source: '10.0.0.1',
    isOtherSource: true,
    refusal,
    count: 900,
    line: 'rejected connection',
  };
  const rows = [2, 3].map((ordinal) => rowOf(ordinal, { kind: 'hangs-up' }, { rejected }));
  const { headline } = triage({ rows }, [leaderless, silentMember(2), silentMember(3)], noQuorum);
  assert.match(headline?.title ?? '', /m2 and m3 arrive from 10\.0\.0\.1/u);
});

const own = { url: 'https://m1:2380', closure: 'not-listening' } as const;

test('a missing listener of this host comes before the closed peer ports of the others', () => {
  assert.deepEqual(triage({ own, rows: [blockedRow(2), rowOf(3)] }).codes, [
    'own-peer-port-closed',
    'peer-port-blocked',
  ]);
});

test('the flags of a member that has stopped during the check are not blamed for its closed peer port', () => {
  const judge = (reason: 'timeout' | 'unreachable') =>
    triage({ own, rows: [rowOf(2), rowOf(3)] }, working, {
      memberReads: [{ id: memberId(1), result: notRead('', reason) }],
    });
  assert.equal(judge('timeout').ofPaths?.code, 'own-peer-port-closed');
  assert.equal(judge('unreachable').ofPaths?.severity, 'ok');
});

test('a loopback URL that only this host’s settings have is corrected there, and marks only its own row', () => {
  const configured = { id: undefined, clientUrls: [], route: 'none' } as const;
  const own = { ...silentMember(1), ...configured };
  const other = { ...silentMember(2), ...configured, peerUrls: ['https://localhost:2380'] };
  const peers = { own: { url: own.peerUrls[0] ?? '' }, rows: [rowOf(other, { kind: 'refused' })] };
  const { ofPaths } = triage(peers, [own, other], { ...noQuorum, membership: notRead('refused') });
  assert.ok(ofPaths);
  assert.match(nextText(ofPaths, noCommandFlags), /--initial-cluster/u);
  assert.equal(formatFacts(ofPaths.evidence).match(/its own host/gu)?.length, 1);
});

test('after an update of the member list to another scheme, no host is healthy although the connections last', () => {
  const otherScheme: PeerResponse = { kind: 'other-scheme', served: 'http' };
  const kept = { hasConnection: true, isCalling: true };
  const ofPeer = triage({ rows: [rowOf(2, otherScheme, kept), rowOf(3, memberResponse, kept)] });
  assert.deepEqual(ofPeer.codes, ['restart-would-fail']);
  assert.match(ofPeer.steps, /first restart m2.*holds now without m2/u);
  const own = { url: memberOf(1).peerUrls[0] ?? '', isCalled: true, response: otherScheme };
  const rows = [2, 3].map((ordinal) => rowOf(ordinal, memberResponse, kept));
  assert.deepEqual(triage({ own, rows }).codes, ['peer-urls-outdated']);
});
