import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { prefixEnd, toBytes } from '../../source/base/bytes/byte-string.js';
import type { EtcdClient } from '../../source/etcd/client/api.js';
import { RangeBatch } from '../../source/etcd/ranges/range-batch.js';
import { Budget } from '../../source/keyspace/tree/budget.js';
import { DirectoryListing } from '../../source/keyspace/tree/listing.js';
import { registryLayout } from '../../source/kubernetes/codec/registry-children.js';

/** A directory whose children are to be listed and counted. */
export interface Directory {
  readonly client: EtcdClient;
  readonly endpoint: string;
  readonly prefix: string;
  /** etcdctl of the server's own version. */
  readonly etcdctl: string;
}

export interface Opened {
  readonly firstMs: number;
  readonly allMs: number;
  readonly requests: number;
  readonly keysVisited: number;
  readonly children: number;
}

/** Reads a directory as the keys pane does, with the program's own batching. */
export async function openDirectory({ client, prefix }: Directory): Promise<Opened> {
  // Switches off the rate limit that protects production members, because it would dominate the result.
  const rates = { requestsPerSecond: 1e6, keysPerSecond: 1e12, savedSeconds: 1 };
  const clock = { nowMs: () => performance.now(), sleep: () => Promise.resolve() };
  const listing = new DirectoryListing(
    { prefix, separator: '/', layout: registryLayout(prefix) },
    {
      range: (request) => client.kv.range(request),
      batch: new RangeBatch(client.kv),
      budget: new Budget(rates, clock),
      nowMs: clock.nowMs,
    },
  );
  const started = performance.now();
  let firstMs = Number.NaN;
  let children = 0;
  while (!listing.done) {
    const discoveries = await listing.readDiscoveries();
    children += discoveries.filter(({ kind }) => kind !== 'counted').length;
    if (Number.isNaN(firstMs) && children > 0) {
      firstMs = performance.now() - started;
    }
  }
  const { requests, keysVisited } = listing.cost;
  return { firstMs, allMs: performance.now() - started, requests, keysVisited, children };
}

/**
 * Counts all keys. This is the lower limit for exact counts: the server visits every key once, and sends
 * none.
 */
export async function countAll({ client, prefix }: Directory): Promise<void> {
  await client.kv.range({ ...keysOf(prefix), countOnly: true, serializable: true });
}

/** Reads all keys, which is the only way without a special method. */
export async function scanKeys({ client, prefix }: Directory): Promise<void> {
  await client.kv.range({ ...keysOf(prefix), keysOnly: true, serializable: true });
}

const keysOf = (prefix: string) => ({ key: toBytes(prefix), rangeEnd: toBytes(prefixEnd(prefix)) });

const run = promisify(execFile);

/** Runs the shell command that an operator would use. */
export async function countByShell({ endpoint, prefix, etcdctl }: Directory): Promise<void> {
  const pipeline = `"$ETCDCTL" --command-timeout=5m get ${prefix} --prefix --keys-only | cut -d/ -f3 | sort | uniq -c`;
  const env = { ...process.env, ETCDCTL: etcdctl, ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: endpoint };
  const { stdout } = await run('sh', ['-c', pipeline], { env, maxBuffer: 64 << 20 });
  if (stdout.trim() === '') {
    throw new Error('etcdctl printed nothing');
  }
}
