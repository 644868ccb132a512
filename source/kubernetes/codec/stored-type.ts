import { isCbor } from './cbor.js';
import { isKubernetesProtobuf, type ObjectType, readEncryption, readTypeMeta } from './envelope.js';

/** The type of an object, as the beginning of its value shows it. */
export interface StoredType {
  /** Undefined when only the API server can read the value, or when it shows no kind. */
  readonly type: ObjectType | undefined;
}

/**
 * Matches the beginning of JSON that an API server wrote. Custom resources have sorted names, and others
 * begin with their kind.
 */
const jsonStart =
  /^\{"(?:apiVersion":"(?<version>[^"\\]+)","kind":"(?<kind>[^"\\]+)"|kind":"(?<kindFirst>[^"\\]+)","apiVersion":"(?<versionNext>[^"\\]+)")/u;

const headMax = 256;

function jsonType(head: Uint8Array): StoredType | undefined {
  const text = Buffer.from(head.buffer, head.byteOffset, Math.min(headMax, head.byteLength)).toString(
    'latin1',
  );
  const found = jsonStart.exec(text)?.groups;
  if (found === undefined) {
    return undefined;
  }
  const { version, kind, kindFirst, versionNext } = found;
  return { type: { apiVersion: version ?? versionNext ?? '', kind: kind ?? kindFirst ?? '' } };
}

/**
 * Returns the type of a value that an API server stored as protobuf, CBOR, JSON or encrypted, and undefined
 * for all others. It needs only the first 256 bytes. It is cheap enough for every change in a flood, because
 * the first byte rules most other values out.
 */
export function storedType(head: Uint8Array): StoredType | undefined {
  if (head[0] === 0x7b) {
    return jsonType(head);
  }
  // CBOR sorts members by the length of their names, so the kind can be anywhere.
  if (isCbor(head)) {
    return { type: undefined };
  }
  if (head[0] !== 0x6b) {
    return undefined;
  }
  if (isKubernetesProtobuf(head)) {
    return { type: readTypeMeta(head) };
  }
  return readEncryption(head) === undefined ? undefined : { type: undefined };
}
