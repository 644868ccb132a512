import assert from 'node:assert/strict';
import { mkdir, symlink } from 'node:fs/promises';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { findAbortedFileSystem } from '../../../../../source/triage/collect/logs/kernel-log.js';
import { readLogEvidence } from '../../../../../source/triage/collect/logs/running-member.js';
import { formatFacts } from '../../../../../source/triage/evidence/facts.js';
import { judgeCluster } from '../../../../../source/triage/rules/judge-etcd.js';
import { adviseOnCause } from '../../../../../source/triage/rules/start/correction.js';
import { tree } from '../../../../support/hosts/searching.js';
import { clusterOf, hostOf, membersOf, probedAtMs } from '../../../../support/triage/cluster-evidence.js';
import {
  abortLines,
  dataMountInfo,
  mountLine,
  oomKillLines,
  runtimeDropIn,
} from '../../../../support/triage/kernel-files.js';
import { etcdOf, installJournal, realLines } from '../../../../support/triage/logs/host-logs.js';
import { stepsText } from '../../../../support/triage/steps-text.js';
import { test } from '../../../../support/untimed-test.js';

const ago = (minutes: number): number => probedAtMs - minutes * 60_000;
const etcd = { ...etcdOf({ kind: 'service', unit: 'etcd' }), dataDirectory: '/var/lib/etcd' };

for (const [when, minutes, expected] of [
  ['its last run', 5, /Killed process 297 \(etcd\).*MemoryMax=1048576 in \/run\//u],
  ['only an earlier run', 20, /without a message/u],
] as const) {
  test(`a member that serves again, after the OOM killer has ended ${when}`, async (t) => {
    const host = await tree(t, runtimeDropIn('MemoryMax', '1048576'));
    await installJournal(t, host, {
      etcd: [50, 30, 10, 1].map((each) => ({ atMs: ago(each), lines: realLines('3.6', 'serving') })),
      kernel: [{ atMs: ago(minutes), lines: oomKillLines }],
    });
    const log = await readLogEvidence(machineHostFiles(host.root), etcd, probedAtMs);
    const evidence = clusterOf(membersOf(3), { host: hostOf(), hostLog: { ...log, readAtMs: probedAtMs } });
    const finding = judgeCluster(evidence).find(({ code }) => code === 'member-keeps-crashing');
    assert.match(formatFacts(finding?.evidence), expected);
  });
}

for (const [what, lines, isFound] of [
  ['of the data', [mountLine, ...abortLines], true],
  ['before the last mount', [...abortLines, mountLine], false],
  ['of another device', [mountLine, ...abortLines.map((line) => line.replace('dm-0', 'dm-01'))], false],
] as const) {
  test(`an aborted journal ${what} is ${isFound ? '' : 'not '}quoted`, async (t) => {
    const host = await tree(t, { '/proc/1/mountinfo': dataMountInfo });
    await mkdir(`${host.root}/sys/dev/block`, { recursive: true });
    await symlink('../../devices/virtual/block/dm-0', `${host.root}/sys/dev/block/253:0`);
    await installJournal(t, host, { kernel: [{ atMs: ago(1), lines }] });
    const found = await findAbortedFileSystem(machineHostFiles(host.root), etcd);
    assert.equal(found !== undefined, isFound);
    if (found !== undefined) {
      assert.match(formatFacts(found.evidence), /^"Aborting journal on device dm-0-8\."/u);
      const { next } = adviseOnCause({ id: 'disk-error', concerns: 'host', ...found }, etcd);
      assert.match(stepsText(next), /unmount \/var\/lib\/etcd, check \/dev\/mapper\/data/u);
    }
  });
}
