import { test } from 'node:test';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { checkHealthy, healthyClusters } from '../../support/triage/healthy-clusters.js';
import { defragmentOneByOne, restartOneByOne } from '../../support/triage/moved-leaders.js';
import { repairFullQuota, replaceLostMember } from '../../support/triage/repairs.js';
import { findSlowMember, findStall } from '../../support/triage/slow-member.js';

for (const cluster of healthyClusters) {
  test(`triage says nothing untrue about a healthy cluster: ${cluster.name}`, async (t) => {
    if (haveEtcd(t, cluster.version)) {
      await checkHealthy(t, cluster);
    }
  });
}

for (const version of chooseVersions(['3.4', '3.6', '3.7'])) {
  test(`etcd ${version}: the commands for a full quota end it, typed in their order`, async (t) => {
    if (haveEtcd(t, version)) {
      await repairFullQuota(t, version);
    }
  });
}

for (const version of chooseVersions(['3.4', '3.6', '3.7'])) {
  test(`etcd ${version}: the commands for a lost member replace it, typed in their order`, async (t) => {
    if (haveEtcd(t, version)) {
      await replaceLostMember(t, version);
    }
  });
}

for (const [version, who, stoppedMs, runningMs] of [
  ['3.4', 'follower', 700, 200],
  ['3.6', 'leader', 700, 200],
  ['3.5', 'follower', 350, 600],
] as const) {
  test(`etcd ${version}: one triage names a ${who} that stalls for ${stoppedMs} ms at a time`, async (t) => {
    if (haveEtcd(t, version)) {
      await findSlowMember(t, version, who, { stoppedMs, runningMs });
    }
  });
}

for (const version of chooseVersions(['3.4', '3.7'])) {
  test(`etcd ${version}: a rolling restart is not taken for an unstable leader`, async (t) => {
    if (haveEtcd(t, version)) {
      await restartOneByOne(t, version);
    }
  });
}

test('etcd 3.6: defragmentation by another program is not taken for an unstable leader', async (t) => {
  if (haveEtcd(t, '3.6')) {
    await defragmentOneByOne(t, '3.6');
  }
});

test('etcd 3.6: triage reports a stall that ends before its probes time out', async (t) => {
  if (haveEtcd(t, '3.6')) {
    await findStall(t, '3.6');
  }
});
