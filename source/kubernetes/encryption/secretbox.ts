/** Opens NaCl's secretbox, which Node does not have. */

import { createRequire } from 'node:module';
import { poly1305 } from '@noble/ciphers/_poly1305.js';
import { xsalsa20 } from '@noble/ciphers/salsa.js';
import { equalBytes } from '@noble/ciphers/utils.js';

/** Set by the build, whose `native:` modules `source/parts.ts` loads. */
declare const __ETCDSCOPE_HAS_PARTS__: true | undefined;

interface Sodium {
  /** Ends the process if a length is wrong. */
  crypto_secretbox_open_easy(
    plaintext: Uint8Array,
    box: Uint8Array,
    nonce: Uint8Array,
    key: Uint8Array,
  ): boolean;
}

const keyBytes = 32;
const nonceBytes = 24;
const tagBytes = 16;

/** libsodium is several times faster, but loading it costs about as much as opening so many bytes without it. */
const bytesBeforeSodium = 100_000;

/** Undefined on other platforms, with an old C library, and where no folder may hold programs. */
function loadSodium(): Sodium | undefined {
  try {
    return typeof __ETCDSCOPE_HAS_PARTS__ === 'boolean'
      ? require('native:sodium')
      : createRequire(import.meta.url)('sodium-native');
  } catch {
    return undefined;
  }
}

/** The result decrypts nonce, tag and ciphertext. It returns undefined for another key, and for damage. */
export function createSecretboxDecipher(key: Uint8Array): (data: Uint8Array) => Uint8Array | undefined {
  let openedBytes = 0;
  let sodium: Sodium | undefined;
  return (data) => {
    if (key.length !== keyBytes || data.length < nonceBytes + tagBytes) {
      return undefined;
    }
    if (openedBytes < bytesBeforeSodium) {
      openedBytes += data.length;
      sodium = openedBytes < bytesBeforeSodium ? undefined : loadSodium();
    }
    const [nonce, box] = [data.subarray(0, nonceBytes), data.subarray(nonceBytes)];
    if (sodium === undefined) {
      return openInJavaScript(key, nonce, box);
    }
    const plaintext = Buffer.allocUnsafe(box.length - tagBytes);
    return sodium.crypto_secretbox_open_easy(plaintext, box, nonce, key) ? plaintext : undefined;
  };
}

const macKeyBytes = 32;

/**
 * The key stream's first bytes are the key of the tag, and the rest decrypts. The library's own composition starts the
 * stream twice, and takes twice the time.
 */
function openInJavaScript(key: Uint8Array, nonce: Uint8Array, box: Uint8Array): Uint8Array | undefined {
  const ciphertext = box.subarray(tagBytes);
  const stream = Buffer.allocUnsafe(macKeyBytes + ciphertext.length).fill(0, 0, macKeyBytes);
  stream.set(ciphertext, macKeyBytes);
  xsalsa20(key, nonce, stream, stream);
  const tag = poly1305(ciphertext, stream.subarray(0, macKeyBytes));
  return equalBytes(tag, box.subarray(0, tagBytes)) ? stream.subarray(macKeyBytes) : undefined;
}
