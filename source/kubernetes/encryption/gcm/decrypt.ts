import { createDecipheriv, type KeyObject } from 'node:crypto';
import { createExpander, infoBytes } from './seed.js';

/** An AES key, or the seed from which KMS v2 derives the key of each value. */
export interface GcmSecret {
  readonly key: KeyObject;
  readonly isSeed: boolean;
}

const nonceBytes = 12;
const tagBytes = 16;

const expanders = new WeakMap<KeyObject, ReturnType<typeof createExpander>>();

/** Decrypts nonce, ciphertext and tag. For a seed, the value's `info` comes first. Undefined if the tag is wrong. */
export function decryptGcm(
  { key, isSeed }: GcmSecret,
  data: Uint8Array,
  aad: Uint8Array,
): Buffer | undefined {
  const nonceStart = isSeed ? infoBytes : 0;
  const nonceEnd = nonceStart + nonceBytes;
  if (data.length < nonceEnd + tagBytes) {
    return undefined;
  }
  const bytes = isSeed ? 32 : key.symmetricKeySize;
  const cipher = bytes === 32 ? 'aes-256-gcm' : bytes === 24 ? 'aes-192-gcm' : 'aes-128-gcm';
  // Node takes a key as text several times faster than as a Buffer.
  const own = isSeed ? expandSeed(key, data.subarray(0, infoBytes)) : key;
  const decipher = createDecipheriv(cipher, own, data.subarray(nonceStart, nonceEnd), { encoding: 'latin1' });
  decipher.setAAD(aad).setAuthTag(data.subarray(-tagBytes));
  const plaintext = decipher.update(data.subarray(nonceEnd, -tagBytes));
  try {
    decipher.final();
    return plaintext;
  } catch {
    return undefined;
  }
}

function expandSeed(seed: KeyObject, info: Uint8Array): string {
  let expand = expanders.get(seed);
  if (expand === undefined) {
    expand = createExpander(seed.export());
    expanders.set(seed, expand);
  }
  return expand(info);
}
