import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { checkHealthy, healthyClusters } from '../../support/triage/healthy-clusters.js';
import { repairFullQuota, replaceLostMember } from '../../support/triage/repairs.js';

/** A few of the clusters in `test/integration/clusters/triage.test.ts`. */

const usual = ['one member, 3.4', 'three members, 3.6, defragmented'];

for (const cluster of healthyClusters.filter(({ name }) => usual.includes(name))) {
  test(`triage says nothing untrue about a healthy cluster: ${cluster.name}`, async (t) => {
    if (haveEtcd(t, cluster.version)) {
      await checkHealthy(t, cluster);
    }
  });
}

test('etcd 3.4: the commands for a full quota end it, typed in their order', async (t) => {
  if (haveEtcd(t, '3.4')) {
    await repairFullQuota(t, '3.4');
  }
});

test('etcd 3.6: the commands for a lost member replace it, typed in their order', async (t) => {
  if (haveEtcd(t, '3.6')) {
    await replaceLostMember(t, '3.6');
  }
});
