/** The Compose files that people start from, and each way in which a container's port can be reached. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertWhole,
  findMember,
  putKey,
  startCluster,
} from '../../../support/real-hosts/one-host/cluster.js';
import { describeProject } from '../../../support/real-hosts/one-host/containers.js';
import { addOtherImages, startDocker, startHost } from '../../../support/real-hosts/one-host/hosts.js';
import {
  ofApisix,
  ofBitnami,
  ofEtcd,
  ofMilvus,
  onHostNetwork,
} from '../../../support/real-hosts/one-host/layouts.js';
import {
  assertHeadline,
  assertNamesOnly,
  runRepair,
  runTriage,
} from '../../../support/real-hosts/one-host/operator.js';
import { checkHealthy, checkOneEmpty, checkOneStopped } from '../../../support/real-hosts/one-host/states.js';

test('layouts of Compose files', async (t) => {
  const host = await startHost(t, startDocker, addOtherImages);
  if (host === undefined) {
    return;
  }

  await t.test('Milvus: one member without a port is healthy, stopped and started', async (t) => {
    const cluster = await startCluster(t, describeProject(host, 'milvus', ofMilvus));
    await checkHealthy(cluster);
    const member = findMember(cluster, 0);
    await host.runAsRoot(member.commands.stop);
    const triage = await runTriage(cluster);
    assertHeadline(triage, 'no-member-responds');
    assertNamesOnly(cluster, triage, member);
    await runRepair(cluster, 0);
    await assertWhole(cluster);
  });

  await t.test('APISIX: one member of Bitnami is healthy, and restored for its user', async (t) => {
    const cluster = await startCluster(t, describeProject(host, 'apisix', ofApisix));
    await checkHealthy(cluster);
    await host.run('sudo etcdscope snapshot save /root/backup.db');
    await putKey(cluster, findMember(cluster, 0), '/data/later');
    await runRepair(cluster, 0, '--from /root/backup.db');
    await assertWhole(cluster);
  });

  await t.test(
    'Bitnami: three without ports or volumes are healthy, and one is started, but not restored',
    async (t) => {
      const cluster = await startCluster(t, describeProject(host, 'app', ofBitnami('no-volumes')));
      await checkHealthy(cluster);
      const member = findMember(cluster, 2);
      await host.runAsRoot(member.commands.stop);
      const triage = await runTriage(cluster);
      assertHeadline(triage, 'member-down', member.name);
      assertNamesOnly(cluster, triage, member);
      await runRepair(cluster, 0);
      await assertWhole(cluster);
      await host.run('sudo etcdscope snapshot save /root/layer.db');
      assert.match(await runRepair(cluster, 1, '--from /root/layer.db'), /is in no volume/u);
      await assertWhole(cluster);
    },
  );

  const clusters = [
    ['etcd: three with bind mounts', ofEtcd, 'stopped', checkOneStopped],
    ['Bitnami: three without ports', ofBitnami('volumes'), 'empty', checkOneEmpty],
    ['three on the network of the host', onHostNetwork, 'stopped', checkOneStopped],
  ] as const;
  for (const [name, layout, state, check] of clusters) {
    await t.test(`${name} are healthy, and then one is ${state}`, async (t) => {
      const cluster = await startCluster(t, describeProject(host, 'app', layout));
      await checkHealthy(cluster);
      await check(cluster);
    });
  }
});
