import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { TestContext } from 'node:test';
import { ClusterClaim, readClaim } from '../../../../source/actions/rescue/cluster-claim.js';
import { collectGaps } from '../../../../source/host/probe-budget.js';
import { eventually } from '../../../support/eventually.js';
import { freePorts } from '../../../support/network/free-ports.js';
import { test } from '../../../support/untimed-test.js';

const { signal } = new AbortController();

/** The claims of two members. Nothing listens at the peer URL of the third. */
async function createClaims(t: TestContext) {
  const ports = await freePorts(3);
  const urls = ports.map((port) => `http://127.0.0.1:${port}`);
  const create = (index: number, name: string): ClusterClaim => {
    const claim = new ClusterClaim(name, urls.slice(index, index + 1), urls.toSpliced(index, 1));
    t.after(() => claim.release());
    return claim;
  };
  return { first: create(0, 'm1\x1b[2J'), second: create(1, 'm2'), port: ports[0], url: urls[0] ?? '' };
}

async function listen(t: TestContext, port: number | undefined, greeting = ''): Promise<void> {
  const server = createServer((socket) => socket.on('error', () => undefined).end(greeting));
  t.after(() => server.close());
  await once(server.listen(port, '127.0.0.1'), 'listening');
}

test('of two claims at the same time, at most one is held', async (t) => {
  const { first, second } = await createClaims(t);
  const results = await Promise.allSettled([first.hold(), second.hold()]);
  assert.ok(results.some(({ status }) => status === 'rejected'));
});

test('a later claim gives way, and names the member as safe text', async (t) => {
  const { first, second } = await createClaims(t);
  await first.hold();
  await assert.rejects(
    second.hold(),
    ({ message }: Error) => message.includes('new cluster on m1') && !message.includes('\x1b'),
  );
});

test('a run whose host is also listed under another URL does not give way to itself', async (t) => {
  const { url } = await createClaims(t);
  const claim = new ClusterClaim('m1', [url], [url]);
  t.after(() => claim.release());
  await claim.hold();
  assert.equal((await readClaim(url)).claimant, 'm1');
});

test('a released claim leaves the port to etcd, and stops nobody', async (t) => {
  const { first, second, port } = await createClaims(t);
  await first.hold();
  first.release();
  await listen(t, port);
  await second.hold();
});

test('a claim is heard while its etcd has not started', async (t) => {
  const { first, second } = await createClaims(t);
  const end = new AbortController();
  t.after(() => end.abort());
  const sending = first.send(async () => false, end.signal);
  await second.hold();
  await eventually('the claim is heard', () =>
    second.listen(signal).then(
      () => false,
      ({ message }: Error) => message.includes('new cluster on m1'),
    ),
  );
  end.abort();
  await sending;
  await first.send(async () => true, signal);
});

test('another program on the peer port is no claim, and hides the claim of its host', async (t) => {
  const { first, port, url } = await createClaims(t);
  await listen(t, port, 'HTTP/1.1 400 Bad Request\r\n');
  assert.equal((await readClaim(url)).claimant, undefined);
  await first.hold();
  assert.ok(first.isHidden);
});

test('a silent peer port is unknown and is sent the claim, and a closed port has no rival', async (t) => {
  const { second, port, url } = await createClaims(t);
  assert.deepEqual(await readClaim(url), { isSilent: false });
  let received = '';
  const stalled = createServer((socket) =>
    socket
      .on('error', () => undefined)
      .on('data', (chunk) => {
        received += chunk;
      }),
  );
  t.after(() => stalled.close());
  await once(stalled.listen(port, '127.0.0.1'), 'listening');
  const { value } = await collectGaps(() => Promise.all([readClaim(url), second.hold()]), 1);
  assert.deepEqual(value[0], { isSilent: true });
  await eventually('the stalled run gets the claim', () => received.endsWith('m2\n'));
});
