import type { RunningEtcd } from '../etcd/start-etcd.js';

interface EndpointStatus {
  readonly Status: {
    readonly header: { readonly member_id: number };
    readonly leader: number;
    readonly version: string;
  };
}

/** The leader and the version of a cluster by etcdctl. */
export async function readEndpointStatus(
  etcd: RunningEtcd,
): Promise<{ readonly leaderIndex: number; readonly version: string }> {
  const all = JSON.parse(await etcd.etcdctl('endpoint', 'status', '-w', 'json')) as readonly EndpointStatus[];
  return {
    leaderIndex: all.findIndex(({ Status: { header, leader } }) => header.member_id === leader),
    version: all[0]?.Status.version ?? '',
  };
}
