/** Takes values that the WAL lacks from the newest backup that has them. */

import { basename } from 'node:path';
import type { RangeResponse } from '../../../../proto/generated/etcdserverpb.js';
import { allKeys, type ByteString, fromBytes } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { safeText } from '../../../base/text/safe-text.js';
import { dropPeriod } from '../../../base/text/sentence.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { compareClusters } from '../../../etcd/identity/compare-clusters.js';
import { explainOtherCluster } from '../../../etcd/identity/other-cluster.js';
import { inspectFile } from '../../../etcd/snapshots/listed-file.js';
import { checkedBackup, withServedData } from '../../../local/served-data.js';
import { readFileAndCluster } from '../file-identity.js';
import { type KeyAt, readStoredKeys, readStoredMap, type StoredKey } from '../past-keys.js';
import { createUndeletePorts, type UndeletePorts } from '../ports.js';
import type { KnownBackups, OlderSources } from './logged-past.js';

export interface WantedValue extends KeyAt {
  /** The revision of that value's write, as a later request has compared it. 0 if it is not known. */
  readonly modRevision: number;
  /** The stored bytes, if the history has them. Only their source is wanted then. */
  readonly value?: Uint8Array;
  /** Undefined if the WAL does not show the key's deletion. */
  readonly deletedAt: number | undefined;
}

/**
 * A value from a backup is the wanted value, or is known to be older, or may be either. An `unproven` value
 * is the wanted value unless a restore has discarded the backup's history.
 */
export type Freshness = 'current' | 'unproven' | 'older' | 'unknown';

export interface BackupValue {
  readonly stored: StoredKey;
  readonly path: string;
  readonly freshness: Freshness;
}

export interface BackupValues {
  readonly values: ReadonlyMap<ByteString, BackupValue>;
  /** The paths of the backups that are damaged, unreadable, or not known to be of this cluster. */
  readonly rejected: ReadonlySet<string>;
  /** Sentences about the backups that could not be used or checked. */
  readonly problems: readonly string[];
}

export async function readBackupValues(
  wanted: readonly WantedValue[],
  { paths, costly = [] }: KnownBackups,
  sources: OlderSources,
  ports: UndeletePorts,
): Promise<BackupValues> {
  const values = new Map<ByteString, BackupValue>();
  const problems: string[] = [];
  const rejected = new Set<string>();
  let pending = wanted;
  for (const path of paths) {
    if (pending.length === 0) {
      break;
    }
    const file = await inspectFile(path, basename(path));
    const snapshot = file?.kind === 'snapshot' ? file : undefined;
    if (isAfterDeletions((snapshot ?? costly.find((backup) => backup.path === path))?.revision, pending)) {
      continue;
    }
    const read = await readBackup(path, pending, sources, ports).catch((error: unknown) => {
      ports.signal.throwIfAborted();
      return dropPeriod(explainError(error));
    });
    if (typeof read === 'string') {
      rejected.add(path);
      problems.push(safeText(`${path} was not used: ${read}.`));
      continue;
    }
    if (!read.isVerified && read.values.length > 0) {
      problems.push(safeText(`${path} has no SHA-256, so its values are not checked.`));
    }
    for (const value of read.values) {
      values.set(value.stored.key, value);
    }
    // A key that this backup lacks before its moment was created later, so older backups lack it, too.
    pending = pending.filter(
      ({ key, revision, value }) => !values.has(key) && (revision < read.revision || value !== undefined),
    );
  }
  return { values, rejected, problems };
}

function isAfterDeletions(revision: number | undefined, wanted: readonly WantedValue[]): boolean {
  return (
    revision !== undefined &&
    wanted.every(({ deletedAt }) => deletedAt !== undefined && deletedAt <= revision)
  );
}

const useAnyway = 'to use it anyway, name it with --file and add --allow-other-cluster';
const notOfCluster = `it belongs to another cluster, or is from before a restore; ${useAnyway}`;

