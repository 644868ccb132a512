import assert from 'node:assert/strict';
import { Resolver } from 'node:dns/promises';
import { Writable } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { discoverCluster } from '../../../../node-core/config/dns-discovery.js';
import { runNode } from '../../../../node-core/main.js';
import type { NameService } from '../../../../node-core/ports/host-names.js';
import { ClusterService } from '../../../../proto/generated/etcdserverpb.js';
import { eventually } from '../../../support/eventually.js';
import { type DnsRecords, startDnsServer } from '../../../support/network/dns-server.js';
import { freePorts } from '../../../support/network/free-ports.js';
import { temporaryDirectory } from '../../../support/node-core/temporary-backend.js';
import { WireClient } from '../../../support/wire/wire-client.js';

/** Asks a DNS server of this test only. */
async function startNames(t: TestContext, records: DnsRecords): Promise<NameService> {
  const server = await startDnsServer(records);
  t.after(() => server.stop());
  const resolver = new Resolver();
  resolver.setServers([server.address]);
  return {
    resolveSrv: (record) => resolver.resolveSrv(record),
    resolveHost: async (host) => {
      const [address = ''] = await resolver.resolve4(host);
      return address;
    },
  };
}

const hosts = { 'a.test': '192.0.2.1', 'b.test': '192.0.2.2' };
const domain = { domain: 'etcd.test', serviceName: '' };

const discoveries: readonly {
  readonly name: string;
  readonly srv: DnsRecords['srv'];
  readonly urls: readonly string[];
  readonly found: readonly (readonly [string, readonly string[]])[] | RegExp;
}[] = [
  {
    name: 'members without TLS',
    srv: { '_etcd-server._tcp.etcd.test': ['a.test:2380', 'b.test:2380'] },
    urls: ['http://192.0.2.1:2380'],
    found: [
      ['m1', ['http://a.test:2380']],
      ['b.test:2380', ['http://b.test:2380']],
    ],
  },
  {
    name: 'members with TLS',
    srv: { '_etcd-server-ssl._tcp.etcd.test': ['a.test:2380', 'b.test:2380'] },
    urls: ['https://a.test:2380'],
    found: [
      ['m1', ['https://a.test:2380']],
      ['b.test:2380', ['https://b.test:2380']],
    ],
  },
  {
    name: 'no records',
    srv: {},
    urls: ['http://a.test:2380'],
    found:
      /error querying DNS SRV records for _etcd-server-ssl\._tcp\.etcd\.test: .*_etcd-server\._tcp\.etcd\.test/,
  },
  {
    name: 'no record of this member',
    srv: { '_etcd-server._tcp.etcd.test': ['b.test:2380', 'gone.test:2380'] },
    urls: ['http://a.test:2380'],
    found:
      /cannot find local etcd member "m1" in SRV records: none of http:\/\/b\.test:2380 leads to http:\/\/a\.test:2380/,
  },
  {
    name: 'a record with another scheme',
    srv: { '_etcd-server-ssl._tcp.etcd.test': ['b.test:2380', 'a.test:2380'] },
    urls: ['http://a.test:2380'],
    found: /https:\/\/a\.test:2380 of the record .* has scheme mismatch/,
  },
];

for (const { name, srv, urls: advertisePeerUrls, found } of discoveries) {
  test(`DNS has ${name}`, async (t) => {
    const names = await startNames(t, { srv, hosts });
    const discovery = discoverCluster({ name: 'm1', advertisePeerUrls }, domain, names);
    if (found instanceof RegExp) {
      await assert.rejects(discovery, found);
    } else {
      assert.deepEqual([...(await discovery)], found);
    }
  });
}

test('members found by DNS form a cluster', async (t) => {
  const ports = await freePorts(4);
  const targets = [ports[1], ports[3]].map((port) => `127.0.0.1:${port}`);
  const names = await startNames(t, { srv: { '_etcd-server-dev._tcp.etcd.test': targets }, hosts: {} });
  const ending = new AbortController();
  const exits = [0, 1].map((position) => {
    const [clientUrl, peerUrl] = [0, 1].map((port) => `http://127.0.0.1:${ports[2 * position + port]}`);
    const argv = [
      `--name=m${position + 1}`,
      `--data-dir=${temporaryDirectory(t)}/new`,
      '--discovery-srv=etcd.test',
      '--discovery-srv-name=dev',
      `--listen-client-urls=${clientUrl}`,
      `--advertise-client-urls=${clientUrl}`,
      `--listen-peer-urls=${peerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
    ];
    const silent = () => new Writable({ write: (_chunk, _encoding, done) => done() });
    return runNode(argv, {}, { stdout: silent(), stderr: silent(), signal: ending.signal, names });
  });
  t.after(async () => {
    ending.abort();
    assert.deepEqual(await Promise.all(exits), [0, 0]);
  });
  const client = new WireClient(`127.0.0.1:${ports[0]}`);
  t.after(() => client.close());
  await eventually('both members have published their names', async () => {
    const answer = await client.call(ClusterService.memberList, { linearizable: true });
    const members = 'response' in answer ? answer.response.members : [];
    return (
      members
        .map((member) => member.name)
        .sort()
        .join() === 'm1,m2'
    );
  });
});
