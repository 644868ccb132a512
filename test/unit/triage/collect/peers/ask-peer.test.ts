import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createSecureServer, type ServerOptions } from 'node:https';
import { type AddressInfo, createServer as createTcpServer, type Server } from 'node:net';
import { after, type TestContext } from 'node:test';
import { collectGaps } from '../../../../../source/host/probe-budget.js';
import { askPeer, type PeerRequest } from '../../../../../source/triage/collect/peers/ask-peer.js';
import { readRefusal } from '../../../../../source/triage/collect/peers/certificate-refusal.js';
import { createAuthority, loopbackHosts } from '../../../../support/etcd/certificates.js';
import { test } from '../../../../support/untimed-test.js';

const [authority, other] = await Promise.all([createAuthority(), createAuthority()]);
after(() => Promise.all([authority.remove(), other.remove()]));
const issue = async (from = authority, hosts = loopbackHosts) => {
  const { certificate, key } = await from.issue({ commonName: 'm2', hosts });
  return { cert: Buffer.from(certificate), key: Buffer.from(key) };
};
const tls = { ...(await issue()), ca: Buffer.from(authority.certificate) };
const request: PeerRequest = {
  tls,
  canHandshake: true,
  clusterId: 255n,
  allowedNames: { commonNames: [], hosts: [] },
  timeoutMs: 20_000,
};

const listMembers: RequestListener = (_, response) => response.setHeader('X-Etcd-Cluster-ID', 'ff').end('[]');
const secure = (options: ServerOptions = {}, listener = listMembers) =>
  createSecureServer({ ...tls, ...options }, listener);

async function ask(t: TestContext, scheme: string, server: Server, change: Partial<PeerRequest> = {}) {
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return askPeer(`${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`, {
    ...request,
    ...change,
  });
}

test('each answer of a peer port has its own case', async (t) => {
  const notFound: RequestListener = (_, response) => response.writeHead(404).end();
  const responses = [
    await ask(t, 'https', secure()),
    await ask(t, 'https', secure(), { clusterId: 1n }),
    await ask(t, 'https', createServer(listMembers)),
    await ask(t, 'http', secure()),
    await ask(t, 'https', secure({}, notFound)),
    await ask(
      t,
      'https',
      secure({}, ({ socket }) => socket.destroy()),
    ),
    (
      await collectGaps(
        () =>
          ask(
            t,
            'http',
            createTcpServer((socket) => socket.resume()),
            { timeoutMs: 100 },
          ),
        1,
      )
    ).value,
    // A proxy in front of a stopped member.
    await ask(
      t,
      'https',
      createTcpServer((socket) => socket.destroy()),
    ),
  ];
  assert.deepEqual(
    responses.map(({ kind }) => kind),
    [
      'member',
      'other-cluster',
      'other-scheme',
      'other-scheme',
      'no-peer-port',
      'hangs-up',
      'stalls',
      'no-peer-port',
    ],
  );
});

test('a failed handshake says which side refuses, and why', async (t) => {
  const allow = (commonNames: string[], hosts: string[] = []) => ({ allowedNames: { commonNames, hosts } });
  const withoutPair = { tls: { ...tls, cert: undefined, key: undefined } };
  const responses = [
    await ask(t, 'https', secure(await issue(other))),
    await ask(t, 'https', secure(await issue(authority, ['m2']))),
    await ask(t, 'https', secure(), allow(['m1'])),
    await ask(t, 'https', secure(), allow([], ['m1'])),
    await ask(t, 'https', secure({ requestCert: true }), withoutPair),
    await ask(t, 'https', secure(), allow(['m1', 'm2'])),
    await ask(t, 'https', secure(), allow([], ['localhost'])),
    await ask(t, 'https', secure(await issue(other)), { canHandshake: false }),
  ];
  assert.deepEqual(
    responses.map((each) =>
      each.kind === 'tls-fails' ? `${each.refusal.by} ${each.refusal.reason}` : each.kind,
    ),
    [
      'this-host authority',
      'this-host address',
      'this-host name',
      'this-host name',
      'peer missing',
      'member',
      'member',
      'untested',
    ],
  );
});

test('the errors in the log of etcd say the same', () => {
  const expected = {
    'tls: failed to verify certificate: x509: certificate signed by unknown authority': 'this-host authority',
    'x509: certificate has expired or is not yet valid': 'this-host expired',
    'x509: certificate is valid for 127.0.0.1, not 10.77.0.2': 'this-host address',
    'tls: failed to verify client certificate: x509: certificate specifies an incompatible key usage':
      'this-host usage',
    'client certificate authentication failed': 'this-host name',
    'remote error: tls: bad certificate': 'peer unknown',
    'remote error: tls: unknown certificate authority': 'peer authority',
    'dial tcp 10.77.0.3:2380: connect: connection refused': '',
  };
  for (const [error, refusal] of Object.entries(expected)) {
    assert.equal(Object.values(readRefusal(error) ?? {}).join(' '), refusal, error);
  }
});
