import assert from 'node:assert/strict';
import { test } from 'node:test';
import { maskQuote } from '../../../source/base/credentials/mask-text.js';
import { CredentialMasker, dropCutCredential } from '../../../source/base/credentials/masker.js';
import { classifyKey } from '../../../source/base/credentials/names.js';
import { credentialNames, formats, plantCredential, plantedPart } from '../../support/planted-credentials.js';
import { seededRandom, testSeed } from '../../support/seeded-random.js';

const mask = (text: string, key = ''): string => new CredentialMasker().mask(text, classifyKey(key));

for (const [format, write] of Object.entries(formats)) {
  test(`${format}: only the credential is masked, wherever the text is cut`, () => {
    const random = seededRandom(testSeed());
    for (let round = 0; round < 20; round += 1) {
      const text = write('db1', random.pick(credentialNames), plantCredential(random));
      assert.doesNotMatch(mask(text), plantedPart);
      assert.match(mask(text), /db1/u);
      assert.equal(mask(text).split('\n').length, text.split('\n').length);
      for (let length = 0; length < text.length; length += 1) {
        assert.doesNotMatch(mask(dropCutCredential(text.slice(0, length))), plantedPart);
      }
    }
  });
}

test('a key or a form names a credential', () => {
  for (const key of [
    '/db/password',
    '/api/key',
    '/passwords/alice',
    'db.pass',
    '/a/DB_PASSWORD_REPLICA',
    '/a/token_v2',
    'traefik/http/middlewares/d/digestAuth/users/0',
    'traefik/http/middlewares/b/basicauth/users/12',
  ]) {
    assert.equal(mask('QZJ', key), '••••', key);
  }
  for (const text of [
    `LTAI${'Q'.repeat(20)}`,
    `glagent-${'Q'.repeat(50)}`,
    `ghp_${'Q'.repeat(36)}`,
    'eyJQQQQQQQQ.eyJZZZZ.JJJJ',
    'redis://:QZJ@a',
    'curl -u app:QZJ a',
    'requirepass QZJ',
    '{"plugins":{"csrf":{"key":"QZJ"}}}',
    '{"u":"a:\\/\\/b:QZJ@c"}',
    'tokens:\n  ci: QZJ',
  ]) {
    assert.doesNotMatch(mask(text), plantedPart);
  }
});

test('harmless values with similar names stay', () => {
  for (const name of [
    'password_min_length',
    'passwordFile',
    'token_ttl',
    'max_tokens',
    'secretName',
    'bypass',
    'author',
    'public_key',
    'key',
    'tokenizer',
    'password/min',
    'users/0',
    'password-reset/host',
  ]) {
    assert.equal(mask('abc', `/app/${name}`), 'abc', name);
    assert.equal(mask(`${name}: abc`), `${name}: abc`);
  }
  for (const text of [
    'use_token: true',
    'auth: ldap',
    '--kubelet-client-key=/etc/kubernetes/pki/client.key',
    'http://auth:8080/a@b',
    'acme/auth:1.2',
    'acme/vault-token:1.2',
    'web:1.2@sha256:0123',
    'secret:\n  secretName: a',
    'secret "db" not found',
    'Basic settings',
  ]) {
    assert.equal(mask(text), text);
  }
});

test('hostile text takes linear time', () => {
  const pieces = [
    'a',
    ' ',
    '\n',
    '"',
    '\\"',
    '://a:',
    'a:',
    'eyJ',
    'eyJ-',
    'pwd=',
    'pwd ',
    'pwd:\n',
    'pwd:[',
    'pwd:{"',
    '<pwd ',
    '--pwd ',
    'value="',
    'mysql',
    'Bearer ',
    '@',
    '://',
    '://a?',
    '://a?pwd=&',
    'a pwd: ',
    'K10',
    'UFJJ',
    '-----BEGIN PRIVATE KEY',
    ' for ',
  ];
  for (const piece of pieces) {
    for (const lead of ['@key ', '@ pwd=', 'a_pwd', 'invalid value "']) {
      const started = process.cpuUsage();
      const text = `${lead}${piece.repeat(100_000 / piece.length)} .`;
      mask(dropCutCredential(text));
      maskQuote(text);
      // A quadratic pattern needs 5 billion steps.
      assert.ok(process.cpuUsage(started).user < 1_000_000, JSON.stringify(lead + piece));
    }
  }
});
