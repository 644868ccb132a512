import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { appendFile } from 'node:fs/promises';
import { writeFileAt } from '../../support/node-core/databases.js';
import { etcdBuckets, type Put } from '../../support/node-core/etcd-buckets.js';

export const snapshotKeys = Number(process.env['ETCDSCOPE_BENCH_KEYS'] ?? 1_000_000);
export const snapshotValueBytes = 1_900;

const kinds = ['pods', 'events', 'configmaps', 'replicasets', 'secrets'];

/** Kinds, namespaces and workloads take turns without a pattern, as in a cluster. A pattern would make them sort faster. */
function keyOf(number: number): string {
  const mixed = Math.imul(number, 0x9e37_79b1) >>> 0;
  const [kind, team, service] = [kinds[mixed % 5], (mixed >>> 4) % 300, (mixed >>> 16) % 20];
  return `/registry/${kind}/team-${team}/service-${service}-7f9c8d6b4-${mixed.toString(36)}`;
}

/** Writes a snapshot with keys such as those of Kubernetes. */
export async function writeLargeSnapshot(path: string): Promise<void> {
  const value = Buffer.alloc(snapshotValueBytes, 'x');
  function* puts(): Generator<Put> {
    for (let i = 0; i < snapshotKeys; i += 1) {
      yield { key: keyOf(i), value };
    }
  }
  await writeFileAt(path, etcdBuckets(puts(), '3.6.0'));
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(path)) {
    hash.update(chunk);
  }
  await appendFile(path, hash.digest());
}
