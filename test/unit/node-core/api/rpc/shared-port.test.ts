import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { type ClientRequest, type IncomingMessage, request as requestPlainly } from 'node:http';
import { type RequestOptions, request as requestSecurely } from 'node:https';
import { connect } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import type { HttpHandler } from '../../../../../node-core/api/http/request.js';
import { createAuthority } from '../../../../support/etcd/certificates.js';
import { eventually } from '../../../../support/eventually.js';
import { startEchoServer } from '../../../../support/node-core/echo-server.js';
import { temporaryDirectory } from '../../../../support/node-core/temporary-backend.js';
import { tlsOf } from '../../config/tls-source.js';

const saying =
  (body: string): HttpHandler =>
  async () => ({ status: 200, headers: {}, body });

type Request = (options: RequestOptions, answered: (response: IncomingMessage) => void) => ClientRequest;

/** @returns the body of the response */
function get(request: Request, options: RequestOptions): Promise<string> {
  return new Promise((resolve, reject) => {
    const call = request(options, (response) => {
      let body = '';
      response.setEncoding('utf8').on('data', (text: string) => {
        body += text;
      });
      response.on('end', () => resolve(body));
    });
    call.on('error', reject);
    call.end();
  });
}

test('one port speaks with TLS and without it, and closes with silent clients on it', async (t) => {
  const authority = await createAuthority();
  t.after(() => authority.remove());
  const server = await authority.issue({ commonName: 'server', hosts: ['127.0.0.1'] });
  const lines: string[] = [];
  const tls = tlsOf({
    certFile: server.certificateFile,
    keyFile: server.keyFile,
    log: (_level, message) => void lines.push(message),
  });
  const { listener } = await startEchoServer(t, {
    tls,
    http: saying('secure'),
    httpWithoutTls: saying('plain'),
  });
  const { port } = listener;
  const address = { host: '127.0.0.1', port, agent: false } as const;
  for (let round = 0; round < 3; round += 1) {
    assert.equal(await get(requestSecurely, { ...address, ca: authority.certificate }), 'secure');
    assert.equal(await get(requestPlainly, address), 'plain');
  }
  await assert.rejects(get(requestSecurely, address), /certificate/);
  await eventually('the client that did not trust the server is logged', () =>
    lines.includes('rejected connection on client endpoint'),
  );
  const silent = connect(port, '127.0.0.1');
  await new Promise((resolve) => silent.once('connect', resolve));
  silent.on('error', () => undefined);
  await listener.close();
});

test('a Unix socket is served, and one that a killed program left is used again', async (t) => {
  const directory = temporaryDirectory(t);
  const path = join(directory, 'etcd.sock');
  const http = saying('here');
  const { listener } = await startEchoServer(t, { path, http });
  assert.equal(await get(requestPlainly, { socketPath: path, agent: false }), 'here');
  await assert.rejects(startEchoServer(t, { path, http }), { code: 'EADDRINUSE' });
  await listener.close();
  assert.equal(existsSync(path), false);
  const file = join(directory, 'notes');
  await writeFile(file, 'mine');
  await assert.rejects(startEchoServer(t, { path: file, http }), { code: 'EADDRINUSE' });
});
