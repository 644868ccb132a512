import { hasPrivateKey, privateKeyMarks } from '../../base/credentials/private-key.js';
import { isCbor } from './cbor.js';
import { describeValue } from './describe.js';
import { isKubernetesProtobuf } from './envelope.js';
import { recognizeValue } from './formats/recognize.js';
import { hasSecret, isSecretKind, secretKindInJson } from './mask.js';
import { isSecretKey } from './registry-key.js';
import { storedType } from './stored-type.js';

/** Decides which values are hidden until the operator asks for them. */

/** Larger JSON is not parsed, because a key press would wait for it. In bytes. */
const describedMax = 200_000;

const kindMarks = ['"Secret', '"OAuth'];
const kindWords = kindMarks.map((text) => Buffer.from(text));

/** Every secret value contains one of these texts, unless it is a Kubernetes object or `mayBeWrapped`. */
export const secretMarks = [...kindMarks, ...privateKeyMarks];

/** True when a value is a Secret, or is JSON that has one in it. */
function holdsSecret(value: Uint8Array): boolean {
  const type = storedType(value)?.type;
  if (type !== undefined && isSecretKind(type.kind)) {
    return true;
  }
  // An API server writes the kind into the first field. Other programs may not.
  if (isKubernetesProtobuf(value)) {
    return type === undefined && isSecretObject(value);
  }
  if (isCbor(value)) {
    return isSecretObject(value);
  }
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  const mayBe =
    kindWords.some((word) => bytes.includes(word)) && secretKindInJson.test(bytes.toString('latin1'));
  return mayBe && isSecretObject(value);
}

/** True for Secrets, and for values that cannot be read or are too large to be read at once. */
function isSecretObject(value: Uint8Array): boolean {
  if (value.length > describedMax) {
    return true;
  }
  const described = describeValue(value);
  if (described.kind === 'object' || described.kind === 'json') {
    return hasSecret(described.tree);
  }
  return described.kind !== 'malformed';
}

const isAscii = (byte = 0x20): boolean => byte > 0 && byte < 0x80;

/** Compression and UTF-16 hide a secret from a search in the bytes. Neither begins with two ASCII characters. */
export const mayBeWrapped = (value: Uint8Array): boolean => !isAscii(value[0]) || !isAscii(value[1]);

const unwrapText = (value: Uint8Array): string | undefined =>
  mayBeWrapped(value) ? recognizeValue(value)?.text : undefined;

/** True when a value has a PEM private key anywhere in it. */
export function holdsPrivateKey(value: Uint8Array | undefined): boolean {
  return value !== undefined && (hasPrivateKey(value) || hasPrivateKey(unwrapText(value) ?? ''));
}

/** True for Secrets, and for everything that is kept where Secrets are. */
export function isKubernetesSecret(key: string, value: Uint8Array | undefined): boolean {
  return isSecretKey(key) || (value !== undefined && holdsSecret(value));
}

/**
 * True for values that are shown only on request: values for which `isKubernetesSecret` is true, even if they
 * are compressed, and private keys. `value` may be the beginning of a larger value, and is undefined when
 * there is none.
 */
export function isSecretValue(key: string, value: Uint8Array | undefined): boolean {
  if (isKubernetesSecret(key, value) || (value !== undefined && hasPrivateKey(value))) {
    return true;
  }
  const text = value && unwrapText(value);
  return text !== undefined && (hasPrivateKey(text) || holdsSecret(Buffer.from(text)));
}
