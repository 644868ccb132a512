import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import path from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { failedChecks } from '../../../source/actions/plans/plan.js';
import { checkCompact } from '../../../source/actions/plans/plan-checks.js';
import { compareData } from '../../../source/triage/collect/cluster/compare-data.js';
import { collectEvidence } from '../../../source/triage/collect/cluster/read-status.js';
import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import { formatFacts } from '../../../source/triage/evidence/facts.js';
import type { Finding } from '../../../source/triage/result/finding.js';
import { triageExitCode } from '../../../source/triage/result/outcome.js';
import { judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { connect } from '../../support/etcd/connect.js';
import { chooseVersions, etcdVersions, findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { runProgram } from '../../support/program/run-program.js';

const run = promisify(execFile);

/** Snapshots of single members: `five` keys, `eight` keys, and `other` five keys, at the revision of `five`. */
async function saveSnapshots(t: TestContext, version: RunningEtcd['version']) {
  const [one, another] = await Promise.all([startEtcd({ version }), startEtcd({ version })]);
  t.after(one.stop);
  t.after(another.stop);
  const file = (name: string) => path.join(one.directory, `${name}.db`);
  const write = async (etcd: RunningEtcd, from: number, to: number, value: string) => {
    for (let number = from; number <= to; number += 1) {
      await etcd.etcdctl('put', `key-${number}`, value);
    }
  };
  await Promise.all([write(one, 1, 5, 'a'), write(another, 1, 5, 'b')]);
  await one.etcdctl('snapshot', 'save', file('five'));
  await another.etcdctl('snapshot', 'save', file('other'));
  await write(one, 6, 8, 'a');
  await one.etcdctl('snapshot', 'save', file('eight'));
  return { five: file('five'), eight: file('eight'), other: file('other') };
}

/** Starts all members again, each with the data of its own snapshot. */
async function restoreEach(etcd: RunningEtcd, peerUrls: readonly string[], snapshots: readonly string[]) {
  await etcd.terminate();
  const { etcdctl, etcdutl } = findEtcd(etcd.version) ?? {};
  const cluster = peerUrls.map((url, index) => `m${index + 1}=${url}`).join(',');
  for (const [index, snapshot] of snapshots.entries()) {
    await etcd.removeData(index);
    const flags = [
      `--name=m${index + 1}`,
      `--data-dir=${path.join(etcd.directory, `m${index + 1}`)}`,
      `--initial-cluster=${cluster}`,
      `--initial-advertise-peer-urls=${peerUrls[index]}`,
    ];
    const env = { ETCDCTL_API: '3', PATH: process.env['PATH'] };
    await run(etcdutl ?? etcdctl ?? '', ['snapshot', 'restore', snapshot, ...flags], { env });
  }
  await etcd.restart();
}

async function settled(t: TestContext, { endpoints }: RunningEtcd): Promise<ClusterEvidence> {
  const client = connect(t, { endpoints });
  return eventually('all members respond, and have applied the same', async () => {
    const evidence = await collectEvidence(client, undefined, Date.now);
    const indexes = evidence.members.map(({ status }) => (status.known ? status.value.appliedIndex : 0));
    const isPublished = evidence.members.every(({ clientUrls }) => clientUrls.length > 0);
    return evidence.quorumRead.known && isPublished && new Set(indexes).size === 1 && evidence;
  });
}

const dataFinding = (evidence: ClusterEvidence): Finding | undefined =>
  judgeCluster(evidence).find(({ rule }) => rule === 'data');

async function compared(t: TestContext, evidence: ClusterEvidence, endpoints: readonly string[]) {
  const asked: string[] = [];
  const dataCheck = await compareData(
    {
      client: connect(t, { endpoints }),
      nowMs: Date.now,
      signal: undefined,
      report: ({ name }) => asked.push(name),
    },
    evidence,
  );
  assert.deepEqual(asked, ['m1', 'm2', 'm3']);
  return dataFinding({ ...evidence, dataCheck });
}

for (const version of chooseVersions(etcdVersions)) {
  test(`etcd ${version}: members with different data are critical, by their revisions or by a hash`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const [snapshots, etcd] = await Promise.all([
      saveSnapshots(t, version),
      startEtcd({ version, members: 3 }),
    ]);
    t.after(etcd.stop);
    const { endpoints } = etcd;
    const whole = await settled(t, etcd);
    const peerUrls = whole.members.flatMap(({ peerUrls: [url] }) => url ?? []);
    assert.equal(dataFinding(whole), undefined);
    assert.match(
      (await compared(t, whole, endpoints))?.title ?? '',
      /^the same data on 3 members at revision/u,
    );

    await restoreEach(etcd, peerUrls, [snapshots.five, snapshots.five, snapshots.eight]);
    const ahead = await settled(t, etcd);
    const finding = dataFinding(ahead);
    assert.equal(finding?.severity, 'critical');
    assert.match(formatFacts(finding?.evidence), /m1 and m2 have revision 6; m3 has revision 9/u);
    assert.equal(triageExitCode(ahead, judgeCluster(ahead)), 2);
    assert.ok(failedChecks(checkCompact(ahead)).length > 0);

    await restoreEach(etcd, peerUrls, [snapshots.five, snapshots.five, snapshots.other]);
    const altered = await settled(t, etcd);
    assert.equal(dataFinding(altered), undefined);
    const differing = await compared(t, altered, endpoints);
    assert.equal(differing?.severity, 'critical');
    assert.match(formatFacts(differing?.evidence), /^m1 and m2 have hash \w+; m3 has hash \w+/u);
    const flags = ['--endpoints', endpoints.join(), '--data'];
    const refused = await runProgram(['triage', ...flags]);
    assert.equal(refused.code, 64);
    assert.match(refused.stderr, /reads? its whole database, one member after the other \(m1 \d+.*kB/u);
    const agreed = await runProgram(['triage', ...flags, '--yes']);
    assert.equal(agreed.code, 2);
    assert.match(agreed.stdout, /members hold different data/u);

    // etcd 3.4 refuses to hash the newest revision if that was compacted last.
    await etcd.etcdctl('compact', '6');
    const compactedThere = await settled(t, etcd);
    assert.equal((await compared(t, compactedThere, endpoints))?.severity, 'critical');
  });
}
