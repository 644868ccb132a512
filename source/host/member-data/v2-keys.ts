/** Finds the keys of etcd's v2 API. They are in the Raft snapshot and the WAL, and never in the database. */

import { join } from 'node:path';
import { unlessMalformed } from '../../../node-core/formats/unless-malformed.js';
import { decodeV2Request, listV2Keys, v2KeyRoot } from '../../../node-core/formats/v2-store.js';
import { findSegments } from '../../../node-core/formats/wal/segment-name.js';
import { parseVersion } from '../../../node-core/shared/etcd-version.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { listDirectory } from '../../../node-core/shared/list-directory.js';
import type { Request } from '../../../proto/generated/etcdserverpb.js';
import type { DataPaths } from '../last-run/stored-values.js';
import { readDatabase, readRaftSnapshot } from './membership.js';
import { readWalChanges, type WalOptions } from './wal.js';

export interface V2Keys {
  /** A conditional write counts as done, and a conditional deletion as failed. No key expires. */
  readonly keys: readonly string[];
  /** The error that has kept a part of the WAL from being read. */
  readonly failure?: unknown;
}

/** Rejects only with the reason of the signal. */
export async function readV2Keys({ snap, wal }: DataPaths, signal: AbortSignal): Promise<V2Keys> {
  const database = await readDatabase(join(snap, 'db')).catch(() => undefined);
  // etcd 3.6 does not start on v2 keys.
  if ((parseVersion(database?.clusterVersion ?? '')?.minor ?? 0) >= 6) {
    return { keys: [] };
  }
  const snapshot = await readRaftSnapshot(snap, await listDirectory(snap).catch(() => []));
  const paths = new Set(listV2Keys(snapshot.v2Store));
  const onEntry: WalOptions['onEntry'] = (entry) => {
    const request = entry.index > snapshot.index ? unlessMalformed(() => decodeV2Request(entry)) : undefined;
    if (request?.path.startsWith(`${v2KeyRoot}/`) === true) {
      applyRequest(request, entry.index, paths);
    }
  };
  const failure = await readEntries(wal, snapshot.index, { segmentsMax: Infinity, signal, onEntry });
  signal.throwIfAborted();
  return { keys: [...paths].map((path) => path.slice(v2KeyRoot.length)), failure };
}

/** @returns the reason why not all entries after the index were read, or undefined */
async function readEntries(wal: string, afterIndex: number, options: WalOptions): Promise<unknown> {
  try {
    const log = await readWalChanges(wal, findSegments(await listDirectory(wal)), afterIndex, options);
    return log.isComplete
      ? undefined
      : (log.damage ?? new ExpectedError(`the WAL in ${wal} lacks its older files`));
  } catch (error) {
    return error;
  }
}

function applyRequest(request: Request, index: number, paths: Set<string>): void {
  const { method, path, dir, recursive, prevValue, prevIndex } = request;
  if (method === 'PUT' && !dir) {
    paths.add(path);
  } else if (method === 'POST' && !dir) {
    // etcd numbers the new key with a counter of the store, which is not followed here.
    paths.add(`${path}/${index}`);
  } else if (method === 'DELETE' && prevValue === '' && prevIndex === 0n) {
    const below = recursive ? [...paths].filter((each) => each.startsWith(`${path}/`)) : [];
    for (const each of [path, ...below]) {
      paths.delete(each);
    }
  }
}
