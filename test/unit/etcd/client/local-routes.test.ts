import assert from 'node:assert/strict';
import { test } from 'node:test';
import { collectAll } from '../../../../source/base/collections.js';
import { probePort, readPeerCluster } from '../../../../source/etcd/client/peer-port.js';
import {
  type LocalRoute,
  type LocalRoutes,
  setProbeRoutes,
} from '../../../../source/host/network/local-routes.js';
import { createAuthority, loopbackHosts } from '../../../support/etcd/certificates.js';
import { connect, failure } from '../../../support/etcd/connect.js';
import { etcdVersions, haveEtcd } from '../../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../../support/etcd/start-etcd.js';

const [version] = etcdVersions;
const portOf = (url = ''): number => Number(new URL(url).port);

test('every connection follows the route to a local member, and none goes to the port of a stopped member', async (t) => {
  if (!haveEtcd(t, version)) {
    return;
  }
  const authority = await createAuthority();
  t.after(authority.remove);
  const server = await authority.issue({ commonName: 'm1', hosts: [...loopbackHosts, 'own.test'] });
  const etcd = await startEtcd({ version, tls: { server, authorityFile: authority.certificateFile } });
  t.after(etcd.stop);
  const [[listened = ''], [peerUrl = '']] = [etcd.endpoints, etcd.peerUrls];
  const table: Readonly<Record<number, LocalRoute>> = {
    1: { host: '127.0.0.1', port: portOf(listened), serverName: 'own.test' },
    2: { host: '127.0.0.1', port: portOf(peerUrl) },
    [portOf(listened)]: { code: 'ECONNREFUSED' },
    [portOf(peerUrl)]: { code: 'ECONNREFUSED' },
  };
  const localRoutes: LocalRoutes = {
    find: async ({ port }) => table[port],
    findClientUrl: async () => undefined,
    reachedUrls: new Map(),
  };
  const ca = Buffer.from(authority.certificate);
  const tls = { ca, certificate: undefined, key: undefined, serverName: 'other.test', skipVerify: false };
  const advertised = 'https://localhost:1';
  const client = connect(t, { endpoints: [advertised], tls, localRoutes });
  const { header } = await client.maintenance.status();
  assert.match(await client.metricsPage(advertised), /etcd_server_has_leader 1/u);
  assert.match((await client.servedCertificate(advertised))?.subject ?? '', /m1/u);
  assert.ok((await collectAll(client.maintenance.snapshot())).length > 0);
  assert.match(
    (await failure(client.maintenance.status({ endpoint: listened }))).message,
    /was not asked, because its etcd on this host does not run/u,
  );
  assert.equal((await failure(client.metricsPage(listened))).kind, 'unreachable');

  setProbeRoutes(localRoutes);
  t.after(() => setProbeRoutes(undefined));
  const options = { tls: { ca, cert: undefined, key: undefined }, timeoutMs: 10_000 };
  assert.equal((await readPeerCluster(peerUrl.replace(/\d+$/u, '2'), options))?.clusterId, header?.clusterId);
  assert.equal(await readPeerCluster(peerUrl, options), undefined);
  assert.equal(await probePort(peerUrl, 10_000), 'closed');
});
