import assert from 'node:assert/strict';
import { Readable, Writable } from 'node:stream';
import { test } from 'node:test';
import { commandEntries } from '../../../../source/commands/registry.js';
import { type CommandIo, UsageError } from '../../../../source/commands/shared/command.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { commandText } from '../../../../source/messages/command-text.js';
import { runCommandLine } from '../../../../source/startup/cli.js';
import type { ClusterEvidence, MemberStatus } from '../../../../source/triage/evidence/cluster/evidence.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import type { Finding } from '../../../../source/triage/result/finding.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { freePorts } from '../../../support/network/free-ports.js';
import {
  clusterId,
  clusterOf,
  memberId,
  memberOf,
  membersOf,
  probedAtMs,
  silentMember,
  unstartedMember,
  withStatus,
} from '../../../support/triage/cluster-evidence.js';
import { stepsText } from '../../../support/triage/steps-text.js';

const refused = { known: false, why: { reason: 'unreachable', message: 'refused' } } as const;
const all = (change: Partial<MemberStatus>, count = 3) =>
  clusterOf(Array.from({ length: count }, (_, index) => withStatus(index + 1, change)));
const alarm = (kind: string, id: bigint) => ({ alarms: [{ memberId: id, alarm: kind }] });
const learner = (change: Partial<MemberStatus> = {}) => ({
  ...withStatus(4, { isLearner: true, ...change }),
  isLearner: true,
});
const quota = { kind: 'reported', bytes: 1_000 } as const;
const stray = { ...silentMember(3, 'other-cluster') };

/** One cluster for each problem. */
const clusters: readonly ClusterEvidence[] = [
  clusterOf(membersOf(1)),
  clusterOf(membersOf(2)),
  clusterOf([memberOf(1), memberOf(2), silentMember(3)]),
  clusterOf([silentMember(1), ...membersOf(4).slice(1)]),
  clusterOf([memberOf(1), silentMember(2), silentMember(3)], { quorumRead: refused }),
  clusterOf([silentMember(1), silentMember(2)], { quorumRead: refused }),
  clusterOf([silentMember(1, 'tls')], { quorumRead: refused }),
  clusterOf([memberOf(1), memberOf(2), silentMember(3, 'not-permitted')]),
  clusterOf([...membersOf(3), unstartedMember(4)]),
  clusterOf([...membersOf(3), learner()]),
  clusterOf([...membersOf(2), learner()]),
  clusterOf([...membersOf(3), { ...silentMember(4), isLearner: true }]),
  clusterOf([...membersOf(3), learner({ raftIndex: 5 })]),
  clusterOf(membersOf(3), { cutOff: 'refused' }),
  clusterOf(membersOf(3), {
    strangers: [{ endpoint: 'https://10.9.9.9:2379', memberId: 5n }],
    deadEndpoints: [{ endpoint: 'https://10.9.9.8:2379', message: 'refused' }],
  }),
  clusterOf([memberOf(1), memberOf(2), stray], {
    otherClusters: [
      {
        clusterId: clusterId + 1n,
        memberNames: ['m3'],
        responses: [{ endpoint: 'https://10.0.0.243:2379', revision: 7, insteadOf: memberId(3) }],
      },
    ],
  }),
  clusterOf(membersOf(1), { isUndecided: true }),
  clusterOf([...membersOf(2), withStatus(3, { revision: 7 })], { revisionConflict: [memberId(3)] }),
  all(alarm('NOSPACE', memberId(1))),
  all({ ...alarm('NOSPACE', 5n), quota, dbSize: 10 }),
  all(alarm('CORRUPT', 0n)),
  all(alarm('OTHER', memberId(2))),
  all({ quota, dbSize: 960, dbSizeInUse: 900 }),
  all({ dbSize: 400e6, dbSizeInUse: 100e6 }),
  all({ leader: undefined }),
  all({ errors: ['disk failing'] }),
  all({ appliedIndex: 5 }),
  clusterOf([memberOf(1), memberOf(2), withStatus(3, { raftIndex: 5 })]),
  clusterOf([memberOf(1), memberOf(2), withStatus(3, { leader: undefined })]),
  all({ version: '3.5.4' }),
  all({ version: '3.7.4', downgradeTo: '3.6.0' }),
  clusterOf([withStatus(1, { version: '3.5.20' }), memberOf(2)]),
  clusterOf([withStatus(1, { version: '3.4.20' }), memberOf(2)]),
];

const findings: readonly Finding[] = clusters.flatMap(judgeCluster);

/** I/O without a terminal that drops all output. */
function quietIo(): CommandIo {
  const sink = () => new Writable({ write: (_chunk, _encoding, done) => done() });
  return {
    stdin: Readable.from([]),
    stdout: sink(),
    stderr: sink(),
    env: { HOME: '/nonexistent' },
    signal: new AbortController().signal,
    now: () => probedAtMs,
  };
}

test('etcdscope accepts every command that a finding recommends', async () => {
  const [closedPort] = await freePorts(1);
  const nobody = [`--endpoints=127.0.0.1:${closedPort}`, '--dial-timeout=50ms', '--command-timeout=50ms'];
  const lines = new Map(
    findings
      .flatMap(({ commands = [] }) => commands)
      .flatMap((command) => (command.program === 'etcdscope' ? [command] : []))
      .map((command) => [commandText(command, noCommandFlags), command.words] as const),
  );
  assert.ok(lines.size >= 12, [...lines.keys()].join('\n'));
  for (const [line, words] of lines) {
    // Without words the command is the inspector, which needs a terminal.
    if (words.length === 0) {
      continue;
    }
    // Nothing listens there, so the command must fail for that reason and for no other.
    await runCommandLine([...words, ...nobody], quietIo()).catch((error: unknown) =>
      assert.ok(!(error instanceof UsageError), `${line}: ${error instanceof Error ? error.message : error}`),
    );
  }
});

test('no finding has a command in its sentences, where it would lack its flags and be untested', () => {
  const names = commandEntries.flatMap(({ name, aliases }) => [name, ...aliases]);
  const hidden = new RegExp(String.raw`\b(?:etcdctl|iostat|etcdscope (?:${names.join('|')}))\b`, 'u');
  for (const { title, why, evidence, next } of findings) {
    const text = [title, why, formatFacts(evidence), stepsText(next)].join('\n');
    assert.doesNotMatch(text, hidden, text);
  }
});

test('every problem says what to do next', () => {
  for (const { severity, title, next } of findings) {
    if (severity === 'critical' || severity === 'warning') {
      assert.notEqual(stepsText(next), '', title);
    }
  }
});
