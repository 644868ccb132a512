import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { createPeerClient, exchange, openResponse } from '../../../../node-core/peers/peer-client.js';
import { PeerLinks } from '../../../../node-core/peers/peer-links.js';

test('a cut breaks what is open and refuses what is new, at the named URLs only', async (t) => {
  const server = createServer((request, response) => {
    response.write('begun');
    if (request.url !== '/stream') {
      response.end();
    }
  }).listen(0, '127.0.0.1');
  t.after(() => {
    server.closeAllConnections();
    server.close();
  });
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const links = new PeerLinks();
  const client = createPeerClient(() => undefined, links);

  const stream = await openResponse(client.request(url, '/stream'));
  const broken = once(stream.resume(), 'error');
  links.cut(['http://127.0.0.1:1']);
  assert.equal((await exchange(client.request(url, '/'))).status, 200);

  links.cut([url]);
  await broken;
  await assert.rejects(
    exchange(client.request(url, '/')),
    /the network to http:\/\/127\.0\.0\.1:\d+ is cut/u,
  );

  links.cut([]);
  assert.equal((await exchange(client.request(url, '/'))).status, 200);
});
