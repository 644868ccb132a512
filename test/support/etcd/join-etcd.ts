import type { TestContext } from 'node:test';
import { eventually } from '../eventually.js';
import { type NodeClusterMember, type NodeClusterOptions, startNodeCluster } from './node-cluster.js';
import type { RunningEtcd } from './start-etcd.js';

export interface JoinedNode {
  readonly member: NodeClusterMember;
  /** The id in hexadecimal digits, as etcdctl takes it. */
  readonly id: string;
}

/** Adds a member of node-core to a cluster of real etcds, and starts it. */
export async function joinEtcd(
  t: TestContext,
  etcd: RunningEtcd,
  options: NodeClusterOptions = {},
): Promise<JoinedNode> {
  const own = await startNodeCluster(0, options);
  t.after(() => own.stop());
  const prepared = await own.prepareMember('n');
  const added = await eventually('the members are connected for long enough', () =>
    etcd.etcdctl('member', 'add', 'n', `--peer-urls=${prepared.peerUrl}`).catch(() => undefined),
  );
  const [, initialCluster = ''] = /ETCD_INITIAL_CLUSTER="(.*)"/.exec(added) ?? [];
  const [, id = ''] = /^Member +(\w+) added/.exec(added) ?? [];
  return { member: await prepared.join(initialCluster), id };
}
