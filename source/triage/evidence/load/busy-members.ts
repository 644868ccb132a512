import { type Load, measureLoad } from '../../../etcd/metrics/load.js';
import type { MemberMetrics } from '../../../etcd/metrics/member-metrics.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { findMeasuredMembers, type MeasuredMember } from '../cluster/measured-members.js';

/** Per second. The API servers of a cluster with some hundred nodes stay below both figures. */
const bytesMin = 3e6;
const requestsMin = 2_000;
/** Per second. etcd checks each password with bcrypt, which takes about 60 ms of CPU time. */
const loginsMin = 5;
/** A member that uses less CPU time is not slow because of its clients. */
export const busyCoresMin = 0.3;

export interface BusyLoad extends Load {
  /** Per second, over all methods. */
  readonly requests: number;
  /** `Authenticate` requests per second. Undefined unless they are a heavy load on their own. */
  readonly logins: number | undefined;
}

/** Returns the load between a member's last two readings, if clients other than this program make it heavy. */
export function measureBusyLoad(
  { load: measured }: ClusterEvidence,
  { readings }: MemberMetrics,
): BusyLoad | undefined {
  const [earlier, later] = readings.slice(-2);
  const load = earlier && later && measureLoad(earlier, later);
  if (load === undefined) {
    return undefined;
  }
  const { clientSentBytes = 0, clientReceivedBytes = 0, calls, cpuCores = 0 } = load;
  const { readBytes = 0, writtenBytes = 0 } = measured?.own ?? {};
  const requests = [...(calls ?? [])].reduce((sum, [, each]) => sum + each.requests, 0);
  const bytes = Math.max(clientSentBytes - readBytes, clientReceivedBytes - writtenBytes);
  const logins = calls?.get('Authenticate')?.requests ?? 0;
  const hasManyLogins = logins >= loginsMin && cpuCores >= busyCoresMin;
  return bytes >= bytesMin || requests >= requestsMin || hasManyLogins
    ? { ...load, requests, logins: hasManyLogins ? logins : undefined }
    : undefined;
}

export const findBusyMembers = (evidence: ClusterEvidence): readonly MeasuredMember[] =>
  findMeasuredMembers(evidence).filter(({ metrics }) => measureBusyLoad(evidence, metrics) !== undefined);
