import assert from 'node:assert/strict';
import { createHmac, createSecretKey, randomBytes } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { test } from 'node:test';
import { GcmThread } from '../../../../source/kubernetes/encryption/gcm/thread.js';
import { eventually } from '../../../support/eventually.js';
import { sealGcm } from '../../../support/kubernetes/encryption.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';

test('each of many values gets its own plaintext, and a damaged one none, on either thread', async () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const secrets = [false, false, true, true].map((isSeed) => ({
    key: createSecretKey(randomBytes(32)),
    isSeed,
  }));
  const values = Array.from({ length: 700 }, (_, number) => {
    const secret = random.pick(secrets);
    const [key, plaintext] = [`/registry/secrets/shop/${number}`, randomBytes(random.below(300))];
    const info = randomBytes(secret.isSeed ? 32 : 0);
    const derived = createHmac('sha256', secret.key).update(info).update(Buffer.of(1)).digest();
    const data = Buffer.concat([
      info,
      sealGcm(secret.isSeed ? derived : secret.key.export(), plaintext, key),
    ]);
    const at = random.below(data.length);
    const damaged = random.chance(50) ? data.subarray(0, at) : data.with(at, data.readUInt8(at) ^ 1);
    return random.chance(10) ? { secret, key, data: damaged } : { secret, key, data, plaintext };
  });
  const thread = new GcmThread();
  await eventually('the thread takes values', async () => {
    const results = values.map(({ secret, data, key }) => thread.decrypt(secret, data, Buffer.from(key)));
    assert.deepEqual(
      await Promise.all(results),
      values.map(({ plaintext }) => plaintext),
      `TEST_SEED=${seed}`,
    );
    return results.some((result) => result instanceof Promise) || availableParallelism() === 1;
  });
});
