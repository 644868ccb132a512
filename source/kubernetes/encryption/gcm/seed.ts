import { createHash, hash } from 'node:crypto';

export const infoBytes = 32;
const blockBytes = 64;
const digestBytes = 32;

/**
 * Returns a function that derives the AES-256 key of a value from its `info`, as Latin-1 text. That is one block of
 * HKDF-Expand with SHA-256: the HMAC of `info` and the byte 1. Node's `hkdf` would also extract, and its `Hmac` objects
 * take several times as long as these two hashes.
 */
export function createExpander(seed: Buffer): (info: Uint8Array) => string {
  const key = seed.length > blockBytes ? createHash('sha256').update(seed).digest() : seed;
  const pad = (mask: number, more: number): Buffer =>
    Buffer.from(Array.from({ length: blockBytes + more }, (_, at) => (key[at] ?? 0) ^ mask));
  const [inner, outer] = [pad(0x36, infoBytes + 1), pad(0x5c, digestBytes)];
  inner[blockBytes + infoBytes] = 1;
  return (info) => {
    inner.set(info, blockBytes);
    outer.write(hash('sha256', inner, 'binary'), blockBytes, 'latin1');
    return hash('sha256', outer, 'binary');
  };
}
