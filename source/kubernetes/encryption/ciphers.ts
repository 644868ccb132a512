import { createDecipheriv, createSecretKey } from 'node:crypto';
import { isCbor } from '../codec/cbor.js';
import { isKubernetesProtobuf } from '../codec/envelope.js';
import type { LocalKey } from './configuration.js';
import { decryptGcm, type GcmSecret } from './gcm/decrypt.js';
import type { GcmThread } from './gcm/thread.js';
import { createSecretboxDecipher } from './secretbox.js';

/** Decrypts the bytes after a value's prefix. Undefined for another key, and for damage that the cipher detects. */
type Decipher = (data: Uint8Array) => Uint8Array | undefined;

/** Plaintext; undefined for a wrong key; a text if a plugin failed. */
export type Attempt = Uint8Array | undefined | string;
export type KeyDecipher = (
  data: Uint8Array,
  etcdKey: Uint8Array,
  thread?: GcmThread,
) => Attempt | Promise<Attempt>;

export const aesKeyLengths: readonly number[] = [16, 24, 32];

export function createDecipher({ provider, secret }: Omit<LocalKey, 'name'>): KeyDecipher {
  if (provider === 'aescbc') {
    return createCbcDecipher(secret);
  }
  if (provider === 'secretbox') {
    return createSecretboxDecipher(secret);
  }
  return createGcmDecipher({ key: createSecretKey(secret), isSeed: false });
}

export function createGcmDecipher(secret: GcmSecret): KeyDecipher {
  return (data, etcdKey, thread) =>
    thread === undefined ? decryptGcm(secret, data, etcdKey) : thread.decrypt(secret, data, etcdKey);
}

const blockBytes = 16;

/**
 * One stream serves all values, because setting one up costs more than a value. In CBC a block depends only on the block
 * before it, so a value's IV restarts the chain, and yields one block to drop.
 */
export function createCbcDecipher(secret: Uint8Array): Decipher {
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
