import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'node:test';
import { findMember } from '../../../source/etcd/connect/discovery/discover.js';
import { findMissedListener } from '../../../source/triage/collect/configuration/network/client-listeners.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { filesOf } from '../../support/repair/diagnoses.js';

/** The files are in memory, and the network is this machine's. */
async function search(endpoint: string, files: Readonly<Record<string, string>> = {}) {
  const host = { ...filesOf(files), actualPath: async (path: string) => path };
  return findMissedListener(host, await findMember(host), [endpoint], Date.now());
}

test('a refused address of this host is compared with the sockets of etcd, and of no other program', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const port = Number(new URL(etcd.endpoints[0] ?? '').port);
  const missed = `http://127.0.0.2:${port}`;
  assert.deepEqual(await search(missed), {
    endpoint: missed,
    address: { host: '127.0.0.2', port },
    sockets: [{ host: '127.0.0.1', port }],
  });
  assert.equal(await search(`http://localhost:${port}`), undefined, 'the name leads to the socket');
  assert.equal(await search(`http://192.0.2.77:${port}`), undefined, 'the address is of another host');

  const unit = `[Service]\nExecStart=/usr/bin/etcd --data-dir=/nonexistent --listen-client-urls=${missed}\n`;
  const stopped = { '/etc/systemd/system/etcd.service': unit };
  assert.equal(await search(missed, stopped), undefined, 'the socket is of another etcd than the member');

  const other = createServer().listen(0, '127.0.0.1');
  t.after(() => other.close());
  await once(other, 'listening');
  assert.equal(await search(`http://127.0.0.2:${(other.address() as AddressInfo).port}`), undefined);
});
