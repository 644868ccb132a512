/** Plays the procedures of the guides in docs/ as a script does, with `--yes`. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { type NodeClusterMember, startNodeCluster } from '../../support/etcd/node-cluster.js';
import { temporaryDirectory } from '../../support/node-core/temporary-backend.js';
import { runProgram } from '../../support/program/run-program.js';

/** Linux connects 0.0.0.0 to this machine, but etcdscope takes such a member for a member on another host. */
const toOtherHost = (url: string): string => url.replace('127.0.0.1', '0.0.0.0');

const start = (member: NodeClusterMember) =>
  member.start(`--advertise-client-urls=http://${toOtherHost(member.address)}`);

const onHostOf = ({ dataDirectory }: NodeClusterMember) => [`--data-dir=${dataDirectory}`, '--yes'];

async function startCluster(t: TestContext) {
  const cluster = await startNodeCluster(2, { advertisePeer: async (url) => toOtherHost(url) });
  t.after(cluster.stop);
  const [first, second] = cluster.members;
  assert.ok(first && second);
  const home = temporaryDirectory(t);
  const env = { HOME: home, ETCDSCOPE_ROOT: home, ETCDCTL_ENDPOINTS: first.address };
  const run = async (args: readonly string[], stdin?: string): Promise<string> => {
    const { code, stdout, stderr } = await runProgram(args, { env, ...(stdin !== undefined && { stdin }) });
    assert.equal(code, 0, `etcdscope ${args.join(' ')}: ${stdout}${stderr}`);
    return stdout;
  };
  const stop = () => Promise.all(cluster.members.map((member) => member.end('SIGKILL')));
  const listKeys = async () => (await run(['get', '/', '--prefix', '--keys-only'])).match(/^\/\S+/gmu);
  return { first, second, home, run, stop, listKeys };
}

// Each procedure has its own cluster, and mostly waits: for elections, and for the claim of another host's rescue.
describe('the guides', { concurrency: true }, () => {
  test('backup.md: restore the cluster, with etcd stopped on all hosts', async (t) => {
    const { first, second, home, run, stop, listKeys } = await startCluster(t);
    const backup = join(home, 'backup.db');
    await run(['put', '/before-backup', '1', '--yes']);
    await run(['snapshot', 'save', backup]);
    await run(['put', '/after-backup', '2', '--yes']);
    await stop();
    await run(['rescue', backup, ...onHostOf(first)]);
    await start(first);
    // Only etcd starts on the data of a rejoin, so the long tests have the promotion.
    await run(['rejoin', first.peerUrl, '--accept-loss', ...onHostOf(second)]);
    assert.deepEqual(await listKeys(), ['/before-backup']);
  });

  test('lost-member.md: recover from a lost quorum, while the other host is up', async (t) => {
    const { first, run, stop, listKeys } = await startCluster(t);
    await run(['put', '/kept', '1', '--yes']);
    await stop();
    await run(['rescue', ...onHostOf(first)]);
    await start(first);
    assert.deepEqual(await listKeys(), ['/kept']);

    await t.test('keys.md and etcdctl.md: pipe keys, a value and a transaction', async () => {
      const kvs = [{ key: btoa('/imported'), value: btoa('1') }];
      await run(['import', '-', '--yes'], JSON.stringify({ header: { revision: 2 }, kvs, count: 1 }));
      await run(['put', '/piped', '--yes'], '2');
      await run(['txn', '--yes'], '\nput /txn 3\n\n\n');
      assert.deepEqual(await listKeys(), ['/imported', '/kept', '/piped', '/txn']);
    });
  });
});
