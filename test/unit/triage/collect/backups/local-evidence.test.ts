import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { createRescuedClusterId } from '../../../../../node-core/formats/membership/rescued-cluster.js';
import { collectGaps, noteGap } from '../../../../../source/host/probe-budget.js';
import { isOwnBackup } from '../../../../../source/triage/collect/backups/backup-directories.js';
import { LocalEvidence } from '../../../../../source/triage/collect/backups/local-evidence.js';
import { judgeSameCluster } from '../../../../../source/triage/rules/data-directories/same-cluster.js';
import { emptyFolder } from '../../../../support/empty-folder.js';
import { clusterId, clusterOf, hostOf, memberOf } from '../../../../support/triage/cluster-evidence.js';
import { withLocal } from '../../../../support/triage/local.js';
import { splitOf } from '../../../../support/triage/split-evidence.js';
import { test } from '../../../../support/untimed-test.js';

const strayId = clusterId + 1n;
const whole = clusterOf([memberOf(1), memberOf(2), memberOf(3)]);
const stray = clusterOf([memberOf(1)], {
  clusterId: strayId,
  host: hostOf(),
  split: splitOf(),
});

/** Returns a function that gives what a new run of the program has, with one home for all runs. */
async function prepareRuns(t: TestContext) {
  const home = await emptyFolder(t);
  const environment = { XDG_STATE_HOME: home, ETCDSCOPE_ROOT: home };
  return { home, run: () => new LocalEvidence({ environment, endpoints: ['https://127.0.0.1:2379'] }) };
}

test('a side of a split brain is remembered only when the operator accepts it', async (t) => {
  const { home, run } = await prepareRuns(t);
  await run().add(stray);
  await run().rememberBackups(stray, home);
  assert.equal((await run().add(whole)).seenBefore, undefined);
  await run().accept(stray);
  assert.equal((await run().add(whole)).seenBefore?.clusterId, strayId);
});

test('in a split brain, the earlier cluster and its backups are still known', async (t) => {
  const { home, run } = await prepareRuns(t);
  await run().rememberBackups(whole, home);
  const { seenBefore, backups = [] } = await run().add(stray);
  assert.equal(seenBefore?.clusterId, clusterId);
  assert.deepEqual(
    backups.map(({ path }) => path),
    [home],
  );
});

test('backups follow a cluster across a rescue on another host, up to the rescued revision', async (t) => {
  const { run } = await prepareRuns(t);
  await run().add(whole);
  const rescued = { ...whole, clusterId: createRescuedClusterId(10, 1) };
  const [finding] = judgeSameCluster(await run().add(rescued));
  assert.equal(finding?.severity, 'warning');
  assert.match(finding.title, /rescued from revision 10,/u);
  await run().accept(rescued);
  await run().add(rescued);
  const owner = await run().findBackupOwner(rescued, await run().findKnown(rescued));
  assert.ok(isOwnBackup({ clusterId, revision: 10 }, owner));
  assert.ok(!isOwnBackup({ clusterId, revision: 11 }, owner), 'it has writes that were given up');
  assert.ok(!isOwnBackup({ clusterId: strayId, revision: 10 }, owner));
});

test('a cluster is remembered although a probe of Kubernetes was late, but not if a probe of etcd was', async (t) => {
  for (const [hides, expected] of [
    ['api-server', clusterId],
    ['controllers', clusterId],
    ['member', undefined],
    ['membership', undefined],
  ] as const) {
    const { run } = await prepareRuns(t);
    await collectGaps(() => {
      noteGap({ probe: 'a request', hides });
      return run().add(whole);
    });
    assert.equal((await run().add(stray)).seenBefore?.clusterId, expected, hides);
  }
});

test('a cluster is remembered if the search for older data was late at first, and has finished since', async (t) => {
  const { run } = await prepareRuns(t);
  const [local, evidence] = [run(), withLocal({ ...whole, host: hostOf() })];
  const { gaps } = await collectGaps(async () => {
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const early = local.findBackupOwner(evidence, undefined);
    t.mock.timers.runAll();
    await early;
    t.mock.timers.reset();
    await local.add(evidence);
  });
  assert.equal(gaps[0]?.probe, 'the search for older data');
  assert.equal((await run().add(stray)).seenBefore?.clusterId, clusterId);
});

test('a run between the removal of this host’s member and its empty start does not hide the earlier cluster', async (t) => {
  const { run } = await prepareRuns(t);
  await run().add(whole);
  await run().add(clusterOf([memberOf(2), memberOf(3)], { host: hostOf() }));
  const { seenBefore } = await run().add(stray);
  assert.equal(seenBefore?.clusterId, clusterId);
  assert.deepEqual(
    seenBefore.absentPeers,
    [2, 3].map((n) => new URL(memberOf(n).peerUrls.join()).host),
  );
});
