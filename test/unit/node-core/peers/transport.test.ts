import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { type AddressInfo, connect, createServer as createTcpServer } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { requestHeaders } from '../../../../node-core/peers/identification.js';
import { openPeerListener } from '../../../../node-core/peers/listener.js';
import { createPeerClient, exchange } from '../../../../node-core/peers/peer-client.js';
import { peerRoutes } from '../../../../node-core/peers/routes.js';
import { Transport } from '../../../../node-core/peers/transport.js';
import type { PeerService } from '../../../../node-core/peers/types.js';
import type { Clock } from '../../../../node-core/ports/clock.js';
import { realClock } from '../../../../node-core/ports/real-clock.js';
import { Message, MessageType } from '../../../../proto/generated/raftpb.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { createAuthority, loopbackHosts } from '../../../support/etcd/certificates.js';
import { eventually } from '../../../support/eventually.js';
import { freePorts } from '../../../support/network/free-ports.js';
import { keepingAlive } from '../../../support/node-core/test-member.js';
import { tlsOf } from '../config/tls-source.js';

const clusterId = 0xabcn;

interface Party {
  readonly id: bigint;
  readonly url: string;
  readonly transport: Transport;
  readonly received: Message[];
  /** The databases that arrived whole. */
  readonly databases: Buffer[];
  readonly removed: Set<bigint>;
  readonly unreachable: bigint[];
  readonly stopped: bigint[];
  /** Lines about peers that were never reached. */
  readonly complaints: string[];
  readonly withOtherData: ReadonlySet<bigint>;
  isRemoved: boolean;
}

async function startParty(
  t: TestContext,
  id: bigint,
  options: {
    tls?: ReturnType<typeof tlsOf>;
    cluster?: bigint;
    socket?: string;
    clock?: Clock;
    origin?: string;
    peerUrls?: readonly string[];
  } = {},
): Promise<Party> {
  const [port = 0] = await freePorts(1);
  const { tls, cluster = clusterId, socket: path, clock = realClock, origin } = options;
  const url =
    path === undefined ? `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${port}` : `unix://${path}`;
  const { peerUrls = [url] } = options;
  const received: Message[] = [];
  const databases: Buffer[] = [];
  const removed = new Set<bigint>();
  const unreachable: bigint[] = [];
  const stopped: bigint[] = [];
  const complaints: string[] = [];
  const withOtherData = new Set<bigint>();
  const service: PeerService = {
    isRemoved: (peer) => removed.has(peer),
    receive: (message) => received.push(message),
    receiveSnapshot: async (_message, database) => {
      const chunks: Uint8Array[] = [];
      for await (const chunk of database) {
        chunks.push(chunk);
      }
      databases.push(Buffer.concat(chunks));
    },
    handleRequest: async () => ({ status: 404 }),
  };
  const transport = new Transport({
    identity: { memberId: id, clusterId: cluster, version: '3.6.16', peerUrls, origin },
    client: createPeerClient(() => tls?.context()),
    clock: keepingAlive(clock),
    service,
    listen: (self) =>
      openPeerListener({
        host: '127.0.0.1',
        port,
        path,
        tls,
        checksAddress: true,
        handle: peerRoutes(self, service),
      }),
    onUnreachable: (peer) => unreachable.push(peer),
    onStopped: (peer) => stopped.push(peer),
    onActivity: () => undefined,
    onUnconnected: (peer, url, reason) => complaints.push(`${peer} ${url} ${reason}`),
    onBytes: () => undefined,
    onRoundTrip: () => undefined,
    onRemoved: () => {
      party.isRemoved = true;
    },
    onOtherData: (peer) => withOtherData.add(peer),
  });
  await transport.open();
  const party: Party = {
    id,
    url,
    transport,
    received,
    databases,
    removed,
    unreachable,
    stopped,
    complaints,
    withOtherData,
    isRemoved: false,
  };
  t.after(() => transport.close());
  return party;
}

function introduce(...parties: readonly Party[]): void {
  for (const { transport } of parties) {
    for (const { id, url } of parties) {
      transport.setPeer({ id, peerUrls: [url] });
    }
  }
}

const heartbeat = (from: Party, to: Party, commit: number) =>
  Message.create({ type: MessageType.MsgHeartbeat, from: from.id, to: to.id, term: 1, commit });

test('messages arrive once, before and after the streams are open', async (t) => {
  const [a, b] = [await startParty(t, 1n), await startParty(t, 2n)];
  introduce(a, b);
  a.transport.send([heartbeat(a, b, 1)]);
  await eventually('the first message arrives', () => b.received.length > 0);
  await eventually(
    'both are connected',
    () => a.transport.activeSinceMs(2n) && b.transport.activeSinceMs(1n),
  );
  for (let commit = 2; commit <= 100; commit += 1) {
    a.transport.send([heartbeat(a, b, commit)]);
  }
  await eventually('all messages arrive', () => b.received.length >= 100);
  assert.deepEqual(
    b.received.map(({ commit }) => commit).sort((x, y) => x - y),
    Array.from({ length: 100 }, (_, index) => index + 1),
  );
});

