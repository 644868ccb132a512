import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recoveryLines } from '../../../../source/actions/recovery/render-guide.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import { nextText } from '../../../../source/triage/result/finding.js';
import { isProblem } from '../../../../source/triage/result/severity.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { printGuide } from '../../../support/printed-plans.js';
import {
  clusterId,
  clusterOf,
  hostOf,
  memberOf,
  membersOf,
  notRead,
  observed,
  probedAtMs,
} from '../../../support/triage/cluster-evidence.js';
import { hostIn, type MemberHost, withLocal } from '../../../support/triage/local.js';
import { splitOf } from '../../../support/triage/split-evidence.js';
import {
  aloneAndDown,
  downWithQuorum,
  staleDatabase,
  withStartCause,
  wrongOwner,
} from '../../../support/triage/start-causes.js';

const absentMounts = observed([
  { point: '/var/lib/etcd', device: '/dev/b', place: '/etc/fstab:4', unit: undefined },
]);

const withHost = (evidence: ClusterEvidence, host: Partial<MemberHost>): ClusterEvidence =>
  withLocal({
    ...evidence,
    host: { ...(hostIn(evidence) ?? hostOf()), ...host },
  });

const listProblems = (evidence: ClusterEvidence) =>
  judgeCluster(evidence).filter(({ severity }) => isProblem(severity));

const readGuide = (evidence: ClusterEvidence): string =>
  recoveryLines(printGuide(evidence, noCommandFlags)).join('\n');

const seenBefore = { clusterId: clusterId + 1n, revision: 9e9, seenAtMs: probedAtMs - 1_000, olderData: [] };
const otherData = { known: true, value: { clusterId: 5n, memberId: 6n, members: [] } } as const;

const withoutOwnData: Readonly<Record<string, ClusterEvidence>> = {
  're-initialized': clusterOf([memberOf(1)], { seenBefore }),
  'a second cluster': clusterOf([memberOf(1)], { split: splitOf() }),
  empty: withStartCause(withHost(downWithQuorum, { stored: { known: true, value: undefined } })),
  'of another cluster': withStartCause(withHost(downWithQuorum, { stored: otherData })),
  damaged: withStartCause(aloneAndDown, staleDatabase),
};

for (const [name, state] of Object.entries(withoutOwnData)) {
  test(`a volume that is not mounted comes first, and no advice replaces data: ${name}`, () => {
    const evidence = withHost(state, { absentMounts });
    const problems = listProblems(evidence);
    assert.deepEqual([problems[0]?.code, problems[0]?.severity], ['unmounted-directory', 'critical']);
    const advice = problems.map((each) => nextText(each, noCommandFlags)).join('\n');
    for (const text of [advice, readGuide(evidence)]) {
      assert.match(
        text,
        /comment out the line \/etc\/fstab:4.*(?:pkill|systemctl stop).*\|\| mount \/var\/lib\/etcd/su,
      );
      assert.doesNotMatch(text, /rejoin|rescue|restore|--join|--from|accept-cluster/u);
    }
  });
}

test('an obsolete line of a healthy member is a warning that breaks no link', () => {
  const problems = listProblems(withHost(clusterOf(membersOf(3)), { absentMounts }));
  assert.deepEqual(
    problems.map(({ code, severity, link }) => [code, severity, link]),
    [['planned-mount-absent', 'warning', undefined]],
  );
});

test('the advice to start a member first names a newer directory, an absent mount and unread disks', () => {
  const newerData = observed([
    { path: '/var/lib/etcd-restore', revision: 7, writtenAtMs: probedAtMs, sign: 'restored' },
  ] as const);
  const start = /systemctl restart|chown/u;
  for (const [host, named] of [
    [{ newerData }, '/var/lib/etcd-restore (revision 7'],
    [{ absentMounts }, '/etc/fstab:4'],
    [{ newerData: notRead('late') }, 'were not read in time'],
    [{ absentMounts: notRead('late') }, 'were not read in time'],
  ] as const) {
    const stopped = [
      withStartCause(aloneAndDown),
      withStartCause(downWithQuorum),
      withStartCause(aloneAndDown, wrongOwner),
    ];
    const texts = stopped.map((each) =>
      listProblems(withHost(each, host))
        .map((finding) => nextText(finding, noCommandFlags))
        .join('\n'),
    );
    for (const text of [...texts, readGuide(withHost(withStartCause(aloneAndDown), host))]) {
      assert.ok(text.includes(named) && text.indexOf(named) < text.search(start), text);
    }
  }
});

test('an old WAL that etcd has replayed is a warning that names the WAL of the restore', () => {
  const oldWal = { directory: '/wal', restoredWal: '/data/member/wal', isReplayed: true };
  const problems = listProblems(withHost(clusterOf(membersOf(3)), { oldWal }));
  assert.deepEqual(
    problems.map(({ code, severity }) => [code, severity]),
    [['missing-wal', 'warning']],
  );
  assert.match(formatFacts(problems[0]?.evidence), /\/data\/member\/wal/u);
});
