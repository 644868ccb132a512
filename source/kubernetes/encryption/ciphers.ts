import { createDecipheriv, createHmac, createSecretKey, type KeyObject } from 'node:crypto';
import { xsalsa20poly1305 } from '@noble/ciphers/salsa.js';
import { bufferOf } from '../../base/bytes/buffer-of.js';
import { isCbor } from '../codec/cbor.js';
import { isKubernetesProtobuf } from '../codec/envelope.js';
import type { LocalKey } from './configuration.js';
import type { PluginFailure } from './keyring.js';

/** Decrypts the bytes after a value's prefix. Undefined for another key, and for damage that the cipher detects. */
type Decipher = (data: Uint8Array) => Uint8Array | undefined;

/** The plaintext, undefined for a wrong key, or the failure of a KMS plugin. */
export type Attempt = Uint8Array | undefined | PluginFailure;
export type KeyDecipher = (data: Uint8Array, etcdKey: Uint8Array) => Attempt | Promise<Attempt>;

export const aesKeyLengths: readonly number[] = [16, 24, 32];

export function createDecipher({ provider, secret }: Omit<LocalKey, 'name'>): KeyDecipher {
  if (provider === 'aescbc') {
    return createCbcDecipher(secret);
  }
  if (provider === 'secretbox') {
    return (data) => openSecretbox(secret, data);
  }
  const key = createSecretKey(secret);
  return (data, etcdKey) => decryptGcm(key, data, etcdKey);
}

const secretboxNonceBytes = 24;

/** Decrypts nonce, tag and ciphertext. Node has no secretbox. */
function openSecretbox(key: Uint8Array, data: Uint8Array): Uint8Array | undefined {
  try {
    const box = xsalsa20poly1305(key, data.subarray(0, secretboxNonceBytes));
    return bufferOf(box.decrypt(data.subarray(secretboxNonceBytes)));
  } catch {
    return undefined;
  }
}

const gcmNonceBytes = 12;
const gcmTagBytes = 16;

/** Decrypts nonce, ciphertext and tag. Returns undefined if the tag is wrong. */
export function decryptGcm(key: KeyObject, data: Uint8Array, aad: Uint8Array): Buffer | undefined {
  if (data.length < gcmNonceBytes + gcmTagBytes) {
    return undefined;
  }
  const bytes = key.symmetricKeySize;
  const cipher = bytes === 32 ? 'aes-256-gcm' : bytes === 24 ? 'aes-192-gcm' : 'aes-128-gcm';
  const decipher = createDecipheriv(cipher, key, data.subarray(0, gcmNonceBytes));
  decipher.setAAD(aad).setAuthTag(data.subarray(-gcmTagBytes));
  const plaintext = decipher.update(data.subarray(gcmNonceBytes, -gcmTagBytes));
  try {
    decipher.final();
    return plaintext;
  } catch {
    return undefined;
  }
}

const infoBytes = 32;

/**
 * KMS v2 derives the key of each value from a seed and the `info` at the start of the value. The derivation is one
 * block of HKDF-Expand. Node's `hkdf` cannot be used, because it also extracts.
 */
export function createSeedDecipher(seed: KeyObject): KeyDecipher {
  return (data, etcdKey) => {
    const key = createHmac('sha256', seed).update(data.subarray(0, infoBytes)).update(Buffer.of(1)).digest();
    return decryptGcm(createSecretKey(key), data.subarray(infoBytes), etcdKey);
  };
}

const blockBytes = 16;

/**
 * One stream serves all values, because setting up a stream costs more than decrypting a value. In CBC a
 * block depends only on the block before it, so a value's IV restarts the chain, and yields one block to
 * drop.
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
