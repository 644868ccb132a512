import { createDecipheriv, createSecretKey, type KeyObject } from 'node:crypto';
import { isCbor } from '../codec/cbor.js';
import { isKubernetesProtobuf } from '../codec/envelope.js';
import type { LocalKey } from './configuration.js';
import { createSecretboxDecipher } from './secretbox.js';

/** Decrypts the bytes after a value's prefix. Undefined for another key, and for damage that the cipher detects. */
type Decipher = (data: Uint8Array, etcdKey: Uint8Array) => Uint8Array | undefined;

/** Plaintext; undefined for a wrong key; a text if a plugin failed. */
export type Attempt = Uint8Array | undefined | string;
export type KeyDecipher = (data: Uint8Array, etcdKey: Uint8Array) => Attempt | Promise<Attempt>;

export const aesKeyLengths: readonly number[] = [16, 24, 32];

export function createDecipher({ provider, secret }: Omit<LocalKey, 'name'>): Decipher {
  if (provider === 'aescbc') {
    return createCbcDecipher(secret);
  }
  if (provider === 'secretbox') {
    return createSecretboxDecipher(secret);
  }
  const key = createSecretKey(secret);
  return (data, etcdKey) => decryptGcm(key, data, etcdKey);
}

const blockBytes = 16;

/**
 * One stream serves all values, because setting one up costs more than a value. In CBC a block depends only on the block
 * before it, so a value's IV restarts the chain, and yields one block to drop.
 */
function createCbcDecipher(secret: Uint8Array): Decipher {
  const stream = createDecipheriv(`aes-${secret.length * 8}-cbc`, secret, Buffer.alloc(blockBytes));
  stream.setAutoPadding(false);
  return (data) => {
    if (data.length < 2 * blockBytes || data.length % blockBytes !== 0) {
      return undefined;
    }
    const padded = stream.update(data);
    const count = padded[padded.length - 1] ?? 0;
    let isPadded = count >= 1 && count <= blockBytes;
    for (let back = 2; isPadded && back <= count; back += 1) {
      isPadded = padded[padded.length - back] === count;
    }
    const plaintext = padded.subarray(blockBytes, padded.length - count);
    return isPadded && beginsAsObject(plaintext) ? plaintext : undefined;
  };
}

/** CBC is not authenticated, and a wrong key gives a valid padding once in 256 times. */
const beginsAsObject = (bytes: Uint8Array): boolean =>
  isKubernetesProtobuf(bytes) || isCbor(bytes) || (bytes[0] === 0x7b && bytes[1] === 0x22);

const gcmNonceBytes = 12;
const tagBytes = 16;

/** Decrypts nonce, ciphertext and tag. The key has 16, 24 or 32 bytes; a text is Latin-1. A Buffer would be slow. */
export function decryptGcm(key: KeyObject | string, data: Uint8Array, aad: Uint8Array): Buffer | undefined {
  if (data.length < gcmNonceBytes + tagBytes) {
    return undefined;
  }
  const bytes = typeof key === 'string' ? key.length : key.symmetricKeySize;
  const cipher = bytes === 32 ? 'aes-256-gcm' : bytes === 24 ? 'aes-192-gcm' : 'aes-128-gcm';
  const decipher = createDecipheriv(cipher, key, data.subarray(0, gcmNonceBytes), { encoding: 'latin1' });
  decipher.setAAD(aad).setAuthTag(data.subarray(-tagBytes));
  const plaintext = decipher.update(data.subarray(gcmNonceBytes, -tagBytes));
  try {
    decipher.final();
    return plaintext;
  } catch {
    return undefined;
  }
}
