import { bufferOf } from '../../base/bytes/buffer-of.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { findDamage } from '../../kubernetes/codec/damage.js';
import { describeValue } from '../../kubernetes/codec/describe.js';
import { isKubernetesProtobuf, readEncryption } from '../../kubernetes/codec/envelope.js';
import { explainUnreadable } from '../../kubernetes/codec/explain-unreadable.js';
import { selectFields } from '../../kubernetes/codec/field-selection.js';
import { listAt, textAt, textsAt, valueAt } from '../../kubernetes/codec/tree.js';
import { findWriterOfValues } from '../../kubernetes/codec/writer-scan.js';
import type { Decryption, Keyring } from '../../kubernetes/encryption/keyring.js';
import type { ValueType } from '../../kubernetes/objects/versions/lifetime.js';
import { readValueType } from '../../kubernetes/objects/versions/readable-types.js';
import type {
  Counted,
  KindStorage,
  LargeObject,
  PendingDeletion,
  Protection,
  Writer,
} from './kind-storage.js';

const keysKept = 5;
const largestKept = 5;

/** Values may be all different, and memory is bounded. */
const groupsMax = 200;

/** The writers of about this many values of a kind are looked up. */
const writersSampled = 500;

const goldenRatio = (1 + Math.sqrt(5)) / 2;

/**
 * Selects one of every `step` values. Its place varies without a period, because neighbouring keys repeat a pattern,
 * such as the events of each pod.
 */
function isSampled(index: number, step: number): boolean {
  const place = (Math.floor(index / step) * goldenRatio) % 1;
  return index % step === Math.floor(place * step);
}

class Groups<T> {
  readonly #groups = new Map<string, { facts: T; count: number; keys: ByteString[] }>();
  readonly #rest: (facts: T) => T;

  /** @param rest removes the details from facts that find no room for a group of their own */
  constructor(rest: (facts: T) => T) {
    this.#rest = rest;
  }

  add(key: ByteString, whole: T): void {
    const hasRoom = this.#groups.size < groupsMax || this.#groups.has(JSON.stringify(whole));
    const facts = hasRoom ? whole : this.#rest(whole);
    const id = JSON.stringify(facts);
    const group = this.#groups.get(id) ?? { facts, count: 0, keys: [] };
    this.#groups.set(id, group);
    group.count += 1;
    if (group.keys.length < keysKept) {
      group.keys.push(key);
    }
  }

