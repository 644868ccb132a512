import { isEncrypted, isKubernetesProtobuf, protobufEnd } from '../../kubernetes/codec/envelope.js';
import { tryParseJson } from '../../kubernetes/codec/json.js';

/** One value of an input that may have several. */
export interface Piece {
  /** The key of the value, when the input has it. */
  readonly key: string | undefined;
  readonly value: Buffer;
}

const lineFeed = 0x0a;

/** The first bytes of values that an API server writes: protobuf, encrypted, JSON, CBOR. */
const beginnings = ['k8s\0', 'k8s:enc:', '{', '\xd9\xd9\xf7'].map((text) => Buffer.from(text, 'latin1'));

const beginsValue = (bytes: Buffer, at: number): boolean =>
  beginnings.some((beginning) => bytes.subarray(at, at + beginning.length).equals(beginning));

/** The index of the next line feed, or of the end. */
function findLineEnd(bytes: Buffer, from: number): number {
  const end = bytes.indexOf(lineFeed, from);
  return end < 0 ? bytes.length : end;
}

/** True when a key begins at `at`: a line of its own, with a value after it. */
function isKeyAt(bytes: Buffer, at: number): boolean {
  return bytes[at] === 0x2f && beginsValue(bytes, findLineEnd(bytes, at) + 1);
}

/** The end of a value according to its own format. undefined when the value is damaged. */
function findExpectedEnd(bytes: Buffer, start: number): number | undefined {
  if (isKubernetesProtobuf(bytes.subarray(start))) {
    return protobufEnd(bytes, start);
  }
  const end = findLineEnd(bytes, start);
  return bytes[start] !== 0x7b || tryParseJson(bytes.toString('utf8', start, end)) !== undefined
    ? end
    : undefined;
}

