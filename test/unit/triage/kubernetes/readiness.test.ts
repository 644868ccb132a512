import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { collectGaps } from '../../../../source/host/probe-budget.js';
import type { ApiAccess } from '../../../../source/triage/collect/kubernetes/host/api-server/access.js';
import { probeReadiness } from '../../../../source/triage/collect/kubernetes/host/api-server/readiness.js';
import { sendRequest } from '../../../../source/triage/collect/kubernetes/host/request.js';
import { createAuthority } from '../../../support/etcd/certificates.js';
import { expiredCertificate } from '../../../support/kubernetes/example-faults.js';
import { test } from '../../../support/untimed-test.js';

/** The bodies of kube-apiserver 1.34 with a Secret that it cannot decrypt. */
const bodies: Readonly<Record<string, string>> = {
  '/readyz?verbose': '[+]etcd ok\n[-]informer-sync failed: reason withheld\nreadyz check failed\n',
  '/readyz/informer-sync': 'internal server error: 1 informers not started yet: [*v1.Secret]\n',
};

test('/readyz is asked with a client certificate if need be, and only on this machine', async (t) => {
  const authority = await createAuthority();
  t.after(authority.remove);
  const { certificate: cert, key } = await authority.issue({ commonName: 'kube-apiserver' });
  let requests = 0;
  const tls = { cert, key, ca: authority.certificate, requestCert: true, rejectUnauthorized: false };
  const server = createServer(tls, ({ socket, url = '' }, response) => {
    requests += 1;
    response.writeHead((socket as TLSSocket).authorized ? 500 : 401).end(bodies[url]);
  }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const access = {
    address: '127.0.0.1',
    port,
    advertised: undefined,
    authorities: [authority.certificate],
    clients: [],
  };
  const probe = (change: Partial<ApiAccess>, isOwnRoot = true) =>
    probeReadiness({ ...access, ...change }, isOwnRoot, new AbortController().signal, 6_000);

  assert.equal((await probe({ advertised: '192.0.2.1' }, false)).kind, 'unchecked');
  assert.equal((await probe({ authorities: [expiredCertificate] })).kind, 'untrusted');
  assert.equal(requests, 0);
  assert.equal((await probe({})).kind, 'unchecked');
  assert.deepEqual(
    await probe({
      clients: [
        { cert, key: 'damaged' },
        { cert, key },
      ],
    }),
    {
      kind: 'not-ready',
      status: 500,
      checks: ['informer-sync'],
      reason: '1 informers not started yet: [*v1.Secret]',
    },
  );

  await once(server.close(), 'close');
  assert.equal((await probe({})).kind, 'refused');
  assert.equal((await probe({}, false)).kind, 'unchecked');
});

test('a request that times out before its connection is noticed leaves a gap, and shows no firewall', async (t) => {
  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const url = new URL(`https://127.0.0.1:${(server.address() as AddressInfo).port}/readyz`);
  const { value, gaps } = await collectGaps(() => sendRequest(url, { signal: AbortSignal.abort() }));
  assert.deepEqual(value, { code: 'ETIMEDOUT', isBlocked: false });
  assert.deepEqual(
    gaps.map(({ hides, isTentative }) => [hides, isTentative]),
    [['api-server', true]],
  );
});
