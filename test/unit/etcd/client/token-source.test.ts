import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Metadata, status } from '@grpc/grpc-js';
import type { ReadyEndpoint } from '../../../../source/etcd/client/link.js';
import { TokenSource } from '../../../../source/etcd/client/token-source.js';

const own = { endpoint: 'own', client: {} } as ReadyEndpoint;
const other = { endpoint: 'other', client: {} } as ReadyEndpoint;

const refuse = (code: status, details: string) =>
  Promise.reject(Object.assign(new Error(details), { code, details, metadata: new Metadata() }));
const staySilent = () => new Promise<never>(() => undefined);

/** Probes `other` with the token of `own`. A token is the name of its endpoint, and timers fire in the next turn. */
async function probe(send: (token: string | undefined) => Promise<string>) {
  const logins: string[] = [];
  const logIn = ({ endpoint }: ReadyEndpoint) => {
    logins.push(endpoint);
    return Promise.resolve(endpoint);
  };
  const tokens = new TokenSource(logIn, {
    nowMs: () => 0,
    after(_, callback) {
      const timer = setImmediate(callback);
      return () => clearImmediate(timer);
    },
  });
  const response = await tokens.sendProbe(
    other,
    await tokens.getToken(own),
    new AbortController().signal,
    send,
  );
  return { response, logins, tokens: [await tokens.getToken(own), await tokens.getToken(other)] };
}

for (const [name, react] of [
  ['waits for the index of', staySilent],
  ['refuses', () => refuse(status.UNAUTHENTICATED, 'etcdserver: invalid auth token')],
] as const) {
  test(`a member that ${name} the shared token gets a login that no other member uses`, async () => {
    const result = await probe((token) => {
      if (token === undefined) {
        return refuse(status.INVALID_ARGUMENT, 'etcdserver: user name is empty');
      }
      return token === 'other' ? Promise.resolve('status') : react();
    });
    assert.deepEqual(result, { response: 'status', logins: ['own', 'other'], tokens: ['own', 'other'] });
  });
}

test('a slow member that asks for no login gets no password', async () => {
  const late = Promise.withResolvers<string>();
  const result = await probe((token) => {
    if (token !== undefined) {
      return late.promise;
    }
    setImmediate(() => late.resolve('status'));
    return staySilent();
  });
  assert.deepEqual(result, { response: 'status', logins: ['own'], tokens: ['own', 'own'] });
});
