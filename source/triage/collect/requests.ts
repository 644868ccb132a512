import type { EtcdClient, OwnRefusals } from '../../etcd/client/api.js';
import { captureResult, responseTimeoutMs } from '../../etcd/client/capture-result.js';
import { type MetricsReading, readMetricsPage } from '../../etcd/metrics/reading.js';
import { buildProbeFailure, type ProbeResult } from '../../host/probe-result.js';
import type { AlarmEvidence, MemberStatus, QuotaEvidence } from '../evidence/cluster/evidence.js';

export interface ProbePorts<Client = EtcdClient> {
  readonly client: Client;
  readonly signal?: AbortSignal | undefined;
  /** Wall time in milliseconds. */
  nowMs(): number;
  /** Endpoints that have timed out a moment ago. They get only a short time for their status. */
  readonly silentEndpoints?: readonly string[] | undefined;
}

const silentTimeoutMs = 250;

/** Returns a signal that aborts after `responseTimeoutMs`, for calls that have no timeout option. */
export const createTimeoutSignal = ({ client, signal }: ProbePorts): AbortSignal =>
  AbortSignal.any([
    ...(signal === undefined ? [] : [signal]),
    AbortSignal.timeout(responseTimeoutMs(client)),
  ]);

/** Asks the member at `endpoint` for its status, whichever cluster it belongs to. */
export async function requestStatus(
  { client, nowMs, signal, silentEndpoints }: ProbePorts,
  endpoint: string,
): Promise<ProbeResult<MemberStatus>> {
  const sentMs = nowMs();
  const timeoutMs = silentEndpoints?.includes(endpoint) ? silentTimeoutMs : responseTimeoutMs(client);
  const options = { endpoint, timeoutMs, anyCluster: true, signal };
  const result = await captureResult(client.maintenance.status(options));
  if (!result.known) {
    // A status needs no leader, so the member runs, and only the login has failed.
    return result.why.reason === 'no-leader'
      ? buildProbeFailure('not-permitted', result.why.message)
      : result;
  }
  const status = result.value;
  const { header } = status;
  if (header === undefined) {
    return buildProbeFailure('failed', `${endpoint} sent a status without a header`);
  }
  const respondedAtMs = nowMs();
  const value: MemberStatus = {
    clusterId: header.clusterId,
    memberId: header.memberId,
    version: status.version,
    revision: header.revision,
    leader: status.leader === 0n ? undefined : status.leader,
    term: status.raftTerm,
    raftIndex: status.raftIndex,
    appliedIndex: status.raftAppliedIndex,
    dbSize: status.dbSize,
    dbSizeInUse: status.dbSizeInUse === 0 ? undefined : status.dbSizeInUse,
    quota: readQuota(status.dbSizeQuota),
    isLearner: status.isLearner,
    downgradeTo: status.downgradeInfo?.enabled === true ? status.downgradeInfo.targetVersion : undefined,
    storageVersion: status.storageVersion === '' ? undefined : status.storageVersion,
    alarms: status.errors.flatMap(readAlarm),
    errors: status.errors.filter((error) => readAlarm(error).length === 0 && error !== noLeader),
    respondedAtMs,
    latencyMs: respondedAtMs - sentMs,
    connectedSinceMs: client.connectedSinceMs(endpoint),
  };
  return { known: true, value };
}

/** An error that is left out, because `leader` already shows it (etcd: ErrNoLeader). */
const noLeader = 'etcdserver: no leader';

/** Servers before 3.6 leave the field out. A negative value means that there is no quota. */
function readQuota(bytes: number): QuotaEvidence {
  if (bytes === 0) {
    return { kind: 'not-reported' };
  }
  return bytes < 0 ? { kind: 'none' } : { kind: 'reported', bytes };
}

/**
 * Reads an alarm from an error in the status, such as `memberID:7383792418829112008 alarm:NOSPACE `. An alarm
 * that names no member is only `alarm:CORRUPT `. A probe does not list alarms with the Alarm call, because
 * etcd sends even that through the Raft log.
 */
function readAlarm(error: string): readonly AlarmEvidence[] {
  const match = /^(?:memberID:(\d+)\s+)?alarm:(\w+)\s*$/.exec(error);
  const [, memberId = '0', alarm] = match ?? [];
  return alarm === undefined ? [] : [{ memberId: BigInt(memberId), alarm }];
}

export type MetricsPorts = ProbePorts<Pick<EtcdClient, 'metricsPage' | 'commandTimeoutMs'>>;

/** The value is undefined if the page has no metrics of etcd. */
export async function requestMetrics(
  { client, nowMs, signal }: MetricsPorts,
  url: string,
  timeoutMs = responseTimeoutMs(client),
): Promise<ProbeResult<MetricsReading | undefined>> {
  const sentMs = nowMs();
  let clockAheadMs: number | undefined;
  const onDate = (dateMs: number): void => {
    // The header has whole seconds, and was written at some time during the request.
    const [leastMs, mostMs] = [dateMs - nowMs(), dateMs + 1_000 - sentMs];
    clockAheadMs = leastMs > 0 || mostMs < 0 ? (leastMs + mostMs) / 2 : undefined;
  };
  let own: readonly OwnRefusals[] = [];
  const onOwnRefusals = (...both: readonly OwnRefusals[]): void => {
    own = both;
  };
  const page = await captureResult(client.metricsPage(url, { timeoutMs, signal, onDate, onOwnRefusals }));
  if (!page.known) {
    return page;
  }
  const reading = readMetricsPage(page.value, nowMs());
  const [before, after] = own.map((refusals) => refusals.get(reading?.memberId ?? 0n));
  const added = { ...(clockAheadMs && { clockAheadMs }), ...(after && { ownRefusals: { before, after } }) };
  return { known: true, value: reading && { ...reading, ...added } };
}
