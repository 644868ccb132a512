import { bufferOf } from '../bytes/buffer-of.js';
import { safeJson } from './json-escape.js';
import { hexLease } from './quantities.js';

/** A value that `-w json` prints. Ids must be hexadecimal text, because JSON has no bigint. */
export type Json =
  string | number | boolean | null | readonly Json[] | { readonly [name: string]: Json | undefined };

/** Returns one JSON text. `indent` 0 gives one line. */
export function jsonText(value: Json, indent = 2): string {
  return safeJson(JSON.stringify(value, undefined, indent));
}

/** Returns the text of valid UTF-8, and undefined for other bytes. */
export function decodeUtf8(bytes: Uint8Array): string | undefined {
  const text = bufferOf(bytes).toString();
  // Each malformed sequence becomes U+FFFD.
  return !text.includes('\ufffd') || Buffer.from(text).equals(bytes) ? text : undefined;
}

/** `{name: text}` for valid UTF-8, else `{nameBase64: base64}`. */
export function bytesField(name: string, bytes: Uint8Array): { readonly [field: string]: string } {
  const text = decodeUtf8(bytes);
  return text === undefined ? { [`${name}Base64`]: bufferOf(bytes).toString('base64') } : { [name]: text };
}

/** The lease of a key, as etcdctl prints lease ids; absent when there is none. */
export function leaseField(lease: bigint): { readonly lease?: string } {
  return lease === 0n ? {} : { lease: hexLease(lease) };
}

/** The revisions and the version of a key. Fields that the write-ahead log does not show are 0, and are left out. */
export function versionFields(facts: {
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
}): { readonly [name: string]: number } {
  const { createRevision, modRevision, version } = facts;
  return {
    ...(createRevision === 0 ? {} : { createRevision }),
    ...(modRevision === 0 ? {} : { modRevision }),
    ...(version === 0 ? {} : { version }),
  };
}
