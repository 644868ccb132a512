/** Recognizes the format of a stored value, and chooses its decoder. */

import { bufferOf } from '../../base/bytes/buffer-of.js';
import { plainText } from '../../base/text/plain-text.js';
import { isCbor, readCbor } from './cbor.js';
import { beginTree, type Decoded, decodeKnown, decodeUnknown } from './decode.js';
import {
  type EncryptedValue,
  type Envelope,
  isKubernetesProtobuf,
  type ObjectType,
  readEncryption,
  readEnvelope,
} from './envelope.js';
import { allFieldsOf, type FieldSelection } from './field-selection.js';
import { tryParseJson } from './json.js';
import { kindMessage } from './schema.js';
import { isMap, type KubeMap, type KubeTree, textAt } from './tree.js';

/**
 * A Kubernetes object in the form in which Kubernetes prints it. The tree has `apiVersion` and `kind`, too.
 */
export interface KubeObject {
  readonly kind: 'object';
  readonly apiVersion: string;
  readonly objectKind: string;
  readonly namespace: string;
  readonly name: string;
  readonly tree: KubeMap;
  readonly storedAs: 'protobuf' | 'json' | 'cbor';
  /** False for protobuf of an unknown kind, whose fields have numbers in place of names. */
  readonly isKnownKind: boolean;
  /** Problems of the stored bytes. The tree has the parts that could be read. */
  readonly problems: readonly string[];
}

export type KubeValue =
  | KubeObject
  /** Encrypted by the API server. Only a holder of the key can read it. */
  | ({ readonly kind: 'encrypted' } & EncryptedValue)
  /** A JSON object or list that is not a Kubernetes object. */
  | { readonly kind: 'json'; readonly tree: KubeTree }
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'binary'; readonly bytes: number }
  /** The value claims to be a Kubernetes object, but cannot be read as one. */
  | { readonly kind: 'malformed'; readonly reason: string };

function objectOf(
  { apiVersion, kind }: ObjectType,
  { tree, problems }: Decoded,
  { storedAs, isKnownKind }: Pick<KubeObject, 'storedAs' | 'isKnownKind'>,
): KubeObject {
  const metadata = tree.get('metadata');
  return {
    kind: 'object',
    apiVersion,
    objectKind: kind,
    namespace: textAt(metadata, 'namespace'),
    name: textAt(metadata, 'name'),
    tree,
    problems,
    storedAs,
    isKnownKind,
  };
}

const plainProtobuf: ReadonlySet<string> = new Set(['', 'application/vnd.kubernetes.protobuf']);

/** Reads the content of an envelope that is not protobuf. */
function describeContent(bytes: Buffer, { contentEncoding, contentType, raw }: Envelope): KubeValue {
  if (contentEncoding !== '') {
    return {
      kind: 'malformed',
      reason: `the object is encoded with ${contentEncoding}, which etcdscope cannot read`,
    };
  }
  if (contentType !== 'application/json') {
    return { kind: 'malformed', reason: `the object is of type ${contentType}, which etcdscope cannot read` };
  }
  return describePlain(bytes.subarray(raw.start, raw.end));
}

function describeProtobuf(bytes: Buffer, selection: FieldSelection | undefined): KubeValue {
  const envelope = readEnvelope(bytes);
  if (typeof envelope === 'string') {
    return { kind: 'malformed', reason: envelope };
  }
  if (envelope.contentEncoding !== '' || !plainProtobuf.has(envelope.contentType)) {
    return describeContent(bytes, envelope);
  }
  const message = kindMessage(envelope.apiVersion, envelope.kind);
  if (message === undefined) {
    const { tree, problems } = decodeUnknown(bytes, envelope.raw);
    const typed = { tree: new Map([...beginTree(envelope), ...tree]), problems };
    return objectOf(envelope, typed, { storedAs: 'protobuf', isKnownKind: false });
  }
  let decoded = decodeKnown(message, bytes, envelope.raw, selection, envelope);
  if (selection?.more?.isNeeded(decoded.tree) === true) {
    decoded = decodeKnown(message, bytes, envelope.raw, allFieldsOf(selection), envelope);
  }
  return objectOf(envelope, decoded, { storedAs: 'protobuf', isKnownKind: true });
}

/**
 * Parses JSON that is an object or a list. A lone number or word, such as the value of compact_rev_key,
 * counts as text.
 */
function jsonOf(text: string): KubeTree | undefined {
  return /^[ \n\r\t]*[{[]/.test(text) ? tryParseJson(text) : undefined;
}

function describePlain(bytes: Buffer): KubeValue {
  const text = plainText(bytes);
  if (text === undefined) {
    return { kind: 'binary', bytes: bytes.length };
  }
  const tree = jsonOf(text);
  return tree === undefined ? { kind: 'text', text } : describeTree(tree, 'json');
}

function describeCbor(bytes: Buffer): KubeValue {
  const read = readCbor(bytes);
  return typeof read === 'string' ? { kind: 'malformed', reason: read } : describeTree(read.tree, 'cbor');
}

function describeTree(tree: KubeTree, storedAs: 'json' | 'cbor'): KubeValue {
  const [apiVersion, kind] = [textAt(tree, 'apiVersion'), textAt(tree, 'kind')];
  if (!isMap(tree) || apiVersion === '' || kind === '') {
    return { kind: 'json', tree };
  }
  const typed = new Map([...beginTree({ apiVersion, kind }), ...tree]);
  return objectOf({ apiVersion, kind }, { tree: typed, problems: [] }, { storedAs, isKnownKind: true });
}

/**
 * Decodes a value. It takes the kind from the value and never from the key, because keys can have old names.
 * One line feed after a protobuf value is ignored. It never throws, whatever the bytes are. Time and memory
 * grow with the size of the value.
 * @param selection the fields to decode, by default all. Only protobuf is decoded in part, and its unknown
 * fields are then left out.
 */
export function describeValue(value: Uint8Array, selection?: FieldSelection): KubeValue {
  const bytes = bufferOf(value);
  if (isKubernetesProtobuf(bytes)) {
    return describeProtobuf(bytes, selection);
  }
  if (isCbor(bytes)) {
    return describeCbor(bytes);
  }
  // The reason of a failed decryption is recorded for the array itself, not for a view of it.
  const encryption = readEncryption(value);
  return encryption === undefined ? describePlain(bytes) : { kind: 'encrypted', ...encryption };
}
