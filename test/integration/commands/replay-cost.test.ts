import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientOf } from '../../support/etcd/connect.js';
import { chooseVersions, haveEtcd, oldestAndNewest } from '../../support/etcd/etcd-binaries.js';
import { writeLargeHistory } from '../../support/etcd/large-history.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram } from '../../support/program/run-program.js';

for (const version of chooseVersions(oldestAndNewest)) {
  test(`etcd ${version}: with 200 MB of history, a command allocates little in etcd, or says the cost`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    const [endpoint = ''] = etcd.endpoints;
    const client = clientOf(endpoint);
    t.after(() => client.close());
    t.after(etcd.stop);
    await writeLargeHistory(client, 500, 400_000);
    // In this empty root, no command finds the member's WAL.
    const env = { ETCDSCOPE_ROOT: temporaryDirectory(t) };
    const readAllocated = async () => {
      const page = await (await fetch(`${endpoint}/metrics`)).text();
      return Number(/^go_memstats_alloc_bytes_total (.+)$/mu.exec(page)?.[1]) / 1e6;
    };
    const measure = async (line: string) => {
      const before = await readAllocated();
      const result = await runProgram([...line.split(' '), '--endpoints', endpoint], { env });
      const megabytes = Math.round((await readAllocated()) - before);
      t.diagnostic(`${line}: ${megabytes} MB`);
      return { ...result, megabytes };
    };

    for (const line of [
      'kube history deplyment/web',
      'kube undelete deplyment/web',
      'kube history cart/one',
    ]) {
      const { code, megabytes } = await measure(line);
      assert.equal(code, line.includes('cart') ? 0 : 1);
      assert.ok(megabytes < 50, `${line}: ${megabytes} MB`);
    }
    for (const line of ['kube undelete shop/one --all-history', 'watch /registry/ --rev 1 --max-events 9']) {
      const { code, stderr, megabytes } = await measure(line);
      const told = Number(/\(up to (\d+) MB\)/u.exec(stderr)?.[1]);
      assert.equal(code, 0, stderr);
      assert.ok(told >= 200 && told < 260 && megabytes >= 200, `${line}: ${megabytes} MB, and ${stderr}`);
    }
  });
}
