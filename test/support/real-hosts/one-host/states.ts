/** The states that every way of running a cluster goes through. Each of them leaves the cluster whole. */

import assert from 'node:assert/strict';
import {
  assertWhole,
  type Cluster,
  findMember,
  type Member,
  putKey,
  readPids,
  waitForFailure,
} from './cluster.js';
import {
  assertHeadline,
  assertNamesOnly,
  readStatus,
  runRepair,
  runTriage,
  type Triage,
} from './operator.js';

export async function checkHealthy(cluster: Cluster): Promise<void> {
  const { exitCode, problems, text } = await runTriage(cluster);
  assert.deepEqual({ exitCode, problems }, { exitCode: 0, problems: [] }, text);
  assert.deepEqual(
    (await readStatus(cluster)).map(({ name, reachable }) => ({ name, reachable })),
    cluster.members.map(({ name }) => ({ name, reachable: true })),
  );
  assert.equal(await cluster.host.run('sudo etcdscope get /data/7'), `/data/7\n${cluster.name}-7\n`);
}

/** Triage must blame this member with this code, and `repair` must bring it back without a restart of the others. */
export async function checkOneIsRepaired(cluster: Cluster, member: Member, code: string): Promise<Triage> {
  const others = cluster.members.filter((each) => each !== member);
  await putKey(cluster, findMember({ ...cluster, members: others }, 0), '/data/missed');
  const pids = await readPids(cluster, others);
  const triage = await runTriage(cluster);
  assertHeadline(triage, code, member.name);
  assertNamesOnly(cluster, triage, member);
  await runRepair(cluster, 0);
  await assertWhole(cluster, ['/data/missed']);
  assert.equal(await readPids(cluster, others), pids, 'the other members have kept running');
  return triage;
}

export async function checkOneStopped(cluster: Cluster): Promise<void> {
  const member = findMember(cluster, -1);
  await cluster.host.runAsRoot(member.commands.stop);
  await checkOneIsRepaired(cluster, member, 'member-down');
}

/** Wipes the first member, because a program that prefers one local member would prefer the first. */
export async function checkOneEmpty(cluster: Cluster): Promise<void> {
  const member = findMember(cluster, 0);
  await cluster.host.runAsRoot(member.commands.wipe);
  await waitForFailure(cluster, member);
  await checkOneIsRepaired(cluster, member, 'empty-directory');
}
