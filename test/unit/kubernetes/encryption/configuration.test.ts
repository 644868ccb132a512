import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  ConfigurationError,
  parseConfiguration,
} from '../../../../source/kubernetes/encryption/configuration.js';
import { readGivenKeys } from '../../../../source/kubernetes/encryption/given-keys.js';
import { tree } from '../../../support/hosts/searching.js';
import { formatConfiguration, testKey } from '../../../support/kubernetes/encryption.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';

const key = testKey('aescbc');
const secret = key.secret.toString('base64');
const yaml = `apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [secrets, '*.apps']
    providers:
      - kms: {name: vault, endpoint: 'unix:///@vault', timeout: 1m1.5s}
      - aescbc:
          keys:
            - name: 1
              secret: ${secret}
      - identity: {}
`;

test('a file is read as people have it', async (t) => {
  const { root } = await tree(t, {
    '/windows': `\ufeff${yaml.replaceAll('\n', '\r\n')}`,
    '/old': `---\n${yaml.replace(/^.*\n.*/u, 'kind: EncryptionConfig\napiVersion: v1')}`,
    '/block': yaml.replace(secret, `|\n                ${secret}`),
  });
  for (const name of ['windows', 'old', 'block']) {
    const { text } = await readGivenKeys('given', join(root, name));
    const kms = { provider: 'kms v1', name: 'vault', socket: '@vault', timeoutMs: 61_500 };
    const keys = [kms, { ...key, name: '1' }, { provider: 'identity', name: '' }];
    assert.deepEqual(parseConfiguration(text), [{ resources: ['secrets', '*.apps'], keys }], name);
  }
});

test('what an API server refuses is refused, with its place', () => {
  for (const [text, message] of [
    [yaml.replace('EncryptionConfiguration', 'Secret'), /kind/u],
    [
      yaml.replace(secret, secret.slice(0, -1)),
      /^resources\[0\]\.providers\[1\]\.aescbc\.keys\[0\]\.secret is not base64/u,
    ],
    [yaml.replace(secret, secret.slice(0, 20)), /has 15 bytes/u],
    [yaml.replace('identity: {}', 'identity:'), /providers\[2\] must be exactly one/u],
    [yaml.replace('unix:///@', 'tcp://'), /endpoint/u],
    [yaml.replace('1m1.5s', '3'), /timeout/u],
    [yaml.replace('*.apps', '*.'), /resources\[0\] is already covered/u],
    [yaml.replace('*.apps', 'events.events.k8s.io'), /not a resource/u],
    [formatConfiguration({ '*.*': [key], secrets: [key] }), /^resources\[1\].* covered/u],
  ] as const) {
    assert.throws(() => parseConfiguration(text), { name: 'ConfigurationError', message });
  }
});

test('no error of a broken file has a part of the secret', () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const pieces = Array.from({ length: secret.length - 6 }, (_, at) => secret.slice(at, at + 6));
  for (let round = 0; round < 400; round += 1) {
    const text = random.pick([yaml, formatConfiguration({ secrets: [key] })]);
    const at = random.chance(50) ? text.indexOf(secret) - random.below(12) : random.below(text.length);
    try {
      parseConfiguration(
        text.slice(0, at) + random.pick([...'*&!|>%@`"\'[{:,\\\n\t\0']) + text.slice(at + random.below(3)),
      );
    } catch (error) {
      assert.ok(error instanceof ConfigurationError, `TEST_SEED=${seed}`);
      assert.ok(!pieces.some((piece) => error.message.includes(piece)), `TEST_SEED=${seed}`);
    }
  }
});

test('a given file that is wrong is an error that names it and the flag', async (t) => {
  const { root } = await tree(t, { '/empty': '', '/large': '#'.repeat(300_000), '/keys': yaml });
  for (const [kind, name, message] of [
    ['given', 'absent', /absent \(--encryption-provider-config\) does not exist/u],
    ['given', '', /is a directory/u],
    ['given', 'empty', /its kind is not EncryptionConfiguration/u],
    ['given', 'large', /larger than 256 KiB/u],
    ['token', 'keys', /keys \(--token-file\) is not one line/u],
  ] as const) {
    await assert.rejects(readGivenKeys(kind, join(root, name)), { message });
  }
});
