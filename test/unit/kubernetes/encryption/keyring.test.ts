import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { describeValue } from '../../../../source/kubernetes/codec/describe.js';
import { readEncryption } from '../../../../source/kubernetes/codec/envelope.js';
import { textAt } from '../../../../source/kubernetes/codec/tree.js';
import { eventually } from '../../../support/eventually.js';
import { tree } from '../../../support/hosts/searching.js';
import {
  encryptValue,
  type KmsPlugin,
  kmsAnnotation,
  kmsKeyId,
  sealCbc,
  sealGcm,
  startKmsPlugin,
  testKey,
} from '../../../support/kubernetes/encryption.js';
import { field } from '../../../support/kubernetes/wire-writer.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';
import { openGiven, outcomeOf, secretJson, secretKey } from './open.js';
import { realValues } from './real-values.js';

const ciphers = ['aescbc', 'aesgcm', 'secretbox'] as const;

async function startPlugin(t: TestContext, settings: Partial<KmsPlugin['kms']> = {}): Promise<KmsPlugin> {
  const plugin = await startKmsPlugin(join((await tree(t)).root, 'kms.sock'), settings);
  t.after(() => plugin.stop());
  return plugin;
}

async function openRealKeys(t: TestContext) {
  const plugins = [await startPlugin(t, { apiVersion: 'v1', name: 'old:vault' }), await startPlugin(t)];
  const keys = [testKey('aescbc', realValues[0].keyName), testKey('aesgcm'), testKey('secretbox')];
  return openGiven({ '*.*': [...keys, ...plugins] });
}

test('values of a real API server are decrypted, and name their key without a configuration', async (t) => {
  const keyring = await openRealKeys(t);
  for (const { key, value, provider, keyName, uid } of realValues) {
    const decryption = await keyring.decrypt(Buffer.from(key), value);
    assert.ok(decryption.kind === 'decrypted', provider);
    const object = describeValue(decryption.plaintext);
    assert.ok(object.kind === 'object');
    assert.deepEqual([textAt(object.tree.get('metadata'), 'uid'), object.problems], [uid, []]);
    for (const read of [decryption, readEncryption(value), readEncryption(value.subarray(0, 100))]) {
      assert.deepEqual([read?.provider, read?.keyName], [provider, keyName]);
    }
  }
});

test('damage never throws, and an authenticated cipher never yields other bytes', async (t) => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const keyring = await openRealKeys(t);
  for (const { key, value, provider } of realValues) {
    const sound = await keyring.decrypt(Buffer.from(key), value);
    for (let round = 0; round < 100; round += 1) {
      const damaged = Buffer.from(
        value.subarray(0, random.chance(30) ? random.below(value.length) : undefined),
      );
      damaged[random.below(damaged.length)] = random.below(256);
      const decryption = await keyring.decrypt(Buffer.from(key), damaged);
      if (decryption.kind === 'decrypted' && provider !== 'aescbc') {
        assert.deepEqual(decryption, sound, `TEST_SEED=${seed}`);
      }
    }
    assert.deepEqual(await keyring.decrypt(Buffer.from(key), value), sound, `TEST_SEED=${seed}`);
  }
});

test('secretbox opens and authenticates each of many values', async () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const key = testKey('secretbox');
  const keyring = await openGiven({ secrets: [key] });
  const prefixBytes = `k8s:enc:secretbox:v1:${key.name}:`.length;
  for (let round = 0; round < 200; round += 1) {
    const length = round % 20 === 0 ? 0 : random.below(2_000);
    const plaintext = Buffer.from(Array.from({ length }, () => random.below(256)));
    const value = encryptValue(key, `${secretKey}`, plaintext);
    const sound = await keyring.decrypt(secretKey, value);
    assert.deepEqual(sound.kind === 'decrypted' && sound.plaintext, plaintext, `TEST_SEED=${seed}`);
    const at = prefixBytes + random.below(value.length - prefixBytes);
    for (const damaged of [value.subarray(0, at), value.with(at, value.readUInt8(at) ^ 1)]) {
      assert.equal(outcomeOf(await keyring.decrypt(secretKey, damaged)), 'wrong-key', `TEST_SEED=${seed}`);
    }
  }
});

test('aescbc with another secret fails, also where the padding happens to be valid', async () => {
  const keyring = await openGiven({ secrets: [testKey('aescbc')] });
  const prefix = Buffer.from('k8s:enc:aescbc:v1:key1:');
  for (let number = 0; number < 2_000; number += 1) {
    const value = Buffer.concat([prefix, createHash('sha384').update(`${number}`).digest()]);
    assert.equal(outcomeOf(await keyring.decrypt(secretKey, value)), 'wrong-key');
  }
});

test('each key whose prefix fits is tried, and a failure names the whole key', async () => {
  for (const cipher of ciphers) {
    const [old, current] = [testKey(cipher, 'a', 'old'), testKey(cipher, 'a', 'new')];
    const keyring = await openGiven({ secrets: [current, old, testKey(cipher, 'a:b')] });
    const rotated = 'a:key-2025-03-09';
    for (const [key, outcome] of [
      [old, 'decrypted'],
      [testKey(cipher, 'a:b'), 'decrypted'],
      [testKey(cipher, 'a:b', 'other'), 'wrong-key'],
      [testKey(cipher, rotated), 'no-such-key'],
    ] as const) {
      const decryption = await keyring.decrypt(secretKey, encryptValue(key, `${secretKey}`, secretJson));
      assert.deepEqual(
        [outcomeOf(decryption), 'keyName' in decryption && decryption.keyName],
        [outcome, key.name],
      );
    }
  }
});

