import type { ByteString } from '../../base/bytes/byte-string.js';
import { CredentialMasker, dropCutCredential } from '../../base/credentials/masker.js';
import { classifyKey } from '../../base/credentials/names.js';
import { plainText } from '../../base/text/plain-text.js';
import { safeText } from '../../base/text/safe-text.js';
import { isCbor } from '../../kubernetes/codec/cbor.js';
import { isKubernetesProtobuf, readEncryption, readTypeMeta } from '../../kubernetes/codec/envelope.js';
import { estimateContentBytes, isGzip, recognizeValue } from '../../kubernetes/codec/formats/recognize.js';
import { isSecretValue } from '../../kubernetes/codec/secret-value.js';
import { storedType } from '../../kubernetes/codec/stored-type.js';
import { headBytes, type LoggedChange } from './log-entry.js';

/** Shows the beginning of a value whose change cannot be described. */

const maskedText = '•••••• masked';

/** Returns what may be shown of a text. `isCut` is true if the text is only the beginning of its value. */
type Censor = (text: string, isCut: boolean) => string;

/** Drops a character that the end of `head` cuts in two. */
function wholeCharacters(head: Uint8Array): Uint8Array {
  for (let cut = 1; cut <= Math.min(3, head.length); cut += 1) {
    const byte = head[head.length - cut] ?? 0;
    if (byte < 0x80) {
      return head;
    }
    if (byte >= 0xc0) {
      return head.subarray(0, head.length - cut);
    }
  }
  return head;
}

/**
 * Describes the beginning of a value in a few words: text as it is, on one line; for anything else its type.
 * @param whole the whole value if it is known, which other formats than plain text need
 */
export function previewText(
  key: ByteString,
  head: Uint8Array,
  size: number,
  whole?: Uint8Array,
  censor: Censor = (text) => text,
): string {
  if (isSecretValue(key, head)) {
    return maskedText;
  }
  if (size === 0) {
    return 'empty';
  }
  if (isKubernetesProtobuf(head)) {
    const type = readTypeMeta(head);
    return type === undefined ? 'Kubernetes protobuf' : safeText(`${type.kind} ${type.apiVersion}`);
  }
  if (isCbor(head)) {
    return 'Kubernetes CBOR';
  }
  const type = storedType(head)?.type;
  if (type !== undefined) {
    return safeText(`${type.kind} ${type.apiVersion}`);
  }
  const encryption = readEncryption(head);
  if (encryption !== undefined) {
    return safeText(`encrypted with ${encryption.provider} ${encryption.keyName}`);
  }
  const text = plainText(head.length < size ? wholeCharacters(head) : head);
  if (text === undefined) {
    return previewFormat(key, whole ?? head, whole !== undefined || head.length === size, censor);
  }
  return toOneLine(censor(text, head.length < size));
}

/** Describes the new value of a change without its credentials; empty for a deletion. */
export const previewChange = ({ key, head, size, after }: LoggedChange): string =>
  size === undefined
    ? ''
    : previewText(key, head, size, after, (text, isCut) =>
        new CredentialMasker().mask(isCut ? dropCutCredential(text) : text, classifyKey(key)),
      );

const toOneLine = (text: string): string => safeText(text.replaceAll(/\s+/g, ' ').trim());

/** A list draws many previews at once, so larger contents are not decoded. In bytes. */
const recognizedMax = 65_536;

function previewFormat(key: ByteString, value: Uint8Array, isWhole: boolean, censor: Censor): string {
  if (!isWhole || estimateContentBytes(value) > recognizedMax) {
    return isGzip(value) ? 'gzip' : 'binary';
  }
  const { format = 'binary', text } = recognizeValue(value) ?? {};
  if (text === undefined) {
    return format;
  }
  return isSecretValue(key, value)
    ? maskedText
    : `${format}: ${toOneLine(censor(text.slice(0, headBytes), text.length > headBytes))}`;
}
