/**
 * Follows data across restores that copy each key into an empty cluster, as etcd-manager's do. Such a restore keeps
 * neither ids nor revisions, so only the values show it. Kubernetes objects have random UIDs, so a cluster that started empty has other values.
 */

import { openDatabase } from '../../../../node-core/formats/bbolt/reader.js';
import { decodeRevisionKey } from '../../../../node-core/formats/schema/revision-key.js';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes, toBytes } from '../../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { chooseSide } from '../../../etcd/identity/choose-side.js';
import { samplePut } from '../../../etcd/identity/history-sample.js';
import { locateMemberDirectory, type OlderData } from '../../../etcd/snapshots/older-data.js';
import { tryRead } from '../../../host/failed-reads.js';
import type { HostFiles } from '../../../host/host-files.js';
import { withFile } from '../../../host/read-file.js';

/** Keys with the checksums of their values. */
type Checksums = ReadonlyMap<ByteString, number | undefined>;

export interface SampledData {
  readonly data: OlderData;
  readonly sample: Checksums;
}

const directoriesMax = 6;
const sampleKeysMax = 32;
const valueBytesMax = 16 << 10;
/** Long-lived keys are at the start of a database. A copy has them in the order of their names, so it is read further. */
const scanBytesMax = { sample: 4 << 20, lookup: 256 << 20 };

/**
 * Follows the data of `first` through the directories into which it was restored.
 * @returns the last of these directories, and then the directories from before it
 */
export async function followRestores(
  host: HostFiles,
  first: OlderData,
  all: readonly OlderData[],
): Promise<readonly SampledData[]> {
  const others = all
    .filter(({ path }) => path !== first.path)
    .toSorted((a, b) => a.writtenAtMs - b.writtenAtMs)
    .slice(-directoriesMax);
  let last = await readSample(host, first);
  const earlier: SampledData[] = [];
  for (const data of others) {
    if (data.writtenAtMs <= first.writtenAtMs) {
      earlier.unshift(await readSample(host, data));
      continue;
    }
    const hasKeysOfOther = hasMostOf(await readChecksums(host, data, last.sample), last.sample);
    const { keep, basis } = chooseSide(last.data, { ...data, hasKeysOfOther });
    // A cluster that started empty can pass the revision of the data that it lacks.
    if (keep === 'other' && basis !== 'last-write') {
      earlier.unshift(last);
      last = await readSample(host, data);
    }
  }
  return [last, ...earlier];
}

/**
 * Finds the first directory whose keys the running cluster has, now or at `revision`.
 * @throws EtcdError
 */
export async function findRestoredData(
  { kv }: Pick<EtcdClient, 'kv'>,
  directories: readonly SampledData[],
  revision = 0,
): Promise<OlderData | undefined> {
  for (const { data, sample } of directories) {
    const reads = [...sample.keys()].map(async (key) => {
      const [found] = (await kv.range({ key: toBytes(key), revision, serializable: true })).kvs;
      return [key, found && samplePut(found, 0).checksum] as const;
    });
    const hasKeysOfOther = hasMostOf(new Map(await Promise.all(reads)), sample);
    if (chooseSide(data, { isServing: true, hasKeysOfOther }).basis === 'copy') {
      return data;
    }
  }
  return undefined;
}

/** Clients change some keys after a restore. */
const hasMostOf = (found: Checksums, sample: Checksums): boolean =>
  2 * [...sample].filter(([key, checksum]) => found.get(key) === checksum).length > sample.size;

/** Takes keys evenly from the half that has not been written for the longest time. */
export async function readSample(host: HostFiles, data: OlderData): Promise<SampledData> {
  const all = [...(await readChecksums(host, data))];
  const older = all.slice(0, Math.ceil(all.length / 2));
  const step = Math.ceil(older.length / sampleKeysMax);
  return { data, sample: new Map(older.filter((_, index) => index % step === 0)) };
}

/**
 * Returns the keys in the order of their last write. A damaged database gives the keys before the damage.
 * @param wanted reads only these keys, and stops once most of them have these values
 */
async function readChecksums(host: HostFiles, { path }: OlderData, wanted?: Checksums): Promise<Checksums> {
  const found = new Map<ByteString, number>();
  let bytesLeft = wanted === undefined ? scanBytesMax.sample : scanBytesMax.lookup;
  const add = (entry: Pick<KeyValue, 'key' | 'value'>): void => {
    const change = KeyValue.decode(entry.value);
    const key = fromBytes(change.key);
    const isPut = key !== '' && !decodeRevisionKey(entry.key).tombstone;
    bytesLeft -= entry.value.length;
    found.delete(key);
    if (isPut && change.value.length <= valueBytesMax && wanted?.has(key) !== false) {
      found.set(key, samplePut(change, 0).checksum);
    }
  };
  await tryRead(path, async () =>
    withFile(await host.actualPath(`${locateMemberDirectory(path)}/snap/db`), async (file) => {
      const changes = await (await openDatabase(file, 'scan')).findBucket('key');
      for await (const batch of changes?.entries() ?? []) {
        batch.forEach(add);
        if (bytesLeft <= 0 || (wanted !== undefined && hasMostOf(found, wanted))) {
          break;
        }
      }
    }),
  );
  return found;
}
