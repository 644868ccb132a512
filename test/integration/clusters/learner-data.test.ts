import assert from 'node:assert/strict';
import { glob, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { spawnEtcd } from '../../support/etcd/etcd-process.js';
import { type LoginRun, listLoginRuns } from '../../support/etcd/logins.js';
import { eventuallySucceeds } from '../../support/eventually.js';
import { freePorts } from '../../support/network/free-ports.js';
import { everyKey, startLoggedInHost } from './rescue-host.js';
import { connect } from './stopped-member.js';

for (const setup of listLoginRuns(['3.5', '3.6'])) {
  const { version, title } = setup;
  test(`${title}: a learner that has the whole Raft log but not the keys is not promoted`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { etcd, host, client, data, peerUrl, run, powerOff, start } = await startLoggedInHost(t, setup, 1);
    for (let key = 0; key < 200; key += 1) {
      await client.kv.put({ key: Buffer.from(`old/${key}`) });
    }
    const backup = join(host.root, 'backup.db');
    await etcd.etcdctl('snapshot', 'save', backup);
    await powerOff();
    // Only the restored database is kept, so etcd begins a new log that has no Raft snapshot.
    await rm(data, { recursive: true });
    assert.equal((await run('snapshot', 'restore', backup, '--data-dir', data)).code, 0);
    for await (const path of glob(join(data, 'member/{wal,snap/*.snap}'))) {
      await rm(path, { recursive: true });
    }
    await start(`--initial-cluster=m1=${peerUrl}`);
    await etcd.etcdctl('put', 'new', 'key');
    const [clientUrl, newUrl] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
    await eventuallySucceeds('m2 is added', () =>
      etcd.etcdctl('member', 'add', 'm2', '--learner', `--peer-urls=${newUrl}`),
    );
    const learner = await spawnEtcd(findEtcd(version)?.etcd ?? '', [
      ...['--name=m2', `--data-dir=${join(etcd.directory, 'm2')}`],
      ...[`--listen-client-urls=${clientUrl}`, `--advertise-client-urls=${clientUrl}`],
      ...[`--listen-peer-urls=${newUrl}`, `--initial-advertise-peer-urls=${newUrl}`],
      ...[`--initial-cluster=m1=${peerUrl},m2=${newUrl}`, '--initial-cluster-state=existing'],
    ]);
    try {
      const countKeys = async (url?: string, user?: LoginRun['user']) =>
        (await connect(t, url, user).kv.range({ ...everyKey, serializable: true })).count;
      // The learner lacks the users too.
      assert.deepEqual(
        [await countKeys(etcd.endpoints[0], setup.user), await countKeys(clientUrl)],
        [201, 1],
      );
      for (const flags of [[], ['--wait']]) {
        const { code, stdout, stderr } = await run('member', 'promote', 'm2', '--yes', ...flags);
        assert.equal(code, 1, stdout);
        assert.match(stderr, /m2 lacks data.*revision 2, the leader is at 202/u);
      }
      assert.match(await etcd.etcdctl('member', 'list'), /, m2, .*true$/mu);
      assert.doesNotMatch((await run('triage', '-w', 'json')).stdout, /learner-ready/u);
    } finally {
      await learner.end('SIGKILL');
    }
  });
}
