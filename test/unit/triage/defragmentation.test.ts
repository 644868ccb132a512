import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { lockFile } from '../../../node-core/shared/file-lock.js';
import { describeRecovery } from '../../../source/actions/recovery/guide.js';
import { explainNoRepair, listCandidates } from '../../../source/actions/repair/choose-remedy.js';
import type { RemedyContext } from '../../../source/actions/repair/remedy.js';
import { machineHostFiles } from '../../../source/host/host-files.js';
import type { Entry } from '../../../source/host/logs/entry.js';
import { chooseRepair, type FindingContext } from '../../../source/inspector/components/finding-shortcuts.js';
import { renderPlain } from '../../../source/messages/render.js';
import { findDefragmentationFile } from '../../../source/triage/collect/disk/defragmentation-file.js';
import { findOpenDefragmentation } from '../../../source/triage/collect/logs/slow/defragmentations.js';
import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import { joinSteps } from '../../../source/triage/result/finding.js';
import { triageExitCode } from '../../../source/triage/result/outcome.js';
import { isProblem } from '../../../source/triage/result/severity.js';
import { judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import {
  clusterId,
  clusterOf,
  hostOf,
  memberId,
  memberOf,
  notRead,
  observed,
  probedAtMs,
  silentMember,
} from '../../support/triage/cluster-evidence.js';
import { withLocal } from '../../support/triage/local.js';
import { test as untimedTest } from '../../support/untimed-test.js';

const stored = observed({ clusterId, memberId: memberId(1), members: [] });
const host = { ...hostOf(), stored, isListening: true };
const silent = silentMember(1, 'timeout');
const noQuorum = { quorumRead: notRead('no response'), hasReadTimeout: true };
const byFile = { defragmentationFile: '/var/lib/etcd/member/snap/db.tmp.4711' };
const log = { failedRuns: [], restarts: undefined, slowRequests: undefined };
const byLog = {
  hostLog: { ...observed({ ...log, defragmentingSinceMs: probedAtMs - 20_000 }), readAtMs: probedAtMs },
};
const alone = clusterOf([silent], { host, ...noQuorum });

for (const [name, blocked, exitCode] of [
  ['the only member', alone, 2],
  ['a member that still returns its status', clusterOf([memberOf(1)], { host: hostOf(), ...noQuorum }), 2],
  ['one member of three', clusterOf([silent, memberOf(2), memberOf(3)], { host }), 1],
  [
    'a member that the quorum needs',
    clusterOf([silent, memberOf(2), silentMember(3)], { host, ...noQuorum }),
    2,
  ],
] satisfies readonly (readonly [string, ClusterEvidence, number])[]) {
  test(`triage, the inspector, repair and recover wait for the defragmentation of ${name}`, () => {
    assert.ok(judgeCluster(blocked).every(({ code }) => code !== 'defragmenting'));
    for (const evidence of [byFile, byLog].map((sign) => withLocal({ ...blocked, ...sign }))) {
      const findings = judgeCluster(evidence);
      assert.deepEqual([findings[0]?.code, triageExitCode(evidence, findings)], ['defragmenting', exitCode]);
      for (const { next, commands = [] } of findings.filter(({ severity }) => isProblem(severity))) {
        assert.match(renderPlain(joinSteps(next)), /^wait until the defragmentation has finished/u);
        assert.deepEqual(commands, []);
      }
      const shown = { evidence, isFile: false, commandFlags: {} } as FindingContext;
      assert.deepEqual(
        findings.flatMap((finding) => chooseRepair(shown, finding) ?? []),
        [],
      );
      const context = { etcd: evidence, findings, choices: {} } as unknown as RemedyContext;
      assert.deepEqual(listCandidates(context), []);
      assert.match(explainNoRepair(context) ?? '', /defragmented/u);
      assert.deepEqual(describeRecovery(evidence).ways, []);
    }
  });
}

test('a start in the log means nothing if the member serves, is down or is frozen', () => {
  const frozen = {
    id: 'process-frozen',
    concerns: 'host',
    title: 'frozen',
    evidence: '',
  } as const;
  const start = {
    causes: [frozen],
    unchecked: [],
    lastRun: undefined,
    isThorough: true,
    examinedAtMs: probedAtMs,
  };
  for (const evidence of [
    clusterOf([memberOf(1)], { host: hostOf() }),
    withLocal({ ...alone, host: { ...host, isListening: false } }),
    withLocal({
      ...alone,
      hostChecks: { services: observed({ running: [], causes: [], inactiveUnit: 'etcd.service' }) },
    }),
    withLocal({ ...alone, start }),
  ]) {
    assert.ok(
      judgeCluster(withLocal({ ...evidence, ...byLog })).every(({ code }) => code !== 'defragmenting'),
    );
  }
});

test('a defragmentation is open until etcd logs its end or its failure', () => {
  const find = (...messages: readonly string[]) =>
    findOpenDefragmentation(messages.map((message, atMs) => ({ message, atMs }) as Entry));
  for (const [start, end] of [
    ['defragmenting', 'finished defragmenting directory'],
    ['defragmenting', 'defragmented'],
    ['defragmenting', 'failed to defragment'],
    ['starting to defragment the storage backend...', 'finished defragmenting the storage backend'],
    ['starting to defragment the storage backend...', 'failed to defragment the storage backend (ENOSPC)'],
  ] as const) {
    assert.deepEqual([find(start, end), find(start, end, start, 'slow fdatasync')], [undefined, 2]);
  }
});

untimedTest('a temporary database counts only while a process has locked it', async (t) => {
  const root = await mkdtemp(`${tmpdir()}/defragmentation-`);
  t.after(() => rm(root, { recursive: true }));
  const file = byFile.defragmentationFile;
  await mkdir(`${root}/var/lib/etcd/member/snap`, { recursive: true });
  await writeFile(root + file, '');
  assert.ok(host.etcd !== undefined);
  assert.equal(await findDefragmentationFile(machineHostFiles(root), host.etcd), undefined);
  const lock = await lockFile(root + file);
  t.after(() => lock.release());
  const expected = process.platform === 'linux' ? file : undefined;
  assert.equal(await findDefragmentationFile(machineHostFiles(root), host.etcd), expected);
});
