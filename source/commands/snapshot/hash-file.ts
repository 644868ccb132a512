import { resolve } from 'node:path';
import type { HashKVResponse } from '../../../proto/generated/etcdserverpb.js';
import { localConnection } from '../../etcd/connect/options.js';
import { openSnapshotFile } from '../../etcd/snapshots/snapshot-file.js';
import { startFileServer } from '../../local/file-server.js';
import { openClient } from '../shared/connection.js';

const hashTimeoutMs = 60 * 60_000;

/** Computes the HashKV of a snapshot or a database. A damaged file is refused: a salvage has another hash. */
export async function hashFile(file: string, revision: number, signal: AbortSignal): Promise<HashKVResponse> {
  await (await openSnapshotFile(file)).close();
  const path = resolve(file);
  const server = await startFileServer({ path, signal, onProgress: () => undefined });
  try {
    await server.contents;
    const client = await openClient({ ...localConnection(path), socketPath: server.socketPath });
    return await client.maintenance
      .hashKv(revision, { signal, timeoutMs: hashTimeoutMs })
      .finally(() => client.close());
  } finally {
    await server.stop();
  }
}
