import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startHost } from './rescue-host.js';

test('a restore without --initial-cluster does not make one of three members a cluster of its own', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const { etcd, host, data, run, powerOff, start } = await startHost(t, '3.6', 3);
  const backup = join(host.root, 'backup.db');
  await etcd.etcdctl('put', 'a', '1');
  assert.equal((await run('snapshot', 'save', backup)).code, 0);
  await powerOff();
  await Promise.all([etcd.kill(1), etcd.kill(2)]);
  await rm(data, { recursive: true });
  const restore = ['snapshot', 'restore', backup, '--data-dir', data];
  const { code, stderr } = await run(...restore);
  assert.deepEqual([code, existsSync(data)], [1, false]);

  const onEachHost = /run on each host: .*?etcdscope (.*)/u.exec(stderr)?.[1] ?? assert.fail(stderr);
  const all = await run(...onEachHost.replaceAll("'", '').split(' '));
  assert.match(all.stdout, /at revision 1,000,000,002 .*for m2, m3, too/su, all.stderr);

  await rm(data, { recursive: true });
  const alone = /add '?(--initial-cluster=[^' ]+)/u.exec(stderr)?.[1] ?? assert.fail(stderr);
  assert.equal((await run(...restore, alone)).code, 0);
  await start();
  assert.equal((await run('get', 'a', `--endpoints=${etcd.endpoints[0]}`)).stdout, 'a\n1\n');
});