/** @returns the values, or a clause that says why the backup does not fit */
function readBackup(
  path: string,
  wanted: readonly WantedValue[],
  sources: OlderSources,
  ports: UndeletePorts,
) {
  const { signal } = ports;
  const onProgress = (text: string) => ports.onProgress?.(`${safeText(basename(path))}: ${text}`);
  return withServedData(
    path,
    checkedBackup,
    { signal, onProgress, fetcher: sources.fetcher },
    async (client, { revision, members, isVerified = false, salvage }) => {
      if (salvage !== undefined) {
        return 'it is damaged; --file shows what it still has';
      }
      const { reads } = createUndeletePorts({ client, reads: ports.reads, signal }, sources.openKeyring);
      const [backup, cluster] = await readFileAndCluster({ client, members }, sources.client, signal);
      const { relation, conflictRevision } = compareClusters(backup, cluster, []);
      if (relation === 'unrelated' || conflictRevision !== undefined) {
        return notOfCluster;
      }
      if (explainOtherCluster(backup, cluster, []) !== undefined) {
        return `no key and no member shows that it belongs to this cluster; ${useAnyway}`;
      }
      const found = await readStoredMap(
        wanted.map(({ key }) => ({ key, revision: 0 })),
        reads,
        signal,
      );
      const shared = found.size === 0 ? 0 : await findSharedRevision(client, sources.client, ports);
      if (shared === undefined) {
        return notOfCluster;
      }
      const values = wanted.flatMap((each): BackupValue[] => {
        const stored = found.get(each.key);
        return stored !== undefined && mayBeWanted(each, stored)
          ? [{ stored, path, freshness: judgeFreshness(each, stored, revision, shared) }]
          : [];
      });
      return { values, revision, isVerified };
    },
  );
}

const mayBeWanted = ({ modRevision, revision, value }: WantedValue, stored: StoredKey): boolean =>
  stored.modRevision <= (modRevision || revision) &&
  (value === undefined || Buffer.compare(value, stored.value) === 0);

function judgeFreshness(
  wanted: WantedValue,
  { modRevision }: StoredKey,
  backupRevision: number,
  sharedRevision: number,
): Freshness {
  if (modRevision === wanted.modRevision) {
    return wanted.value !== undefined || modRevision <= sharedRevision ? 'current' : 'unproven';
  }
  if (wanted.modRevision !== 0) {
    return 'older';
  }
  if (backupRevision < wanted.revision) {
    return 'unknown';
  }
  return sharedRevision >= wanted.revision ? 'current' : 'unproven';
}

const witnesses = { wanted: 8, searchedMax: 5_000, pageKeys: 2_000 };

/**
 * Returns the revision of the backup's newest write that the cluster still has, or 0. A restore uses revisions a second
 * time, so later writes may be of the history that it discarded. Undefined if the cluster has other values there.
 */
async function findSharedRevision(
  backup: EtcdClient,
  cluster: EtcdClient,
  ports: UndeletePorts,
): Promise<number | undefined> {
  const { signal } = ports;
  const readsOf = (client: EtcdClient) => createUndeletePorts({ ...ports, client }, undefined).reads;
  const newest = await listNewest(backup, signal);
  const revisions = new Map(newest.map(({ key, modRevision }) => [key, modRevision]));
  const kept: KeyAt[] = [];
  for await (const page of readStoredKeys(newest, readsOf(cluster), signal, { keysOnly: true })) {
    const same = page.filter(({ key, modRevision }) => revisions.get(key) === modRevision);
    kept.push(...same.map(({ key }) => ({ key, revision: 0 })));
    if (kept.splice(witnesses.wanted).length > 0) {
      break;
    }
  }
  const saved = await readStoredMap(kept, readsOf(backup), signal);
  const live = [...(await readStoredMap(kept, readsOf(cluster), signal)).values()].filter(
    ({ key, modRevision }) => revisions.get(key) === modRevision,
  );
  const agrees = live.every(({ key, createRevision, value }) => {
    const other = saved.get(key);
    return other?.createRevision === createRevision && Buffer.compare(other.value, value) === 0;
  });
  return agrees ? (live[0]?.modRevision ?? 0) : undefined;
}

/** Lists the keys that were written last, newest first. */
async function listNewest({ kv }: EtcdClient, signal: AbortSignal) {
  let newest: (KeyAt & { readonly modRevision: number })[] = [];
  for (let from: Uint8Array | undefined = allKeys.key; from !== undefined;) {
    const request = { ...allKeys, key: from, limit: witnesses.pageKeys, keysOnly: true };
    const { kvs, more }: RangeResponse = await kv.range(request, { signal });
    newest = [
      ...newest,
      ...kvs.map(({ key, modRevision }) => ({ key: fromBytes(key), revision: 0, modRevision })),
    ]
      .sort((one, other) => other.modRevision - one.modRevision)
      .slice(0, witnesses.searchedMax);
    const last = more ? kvs.at(-1) : undefined;
    from = last && Buffer.concat([last.key, Uint8Array.of(0)]);
  }
  return newest;
}
