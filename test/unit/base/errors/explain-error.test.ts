import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { PutRequest } from '../../../../proto/generated/etcdserverpb.js';
import { explainDefect, explainError } from '../../../../source/base/errors/explain-error.js';
import { InvariantError } from '../../../../source/base/errors/invariant-error.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';

async function caught(act: () => unknown): Promise<Error> {
  try {
    await act();
  } catch (error) {
    assert.ok(error instanceof Error);
    return error;
  }
  assert.fail('nothing was thrown');
}

const defectSentence =
  /^internal error \(.+\); run again with --debug FILE, and send FILE with this message to the maintainers of etcdscope$/u;

test('a foreseen failure, or one of the system, is told by its own message', async () => {
  for (const error of [
    new ExpectedError('the key is missing'),
    new EtcdError('timeout', 'get timed out.', ''),
    await caught(() => readFileSync('/no/such/file')),
    await caught(() => PutRequest.decode(Uint8Array.of(0x0e))),
    await caught(() => gunzipSync(Buffer.from('not gzip'))),
    await caught(() => new X509Certificate('not PEM')),
    await caught(() => AbortSignal.abort().throwIfAborted()),
    await caught(() => wait(1, undefined, { signal: AbortSignal.abort() })),
  ]) {
    assert.equal(explainError(error), error.message);
  }
});

test('anything else is an internal error: one line, with how to report it', async () => {
  for (const error of [
    new Error('a plain one\nwith two lines'),
    new InvariantError('a group is empty'),
    new ReferenceError('x is not defined'),
    new (class OfALibrary extends Error {})('its own class'),
    await caught(() => 'x'.repeat(-1)),
    await caught(() => JSON.parse('{')),
    await caught(() => assert.equal(1, 2)),
    await caught(() => Buffer.alloc(1).readUInt32BE(0)),
    await caught(() => structuredClone(() => {})),
    'a string',
    undefined,
    Symbol('a symbol'),
    Object.create(null),
  ]) {
    assert.match(explainError(error), defectSentence);
  }
});

test('an expected error that nothing handled is a defect', () => {
  assert.match(explainDefect(new ExpectedError('the key is missing')), defectSentence);
});

test('the sentence names the place, and has no control characters or URL credentials', () => {
  assert.match(
    explainError(new TypeError('\x1b[2J\u202e https://root:hunter2@db:2379')),
    /^internal error \(TypeError: \\x1b\[2J\\u\{202e\} https:\/\/db:2379, at explain-error\.test\.ts:\d+:\d+\);/u,
  );
});

test('source/ says of each error that it throws whether it is expected', () => {
  const files = globSync('source/**/*.{ts,tsx}');
  assert.ok(files.length > 0);
  assert.deepEqual(
    files.filter((file) => readFileSync(file, 'utf8').includes('new Error(')),
    [],
    'throw an ExpectedError for the operator, or an InvariantError for a defect',
  );
});
