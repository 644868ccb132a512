import { hexLease } from './quantities.js';
import { marksMax, unseen } from './safe-text.js';

/** A value that `-w json` prints. Ids must be hexadecimal text, because JSON has no bigint. */
export type Json =
  string | number | boolean | null | readonly Json[] | { readonly [name: string]: Json | undefined };

/**
 * Characters that are valid in JSON, but control a terminal or are invisible on it. Newlines are not among
 * them: JSON text has them only in its layout.
 */
const obeyed = new RegExp(`(?!\\n)(?:${unseen.source})|[\\p{Mn}\\p{Mc}]{${marksMax + 1},}`, 'gu');
const harmless = /^[\x20-\x7e\n]*$/u;

/** One JSON text, safe to print on a terminal; `indent` 0 gives one line. */
export function jsonText(value: Json, indent = 2): string {
  const text = JSON.stringify(value, undefined, indent);
  return harmless.test(text) ? text : text.replace(obeyed, escapeCodeUnits);
}

/** Escapes each UTF-16 code unit: JSON needs two escapes for a character outside the basic plane. */
function escapeCodeUnits(text: string): string {
  let escapes = '';
  for (let at = 0; at < text.length; at += 1) {
    escapes += `\\u${text.charCodeAt(at).toString(16).padStart(4, '0')}`;
  }
  return escapes;
}

const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** `{name: text}` for valid UTF-8, else `{nameBase64: base64}`. */
export function bytesField(name: string, bytes: Uint8Array): { readonly [field: string]: string } {
  try {
    return { [name]: strictUtf8.decode(bytes) };
  } catch {
    return { [`${name}Base64`]: Buffer.from(bytes).toString('base64') };
  }
}

/** The lease of a key, as etcdctl prints lease ids; absent when there is none. */
export function leaseField(lease: bigint): { readonly lease?: string } {
  return lease === 0n ? {} : { lease: hexLease(lease) };
}
