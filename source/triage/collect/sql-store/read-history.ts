/** Probes a store without Raft, such as kine. */

import { allKeys } from '../../../base/bytes/byte-string.js';
import { captureResult } from '../../../etcd/client/capture-result.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import { findOldestReadableRevision } from '../../../etcd/client/history-edge.js';
import { buildProbeFailure, type ProbeResult } from '../../../host/probe-result.js';
import { findLeaseClock, readLeaseTick } from '../../../keyspace/history/moment-clocks.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import type {
  ClusterEvidence,
  KeptHistory,
  MemberEvidence,
  QuorumRead,
  SqlStoreEvidence,
} from '../../evidence/cluster/evidence.js';
import { extendHistory } from '../../evidence/cluster/history.js';
import { backlogRevisions, describeNoMembers } from '../../evidence/sql-store/store.js';
import { toEndpointMember } from '../cluster/member-list.js';
import { callOptions, type ProbeContext } from '../cluster/probe-context.js';
import { requestStatus } from '../requests.js';

const historyAgeMaxMs = 60_000;
/**
 * If more writes follow the last renewal of the Lease, the store works, and only the node of that Lease has stopped.
 */
const laterWritesMax = 200;

export async function collectSqlStore(
  context: ProbeContext,
  name: string,
  probedAtMs: number,
  reading: Promise<ProbeResult<QuorumRead>>,
): Promise<ClusterEvidence> {
  const { client, previous, nowMs } = context;
  const members = await Promise.all(client.endpoints.map((endpoint) => probeEndpoint(context, endpoint)));
  const newest = members.flatMap(({ status }) => (status.known ? [status.value.revision] : []))[0];
  const history = newest === undefined ? undefined : await recallHistory(context, newest);
  return {
    probedAtMs,
    quorumRead: await reading,
    durationMs: nowMs() - probedAtMs,
    sqlStore: { name, history },
    // Every kine has the id 0, so nothing may be remembered under it.
    clusterId: undefined,
    otherClusters: [],
    isUndecided: false,
    membership: buildProbeFailure('not-supported', describeNoMembers({ name })),
    members,
    knownFrom: [],
    strangers: [],
    deadEndpoints: [],
    revisionConflict: [],
    history: extendHistory(previous && { history: previous.history, members: [] }, {
      atMs: probedAtMs,
      members,
    }),
  };
}

async function probeEndpoint(context: ProbeContext, endpoint: string): Promise<MemberEvidence> {
  const status = await requestStatus(context, endpoint);
  return {
    ...toEndpointMember(endpoint),
    endpoint,
    route: status.known ? 'advertised' : 'none',
    status,
    certificate: buildProbeFailure('not-asked', 'its certificate was not read'),
    certificateAtMs: undefined,
    metrics: buildProbeFailure('not-asked', 'its metrics were not read'),
  };
}

async function recallHistory(context: ProbeContext, newest: number): Promise<SqlStoreEvidence['history']> {
  const before = context.previous?.sqlStore?.history;
  const readAtMs = context.nowMs();
  return before !== undefined && readAtMs - before.readAtMs < historyAgeMaxMs && !context.rereadsCertificates
    ? before
    : { ...(await captureResult(readHistory(context, newest))), readAtMs };
}

/**
 * The number of revisions alone does not distinguish a busy store from a store that is not compacted, but
 * their age does.
 */
async function readHistory(context: ProbeContext, newest: number): Promise<KeptHistory> {
  const { client, signal, nowMs } = context;
  await visitAllKeys(context);
  const oldest = await findOldestReadableRevision(client, newest, signal);
  const revisions = newest - oldest + 1;
  const lease = await findLeaseClock(client, likelyRoots(undefined), { signal });
  const readTick = (revision: number) =>
    lease === undefined || revision > newest ? undefined : readLeaseTick(client, lease, revision, { signal });
  const [then, now] = await Promise.all([readTick(oldest + backlogRevisions), readTick(newest)]);
  return {
    revisions,
    backlogAgeMs: then && now && now.atMs - then.atMs,
    idleMs: now !== undefined && newest - now.revision < laterWritesMax ? nowMs() - now.atMs : undefined,
  };
}

/** Lists one key. kine then visits the row of each key to count them, and so meets damaged pages. A large store may time out. */
async function visitAllKeys(context: ProbeContext): Promise<void> {
  const request = { ...allKeys, keysOnly: true, limit: 1 };
  await context.client.kv
    .range(request, callOptions(context))
    .catch((error: unknown) =>
      error instanceof EtcdError && error.kind !== 'internal' ? undefined : Promise.reject(error),
    );
}
