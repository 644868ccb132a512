import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { ByteString } from '../../base/bytes/byte-string.js';
import {
  buildDocument,
  detectNature,
  isLarge,
  listFormats,
  type TextDocument,
  type ValueDocument,
  type ValueFormat,
  type ValueNature,
} from './document.js';

/** `lease` is 0 if the key has none. */
export type StoredValue = Readonly<Omit<KeyValue, 'key'>>;

export interface PresentContent {
  readonly kind: 'present';
  readonly stored: StoredValue;
  readonly nature: ValueNature;
  readonly document: ValueDocument;
}

/** The nature of large values, by their bytes. It is detected outside the main thread. */
export type Natures = ReadonlyMap<Uint8Array, ValueNature>;

export const noNatures: Natures = new Map();

/** Two values of a key; undefined if the key did not exist. */
export interface ValuePair {
  readonly before: Uint8Array | undefined;
  readonly after: Uint8Array | undefined;
}

/** The difference between two large values, made outside the main thread. */
export interface Comparison extends ValuePair {
  /** Undefined if the values are too large to compare. */
  readonly document: TextDocument | undefined;
  readonly isSecret: boolean;
}

/** Results about large values, made outside the main thread. */
export interface Findings {
  readonly natures: Natures;
  readonly comparison: Comparison | undefined;
}

export type ValueContent =
  | { readonly kind: 'reading' }
  /** The value was read, and is being decoded. */
  | { readonly kind: 'preparing'; readonly stored: StoredValue }
  | { readonly kind: 'failed'; readonly reason: string }
  | PresentContent
  /** The key did not exist at this revision. */
  | { readonly kind: 'absent'; readonly revision: number }
  /** The key was deleted while it was shown. */
  | { readonly kind: 'deleted'; readonly revision: number; readonly atMs: number };

/** True if the value was read, even if it is still being decoded. */
export const isStored = (
  content: ValueContent,
): content is Extract<ValueContent, { readonly stored: StoredValue }> =>
  content.kind === 'present' || content.kind === 'preparing';

/**
 * Prepares a value for display, in the requested format or else in its best format. A large value has to wait
 * until its nature is known.
 */
export function prepareContent(
  key: ByteString,
  stored: StoredValue,
  format: ValueFormat | undefined,
  natures: Natures,
): PresentContent | Extract<ValueContent, { kind: 'preparing' }> {
  const known = natures.get(stored.value);
  if (known === undefined && isLarge(stored.value)) {
    return { kind: 'preparing', stored };
  }
  return buildContent(stored, known ?? detectNature(key, stored.value), format);
}

function buildContent(
  stored: StoredValue,
  nature: ValueNature,
  format: ValueFormat | undefined,
): PresentContent {
  const formats = listFormats(nature);
  const chosen = format !== undefined && formats.includes(format) ? format : formats[0];
  return { kind: 'present', stored, nature, document: buildDocument(nature, stored.value, chosen ?? 'hex') };
}
