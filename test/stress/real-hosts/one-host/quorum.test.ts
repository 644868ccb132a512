/** A Compose project of three loses its quorum or its data, and one command repairs all its members. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertOldDataKept,
  assertWhole,
  damageData,
  findData,
  findMember,
  hashData,
  putKey,
  readPids,
  runEtcdctl,
  startCluster,
} from '../../../support/real-hosts/one-host/cluster.js';
import { buildCompose, describeProject } from '../../../support/real-hosts/one-host/containers.js';
import { startDocker, startHost } from '../../../support/real-hosts/one-host/hosts.js';
import { withPublishedPorts } from '../../../support/real-hosts/one-host/layouts.js';
import {
  assertHeadline,
  findBest,
  runRepair,
  runTriage,
} from '../../../support/real-hosts/one-host/operator.js';

test('three containers without a quorum, or with the wrong data', async (t) => {
  const host = await startHost(t, startDocker);
  if (host === undefined) {
    return;
  }
  const cluster = describeProject(host, 'app', withPublishedPorts());
  const compose = buildCompose('app');
  const first = findMember(cluster, 0);
  const second = findMember(cluster, 1);
  const third = findMember(cluster, 2);

  await t.test('all are stopped, and start without a loss', async (t) => {
    await startCluster(t, cluster);
    await host.runAsRoot(first.commands.stop);
    await putKey(cluster, second, '/data/missed');
    await host.runAsRoot(`${compose} stop --timeout 1`);
    assertHeadline(await runTriage(cluster), 'no-member-responds');
    await runRepair(cluster, 0);
    await assertWhole(cluster, ['/data/missed']);
  });

  await t.test('two are damaged, and the cluster continues with the data of the other', async (t) => {
    await startCluster(t, cluster);
    await host.runAsRoot(`${compose} stop --timeout 2 etcd1 etcd3`);
    await damageData(cluster, first);
    await damageData(cluster, third);
    const { exitCode, problems, text } = await runTriage(cluster);
    assert.ok(exitCode === 2 && problems.some(({ code }) => code === 'quorum-lost'), text);
    assert.equal(await findBest(cluster), second.name);

    const readState = () =>
      Promise.all([readPids(cluster, cluster.members), hashData(cluster, first), hashData(cluster, third)]);
    const before = await readState();
    assert.match(await runRepair(cluster, 1), /--new-cluster/u);
    assert.deepEqual(await readState(), before);

    await runRepair(cluster, 0, '--new-cluster');
    await assertWhole(cluster);
    await assertOldDataKept(cluster, first, '/data/19');
    await assertOldDataKept(cluster, third, '/data/19');
  });

  await t.test('two have lost their volumes and begun again, and the last copy is kept', async (t) => {
    await startCluster(t, cluster);
    await host.runAsRoot(`${third.commands.stop}; ${compose} kill etcd1 etcd2; ${compose} rm -f etcd1 etcd2
      docker volume rm app_data1 app_data2; ${compose} up -d etcd1 etcd2`);
    // The empty cluster has the same id, and overtakes the revision of the old one.
    for (const number of [1, 2, 3]) {
      await putKey(cluster, first, `/data/fresh-${number}`);
    }
    assertHeadline(await runTriage(cluster), 'data-ahead-of-cluster', third.name);

    const readState = () => Promise.all([readPids(cluster, cluster.members), hashData(cluster, third)]);
    const before = await readState();
    await runRepair(cluster, 1);
    assert.deepEqual(await readState(), before);

    await host.runAsRoot(`${compose} stop --timeout 2`);
    await runRepair(cluster, 1);
    assert.equal(await readPids(cluster, [third]), '0\n');

    // The new writes of the other two are lost, so `--yes` is not enough.
    const choice = `--new-cluster --data-dir ${findData(third)}`;
    assert.match(await runRepair(cluster, 1, choice), /--confirm node3/u);
    await runRepair(cluster, 0, `${choice} --confirm node3`);
    await assertWhole(cluster);
    await assertOldDataKept(cluster, first, '/data/fresh-3');
  });

  await t.test('a backup is restored on all of them', async (t) => {
    await startCluster(t, cluster);
    await host.run('sudo etcdscope snapshot save /root/backup.db');
    await runEtcdctl(cluster, first, 'del --prefix /data/');
    await putKey(cluster, first, '/data/later');
    await runRepair(cluster, 0, '--from /root/backup.db');
    await assertWhole(cluster);
    for (const member of cluster.members) {
      await assertOldDataKept(cluster, member, '/data/later');
    }
  });
});
