/** Many leases on a real etcd. */

import assert from 'node:assert/strict';
import { findSpaceRemedy } from '../../../source/actions/repair/remedies/space.js';
import type { RemedyContext } from '../../../source/actions/repair/remedy.js';
import { countLeases } from '../../../source/keyspace/leases/survey.js';
import { MetricsReader } from '../../../source/triage/collect/cluster/metrics-reader.js';
import { probeCluster } from '../../../source/triage/collect/probe-cluster.js';
import { probeLeases } from '../../../source/triage/collect/writes/probe-leases.js';
import { judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { bytes, connect, failure } from '../../support/etcd/connect.js';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { runProgram } from '../../support/program/run-program.js';
import { problemsIn, triage } from '../../support/triage/run-triage.js';
import { test } from '../../support/untimed-test.js';

async function repeat(count: number, send: () => Promise<unknown>): Promise<void> {
  for (let sent = 0; sent < count; sent += 100) {
    await Promise.all(Array.from({ length: 100 }, send));
  }
}

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  test(`etcd ${version}: leases that fill the quota are named after a restart, and the advice ends the alarm`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    const { endpoints, directory } = etcd;
    const { lease } = connect(t, { endpoints });
    await repeat(3_000, () => lease.grant({ ttl: 86_400 }));
    const restartFull = async (quota: number) => {
      await etcd.terminate();
      await etcd.restart([`--quota-backend-bytes=${quota}`]);
      const client = connect(t, { endpoints });
      assert.equal((await failure(client.kv.put({ key: bytes('a') }))).kind, 'no-space');
      const ports = { client, nowMs: Date.now };
      const probed = await new MetricsReader(ports).addMetrics(await probeCluster(ports));
      const evidence = { ...probed, leases: await probeLeases(ports, probed) };
      const alarm = judgeCluster(evidence).find(({ code }) => code === 'nospace-alarm');
      const context = { etcd: evidence, directory, choices: { isNewCluster: false } } as RemedyContext;
      const remedy = (await findSpaceRemedy(alarm, context)) ?? assert.fail();
      for (const advice of [alarm?.commands, remedy]) {
        assert.match(JSON.stringify(advice), /--without-keys/u);
        assert.doesNotMatch(JSON.stringify(advice), /auto-compaction/u);
      }
      return remedy;
    };
    const run = async (line: string) => {
      const env = { XDG_STATE_HOME: directory };
      const { code, stdout, stderr } = await runProgram(
        [...line.split(' '), '--endpoints', endpoints.join()],
        { env },
      );
      assert.equal(code, 0, stderr);
      return stdout + stderr;
    };

    assert.ok('steps' in (await restartFull(200_000)), 'a defragmentation still gains room');
    assert.ok('reason' in (await restartFull(110_000)), 'only a revocation does');
    assert.ok(problemsIn(await triage(endpoints)).includes('leases-growing cluster'));
    for (const line of ['du', 'reclaim --dry-run']) {
      assert.match(await run(line), /3,000 leases.*--without-keys/su);
    }
    assert.match(await run('reclaim --dry-run'), /--without-keys --endpoints=/u);
    await run('lease revoke --without-keys --include-renewed --yes');
    await run(`reclaim --snapshot ${directory}/before.db --yes`);
    await etcd.etcdctl('put', 'a', 'b');
  });

  test(`etcd ${version}: leases with keys and sessions do not count as unused`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    const { lease, kv } = connect(t, { endpoints: etcd.endpoints });
    await repeat(500, () =>
      lease.grant({ ttl: 86_400 }).then(({ id }) => kv.put({ key: bytes(`/${id}`), lease: id })),
    );
    await repeat(500, () => lease.grant({ ttl: 290 }));
    assert.deepEqual(await countLeases(lease, {}), { count: 1_000, unused: 0 });
  });
}