  /** The largest group comes first. */
  list(): readonly Counted<T>[] {
    return [...this.#groups.values()]
      .map(({ facts, count, keys }) => ({ ...facts, count, keys }))
      .toSorted((one, other) => other.count - one.count);
  }
}

const others = '(others)';

/** Adds up the values of one kind. It keeps no value. */
export class KindTally {
  readonly #keyring: Keyring;
  readonly #skipsContent: boolean;
  readonly #prefix: ByteString;
  readonly #sampleStep: number;
  readonly #sampledNamespaces = new Set<ByteString>();
  readonly #types = new Groups<ValueType>(() => ({ apiVersion: others, kind: others }));
  readonly #protections = new Groups<Protection>((facts) => ({
    ...facts,
    name: facts.obstacle === undefined ? facts.name : others,
    keyId: undefined,
    explanation: '',
  }));
  readonly #damage = new Groups<{ readonly problem: string }>(() => ({ problem: 'damaged in other ways' }));
  readonly #writers = new Groups<Writer>(() => ({ name: '', reason: '' }));
  readonly #deletions: PendingDeletion[] = [];
  #largest: readonly LargeObject[] = [];
  #read = 0;
  #bytes = 0;

  /**
   * @param prefix the directory of the kind, with the root
   * @param expected the number of values that will be added at most
   */
  constructor(
    { keyring, skipsContent = false }: { readonly keyring: Keyring; readonly skipsContent?: boolean },
    prefix: ByteString,
    expected: number,
  ) {
    this.#keyring = keyring;
    this.#skipsContent = skipsContent;
    this.#prefix = prefix;
    this.#sampleStep = Math.max(1, Math.ceil(expected / writersSampled));
  }

  get facts(): Omit<KindStorage, 'resource' | 'directory' | 'count' | 'problem' | 'keys'> {
    return {
      read: this.#read,
      bytes: this.#bytes,
      largest: this.#largest,
      types: this.#types.list(),
      protections: this.#protections.list(),
      damage: this.#damage.list(),
      writers: this.#writers.list(),
      sampledNamespaces: [...this.#sampledNamespaces],
      deletions: this.#deletions,
    };
  }

  add(key: ByteString, stored: Uint8Array, decryption: Decryption): void {
    const plaintext = this.#skipsContent ? undefined : findPlaintext(stored, decryption);
    this.#protections.add(key, describeProtection(this.#keyring, key, stored, decryption));
    this.#addSize(key, stored.length, plaintext);
    if (plaintext !== undefined) {
      this.#addContent(key, plaintext);
    }
    this.#read += 1;
  }

  #addSize(key: ByteString, bytes: number, plaintext: Uint8Array | undefined): void {
    this.#bytes += bytes;
    if (bytes > (this.#largest[largestKept - 1]?.bytes ?? -1)) {
      const writer = plaintext === undefined ? '' : findWriterOfValues(undefined, plaintext);
      this.#largest = [...this.#largest, { key, bytes, writer, ...readChanges(plaintext) }]
        .toSorted((one, other) => other.bytes - one.bytes)
        .slice(0, largestKept);
    }
  }

  #addContent(key: ByteString, plaintext: Uint8Array): void {
    const damage = findDamage(plaintext);
    const type = damage === undefined ? readValueType(plaintext) : undefined;
    if (type === undefined) {
      this.#damage.add(key, { problem: damage ?? explainForeignValue(plaintext) });
      return;
    }
    this.#types.add(key, { apiVersion: type.apiVersion, kind: type.kind });
    if (this.#deletions.length < groupsMax) {
      this.#deletions.push(...readDeletion(key, plaintext));
    }
    if (isSampled(this.#read, this.#sampleStep)) {
      this.#writers.add(key, readWriter(type, plaintext));
      const end = key.indexOf('/', this.#prefix.length);
      if (end >= 0) {
        this.#sampledNamespaces.add(key.slice(this.#prefix.length, end));
      }
    }
  }
}

/** Undefined when the value stays encrypted. */
export function findPlaintext(stored: Uint8Array, decryption: Decryption): Uint8Array | undefined {
  if (decryption.kind === 'failed') {
    return undefined;
  }
  return decryption.kind === 'plain' ? stored : decryption.plaintext;
}

function describeProtection(
  keyring: Keyring,
  key: ByteString,
  stored: Uint8Array,
  decryption: Decryption,
): Protection {
  const isRefused = keyring.wouldRead(toBytes(key), decryption) === false;
  if (decryption.kind === 'plain') {
    const obstacle = isRefused ? 'no-identity' : undefined;
    return { provider: 'identity', name: '', keyId: undefined, obstacle, explanation: '' };
  }
  const { provider, keyName: name } = decryption;
  const keyId = provider === 'kms v2' ? readEncryption(stored)?.keyId : undefined;
  return decryption.kind === 'failed'
    ? {
        provider,
        name,
        keyId,
        obstacle: decryption.reason,
        explanation: decryption.explanation,
        isForbidden: decryption.isForbidden,
      }
    : {
        provider,
        name,
        position: decryption.position,
        keyId,
        obstacle: isRefused ? 'other-resource' : undefined,
        explanation: '',
      };
}

function explainForeignValue(plaintext: Uint8Array): string {
  const value = describeValue(plaintext);
  return plaintext.length === 0 || value.kind === 'object' ? 'it is empty' : explainUnreadable(value);
}

/** An event's source says more than its manager, which is the name of a whole program. */
function readWriter({ kind }: ValueType, plaintext: Uint8Array): Writer {
  const event = kind === 'Event' ? describeValue(plaintext) : undefined;
  const tree = event?.kind === 'object' ? event.tree : undefined;
  const source = textAt(tree, 'reportingComponent') || textAt(tree, 'source', 'component');
  return { name: source || findWriterOfValues(undefined, plaintext), reason: textAt(tree, 'reason') };
}

const changeFields = selectFields(['immutable', 'metadata.managedFields.time']);
/** A smaller object is far from every limit on its size. */
const veryLargeBytes = 2 ** 19;

function readChanges(plaintext: Uint8Array | undefined): Pick<LargeObject, 'isImmutable' | 'writtenAtMs'> {
  const value =
    plaintext && plaintext.length >= veryLargeBytes ? describeValue(plaintext, changeFields) : undefined;
  const tree = value?.kind === 'object' ? value.tree : undefined;
  const writtenAtMs = listAt(tree, 'metadata', 'managedFields')
    .map((entry) => Date.parse(textAt(entry, 'time')))
    .reduce((last, atMs) => Math.max(last, atMs), 0);
  return {
    ...(valueAt(tree, 'immutable') === true && { isImmutable: true }),
    ...(writtenAtMs > 0 && { writtenAtMs }),
  };
}

const deletionFields = selectFields(
  ['name', 'namespace', 'deletionTimestamp', 'finalizers'].map((name) => `metadata.${name}`),
);

function readDeletion(key: ByteString, plaintext: Uint8Array): readonly PendingDeletion[] {
  // JSON would be parsed whole.
  const mayBeDeleted = isKubernetesProtobuf(plaintext) || bufferOf(plaintext).includes('deletionTimestamp');
  const value = mayBeDeleted ? describeValue(plaintext, deletionFields) : undefined;
  const tree = value?.kind === 'object' ? value.tree : undefined;
  const read = (field: string): string => textAt(tree, 'metadata', field);
  const [atMs, finalizers] = [Date.parse(read('deletionTimestamp')), textsAt(tree, 'metadata', 'finalizers')];
  return Number.isNaN(atMs) || finalizers.length === 0
    ? []
    : [{ key, namespace: read('namespace'), name: read('name'), atMs, finalizers }];
}
