import { beginsWith } from '../../base/bytes/begins-with.js';
import { bufferOf } from '../../base/bytes/buffer-of.js';
import { plainText } from '../../base/text/plain-text.js';
import { findFailure } from './decryption-record.js';
import { textOf } from './text.js';
import { FieldScanner, type Range, scanFields } from './wire.js';

/** The message around an object that is stored as protobuf, a runtime.Unknown. */
export interface Envelope {
  readonly apiVersion: string;
  readonly kind: string;
  /** The range of the object's own message. */
  readonly raw: Range;
  readonly contentEncoding: string;
  readonly contentType: string;
}

/** `k8s` and a zero byte, with which every protobuf value of an API server begins. */
const magic = [0x6b, 0x38, 0x73, 0x00];
const lineFeed = 0x0a;

export function isKubernetesProtobuf(value: Uint8Array): boolean {
  return value[0] === magic[0] && value[1] === magic[1] && value[2] === magic[2] && value[3] === magic[3];
}

/** The last occurrence of each field that has a length, by number. Higher numbers than these are not needed. */
type Fields = readonly (Range | undefined)[];
const numberMax = 4;

/** Returns a text when there is a problem. */
function lengthFields(bytes: Uint8Array, range: Range): Fields | string {
  const fields: (Range | undefined)[] = [undefined, undefined, undefined, undefined, undefined];
  const scanner = new FieldScanner(bytes, range.start, range.end);
  while (scanner.next()) {
    if (scanner.wireType === 2 && scanner.number <= numberMax) {
      fields[scanner.number] = { start: scanner.start, end: scanner.end };
    }
  }
  return scanner.problem ?? fields;
}

/** `dump` ignores a line feed at the end, because saving a value to a file may add one. */
type Strictness = 'exact' | 'dump';

function envelopeFields(bytes: Uint8Array, strictness: Strictness): Fields | string {
  const [start, end] = [magic.length, bytes.length];
  const fields = lengthFields(bytes, { start, end });
  const mayBeDump = strictness === 'dump' && typeof fields === 'string' && bytes[end - 1] === lineFeed;
  return mayBeDump ? lengthFields(bytes, { start, end: end - 1 }) : fields;
}

/** The text of a field. Empty when there is none. */
function textIn(bytes: Buffer, fields: Fields | string | undefined, number: number): string {
  const field = typeof fields === 'object' ? fields[number] : undefined;
  return field === undefined ? '' : textOf(bytes, field);
}

export type ObjectType = Pick<Envelope, 'apiVersion' | 'kind'>;

/**
 * Reads the envelope of a protobuf value. Its fields are 1 typeMeta {1 apiVersion, 2 kind}, 2 raw, 3
 * contentEncoding and 4 contentType.
 * @returns a text that says what is wrong when the bytes are not such a message.
 */
export function readEnvelope(value: Uint8Array, strictness: Strictness = 'dump'): Envelope | string {
  const bytes = bufferOf(value);
  const fields = envelopeFields(bytes, strictness);
  if (typeof fields === 'string') {
    return fields;
  }
  const type = fields[1] && lengthFields(bytes, fields[1]);
  const kind = textIn(bytes, type, 2);
  return kind === ''
    ? 'the envelope names no kind'
    : {
        apiVersion: textIn(bytes, type, 1),
        kind,
        raw: fields[2] ?? { start: bytes.length, end: bytes.length },
        contentEncoding: textIn(bytes, fields, 3),
        contentType: textIn(bytes, fields, 4),
      };
}

/**
 * Finds the end of a protobuf value that begins at `start` and is followed by other bytes. Its fields come in
 * order and once each. Undefined when they do not.
 */
export function protobufEnd(bytes: Uint8Array, start: number): number | undefined {
  let [last, end] = [0, start + magic.length];
  scanFields(bytes, { start: end, end: bytes.length }, (field) => {
    const isNext = field.number === last + 1 && field.number <= 4 && field.wireType === 2;
    if (isNext) {
      [last, end] = [field.number, field.end];
    } else {
      last = Number.NaN;
    }
  });
  return end === start + magic.length ? undefined : end;
}

/** False when an envelope has no object. An API server writes that field even when it is empty. */
export function hasObject(value: Uint8Array): boolean {
  const fields = envelopeFields(value, 'dump');
  return typeof fields === 'object' && fields[2] !== undefined;
}

/**
 * Returns the first bytes of a value that has an envelope but a slightly wrong magic, such as `6b 38 73 01`
 * after a flipped bit. Undefined for other values.
 */
