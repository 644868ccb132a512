/** Words about the encryption of values that the decrypting client has delivered. */

import { findStoredForm } from './decryption-record.js';
import { readEncryption } from './envelope.js';
import { explainEncryption } from './explain-unreadable.js';

/** `aescbc key key1`. Undefined for a value that was not decrypted. */
function nameKey(value: Uint8Array): string | undefined {
  const form = findStoredForm(value);
  return form && `${form.provider} key ${form.keyName}`;
}

/** `stored encrypted with aescbc key key1`. Undefined for a value that was not decrypted. */
export function describeStorage(value: Uint8Array): string | undefined {
  const key = nameKey(value);
  return key && `stored encrypted with ${key}`;
}

/** Says how the same content is now stored in another way. Undefined if both values have the same key, or none. */
export function describeReencryption(before: Uint8Array, after: Uint8Array): string | undefined {
  const [old, now] = [nameKey(before), nameKey(after)];
  if (old === now) {
    return undefined;
  }
  if (now === undefined) {
    return `same content, no longer encrypted with ${old}`;
  }
  return old === undefined
    ? `same content, now encrypted with ${now}`
    : `same content, re-encrypted: ${old} → ${now}`;
}

/** Says why a value is still encrypted. Undefined unless its decryption has failed. */
export function explainFailedDecryption(value: Uint8Array): string | undefined {
  const encryption = readEncryption(value);
  return encryption?.failure === undefined ? undefined : explainEncryption(encryption);
}
