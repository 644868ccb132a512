import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { summariseValue } from '../../../../source/keyspace/values/summary.js';
import { recordStoredForm } from '../../../../source/kubernetes/codec/decryption-record.js';
import { encodeObject } from '../../../support/kubernetes/encode-object.js';
import { crashingStatus, replica } from '../../../support/kubernetes/workloads.js';

const summarise = (value: string | Uint8Array, key = '/app/key') =>
  summariseValue(key, typeof value === 'string' ? Buffer.from(value) : value, 0);

const pem = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();

test('text and JSON take one line, and other values are named', () => {
  assert.equal(summarise('one\n  two\n').text, 'one two');
  assert.equal(summarise('{"a":[1,2],\n"b":{"c":"x,  y"}}').text, '{"a": [1, 2], "b": {"c": "x,  y"}}');
  assert.equal(summarise('').text, '(empty)');
  assert.equal(summarise(Buffer.of(0xff, 0xfe, 0xfd)).text, 'binary');
  assert.doesNotMatch(summarise('a\u202eb').text, /\u202e/u);
});

test('a Kubernetes object shows its status', () => {
  const { key, value } = replica('web-7d9f-aaaa', 0, crashingStatus(0));
  assert.match(summarise(value, key).text, /^CrashLoopBackOff, ready 0\/1, restarts \d+$/u);
  const status = { conditions: [{ type: 'Ready', status: 'False' }] };
  const custom = { apiVersion: 'acme.io/v1', kind: 'Widget', metadata: { name: 'w' }, status };
  assert.equal(summarise(JSON.stringify(custom), '/registry/acme.io/widgets/shop/w').text, 'ready False');
});

test('no part of a secret value is shown, wherever the secret is in it', () => {
  const secret = { metadata: { name: 's' }, data: { password: 'aHVudGVyMg==' } };
  const decrypted = Buffer.from('hunter2');
  recordStoredForm(decrypted, { stored: Buffer.alloc(60), provider: 'aescbc', keyName: 'key1' });
  const cases = [
    [summarise(pem), 'private key, masked'],
    [summarise(`hunter2${' '.repeat(5_000)}${pem}`), 'private key, masked'],
    [summarise(gzipSync(pem)), 'private key, masked'],
    [summarise(`hunter2${' '.repeat(500_000)}${pem}`), 'text'],
    [summarise(encodeObject('v1', 'Secret', secret)), 'secret, masked'],
    [summarise(JSON.stringify({ apiVersion: 'v1', kind: 'Secret', ...secret })), 'secret, masked'],
    [summarise('hunter2', '/registry/secrets/shop/s'), 'secret, masked'],
    [summarise('k8s:enc:aescbc:v1:key1:hunter2'), 'encrypted'],
    [summarise(decrypted), 'encrypted, masked'],
  ] as const;
  for (const [summary, text] of cases) {
    assert.equal(summary.text, text);
  }
});