export function wrongMagic(value: Uint8Array): string | undefined {
  const right = magic.filter((byte, index) => value[index] === byte).length;
  // The tag of field 1, which has a length, follows the magic.
  if (right < 2 || right === magic.length || value[magic.length] !== 0x0a) {
    return undefined;
  }
  const envelope = readEnvelope(value);
  if (typeof envelope === 'string' || !/^[A-Z][A-Za-z\d]*$/.test(envelope.kind)) {
    return undefined;
  }
  return Array.from(value.subarray(0, magic.length), (byte) => byte.toString(16).padStart(2, '0')).join(' ');
}

/** Reads the kind and version of a protobuf value from its beginning, because they are in the first field. */
export function readTypeMeta(head: Uint8Array): ObjectType | undefined {
  const length = head[5] ?? 0;
  const isWhole = head[4] === 0x0a && length < 0x80 && head.length >= 6 + length;
  if (!isKubernetesProtobuf(head) || !isWhole) {
    return undefined;
  }
  const envelope = readEnvelope(head.subarray(0, 6 + length));
  return typeof envelope === 'string' ? undefined : envelope;
}

export interface EncryptedValue {
  /** `aescbc`, `aesgcm`, `secretbox`, `kms v1`, `kms v2`. */
  readonly provider: string;
  /** The name of the key in the API server's configuration, or of the plugin for a KMS. */
  readonly keyName: string;
  /** The id of the key inside the KMS, if the value has it. */
  readonly keyId: string | undefined;
  /** Why it stays encrypted, if decryption was tried. */
  readonly failure?: string;
}

const prefixMax = 512;

/** Reads the key's id from the message that kms v2 puts after its prefix. It is field 2. */
function kmsKeyId(value: Uint8Array, start: number): string | undefined {
  const bytes = bufferOf(value);
  const fields = lengthFields(bytes, { start, end: bytes.length });
  const keyId = typeof fields === 'object' ? fields[2] : undefined;
  return keyId === undefined ? undefined : plainText(bytes.subarray(keyId.start, keyId.end));
}

const encryptionMark = Buffer.from('k8s:enc:');

/** True for the values that an API server's `identity` provider refuses. */
export const isEncrypted = (value: Uint8Array): boolean => beginsWith(value, encryptionMark);

/** The name that k3s and RKE2 give a key at a rotation: `aescbckey-2025-03-09T09:46:54Z`. */
const nameWithTime = /^[^:]*T\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)(?=:)/;
/** Random bytes look like this many characters of a name, and a colon, once in ten million times. */
const nameWithLongRest = /^[^:]+:[\w.+:-]{8,}?(?=:)/;

/**
 * Finds the end of a key's name, which may have colons. Only the configuration knows it for sure.
 * @param text the beginning of what follows the provider, and `bytes` the length of all of that
 */
function guessKeyName(provider: string, text: string, bytes: number): string {
  const first = text.slice(0, text.indexOf(':'));
  if (provider === 'kms v2') {
    return first;
  }
  const printable = /^[ -~]*(?=:)/.exec(text)?.[0] ?? first;
  if (provider === 'kms v1') {
    // A length follows, whose first byte is not printable.
    return printable;
  }
  const ends = provider === 'aescbc' ? [...`${printable}:`.matchAll(/:/g)].map(({ index }) => index) : [];
  const beforeBlocks = ends.find((end) => (bytes - end - 1) % 16 === 0);
  return (
    nameWithTime.exec(text)?.[0] ??
    (beforeBlocks === undefined ? (nameWithLongRest.exec(text)?.[0] ?? first) : text.slice(0, beforeBlocks))
  );
}

/**
 * Reads the prefix `k8s:enc:<provider>:v1:<key>:…` or `k8s:enc:kms:v2:<name>:…`. Undefined for other values.
 */
export function readEncryption(value: Uint8Array): EncryptedValue | undefined {
  const head = isEncrypted(value) ? bufferOf(value).toString('latin1', 0, prefixMax) : '';
  const [prefix = '', kind, version] = /^k8s:enc:([^:]+):(v\d+):(?=[^:]+:)/.exec(head) ?? [];
  if (kind === undefined) {
    return undefined;
  }
  const provider = kind === 'kms' ? `kms ${version}` : kind;
  const name = guessKeyName(provider, head.slice(prefix.length), value.length - prefix.length);
  const keyId = provider === 'kms v2' ? kmsKeyId(value, prefix.length + name.length + 1) : undefined;
  const failure = findFailure(value);
  return failure === undefined
    ? { provider, keyName: Buffer.from(name, 'latin1').toString(), keyId }
    : { provider, keyName: failure.keyName, keyId, failure: failure.explanation };
}
