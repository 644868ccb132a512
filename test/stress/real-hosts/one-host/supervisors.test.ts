/** Three members on one host without Docker: under Podman, under systemd, and under nothing. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertWhole,
  type Cluster,
  findMember,
  type Member,
  readPids,
  startCluster,
  waitForFailure,
} from '../../../support/real-hosts/one-host/cluster.js';
import { describePodmanCluster } from '../../../support/real-hosts/one-host/containers.js';
import { installEtcd, startHost, startPodman } from '../../../support/real-hosts/one-host/hosts.js';
import { assertHeadline, runRepair, runTriage } from '../../../support/real-hosts/one-host/operator.js';
import {
  describeProcessCluster,
  describeUnitCluster,
} from '../../../support/real-hosts/one-host/processes.js';
import { checkHealthy, checkOneEmpty, checkOneStopped } from '../../../support/real-hosts/one-host/states.js';

/** Nothing records how an ended process was started, so triage can only name its member, and `repair` cannot start it. */
async function checkProcessHasEnded(cluster: Cluster, member: Member): Promise<void> {
  const others = cluster.members.filter((each) => each !== member);
  const pids = await readPids(cluster, others);
  const triage = await runTriage(cluster);
  assertHeadline(triage, 'member-down', member.name);
  assert.doesNotMatch(triage.commands.join('\n'), /\b(kill|systemctl|journalctl)\b/u);
  await runRepair(cluster, 1);
  assert.equal(await readPids(cluster, others), pids);
}

test('three members without Docker', async (t) => {
  const host = await startHost(t, startPodman, installEtcd);
  if (host === undefined) {
    return;
  }

  const supervised = [
    ['containers of Podman', describePodmanCluster(host)],
    ['instances of a template unit', describeUnitCluster(host)],
  ] as const;
  for (const [name, cluster] of supervised) {
    await t.test(name, async (t) => {
      await startCluster(t, cluster);
      await t.test('are one healthy cluster', () => checkHealthy(cluster));
      await t.test('one is stopped', () => checkOneStopped(cluster));
      await t.test('one is empty', () => checkOneEmpty(cluster));
    });
  }

  await t.test('plain processes', async (t) => {
    const cluster = await startCluster(t, describeProcessCluster(host));
    await t.test('are one healthy cluster', () => checkHealthy(cluster));

    await t.test('one is stopped', async () => {
      const member = findMember(cluster, 2);
      await host.runAsRoot(member.commands.stop);
      await checkProcessHasEnded(cluster, member);
      await host.runAsRoot(member.commands.start);
      await assertWhole(cluster);
    });

    await t.test('one is empty', async () => {
      const member = findMember(cluster, 0);
      await host.runAsRoot(member.commands.wipe);
      await waitForFailure(cluster, member);
      await checkProcessHasEnded(cluster, member);
    });
  });
});
