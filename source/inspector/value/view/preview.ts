// Next to Keys, and after a change of the tab, Value shows a key that the user has not opened. It masks the credentials.

import { type ByteString, fromBytes } from '../../../base/bytes/byte-string.js';
import { CredentialMasker, dropCutCredential } from '../../../base/credentials/masker.js';
import { classifyKey } from '../../../base/credentials/names.js';
import type { PresentContent } from '../../../keyspace/values/content.js';
import { textDocument, type ValueDocument } from '../../../keyspace/values/document.js';
import { maskValue } from '../../../keyspace/watch/mask-value.js';
import { storedType } from '../../../kubernetes/codec/stored-type.js';
import { isListing, isMasked, shownContent, type ValueState } from '../state.js';
import type { ViewportPosition } from '../viewport.js';

/** A value is searched up to the last visible row, and at least this many characters further. */
const stepLength = 8_192;
/** The longest line of hex or base64, in bytes. */
const lineBytesMax = 57;

/** Stands for bytes and diffs, in which a credential has lost its name. */
const maskedWhole = textDocument('Holds a credential. Open it to see it.', 'text');

function maskBeginning(
  key: ByteString,
  { document, nature, stored }: PresentContent,
  length: number,
): ValueDocument | undefined {
  const masker = new CredentialMasker();
  const kind =
    nature.kube === undefined && storedType(stored.value) === undefined ? classifyKey(key) : undefined;
  if (document.kind === 'text' && document.format !== 'diff') {
    const { text, format } = document;
    const masked = masker.mask(text.slice(0, length), kind);
    return masker.hasMasked
      ? textDocument(text.length > length ? dropCutCredential(masked) : masked, format)
      : undefined;
  }
  if (nature.kube !== undefined) {
    maskValue(key, nature.kube, masker);
  }
  masker.mask(nature.text?.slice(0, length) ?? fromBytes(stored.value.subarray(0, length)), kind);
  return masker.hasMasked ? maskedWhole : undefined;
}

const previews = new WeakMap<
  PresentContent,
  { readonly length: number; readonly masked: ValueDocument | undefined }
>();

/** Returns the document with its credentials masked. Undefined if it is open, or has none up to the row `last`. */
export function maskPreview(state: ValueState, last: ViewportPosition): ValueDocument | undefined {
  const content = shownContent(state);
  if (!state.isPreview || state.view.isUnmasked || content.kind !== 'present' || isMasked(state)) {
    return undefined;
  }
  const { document } = content;
  const end =
    document.kind === 'text' ? (document.starts[last.line] ?? 0) + last.offset : last.line * lineBytesMax;
  const known = previews.get(content);
  if (known !== undefined && known.length >= end + stepLength) {
    return known.masked;
  }
  const length = 2 * end + stepLength;
  const masked = maskBeginning(state.key ?? '', content, length);
  previews.set(content, { length, masked });
  return masked;
}

export const hidesCredential = (state: ValueState): boolean =>
  !isListing(state) && maskPreview(state, state.view.cursor) !== undefined;
