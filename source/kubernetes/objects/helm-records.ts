/** Finds the Secrets and ConfigMaps in which Helm keeps its releases, and reads no others. */

import { type ByteString, fromBytes, keyAfter, prefixEnd, toBytes } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { parseRecordName, recordPrefix } from '../codec/helm-release.js';
import type { ObjectPage, ObjectRange, ReadObjectsOptions } from './object-source.js';
import { helmReleases } from './tables/helm.js';

/** The directories of Helm's two drivers, in the order of their keys. */
export const recordDirectories = ['configmaps/', 'secrets/'] as const;

interface HelmRecord {
  readonly key: ByteString;
  readonly namespace: string;
  readonly name: string;
  /** Helm's revision, not etcd's. */
  readonly number: number;
}

/** Undefined for a key that is not a record, or not in the range. */
export function findRecord(key: ByteString, root: ByteString, range: ObjectRange): HelmRecord | undefined {
  const directory = recordDirectories.find((each) => key.startsWith(root + each));
  if (directory === undefined) {
    return undefined;
  }
  const [namespace = '', name = ''] = key.slice(root.length + directory.length).split('/');
  const parsed = parseRecordName(name);
  const isInRange =
    parsed !== undefined &&
    (range.namespace ?? namespace) === namespace &&
    (range.name ?? parsed.release) === parsed.release;
  return isInRange ? { key, namespace, name: parsed.release, number: parsed.revision } : undefined;
}

const keysPerRequest = 10_000;
/** Each may have a megabyte. */
const recordsPerPage = 20;

async function listRecords(
  kv: EtcdClient['kv'],
  root: ByteString,
  range: ObjectRange,
  { revision = 0, signal }: ReadObjectsOptions,
): Promise<{ readonly records: readonly HelmRecord[]; readonly revision: number }> {
  const records: HelmRecord[] = [];
  const inside = range.namespace === undefined ? '' : `${range.namespace}/${recordPrefix}`;
  const request = { keysOnly: true, serializable: true, limit: keysPerRequest, revision };
  for (const directory of recordDirectories) {
    const prefix = root + directory + fromBytes(Buffer.from(inside));
    for (let from: ByteString | undefined = prefix; from !== undefined;) {
      const keys = { key: toBytes(from), rangeEnd: toBytes(prefixEnd(prefix)) };
      const { header, kvs, more } = await kv.range({ ...request, ...keys }, { signal });
      request.revision ||= header?.revision ?? 0;
      records.push(...kvs.flatMap(({ key }) => findRecord(fromBytes(key), root, range) ?? []));
      const last = kvs.at(-1);
      from = more && last !== undefined ? keyAfter(fromBytes(last.key)) : undefined;
    }
  }
  return { records, revision: request.revision };
}

/**
 * A failed revision keeps its status after a later revision succeeds, so only the latest revision shows the
 * state of a release.
 */
function keepLatest(records: readonly HelmRecord[]): readonly HelmRecord[] {
  const latest = new Map<string, HelmRecord>();
  for (const record of records.toSorted(compareNumbers)) {
    latest.set(record.key.replace(/\d+$/u, ''), record);
  }
  const kept = new Set(latest.values());
  return records.filter((record) => kept.has(record));
}

/** Lists the key of a release's latest record, for each driver. */
export async function listLatestRecords(
  kv: EtcdClient['kv'],
  root: ByteString,
  release: Pick<HelmRecord, 'namespace' | 'name'>,
  signal: AbortSignal,
): Promise<readonly ByteString[]> {
  const { records } = await listRecords(kv, root, { kind: helmReleases, ...release }, { signal });
  return keepLatest(records).map(({ key }) => key);
}

const compareNumbers = (one: HelmRecord, other: HelmRecord): number => one.number - other.number;

/**
 * The records of a range of one of Helm's kinds. The records of a single named release are in the order of
 * their revisions.
 */
export async function* readRecordPages(
  kv: EtcdClient['kv'],
  root: ByteString,
  range: ObjectRange,
  options: ReadObjectsOptions,
): AsyncGenerator<ObjectPage, void> {
  const { after = '', limit, signal } = options;
  const { records, revision } = await listRecords(kv, root, range, options);
  const found = (range.kind === helmReleases ? keepLatest(records) : records).filter(
    ({ key }) => key > after,
  );
  const wanted = (range.name === undefined ? found : found.toSorted(compareNumbers)).slice(0, limit);
  const read = async ({ key, namespace, name }: HelmRecord) => {
    // As a range, a record that the write-ahead log lacks is reported, and does not end the list.
    const keys = { key: toBytes(key), rangeEnd: toBytes(keyAfter(key)) };
    const { kvs } = await kv.range({ ...keys, revision, serializable: true }, { signal });
    return kvs.map(({ value, modRevision }) => ({ key, namespace, name, revision: modRevision, value }));
  };
  for (let at = 0; at === 0 || at < wanted.length; at += recordsPerPage) {
    const objects = await Promise.all(wanted.slice(at, at + recordsPerPage).map(read));
    yield { objects: objects.flat(), revision, total: found.length };
  }
}
