import { forbidden } from './safe-text.js';

/** Valid in JSON, but unsafe on a terminal. JSON text has newlines only in its layout, so they stay. */
const unsafe = new RegExp(`(?!\\n)(?:${forbidden.source})`, 'gu');
const plainAscii = /^[\x20-\x7e\n]*$/u;

/** Makes JSON text safe to print on a terminal. It still parses to the same value. */
export function safeJson(json: string): string {
  return plainAscii.test(json) ? json : json.replace(unsafe, escapeCodeUnits);
}

/** Writes each UTF-16 code unit as `\uXXXX`: JSON needs two escapes for a character outside the basic plane. */
export function escapeCodeUnits(text: string): string {
  let escapes = '';
  for (let at = 0; at < text.length; at += 1) {
    escapes += `\\u${text.charCodeAt(at).toString(16).padStart(4, '0')}`;
  }
  return escapes;
}
