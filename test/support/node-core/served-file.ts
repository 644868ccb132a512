import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { FileContents, LogOptions } from '../../../node-core/offline/open/file-contents.js';
import { serveOffline } from '../../../node-core/offline/open/serve.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { createEtcdClient } from '../../../source/etcd/client/client.js';
import { systemEnvironment } from '../../../source/etcd/client/environment.js';
import { localConnection } from '../../../source/etcd/connect/options.js';
import { temporaryDirectory } from './temporary-backend.js';

/** Serves a file in this process until the test ends, and connects to it. */
export async function openServed(
  t: Pick<TestContext, 'after'>,
  path: string,
  log?: LogOptions,
): Promise<{ readonly client: EtcdClient; readonly contents: FileContents }> {
  const socketPath = join(temporaryDirectory(t), 'etcd.sock');
  const stop = new AbortController();
  const options = {
    path,
    name: path,
    log,
    socket: socketPath,
    signal: stop.signal,
    onProgress: () => undefined,
  };
  const ready = Promise.withResolvers<FileContents>();
  const ended = serveOffline(options, ready.resolve);
  ended.catch(ready.reject);
  const contents = await ready.promise;
  const client = createEtcdClient({ ...localConnection(path), socketPath }, systemEnvironment);
  t.after(async () => {
    client.close();
    stop.abort();
    await ended;
  });
  return { client, contents };
}

const everything = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };

/**
 * Reads all keys and hashes at every revision after a compaction, and all leases. A member knows the hash at the
 * compacted revision only until it ends.
 */
export async function readAll(client: EtcdClient, compacted: number) {
  const { kvs, header } = await client.kv.range(everything);
  const newest = header?.revision ?? 0;
  const past = [];
  for (let revision = compacted + 1; revision <= newest; revision += 1) {
    const { kvs: then, count } = await client.kv.range({ ...everything, revision });
    const { hash } = await client.maintenance.hashKv(revision);
    past.push({ revision, count, hash, kvs: then });
  }
  const { leases } = await client.lease.list();
  const ids = leases.map(({ id }) => id).sort();
  const attached = await Promise.all(
    ids.map(async (id) => {
      const { grantedTTL, keys } = await client.lease.timeToLive({ id, keys: true });
      return { id, grantedTTL, keys: keys.map((key) => Buffer.from(key).toString()).sort() };
    }),
  );
  return { newest, kvs, past, attached };
}
