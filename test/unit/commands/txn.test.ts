import assert from 'node:assert/strict';
import { startNodeCluster } from '../../support/etcd/node-cluster.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram } from '../../support/program/run-program.js';
import { test } from '../../support/untimed-test.js';

const listPuts = (count: number) => Array.from({ length: count }, (_, at) => `put k${at} v\n`).join('');

test("a long transaction is read only as far as the server's raised limit allows", async (t) => {
  const cluster = await startNodeCluster(1, { flags: ['--max-txn-ops=10000'] });
  t.after(cluster.stop);
  const env = { XDG_STATE_HOME: temporaryDirectory(t), ETCDCTL_ENDPOINTS: cluster.members[0]?.address ?? '' };
  for (const [args, refusal] of [
    [['txn', '--yes'], /20,000 or more operations would exceed the member's --max-txn-ops/u],
    [['ctl', 'txn'], /^Error: etcdserver: too many operations in txn request$/mu],
  ] as const) {
    const accepted = await runProgram(args, { env, stdin: `\n${listPuts(10_000)}\n\n` });
    assert.equal(accepted.stdout.match(/^OK$/gmu)?.length, 10_000, accepted.stderr.slice(-500));
    const refused = await runProgram(args, { env, stdin: `\n${listPuts(20_000)}never parsed\n\n\n` });
    assert.equal(refused.code, 1);
    assert.match(refused.stderr, refusal);
  }
});