test('members on one host reach each other over Unix sockets', async (t) => {
  const directory = await emptyFolder(t);
  const start = (id: bigint) => startParty(t, id, { socket: join(directory, `m${id}:1`) });
  const [a, b] = [await start(1n), await start(2n)];
  introduce(a, b);
  a.transport.send([heartbeat(a, b, 1)]);
  await eventually('the message arrives', () => b.received.length === 1);
  await eventually('the streams are open', () => a.transport.activeSinceMs(2n));
});

test('a peer that does not respond is reported, and does not hold up the others', async (t) => {
  const [a, b] = [await startParty(t, 1n), await startParty(t, 2n)];
  const [closedPort] = await freePorts(1);
  introduce(a, b);
  a.transport.setPeer({ id: 3n, peerUrls: [`http://127.0.0.1:${closedPort}`] });
  a.transport.send([
    Message.create({ type: MessageType.MsgHeartbeat, from: 1n, to: 3n, term: 1 }),
    heartbeat(a, b, 1),
  ]);
  await eventually('the other gets its message', () => b.received.length === 1);
  await eventually('the loss is reported', () => a.unreachable.includes(3n));
  assert.equal(a.transport.activeSinceMs(3n), undefined);
});

test('a peer that is never reached is complained about once in a while, with the reason', async (t) => {
  const hurrying: Clock = { ...realClock, monotonicMs: () => 1_000 * realClock.monotonicMs() };
  const a = await startParty(t, 1n, { clock: hurrying });
  const [closedPort] = await freePorts(1);
  const url = `http://127.0.0.1:${closedPort}`;
  a.transport.setPeer({ id: 3n, peerUrls: [url] });
  await eventually('two complaints', () => a.complaints.length >= 2);
  assert.match(a.complaints[0] ?? '', new RegExp(`^3 ${url} .*ECONNREFUSED`));
});

test('a peer whose process has ended is reported, and not one that only lost its connections', async (t) => {
  // A member takes back a peer that sends its URLs, so the connections would be lost only for milliseconds.
  const a = await startParty(t, 1n, { peerUrls: [] });
  const [b, c] = [await startParty(t, 2n), await startParty(t, 3n)];
  introduce(a, b, c);
  await eventually('all are connected', () =>
    [2n, 3n].every((id) => a.transport.activeSinceMs(id) !== undefined),
  );
  c.transport.removePeer(1n);
  await eventually('one has lost its connections', () => a.transport.activeSinceMs(3n) === undefined);
  await b.transport.close();
  await eventually('the other one is reported', () => a.stopped.includes(2n));
  assert.equal(a.transport.activeSinceMs(3n), undefined);
  assert.ok(!a.stopped.includes(3n));
});

test('a database of our own format that was damaged on its way is refused', async (t) => {
  const [a, b] = [await startParty(t, 1n), await startParty(t, 2n)];
  const content = Buffer.alloc(3_000_000, 'page');
  const database = {
    format: 'own',
    sizeBytes: content.length,
    read: async (offset: number, length: number) => content.subarray(offset, offset + length),
  };
  const message = Message.create({ type: MessageType.MsgSnap, from: 1n, to: 2n, term: 1 });
  introduce(a, b);
  await a.transport.sendSnapshot(message, database);
  assert.ok(b.databases[0]?.equals(content));
  const damaging = createTcpServer((near) => {
    const far = connect(Number(new URL(b.url).port), '127.0.0.1');
    far.on('error', () => near.destroy()).pipe(near);
    near.on('error', () => far.destroy());
    near.on('data', (bytes) =>
      far.write(Buffer.from(bytes.toString('latin1').replace('pagepage', 'pagePage'), 'latin1')),
    );
  });
  t.after(() => damaging.close());
  await new Promise<void>((resolve) => damaging.listen(0, '127.0.0.1', resolve));
  const { port } = damaging.address() as AddressInfo;
  a.transport.removePeer(2n);
  a.transport.setPeer({ id: 2n, peerUrls: [`http://127.0.0.1:${port}`] });
  await assert.rejects(a.transport.sendSnapshot(message, database), /refused the snapshot with status 500/u);
  assert.equal(b.databases.length, 1);
});

test('a removed member is told so, and stops', async (t) => {
  const [a, b] = [await startParty(t, 1n), await startParty(t, 2n)];
  b.removed.add(1n);
  introduce(a, b);
  await eventually('the member learns it', () => a.isRemoved);
  assert.equal(b.transport.activeSinceMs(1n) === undefined || b.received.length === 0, true);
});

