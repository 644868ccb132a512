import { type Event, Event_EventType, type KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes, prefixEnd } from '../../../base/bytes/byte-string.js';
import { compareTexts } from '../../../base/collections.js';
import type { KeySpan } from '../../../etcd/client/granted-keys.js';
import { isCreation } from '../../../keyspace/history/is-creation.js';
import { childOf } from '../../../keyspace/tree/child.js';
import { countKindParts, resourceName } from '../../../kubernetes/codec/registry-key.js';
import { type Filler, weigh } from '../state.js';

/** The keys that are counted. They are grouped by their first directory, and below `root` by their kind. */
export interface Scope {
  readonly root: ByteString | undefined;
  /** Undefined for all keys. */
  readonly spans: readonly KeySpan[] | undefined;
}

export interface Measurement {
  readonly fillers: readonly Filler[];
  readonly hasBytes: boolean;
  readonly revision: number;
}

/** An event without its values. */
export interface KeyChange {
  readonly key: ByteString;
  readonly revision: number;
  /** Undefined for a deletion. */
  readonly bytes: number | undefined;
  readonly isCreated: boolean;
  readonly previous: { readonly bytes: number; readonly revision: number } | undefined;
}

const sizeOf = ({ key, value }: KeyValue): number => key.length + value.length;

export const toKeyChange = ({ type, kv, prevKv }: Event): KeyChange | undefined =>
  kv && {
    key: fromBytes(kv.key),
    revision: kv.modRevision,
    bytes: type === Event_EventType.DELETE ? undefined : sizeOf(kv),
    isCreated: type !== Event_EventType.DELETE && isCreation(kv),
    previous: prevKv && { bytes: sizeOf(prevKv), revision: prevKv.modRevision },
  };

export const isPrefix = ({ from, to }: KeySpan): boolean => to === prefixEnd(from);

type GroupName = Pick<Filler, 'name' | 'path'>;

export const nameDirectory = (path: ByteString): GroupName => ({ name: path, path: path || undefined });

/** Returns the group in which a measurement counts the key. */
function findGroup(key: ByteString, { root, spans }: Scope): GroupName {
  const span = spans?.find(({ from, to }) => from <= key && key < to);
  if (span !== undefined && !isPrefix(span)) {
    return nameDirectory('');
  }
  const prefix = span?.from ?? '';
  const { path, directory } = childOf(prefix, key, '/');
  if (prefix === root || (directory && path === root)) {
    return findKind(key, root, []) ?? nameDirectory(root);
  }
  return nameDirectory(directory ? path : prefix);
}

function findKind(key: ByteString, prefix: ByteString, above: readonly string[]): GroupName | undefined {
  const { path, directory } = childOf(prefix, key, '/');
  if (!directory) {
    return undefined;
  }
  const parts = [...above, path.slice(prefix.length, -1)];
  return parts.length < countKindParts(parts[0] ?? '')
    ? findKind(key, path, parts)
    : { name: resourceName(parts), path };
}

interface Group {
  readonly measured: Filler;
  keys: number;
  bytes: number;
}

/** A sampled key leaves with the mean size that it was counted with, so that the sample's error leaves too. */
function estimateRemoved(
  { measured, keys, bytes }: Group,
  { previous }: KeyChange,
  revision: number,
): number {
  if (previous === undefined) {
    return bytes / Math.max(1, keys);
  }
  const isSampled = measured.isEstimate && previous.revision <= revision;
  return isSampled ? (measured.bytes ?? 0) / measured.keys : previous.bytes;
}

/** A measurement with the changes after its revision. The numbers of keys stay exact. */
export class KeyCounts {
  readonly #measurement: Measurement;
  readonly #scope: Scope;
  readonly #groups: Map<Filler['path'], Group>;

  constructor(measurement: Measurement, scope: Scope) {
    [this.#measurement, this.#scope] = [measurement, scope];
    this.#groups = new Map(
      measurement.fillers.map((measured) => [
        measured.path,
        { measured, keys: measured.keys, bytes: measured.bytes ?? 0 },
      ]),
    );
  }

  get revision(): number {
    return this.#measurement.revision;
  }

  get addedGroups(): number {
    return this.#groups.size - this.#measurement.fillers.length;
  }

  /** Returns false if the change has kept the number of keys and their size, as the renewal of a lease does. */
  apply(change: KeyChange): boolean {
    const { revision, hasBytes } = this.#measurement;
    const { isCreated, bytes, previous } = change;
    const addedKeys = Number(isCreated) - Number(bytes === undefined);
    if (change.revision <= revision || (addedKeys === 0 && !hasBytes)) {
      return false;
    }
    const { name, path } = findGroup(change.key, this.#scope);
    const group = this.#groups.get(path) ?? {
      measured: { name, path, keys: 0, bytes: 0, isEstimate: false },
      keys: 0,
      bytes: 0,
    };
    group.bytes += (bytes ?? 0) - (isCreated ? 0 : estimateRemoved(group, change, revision));
    group.keys += addedKeys;
    if (group.keys > 0) {
      this.#groups.set(path, group);
    } else {
      this.#groups.delete(path);
    }
    return addedKeys !== 0 || bytes !== previous?.bytes;
  }

  /** Returns the largest group first. A changed size is an estimate, because the watch delivers decrypted values. */
  list(): readonly Filler[] {
    return Array.from(this.#groups.values(), ({ measured, keys, bytes }) => ({
      ...measured,
      keys,
      bytes: this.#measurement.hasBytes ? Math.max(keys, Math.round(bytes)) : undefined,
      isEstimate: measured.isEstimate || bytes !== measured.bytes,
    })).sort((a, b) => weigh(b) - weigh(a) || compareTexts(a.name, b.name));
  }
}
