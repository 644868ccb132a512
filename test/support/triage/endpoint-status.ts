import type { TestContext } from 'node:test';
import { connect } from '../etcd/connect.js';
import type { RunningEtcd } from '../etcd/start-etcd.js';
import { eventually } from '../eventually.js';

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

/**
 * Waits until these members all follow one of them, or all have no leader. Elections take time; once they are
 * over, the first triage has to be right.
 */
export async function waitForLeadership(
  t: TestContext,
  endpoints: readonly string[],
  state: 'leader' | 'no leader',
): Promise<void> {
  const client = connect(t, { endpoints });
  await eventually(`${endpoints.join()}: ${state}`, async () => {
    const statuses = await Promise.all(
      endpoints.map((endpoint) => client.maintenance.status({ endpoint, anyCluster: true })),
    );
    const candidates = state === 'leader' ? statuses.map(({ header }) => header?.memberId) : [0n];
    return candidates.some((id) => statuses.every(({ leader }) => leader === id));
  });
}
