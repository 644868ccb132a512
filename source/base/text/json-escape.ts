import { forbidden } from './safe-text.js';

const everyForbidden = new RegExp(forbidden, 'gu');
/** JSON has no raw control character below the space but its layout. A search by Unicode properties is slow, so it skips ASCII. */
const unusual = /[^\x00-\x7e]+/g;

/** Makes JSON text safe to print on a terminal. It still parses to the same value. */
export function safeJson(json: string): string {
  // Counting bytes is several times faster than a pattern.
  const isPlainAscii = Buffer.byteLength(json) === json.length && !json.includes('\x7f');
  return isPlainAscii ? json : json.replace(unusual, (run) => run.replace(everyForbidden, escapeCodeUnits));
}

/** Writes each UTF-16 code unit as `\uXXXX`: JSON needs two escapes for a character outside the basic plane. */
export function escapeCodeUnits(text: string): string {
  let escapes = '';
  for (let at = 0; at < text.length; at += 1) {
    escapes += `\\u${text.charCodeAt(at).toString(16).padStart(4, '0')}`;
  }
  return escapes;
}