test('members of other clusters, and of clusters that began with other data, do not talk', async (t) => {
  const a = await startParty(t, 1n, { origin: 'one' });
  const sameData = await startParty(t, 2n, { origin: 'one' });
  const otherData = await startParty(t, 3n, { origin: 'two' });
  const otherCluster = await startParty(t, 4n, { origin: 'one', cluster: 0xdefn });
  const withoutOrigin = await startParty(t, 5n);
  introduce(a, sameData, otherData, otherCluster, withoutOrigin);
  await eventually('it hears of both', () => a.withOtherData.size === 2);
  assert.deepEqual([...a.withOtherData].sort(), [3n, 4n]);
  await eventually('the others are connected', () =>
    [2n, 5n].every((id) => a.transport.activeSinceMs(id) !== undefined),
  );
  a.transport.send([heartbeat(a, otherData, 1), heartbeat(a, otherCluster, 1), heartbeat(a, sameData, 1)]);
  await eventually('the losses are reported', () => [3n, 4n].every((id) => a.unreachable.includes(id)));
  await eventually('one message arrives', () => sameData.received.length === 1);
  assert.deepEqual([otherData.received, otherCluster.received], [[], []]);
});

test("strangers get etcd's refusals", async (t) => {
  const a = await startParty(t, 1n);
  const client = createPeerClient(() => undefined);
  const identity = { memberId: 9n, clusterId, version: '3.6.16', peerUrls: [] };
  const ask = async (headers: Record<string, string>, path = '/raft/stream/message/9') => {
    const { status, body } = await exchange(client.request(a.url, path, { headers }));
    return `${status} ${body}`;
  };
  const known = requestHeaders(identity);
  assert.equal(await ask({}), '412 incompatible version\n');
  assert.equal(await ask({ ...known, 'X-Server-Version': '3.4.23' }), '412 incompatible version\n');
  assert.equal(await ask({ ...known, 'X-Min-Cluster-Version': '3.7.0' }), '412 incompatible version\n');
  assert.equal(await ask({ ...known, 'X-Etcd-Cluster-ID': 'def' }), '412 cluster ID mismatch\n');
  assert.equal(await ask(known), '404 error sender not found\n');
  a.transport.setPeer({ id: 9n, peerUrls: ['http://127.0.0.1:1'] });
  assert.equal(await ask({ ...known, 'X-Raft-To': '5' }), '412 to field mismatch\n');
  a.removed.add(9n);
  assert.equal(await ask(known), '410 removed member\n');
});

test('a connection comes from the address that the client is given', {
  skip: process.platform === 'linux' ? false : 'other systems have only one loopback address',
}, async (t) => {
  const server = createServer((request, response) => response.end(request.socket.remoteAddress));
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = server.address();
  assert.ok(address !== null && typeof address === 'object');
  const client = createPeerClient(() => undefined, undefined, '127.0.0.9');
  const { body } = await exchange(client.request(`http://127.0.0.1:${address.port}`, '/'));
  assert.equal(String(body), '127.0.0.9');
});

test('peers with certificates of one authority talk, and others are kept out', async (t) => {
  const authority = await createAuthority();
  const other = await createAuthority('another CA');
  t.after(() => Promise.all([authority.remove(), other.remove()]));
  const files = await authority.issue({ commonName: 'peer', hosts: loopbackHosts });
  const messages: string[] = [];
  const tls = tlsOf({
    use: 'peer',
    log: (_level, message) => void messages.push(message),
    certFile: files.certificateFile,
    keyFile: files.keyFile,
    trustedCaFile: authority.certificateFile,
    requireClientCert: true,
  });
  const [a, b] = [await startParty(t, 1n, { tls }), await startParty(t, 2n, { tls })];
  introduce(a, b);
  await eventually(
    'both are connected',
    () => a.transport.activeSinceMs(2n) && b.transport.activeSinceMs(1n),
  );
  a.transport.send([heartbeat(a, b, 1)]);
  await eventually('the message arrives', () => b.received.length === 1);
  const elsewhere = await authority.issue({ commonName: 'peer', hosts: ['192.0.2.1'] });
  const foreign = await other.issue({ commonName: 'peer', hosts: loopbackHosts });
  const own = { cert: files.certificate, key: files.key };
  const accepted = await exchange(
    httpsRequest(`${a.url}/raft/probing`, { ca: authority.certificate, ...own }),
  );
  assert.equal(accepted.status, 200);
  const misplaced = { cert: elsewhere.certificate, key: elsewhere.key };
  for (const certificate of [{}, misplaced, { cert: foreign.certificate, key: foreign.key }]) {
    const request = httpsRequest(`${a.url}/raft/probing`, { ca: authority.certificate, ...certificate });
    await assert.rejects(exchange(request));
  }
  assert.deepEqual(messages, Array(3).fill('rejected connection on peer endpoint'));
});
