/** Finds the keys of etcd's v2 API. They are in the Raft snapshot and the WAL, and never in the database. */

import { join } from 'node:path';
import { unlessMalformed } from '../../../node-core/formats/unless-malformed.js';
import { decodeV2Request, listV2Keys, v2KeyRoot } from '../../../node-core/formats/v2-store.js';
import { findSegments } from '../../../node-core/formats/wal/segment-name.js';
import { parseVersion } from '../../../node-core/shared/etcd-version.js';
import { listDirectory } from '../../../node-core/shared/list-directory.js';
import type { Request } from '../../../proto/generated/etcdserverpb.js';
import type { DataPaths } from '../last-run/stored-values.js';
import { readDatabase, readRaftSnapshot } from './membership.js';
import { readWalChanges, type WalOptions } from './wal.js';

export interface V2Keys {
  /** A conditional write counts as done, and a conditional deletion as failed. No key expires. */
  readonly keys: readonly string[];
  /** False if a part of the WAL was not read. */
  readonly isComplete: boolean;
}

/** Rejects only with the reason of the signal. */
export async function readV2Keys({ snap, wal }: DataPaths, signal: AbortSignal): Promise<V2Keys> {
  const database = await readDatabase(join(snap, 'db')).catch(() => undefined);
  // etcd 3.6 does not start on v2 keys.
  if ((parseVersion(database?.clusterVersion ?? '')?.minor ?? 0) >= 6) {
    return { keys: [], isComplete: true };
  }
  const list = (directory: string) => listDirectory(directory).catch(() => []);
  const snapshot = await readRaftSnapshot(snap, await list(snap));
  const paths = new Set(listV2Keys(snapshot.v2Store));
  const onEntry: WalOptions['onEntry'] = (entry) => {
    const request = entry.index > snapshot.index ? unlessMalformed(() => decodeV2Request(entry)) : undefined;
    if (request?.path.startsWith(`${v2KeyRoot}/`) === true) {
      applyRequest(request, entry.index, paths);
    }
  };
  const options = { segmentsMax: Infinity, signal, onEntry };
  const log = await readWalChanges(wal, findSegments(await list(wal)), snapshot.index, options).catch(
    () => undefined,
  );
  signal.throwIfAborted();
  return {
    keys: [...paths].map((path) => path.slice(v2KeyRoot.length)),
    isComplete: log?.isComplete === true,
  };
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