/** A line feed before an object, or before its key. Ciphertext has any bytes, so one character proves nothing. */
const beforeObject = /^\n(?:\/[!-~]+\n)?(?:k8s\0|k8s:enc:|\{"(?:apiVersion|kind)")|^\n\/[!-~]{8,}\n/;
const keyBytesMax = 1_024;

function findCiphertextEnd(bytes: Buffer, start: number): number | undefined {
  for (let end = findLineEnd(bytes, start); end < bytes.length; end = findLineEnd(bytes, end + 1)) {
    if (beforeObject.test(bytes.toString('latin1', end, end + keyBytesMax))) {
      return end;
    }
  }
  return undefined;
}

const findInputEnd = (bytes: Buffer): number => (bytes.at(-1) === lineFeed ? bytes.length - 1 : bytes.length);

/** The end of a value that begins at `start`: the line feed before a key or another value, or before the end. */
function findValueEnd(bytes: Buffer, start: number): number {
  if (isEncrypted(bytes.subarray(start))) {
    return findCiphertextEnd(bytes, start) ?? findInputEnd(bytes);
  }
  const own = findExpectedEnd(bytes, start);
  if (own !== undefined) {
    const next = own + 1;
    const isFollowed = next >= bytes.length || bytes[next] === 0x2f || beginsValue(bytes, next);
    if (own === bytes.length || (bytes[own] === lineFeed && isFollowed)) {
      return own;
    }
  }
  for (let end = findLineEnd(bytes, start); end < bytes.length; end = findLineEnd(bytes, end + 1)) {
    if (isKeyAt(bytes, end + 1)) {
      return end;
    }
  }
  return findInputEnd(bytes);
}

/**
 * Splits the output of `get`: values, with or without their keys on the line before. Any other text is one
 * value.
 */
function splitPrinted(bytes: Buffer): readonly Piece[] {
  if (!beginsValue(bytes, 0) && !isKeyAt(bytes, 0)) {
    return [{ key: undefined, value: bytes }];
  }
  const pieces: Piece[] = [];
  for (let at = 0; at < bytes.length;) {
    const hasKey = isKeyAt(bytes, at) || (pieces.length > 0 && bytes[at] === 0x2f);
    const key = hasKey ? bytes.toString('utf8', at, findLineEnd(bytes, at)) : undefined;
    const start = hasKey ? Math.min(bytes.length, findLineEnd(bytes, at) + 1) : at;
    const end = findValueEnd(bytes, start);
    pieces.push({ key, value: bytes.subarray(start, end) });
    at = end + 1;
  }
  return pieces;
}

type Entry = Readonly<Record<string, unknown>>;

const findText = (entry: Entry, name: string): string | undefined => {
  const value = entry[name];
  return typeof value === 'string' ? value : undefined;
};

/** Reads bytes from JSON. etcdctl writes them all in base64, etcdscope only values that are not text. */
function findBytes(entry: Entry, name: string, isEtcdctl: boolean): Buffer | undefined {
  const text = findText(entry, name);
  const base64 = isEtcdctl ? text : findText(entry, `${name}Base64`);
  if (base64 !== undefined) {
    return Buffer.from(base64, 'base64');
  }
  return text === undefined ? undefined : Buffer.from(text);
}

/** Splits the output of `get -w json` of etcdctl or etcdscope. undefined for anything else. */
function splitJson(bytes: Buffer): readonly Piece[] | undefined {
  if (!/^\s*\{\s*"(?:header|kvs|count)"/.test(bytes.toString('latin1', 0, 64))) {
    return undefined;
  }
  let response: unknown;
  try {
    response = JSON.parse(bytes.toString());
  } catch {
    return undefined;
  }
  const { kvs, header } = response as { readonly kvs?: unknown; readonly header?: unknown };
  if (!Array.isArray(kvs)) {
    return header === undefined ? undefined : [];
  }
  return kvs.map((entry: Entry) => {
    const isEtcdctl = header !== undefined;
    const value = findBytes(entry, 'value', isEtcdctl) ?? Buffer.alloc(0);
    return { key: findBytes(entry, 'key', isEtcdctl)?.toString(), value };
  });
}

/** A line that etcdctl logs or kubectl prints. It comes first when both outputs of a command are piped. */
const note = /^(?:\{"level":"\w+","ts":|Defaulted container )[^\n]*\n/;

const noteBytesMax = 4_096;

function withoutNotes(bytes: Buffer): Buffer {
  let rest = bytes;
  for (;;) {
    const length = note.exec(rest.toString('latin1', 0, noteBytesMax))?.[0].length ?? 0;
    if (length === 0) {
      return rest;
    }
    rest = rest.subarray(length);
  }
}

/**
 * Reads values in base64, which programs such as jq take out of the JSON of etcdctl: one value on each line,
 * or a single wrapped value. undefined for anything else.
 */
function splitBase64(bytes: Buffer): readonly Piece[] | undefined {
  // These are the first characters of the values that an API server writes.
  if (!/^\s*"?(?:azhz|ey|ew|2dn3)/.test(bytes.toString('latin1', 0, 64))) {
    return undefined;
  }
  const lines = bytes
    .toString('latin1')
    .split(/\s+/)
    .flatMap((line) => line.replace(/^"(.*)"$/, '$1') || []);
  const values = lines.map(readBase64Value);
  const areWhole = values.every((value) => value !== undefined && isWhole(value));
  const all = areWhole ? values : [readBase64Value(lines.join(''))];
  const pieces = all.flatMap((value) => (value === undefined ? [] : { key: undefined, value }));
  return pieces.length === 0 ? undefined : pieces;
}

function readBase64Value(text: string): Buffer | undefined {
  if (!/^[A-Za-z0-9+/]+={0,2}$/.test(text) || text.length % 4 !== 0) {
    return undefined;
  }
  const value = Buffer.from(text, 'base64');
  // Other texts can begin like base64 of JSON.
  const isValue =
    beginsValue(value, 0) && (value[0] !== 0x7b || tryParseJson(value.toString()) !== undefined);
  return isValue ? value : undefined;
}

/** False for the first line of a wrapped value, which ends too early. */
const isWhole = (value: Buffer): boolean =>
  !isKubernetesProtobuf(value) || protobufEnd(value, 0) === value.length;

/**
 * Splits an input into values. It is a single value, the output of `get` of etcdctl or etcdscope, or values in
 * base64.
 */
export function splitPieces(input: Buffer): readonly Piece[] {
  const bytes = withoutNotes(input);
  return splitJson(bytes) ?? splitBase64(bytes) ?? splitPrinted(bytes);
}