test('an API server reads only with the keys of the resource, and plain values only with identity', async () => {
  const [own, other] = [testKey('aescbc', 'own'), testKey('aescbc', 'other')];
  const keyring = await openGiven({ secrets: [own], '*.acme.io': [other, 'identity'] });
  const wouldRead = async (key: string, value: Buffer) =>
    keyring.wouldRead(Buffer.from(key), await keyring.decrypt(Buffer.from(key), value));
  const values = [encryptValue(own, '', secretJson), encryptValue(other, '', secretJson), secretJson];
  for (const [key, expected] of [
    ['/registry/secrets/shop/db', [true, false, false]],
    ['/own/prefix/secrets/shop/db', [true, false, false]],
    ['/registry/acme.io/widgets/shop/one', [false, true, true]],
    ['/registry/pods/shop/web', [false, false, true]],
    ['/app/settings', [undefined, undefined, undefined]],
  ] as const) {
    assert.deepEqual(await Promise.all(values.map((value) => wouldRead(key, value))), expected, key);
  }
});

/** A value of KMS v1 with a data key of its own, as Kubernetes wrote it up to 1.24. */
function encryptV1({ secret }: KmsPlugin): Buffer {
  const wrapped = sealGcm(secret, secret);
  const head = Buffer.concat([Buffer.from('k8s:enc:kms:v1:vault:'), Buffer.of(0, wrapped.length), wrapped]);
  return Buffer.concat([head, sealCbc(secret, secretJson)]);
}

test('values of KMS v2 that share a data key cost one call, unless it fails', async (t) => {
  const plugin = await startPlugin(t);
  const keyring = await openGiven({ secrets: [plugin] });
  const source = [field(2, kmsKeyId), field(3, sealGcm(plugin.secret, plugin.secret)), kmsAnnotation];
  const decryptMany = () =>
    Promise.all(
      Array.from({ length: 50 }, (_, padding) => {
        const data = field(1, sealGcm(plugin.secret, Buffer.alloc(padding * 7), `${secretKey}`));
        return keyring.decrypt(
          secretKey,
          Buffer.concat([Buffer.from('k8s:enc:kms:v2:vault:'), data, ...source]),
        );
      }),
    );
  plugin.behavior = 'fails';
  const [failed] = await decryptMany();
  assert.ok(failed?.kind === 'failed');
  assert.match(failed.explanation, /^the KMS plugin at \/.+\/kms\.sock failed: the vault is sealed$/u);
  assert.equal(keyring.wouldRead(secretKey, failed), undefined);
  plugin.behavior = 'works';
  assert.deepEqual(
    new Set([...(await decryptMany()), ...(await decryptMany())].map(outcomeOf)),
    new Set(['decrypted']),
  );
  assert.equal(plugin.decryptCalls, 2);
});

test('a plugin whose socket refuses this user is marked as forbidden', async (t) => {
  const socket = join((await tree(t)).root, 'kms.sock');
  const plugin = await startKmsPlugin(socket, { apiVersion: 'v1' });
  t.after(() => plugin.stop());
  // This loads the modules, which another user may be unable to read.
  await (await openGiven({ secrets: [plugin] })).decrypt(secretKey, encryptV1(plugin));
  await chmod(socket, 0);
  const keyring = await openGiven({ secrets: [plugin] });
  // Root may use every socket.
  const user = process.geteuid?.() ?? 0;
  process.seteuid?.(user === 0 ? 65_534 : user);
  const failed = await Promise.resolve(keyring.decrypt(secretKey, encryptV1(plugin))).finally(() =>
    process.seteuid?.(user),
  );
  assert.ok(failed.kind === 'failed');
  assert.deepEqual([failed.reason, failed.isForbidden], ['plugin-failed', true]);
});

test('a plugin that hangs costs one timeout, and is asked again later', async (t) => {
  const plugin = await startPlugin(t, { apiVersion: 'v1', timeout: '100ms' });
  let nowMs = 0;
  const keyring = await openGiven({ secrets: [plugin] }, { nowMs: () => nowMs });
  plugin.behavior = 'hangs';
  const values = Array.from({ length: 500 }, () => encryptV1(plugin));
  const decryptions = await Promise.all(values.map((value) => keyring.decrypt(secretKey, value)));
  assert.deepEqual(new Set(decryptions.map(outcomeOf)), new Set(['plugin-failed']));
  assert.ok(plugin.decryptCalls <= 8, `${plugin.decryptCalls} calls`);
  plugin.behavior = 'works';
  await eventually('the plugin is used again', async () => {
    nowMs += 1_001;
    return (await keyring.decrypt(secretKey, encryptV1(plugin))).kind === 'decrypted';
  });
});

test('a plugin that does not run is named with its socket', async (t) => {
  const plugin = await startPlugin(t, { apiVersion: 'v1' });
  plugin.stop();
  const decryption = await (await openGiven({ secrets: [plugin] })).decrypt(secretKey, encryptV1(plugin));
  assert.match(decryption.kind === 'failed' ? decryption.explanation : '', /kms\.sock does not listen/u);
});
