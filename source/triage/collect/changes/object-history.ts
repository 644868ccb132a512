/** Finds the versions that objects have had: in etcd and its history, in the WAL and the database, and in backups. */

import { stat } from 'node:fs/promises';
import { type ByteString, prefixEnd, toBytes } from '../../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { openSnapshotFile } from '../../../etcd/snapshots/snapshot-file.js';
import type { HostFiles } from '../../../host/host-files.js';
import {
  listDataFiles,
  type ScanFile,
  StoredValues,
  scanDatabase,
} from '../../../host/last-run/stored-values.js';
import { findLastWrite } from '../../../host/last-write.js';
import { findDataPaths } from '../../../host/member-data/member-data.js';
import type { YamlValue } from '../../../host/yaml/yaml-value.js';
import { KeyHistory } from '../../../keyspace/history/key-history.js';
import { createPacedReads } from '../../../keyspace/paced-reads.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findHostEtcd } from '../../evidence/host/own-member.js';
import { decodeObject } from '../start/prove-manifest.js';

interface Registry {
  /** Decrypts the values that it reads. */
  readonly client: EtcdClient;
  readonly root: ByteString;
}

export interface StoredVersion {
  readonly object: YamlValue;
  /** The path of the backup that has it. */
  readonly backup?: string | undefined;
}

export interface DataDirectory {
  readonly directory: string;
  readonly writtenAtMs: number;
  /** 0 if the file system does not say it. */
  readonly createdAtMs: number;
}

/**
 * The requests for the history of one key. A crash-looping pod writes its status about once a minute. Older versions
 * are read from the data files.
 */
const requestsMax = 120;
const listMax = 100;

/**
 * Lists the data directories that the manifest of etcd names or has probably named, the latest write first.
 * @param manifest its text, which need not be valid
 */
export async function listDataDirectories(
  host: HostFiles,
  etcd: ClusterEvidence,
  manifest: string,
): Promise<readonly DataDirectory[]> {
  const own = findHostEtcd(etcd);
  const named = manifest.match(/(?<=(?:path: *|--data-dir=)["']?)\/[^\s"']+/gu) ?? [];
  const directories = new Set([own?.dataDirectory ?? [], named.slice(0, 20), '/var/lib/etcd'].flat());
  const dataDirectories = await Promise.all(
    [...directories].map(async (directory) => {
      const writtenAtMs = await findLastWrite(host, `${directory}/member`, own?.walDirectory);
      const stats = await stat(await host.actualPath(`${directory}/member`)).catch(() => undefined);
      return writtenAtMs === undefined || stats === undefined
        ? []
        : { directory, writtenAtMs, createdAtMs: stats.birthtimeMs };
    }),
  );
  return dataDirectories.flat().toSorted((one, other) => other.writtenAtMs - one.writtenAtMs);
}

interface Sources {
  readonly host: HostFiles;
  readonly etcd: ClusterEvidence;
  /** Undefined while etcd does not respond, or has no objects. */
  readonly registry: Registry | undefined;
  readonly dataDirectories: readonly DataDirectory[];
  /** All keys and prefixes that will be asked for, below the registry's root. */
  readonly keys: readonly string[];
  readonly signal: AbortSignal;
  readonly nowMs: () => number;
}

export class ObjectHistory {
  readonly #sources: Sources;
  readonly #values: StoredValues;
  #files: Promise<readonly { readonly files: readonly ScanFile[]; readonly backup?: string }[]> | undefined;

  constructor(sources: Sources) {
    this.#sources = sources;
    this.#values = new StoredValues(
      sources.keys.map((key) => `/${key}`),
      sources.signal,
    );
  }

  /**
   * Yields the versions in each source, the newest first. Sources overlap, so a version may come again.
   * @throws the reason of the signal
   */
  async *read(key: string): AsyncGenerator<StoredVersion> {
    yield* decodeAll(this.#readHistory(key));
    this.#files ??= this.#listFiles();
    for (const { files, backup } of await this.#files) {
      yield* decodeAll(this.#values.read(files, `/${key}`), backup);
    }
  }

  /** Returns the newest version. @throws the reason of the signal */
  async readLast(key: string): Promise<YamlValue | undefined> {
    return (await this.read(key).next()).value?.object;
  }

  /** Lists the objects below a prefix that etcd has now, and null for a value that is no object. Undefined if they cannot be read. */
  async list(prefix: string): Promise<readonly YamlValue[] | undefined> {
    const { registry, signal } = this.#sources;
    const from = `${registry?.root}${prefix}`;
    const range = {
      key: toBytes(from),
      rangeEnd: toBytes(prefixEnd(from)),
      limit: listMax,
      serializable: true,
    };
    const response = await registry?.client.kv.range(range, { signal }).catch(() => undefined);
    return response?.kvs.flatMap(({ value }) => [decodeObject(value) ?? null]);
  }

  /** Like `list`, but also without etcd, and with the versions and deleted objects that the WAL still has. */
  async listRecent(prefix: string): Promise<readonly YamlValue[] | undefined> {
    const isServed = this.#sources.registry !== undefined;
    const present = isServed ? await this.list(prefix) : [];
    if (present === undefined || present.length === listMax) {
      return undefined;
    }
    const found = [...present];
    this.#files ??= this.#listFiles();
    try {
      for (const { files } of (await this.#files).filter(({ backup }) => backup === undefined)) {
        // The last file is the database, which takes long to read.
        for await (const value of this.#values.read(isServed ? files.slice(0, -1) : files, `/${prefix}`)) {
          found.push(decodeObject(value) ?? null);
        }
      }
      return found;
    } catch {
      // The search has timed out.
      return undefined;
    }
  }

  async *#readHistory(key: string): AsyncGenerator<Uint8Array> {
    const { registry, signal, nowMs } = this.#sources;
    const history =
      registry &&
      new KeyHistory(
        { key: registry.root + key, requestsMax },
        createPacedReads(registry.client, { now: nowMs }),
      );
    // An error of etcd only ends this source, because the data files have the same history.
    const next = () => history?.next(signal).catch(() => void signal.throwIfAborted());
    for (let step = await next(); step !== undefined; step = await next()) {
      yield* step.kind === 'written' ? [step.kv.value] : [];
    }
  }

  async #listFiles() {
    const { host, etcd, dataDirectories } = this.#sources;
    const ofData = dataDirectories.map(async ({ directory }) => ({
      files: await listDataFiles(await findDataPaths(host, directory, findHostEtcd(etcd)?.walDirectory)),
    }));
    // Only the newest backup of each directory is searched. Backups in S3, and compressed or encrypted backups, are not.
    const backups = (etcd.backups ?? [])
      .flatMap(({ newest }) => newest ?? [])
      .toSorted((one, other) => other.savedAtMs - one.savedAtMs);
    return [
      ...(await Promise.all(ofData)),
      ...backups.map(({ path }) => ({ files: [scanBackup(path)], backup: path })),
    ];
  }
}

const scanBackup =
  (path: string): ScanFile =>
  async (scan) => {
    const file = await openSnapshotFile(path);
    await scanDatabase(file.database, scan).finally(() => file.close());
  };

async function* decodeAll(values: AsyncIterable<Uint8Array>, backup?: string): AsyncGenerator<StoredVersion> {
  for await (const value of values) {
    const object = decodeObject(value);
    yield* object === undefined ? [] : [{ object, backup }];
  }
}
