import { Event_EventType, type KeyValue } from '../../../proto/generated/mvccpb.js';
import {
  type ByteString,
  fromBytes,
  keyAfter,
  prefixEnd,
  rangeEnd,
  rangeStart,
  toBytes,
} from '../../base/bytes/byte-string.js';
import type { EtcdClient, WatchMessage } from '../../etcd/client/api.js';
import type { Discontinuity } from '../../etcd/client/continuity/discontinuity.js';
import { startAt } from '../../etcd/client/watch-start.js';
import { KeyScan } from '../../etcd/ranges/key-scan.js';
import { RangeBatch } from '../../etcd/ranges/range-batch.js';
import { findRecord, readRecordPages, recordDirectories } from './helm-records.js';
import type { ObjectKind } from './kind.js';
import type {
  ObjectChange,
  ObjectPage,
  ObjectRange,
  ObjectSource,
  ObjectWatchMessage,
  ReadObjectsOptions,
  StoredObject,
} from './object-source.js';
import { findRangeSteps } from './range-steps.js';
import { isOfHelm } from './tables/helm.js';

/** The keys of a range: one key, or everything with a prefix. */
export function keysOf(
  root: ByteString,
  { kind, namespace, name, namePrefix = '' }: ObjectRange,
): { readonly from: ByteString; readonly to: ByteString } {
  const directory = root + toKey(kind.directory);
  const parent =
    kind.isNamespaced && namespace !== undefined ? `${directory}${toKey(namespace)}/` : directory;
  const isOne = name !== undefined && (namespace !== undefined || !kind.isNamespaced);
  const key = isOne ? parent + toKey(name) : undefined;
  const prefix = parent + toKey(namePrefix);
  return key === undefined ? { from: prefix, to: prefixEnd(prefix) } : { from: key, to: keyAfter(key) };
}

const toKey = (text: string): ByteString => fromBytes(Buffer.from(text));

const firstScreenRows = 100;

type ObjectsClient = Pick<EtcdClient, 'kv' | 'watch' | 'onDiscontinuity'>;

/** Objects of a live etcd, or of a past revision that it still has. All reads are serializable: they work without a quorum. */
export class EtcdObjects implements ObjectSource {
  readonly root: ByteString;
  readonly revision: number | undefined;
  readonly #client: ObjectsClient;

  constructor(client: ObjectsClient, root: ByteString, revision?: number) {
    this.#client = client;
    this.root = root;
    this.revision = revision;
  }

  async *readPages(range: ObjectRange, options: ReadObjectsOptions = {}): AsyncGenerator<ObjectPage, void> {
    if (isOfHelm(range.kind)) {
      const revision = options.revision ?? this.revision ?? 0;
      yield* readRecordPages(this.#client.kv, this.root, range, { ...options, revision });
      return;
    }
    const { after, limit, signal } = options;
    const { from, to } = keysOf(this.root, range);
    const { kv, decrypt } = findRangeSteps(this.#client.kv);
    const start = after === undefined ? from : keyAfter(after);
    const scan = new KeyScan(
      {
        prefix: '',
        from: start,
        to,
        isOneKey: to === keyAfter(start),
        revision: options.revision ?? this.revision,
        isPast: true,
        withValues: true,
        limit,
        firstKeys: firstScreenRows,
      },
      { range: (...call) => kv.range(...call), batch: new RangeBatch(kv), nowMs: () => performance.now() },
    );
    const ending = new AbortController();
    const signals = AbortSignal.any([ending.signal, ...(signal === undefined ? [] : [signal])]);
    try {
      do {
        const kvs = await scan.nextPage(signals);
        const [revision, total] = [scan.revision ?? 0, scan.first?.count ?? 0];
        let left = kvs.length;
        for await (const part of decrypt(kvs, signals)) {
          left -= part.length;
          const objects = part.map((each) => this.#toObject(range, each));
          yield { objects, revision, total, hasNextPart: left > 0 };
        }
      } while (!scan.done);
    } finally {
      ending.abort();
    }
  }

  async count(range: ObjectRange, signal?: AbortSignal): Promise<number> {
    const { from, to } = keysOf(this.root, range);
    const request = { ...requestOf(from, to), countOnly: true, revision: this.revision ?? 0 };
    return (await this.#client.kv.range({ ...request, serializable: true }, { signal })).count;
  }

  watch(
    range: ObjectRange,
    revision: number,
    listener: (message: ObjectWatchMessage) => void,
    signal: AbortSignal,
  ): void {
    if (this.revision !== undefined) {
      return;
    }
    const { kind, namespace } = range;
    const watched = isOfHelm(kind)
      ? recordDirectories.map((directory) => ({ kind: { ...kind, directory }, namespace }))
      : [range];
    for (const { from, to } of watched.map((each) => keysOf(this.root, each))) {
      const options = { ...requestOf(from, to), startRevision: startAt(revision + 1), prevKv: true, signal };
      this.#client.watch(options, (message) => listener(this.#translate(range, message)));
    }
  }

  onDiscontinuity(listener: (found: Discontinuity) => void): () => void {
    return this.#client.onDiscontinuity(listener);
  }

  #translate(range: ObjectRange, message: WatchMessage): ObjectWatchMessage {
    switch (message.kind) {
      case 'events': {
        const changes = message.events.flatMap(({ type, kv, prevKv }): readonly ObjectChange[] => {
          const previous = prevKv && this.#toObject(range, prevKv);
          if (
            kv === undefined ||
            (isOfHelm(range.kind) && !findRecord(fromBytes(kv.key), this.root, range))
          ) {
            return [];
          }
          return type === Event_EventType.DELETE
            ? [{ kind: 'deleted', key: fromBytes(kv.key), previous, revision: kv.modRevision }]
            : [{ kind: 'written', object: this.#toObject(range, kv), previous }];
        });
        return { kind: 'changes', changes, revision: message.revision, receivedMs: message.receivedMs };
      }
      case 'created':
        return { kind: 'created' };
      case 'progress':
        return { kind: 'progress', revision: message.revision };
      case 'interrupted':
      case 'refused':
        return { kind: message.kind, error: message.error };
      case 'hole':
      case 'reset':
        return message;
    }
  }

  #toObject({ kind }: ObjectRange, { key: bytes, value, modRevision }: KeyValue): StoredObject {
    const key = fromBytes(bytes);
    const { namespace, name } = placeOf(key, this.root, kind);
    return { key, namespace, name, revision: modRevision, value };
  }
}

/** The namespace and the name that a key has. */
export function placeOf(
  key: ByteString,
  root: ByteString,
  kind: ObjectKind,
): Pick<StoredObject, 'namespace' | 'name'> {
  const record = isOfHelm(kind) ? findRecord(key, root, { kind }) : undefined;
  if (record !== undefined) {
    return { namespace: record.namespace, name: record.name };
  }
  const { directory, isNamespaced } = kind;
  const path = toText(key.slice(root.length + directory.length));
  const slash = isNamespaced ? path.indexOf('/') : -1;
  return { namespace: slash < 0 ? '' : path.slice(0, slash), name: path.slice(slash + 1) };
}

/** Names in Kubernetes are ASCII, which needs no decoding. */
const toText = (key: ByteString): string =>
  /[\x80-\xff]/u.test(key) ? Buffer.from(key, 'latin1').toString() : key;

function requestOf(
  from: ByteString,
  to: ByteString,
): { readonly key: Uint8Array; readonly rangeEnd?: Uint8Array } {
  return to === keyAfter(from) ? { key: toBytes(from) } : { key: rangeStart(from), rangeEnd: rangeEnd(to) };
}
