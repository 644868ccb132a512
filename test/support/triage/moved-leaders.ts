import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { collectEvidence } from '../../../source/triage/collect/cluster/read-status.js';
import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import { judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { connect } from '../etcd/connect.js';
import type { EtcdVersion } from '../etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../etcd/start-etcd.js';
import { eventually } from '../eventually.js';
import { typeCommand } from '../program/type-command.js';

/** The inspector's pause between two looks. */
const pauseMs = 2_000;

/** Restarts the leader, then the one that took over, then the third. */
export const restartOneByOne = (t: TestContext, version: EtcdVersion): Promise<void> =>
  moveEachLeader(t, version, async (etcd, leader) => {
    await etcd.terminate(leader);
    await etcd.restart();
  });

/** Another program moves the leadership away from each member and defragments it, as some do every night. */
export const defragmentOneByOne = (t: TestContext, version: EtcdVersion): Promise<void> =>
  moveEachLeader(t, version, async (etcd, leader) => {
    const old = etcd.endpoints[leader];
    const next = etcd.endpoints[(leader + 1) % etcd.endpoints.length];
    const status = await typeCommand(`etcdctl --endpoints=${next} endpoint status`, version);
    const id = status.split(', ')[1];
    await typeCommand(`etcdctl --endpoints=${old} move-leader ${id}`, version);
    await typeCommand(`etcdctl --endpoints=${old} defrag`, version);
  });

/**
 * Moves the leadership three times for a good reason, while the cluster is looked at as in the inspector.
 * Triage must not blame disks or the network.
 */
async function moveEachLeader(
  t: TestContext,
  version: EtcdVersion,
  move: (etcd: RunningEtcd, leader: number) => Promise<void>,
): Promise<void> {
  const etcd = await startEtcd({ version, members: 3 });
  t.after(etcd.stop);
  await writeHistory(etcd);
  const client = connect(t, { endpoints: etcd.endpoints });
  let evidence: ClusterEvidence | undefined;
  const ended = new AbortController();
  const looking = (async () => {
    while (!ended.signal.aborted) {
      evidence = await collectEvidence(client, evidence, Date.now);
      await pause(pauseMs);
    }
  })();
  const seeCalm = (probes: number) =>
    eventually('all members respond, and one leads', () => {
      const isCalm = evidence?.members.every(
        ({ status }) => status.known && status.value.leader !== undefined,
      );
      return isCalm === true && (evidence?.history.probes ?? 0) > probes && evidence;
    });
  try {
    let seen = await seeCalm(1);
    for (let count = 0; count < 3; count++) {
      const leader = seen.members.findIndex(({ id }) => id === seen.history.leader?.id);
      await move(etcd, etcd.endpoints.indexOf(seen.members[leader]?.clientUrls[0] ?? ''));
      seen = await seeCalm(seen.history.probes + 1);
    }
    assert.ok(seen.history.leaderChanges.length >= 2, 'leadership moved');
    const stability = judgeCluster(seen).find(({ rule }) => rule === 'leader-stability');
    assert.equal(stability?.severity, 'ok', stability?.title);
  } finally {
    ended.abort();
    await looking;
  }
}

/** Leaves free pages in the files, as in any cluster that is in use. */
async function writeHistory(etcd: RunningEtcd): Promise<void> {
  for (const count of [1, 2, 3, 4, 5]) {
    await etcd.etcdctlWithInput(`${count}${'x'.repeat(200_000)}`, 'put', 'k');
  }
  await etcd.etcdctl('compact', '6', '--physical');
}
