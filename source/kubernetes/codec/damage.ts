import { bufferOf } from '../../base/bytes/buffer-of.js';
import { plainText } from '../../base/text/plain-text.js';
import { isCbor } from './cbor.js';
import { describeValue, type KubeObject } from './describe.js';
import { hasObject, isKubernetesProtobuf, readEncryption, readEnvelope, wrongMagic } from './envelope.js';
import { isIntactProtobuf } from './intact-protobuf.js';
import { JsonError, parseJson } from './json.js';
import { findTypeProblem } from './json-types.js';
import { isObjectPlace, registryKey } from './registry-key.js';
import { knownRoots } from './resources.js';
import { kindMessage } from './schema.js';

/** Replaces each CR LF by the line feed that was written. */
export function withoutCarriageReturns(bytes: Buffer): Buffer {
  return Buffer.from(bytes.toString('latin1').replaceAll('\r\n', '\n'), 'latin1');
}

const replacement = Buffer.from('\ufffd');

function isIntact(bytes: Buffer): boolean {
  const value = describeValue(bytes);
  return value.kind === 'object' && value.problems.length === 0;
}

/**
 * Says how the bytes of an object were probably damaged, as the end of a sentence. Undefined when that is not
 * clear.
 */
function findDamageCause(value: Uint8Array): string | undefined {
  const bytes = bufferOf(value);
  if (bytes.includes('\r\n') && isIntact(withoutCarriageReturns(bytes))) {
    return 'its line feeds became CR LF, as happens in a terminal or a Windows program';
  }
  return bytes.includes(replacement) && bytes.includes(0)
    ? 'some of its bytes were replaced by U+FFFD, as happens in a program that treats it as text'
    : undefined;
}

function protobufDamage(bytes: Buffer): string | undefined {
  const value = describeValue(bytes);
  const reason =
    value.kind === 'malformed' ? value.reason : value.kind === 'object' ? value.problems[0] : undefined;
  if (reason !== undefined) {
    return `damaged protobuf: ${findDamageCause(bytes) ?? reason}`;
  }
  if (typeof readEnvelope(bytes, 'exact') === 'string') {
    return 'damaged protobuf: a line feed was added at its end, as happens when it is saved in a file';
  }
  return hasObject(bytes) ? undefined : 'damaged protobuf: it ends after the name of its kind';
}

function typeDamage({ apiVersion, objectKind, tree }: KubeObject): string | undefined {
  const message = kindMessage(apiVersion, objectKind);
  const problem = message === undefined ? undefined : findTypeProblem(message, tree);
  return problem && `JSON that is not a valid ${objectKind}: ${problem}`;
}

function jsonDamage(bytes: Buffer): string | undefined {
  try {
    parseJson(bytes.toString());
    return undefined;
  } catch (error) {
    if (error instanceof JsonError) {
      return `JSON that does not parse: ${error.message}`;
    }
    throw error;
  }
}

const jsonBeginning = /^[ \n\r\t]*(?:\{[ \n\r\t]*["}]|\[[ \n\r\t]*["{[\]])/;

/**
 * Says why a value is damaged, whatever its key is: a Kubernetes object that its API server cannot read, or
 * JSON that does not parse. Undefined for all other values, including encrypted values.
 */
export function findDamage(value: Uint8Array): string | undefined {
  const bytes = bufferOf(value);
  if (isKubernetesProtobuf(bytes)) {
    return isIntactProtobuf(bytes) ? undefined : protobufDamage(bytes);
  }
  if (isCbor(bytes)) {
    const value = describeValue(bytes);
    return value.kind === 'malformed' ? `damaged CBOR: ${value.reason}` : undefined;
  }
  const magic = wrongMagic(bytes);
  if (magic !== undefined) {
    return `damaged protobuf: it begins with ${magic}, not with 6b 38 73 00`;
  }
  if (!jsonBeginning.test(bytes.toString('latin1', 0, 64))) {
    return undefined;
  }
  const described = describeValue(bytes);
  if (described.kind === 'object') {
    return typeDamage(described);
  }
  return described.kind === 'json' ? undefined : jsonDamage(bytes);
}

/** Says why a value is not an object, for a key under which Kubernetes keeps objects. */
function findForeignValue(bytes: Buffer): string | undefined {
  if (bytes.length === 0) {
    return 'empty, where an object should be';
  }
  if (readEncryption(bytes) !== undefined) {
    return undefined;
  }
  const { kind } = describeValue(bytes);
  if (kind === 'object' || kind === 'encrypted') {
    return undefined;
  }
  if (kind === 'json') {
    return 'JSON without apiVersion and kind, where an object should be';
  }
  return plainText(bytes) === undefined
    ? 'bytes in an unknown format, where an object should be'
    : 'text, where an object should be';
}

/**
 * Finds values that make an API server refuse whole lists. Keys may come in any order, and it learns the
 * roots of registries from them.
 */
export class DamageFinder {
  readonly #roots: Set<string>;

  /** `roots` are further known roots of registries, with the separator at their end. */
  constructor(roots: readonly string[]) {
    this.#roots = new Set([...knownRoots, ...roots]);
  }

  get roots(): ReadonlySet<string> {
    return this.#roots;
  }

  /** Says why the value of a key is damaged, as the end of a sentence. Undefined when it is intact. */
  find(key: string, value: Uint8Array): string | undefined {
    const damage = findDamage(value);
    if (damage !== undefined) {
      return damage;
    }
    const object = registryKey(key, value);
    if (object !== undefined) {
      this.#roots.add(object.root);
    }
    const isPlace = object !== undefined || [...this.#roots].some((root) => isObjectPlace(root, key));
    return isPlace ? findForeignValue(bufferOf(value)) : undefined;
  }
}
