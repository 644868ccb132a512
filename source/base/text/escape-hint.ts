import { fromBytes, toBytes } from '../bytes/byte-string.js';
import { parseKeyText } from './parse-key-text.js';

/** Continues a message about a key that was not found. Empty unless the key was typed with the escapes of a listing. */
export function suggestHex(key: Uint8Array): string {
  const meant = key.includes(0x5c) ? parseKeyText(Buffer.from(key).toString()) : undefined;
  return meant === undefined || meant === fromBytes(key)
    ? ''
    : `; escapes are taken literally, so for the key that is listed like this, use --hex ${Buffer.from(toBytes(meant)).toString('hex')}`;
}
