/** One of three members of a Compose project fails, while the others have a quorum. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertOldDataKept,
  assertWhole,
  damageData,
  findMember,
  hashData,
  readPids,
  startCluster,
  waitForFailure,
} from '../../../support/real-hosts/one-host/cluster.js';
import {
  buildCompose,
  describeProject,
  locateComposeFile,
} from '../../../support/real-hosts/one-host/containers.js';
import { startDocker, startHost } from '../../../support/real-hosts/one-host/hosts.js';
import { withPublishedPorts } from '../../../support/real-hosts/one-host/layouts.js';
import {
  assertHeadline,
  assertNamesOnly,
  runRepair,
  runTriage,
} from '../../../support/real-hosts/one-host/operator.js';
import {
  checkHealthy,
  checkOneEmpty,
  checkOneIsRepaired,
} from '../../../support/real-hosts/one-host/states.js';

test('three containers with published ports and a restart policy', async (t) => {
  const host = await startHost(t, startDocker);
  if (host === undefined) {
    return;
  }
  const cluster = describeProject(host, 'app', withPublishedPorts());
  const second = findMember(cluster, 1);
  const third = findMember(cluster, 2);

  await t.test('they are one healthy cluster, also through one published port', async (t) => {
    await checkHealthy(await startCluster(t, cluster));
    const { exitCode, text } = await runTriage(cluster, '--endpoints http://127.0.0.1:22379');
    assert.equal(exitCode, 0, text);
    const pids = await readPids(cluster, cluster.members);
    await runRepair(cluster, 0);
    assert.equal(await readPids(cluster, cluster.members), pids);
  });

  await t.test('a stopped container is named, also through the port of another, and started', async (t) => {
    await startCluster(t, cluster);
    await host.runAsRoot(third.commands.stop);
    assertNamesOnly(cluster, await runTriage(cluster, '--endpoints http://127.0.0.1:12379'), third);
    await checkOneIsRepaired(cluster, third, 'member-down');
  });

  await t.test('a paused container continues with the same process', async (t) => {
    await startCluster(t, cluster);
    const pid = await readPids(cluster, [second]);
    await host.runAsRoot(`docker pause ${second.owner}`);
    const { commands, text } = await checkOneIsRepaired(cluster, second, 'cgroup-frozen');
    assert.match(commands.join('\n'), /docker unpause app-etcd2-1/u, text);
    assert.doesNotMatch(commands.join('\n'), /docker start/u, text);
    assert.equal(await readPids(cluster, [second]), pid);
  });

  await t.test('a container that loops without its volume rejoins', async (t) => {
    await checkOneEmpty(await startCluster(t, cluster));
  });

  await t.test('a container that loops on a damaged database is stopped, and rejoins', async (t) => {
    await startCluster(t, cluster);
    await host.runAsRoot(second.commands.stop);
    await damageData(cluster, second);
    await host.runAsRoot(second.commands.start);
    await waitForFailure(cluster, second);
    const { commands, text } = await checkOneIsRepaired(cluster, second, 'damaged-database');
    assert.match(commands.join('\n'), /docker stop .*app-etcd2-1.* rejoin /su, text);
    await assertOldDataKept(cluster, second, '/data/19');
  });

  await t.test(
    'a wrong setting is traced to its file and its service, and left to the operator',
    async (t) => {
      await startCluster(t, cluster);
      const file = locateComposeFile('app');
      await host.runAsRoot(`sed -i '/^  etcd3:/,$ s/command: etcd/& --snapshot-cont 5000/' ${file}
      ${buildCompose('app')} up -d`);
      await waitForFailure(cluster, third);
      const data = await hashData(cluster, third);
      const triage = await runTriage(cluster);
      assertHeadline(triage, 'unknown-flag', third.name);
      for (const output of [triage.text, await runRepair(cluster, 1)]) {
        assert.ok(output.includes(file), output);
        assert.match(output, /service\s+etcd3\b/u);
        assert.match(output, /docker compose .*\bup\b/u);
      }
      assert.equal(await hashData(cluster, third), data);

      await host.runAsRoot(`sed -i s/snapshot-cont/snapshot-count/ ${file}`);
      await host.run(triage.commands.find((line) => /docker compose .*\bup\b/u.test(line)) ?? 'false');
      await assertWhole(cluster);
    },
  );
});
