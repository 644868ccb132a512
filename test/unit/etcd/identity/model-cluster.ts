/** A cluster as a list of changes. It writes real database files, and responds to ranges as etcd does. */

import { readFromMemory } from '../../../../node-core/formats/bbolt/read-at.js';
import { writeDatabase } from '../../../../node-core/formats/bbolt/writer.js';
import { encodeMemberJson } from '../../../../node-core/formats/membership/member-json.js';
import { encodeCompactRevision, metaKeys } from '../../../../node-core/formats/schema/meta.js';
import { encodeRevisionKey } from '../../../../node-core/formats/schema/revision-key.js';
import type { RangeRequest } from '../../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { readLiveIdentity } from '../../../../source/etcd/client/live-identity.js';
import type { ClusterIdentity } from '../../../../source/etcd/identity/compare-clusters.js';
import { readSnapshotIdentity } from '../../../../source/etcd/identity/snapshot-identity.js';

/** Version 0 is a deletion. */
interface Change {
  readonly key: string;
  readonly value: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
}

export interface ModelCluster {
  clusterId: bigint;
  members: { id: bigint; name: string; peerUrls: string[] }[];
  revision: number;
  compacted: number;
  changes: Change[];
}

export function listLiving({ changes }: ModelCluster, revision: number): Change[] {
  const newest = new Map(
    changes.filter((each) => each.modRevision <= revision).map((each) => [each.key, each]),
  );
  return [...newest.values()].filter(({ version }) => version > 0);
}

/** Applies one transaction. Without a value it deletes the keys, which must exist. */
export function write(cluster: ModelCluster, keys: readonly string[], value?: string): void {
  cluster.revision += 1;
  for (const key of new Set(keys)) {
    const old = cluster.changes.findLast((each) => each.key === key);
    cluster.changes.push({
      key,
      value: value ?? '',
      modRevision: cluster.revision,
      createRevision: old?.version ? old.createRevision : cluster.revision,
      version: value === undefined ? 0 : (old?.version ?? 0) + 1,
    });
  }
}

export function compact(cluster: ModelCluster, revision: number): void {
  const kept = new Set(listLiving(cluster, revision));
  cluster.changes = cluster.changes.filter((each) => each.modRevision > revision || kept.has(each));
  cluster.compacted = revision;
}

const toKeyValue = (change: Change): KeyValue => ({
  ...change,
  key: Buffer.from(change.key),
  value: Buffer.from(change.value),
  lease: 0n,
});

export async function encodeSnapshot({ changes, members, compacted }: ModelCluster): Promise<Buffer> {
  const file = Buffer.alloc(1 << 19);
  const size = await writeDatabase(
    { write: async (at, bytes) => file.set(bytes, at), sync: async () => undefined },
    [
      {
        name: 'key',
        entries: changes.map((each, sub) => ({
          key: encodeRevisionKey(each.modRevision, sub, each.version === 0),
          value: KeyValue.encode(each.version === 0 ? { key: Buffer.from(each.key) } : toKeyValue(each)),
        })),
      },
      {
        name: 'members',
        entries: members.map((each, at) => ({
          key: Buffer.from(String(at)),
          value: Buffer.from(encodeMemberJson({ ...each, clientUrls: [], isLearner: false })),
        })),
      },
      {
        name: 'meta',
        entries: [{ key: metaKeys.finishedCompaction, value: encodeCompactRevision(compacted) }],
      },
    ],
  );
  return file.subarray(0, size);
}

export const readAsSnapshot = async (cluster: ModelCluster, against?: ClusterIdentity) =>
  readSnapshotIdentity({ database: readFromMemory(await encodeSnapshot(cluster)) }, against);

export function readAsLive(cluster: ModelCluster, against: ClusterIdentity) {
  const header = { clusterId: cluster.clusterId, revision: cluster.revision };
  const range = async ({ key = new Uint8Array(), rangeEnd, revision, limit = 0 }: Partial<RangeRequest>) => {
    const at = revision || cluster.revision;
    if (at < cluster.compacted || at > cluster.revision) {
      throw Object.assign(new Error(), { kind: at < cluster.compacted ? 'compacted' : 'future-revision' });
    }
    const first = Buffer.from(key).toString();
    const end = rangeEnd === undefined ? `${first}\0` : Buffer.from(rangeEnd).toString();
    const found = listLiving(cluster, at)
      .filter((each) => each.key >= first && (end === '\0' || each.key < end))
      .toSorted((one, other) => (one.key < other.key ? -1 : 1));
    return { header, kvs: found.slice(0, limit).map(toKeyValue), more: found.length > limit };
  };
  const memberList = async () => ({
    header,
    members: cluster.members.map((each) => ({ ...each, peerURLs: each.peerUrls })),
  });
  return readLiveIdentity({ kv: { range }, cluster: { memberList } } as unknown as EtcdClient, { against });
}
