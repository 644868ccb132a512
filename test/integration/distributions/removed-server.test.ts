/** Real etcd in the files of a k3s server. k3s itself does not run. */

import assert from 'node:assert/strict';
import { mkdir, rename, rm } from 'node:fs/promises';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventually } from '../../support/eventually.js';
import { test } from '../../support/untimed-test.js';
import { startHost } from '../clusters/rescue-host.js';
import { connect } from '../clusters/stopped-member.js';

const db = '/var/lib/rancher/k3s/server/db';

test('a removed k3s server is told to join, before and after it starts an empty cluster', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { etcd, host, client, peerUrl, run, start } = await startHost(t, '3.6', 3, [
    '--strict-reconfig-check=false',
  ]);
  const [own, other] = etcd.endpoints;
  const data = `${host.root}${db}/etcd`;
  const put = (key: string) => connect(t, own).kv.put({ key: Buffer.from(key), value: Buffer.from(key) });
  const configure = () =>
    host.write({
      [`${db}/etcd/config`]: `name: m1\ndata-dir: ${db}/etcd\nlisten-client-urls: ${own}\nadvertise-client-urls: ${own}\nlisten-peer-urls: ${peerUrl}\n`,
    });
  const expectJoin = async () => {
    const { stdout, stderr } = await run('recover');
    assert.match(
      stdout,
      /Join the cluster of m[23] and m[23]\n.*server: https:\/\/127\.0\.0\.1:6443/su,
      stdout + stderr,
    );
    assert.doesNotMatch(stdout, /cluster-reset|nothing has to be recovered/u);
  };
  for (const key of ['/a', '/b', '/c']) {
    await put(key);
  }
  const { id } =
    (await client.cluster.memberList()).members.find(({ name }) => name === 'm1') ?? assert.fail();
  await etcd.terminate(0);
  const survivor = connect(t, other);
  await eventually('the others have a leader', () =>
    survivor.kv.range({ key: Buffer.from('/a') }).catch(() => false),
  );
  await survivor.cluster.memberRemove(id);
  await rm(`${host.root}/etc/systemd`, { recursive: true });
  await mkdir(host.root + db, { recursive: true });
  await rename(`${etcd.directory}/m1`, data);
  await configure();
  await expectJoin();

  await rename(data, `${data}-backup-1700000000`);
  await configure();
  await start(`--data-dir=${data}`, `--initial-cluster=m1=${peerUrl}`);
  // Each bootstrap begins with the same write.
  await put('/a');
  await put('/new');
  await expectJoin();
});
