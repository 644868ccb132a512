import type { ByteString } from '../../base/bytes/byte-string.js';
import { fromBytes } from '../../base/bytes/byte-string.js';
import { CredentialMasker } from '../../base/credentials/masker.js';
import { classifyKey } from '../../base/credentials/names.js';
import { plainText } from '../../base/text/plain-text.js';
import { describeValue } from '../../kubernetes/codec/describe.js';
import { recognizeValue } from '../../kubernetes/codec/formats/recognize.js';
import { compactJson } from '../../kubernetes/codec/print-json.js';
import { maskValue } from './mask-value.js';

type Value = Uint8Array | undefined;

/** Two values of a key, as a diff may show them to somebody who has not asked for credentials. */
export type MaskedPair =
  | { readonly kind: 'harmless' }
  /** The texts of both values, with masks. An object has become JSON. */
  | { readonly kind: 'masked'; readonly before: Value; readonly after: Value }
  /** There is a credential, and a value that is no text, which cannot be masked in part. */
  | { readonly kind: 'binary' };

function maskContent(key: ByteString, value: Uint8Array, masker: CredentialMasker): Value {
  const described = describeValue(value);
  const object = described.kind === 'object' ? maskValue(key, described, masker) : undefined;
  if (object?.kind === 'object') {
    return Buffer.from(compactJson(object.tree));
  }
  const text = recognizeValue(value)?.text ?? plainText(value);
  const masked = masker.mask(text ?? fromBytes(value), classifyKey(key));
  return text === undefined ? undefined : Buffer.from(masked);
}

/** Secrets and private keys are not its business: ask `isSecretValue` first. */
export function maskPair(key: ByteString, oldValue: Value, newValue: Value): MaskedPair {
  const oldMasker = new CredentialMasker();
  const before = oldValue && maskContent(key, oldValue, oldMasker);
  const newMasker = new CredentialMasker(oldMasker);
  const after = newValue && maskContent(key, newValue, newMasker);
  if (!oldMasker.hasMasked && !newMasker.hasMasked) {
    return { kind: 'harmless' };
  }
  const isBinary = (oldValue && !before) || (newValue && !after);
  return isBinary ? { kind: 'binary' } : { kind: 'masked', before, after };
}
