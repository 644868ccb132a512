import type { HostEtcd } from '../../../source/etcd/distributions/installation.js';
import { readMetricsPage } from '../../../source/etcd/metrics/reading.js';
import { summarizeReadings } from '../../../source/etcd/metrics/summarize-readings.js';
import type { ProbeFailureReason } from '../../../source/host/probe-result.js';
import type {
  ClusterEvidence,
  ClusterHistory,
  MemberEvidence,
  MemberStatus,
} from '../../../source/triage/evidence/cluster/evidence.js';
import { extendHistory } from '../../../source/triage/evidence/cluster/history.js';
import type { Stall } from '../../../source/triage/evidence/load/stalls.js';
import { type ExamplePage, writeExamplePage } from '../etcd/example-page.js';
import { type EvidenceChange, type MemberHost, withLocal } from './local.js';
/** Evidence of a healthy cluster, with the values of real members, for tests to change. */

export const probedAtMs = Date.UTC(2026, 10, 21, 10, 42, 7);
export const clusterId = 0xcdf818194e3a8c32n;
export const dayMs = 86_400_000;

export function memberId(ordinal: number): bigint {
  return 0x8e9e05c52164694dn + BigInt(ordinal);
}

export const observed = <T>(value: T) => ({ known: true, value }) as const;

export const notRead = (message: string, reason: ProbeFailureReason = 'timeout') =>
  ({ known: false, why: { reason, message } }) as const;

const megabyte = 1000 ** 2;

/** The status of member `ordinal`. The first member leads. */
export function statusOf(ordinal: number, change: Partial<MemberStatus> = {}): MemberStatus {
  return {
    clusterId,
    memberId: memberId(ordinal),
    respondedAtMs: probedAtMs + 4,
    latencyMs: 4,
    connectedSinceMs: 0,
    version: '3.6.16',
    revision: 29_253_467,
    leader: memberId(1),
    term: 36,
    raftIndex: 31_204_118,
    appliedIndex: 31_204_118,
    dbSize: 412 * megabyte,
    dbSizeInUse: 390 * megabyte,
    quota: { kind: 'reported', bytes: 2 * 1024 ** 3 },
    isLearner: false,
    downgradeTo: undefined,
    storageVersion: '3.6.0',
    alarms: [],
    errors: [],
    ...change,
  };
}

export function memberOf(ordinal: number, change: Partial<MemberEvidence> = {}): MemberEvidence {
  const url = `https://10.0.0.24${ordinal}:2379`;
  return {
    id: memberId(ordinal),
    name: `m${ordinal}`,
    clientUrls: [url],
    peerUrls: [`https://10.0.0.24${ordinal}:2380`],
    isLearner: false,
    endpoint: url,
    route: 'advertised',
    status: { known: true, value: statusOf(ordinal) },
    certificate: {
      known: true,
      value: {
        subject: `CN=m${ordinal}`,
        validFromMs: probedAtMs - 100 * dayMs,
        validToMs: probedAtMs + 265 * dayMs,
      },
    },
    certificateAtMs: probedAtMs,
    metrics: { known: false, why: { reason: 'not-asked', message: 'its metrics were not read' } },
    ...change,
  };
}

export function withStatus(ordinal: number, change: Partial<MemberStatus>): MemberEvidence {
  return memberOf(ordinal, { status: { known: true, value: statusOf(ordinal, change) } });
}

/** A member whose client certificate comes from this CA. */
export function withIssuer(ordinal: number, issuer: string, issuerKey?: string): MemberEvidence {
  const dates = { validFromMs: probedAtMs - dayMs, validToMs: probedAtMs + 265 * dayMs };
  return memberOf(ordinal, {
    certificate: observed({ subject: `CN=m${ordinal}`, ...dates, issuer, issuerKey }),
  });
}

export function silentMember(ordinal: number, reason: ProbeFailureReason = 'unreachable'): MemberEvidence {
  const message = `https://10.0.0.24${ordinal}:2379 refused the connection`;
  return memberOf(ordinal, { status: { known: false, why: { reason, message } }, route: 'none' });
}

/** A member that was added and has never started. */
export function unstartedMember(ordinal: number): MemberEvidence {
  const status = { known: false, why: { reason: 'not-started', message: 'no client URL' } } as const;
  return memberOf(ordinal, { name: '', clientUrls: [], endpoint: undefined, status, route: 'none' });
}

export function membersOf(count: number): readonly MemberEvidence[] {
  return Array.from({ length: count }, (_, index) => memberOf(index + 1));
}

/** The page of a healthy member that runs for 19 days. */
export function healthyPage(ordinal: number): ExamplePage {
  const others = [1, 2, 3].filter((each) => each !== ordinal);
  return {
    serverId: memberId(ordinal).toString(16),
    startedAtSeconds: (probedAtMs - 19 * dayMs) / 1000,
    walFsync: [
      [0.0015, 900_000],
      [0.003, 4_000],
    ],
    backendCommit: [[0.003, 500_000]],
    roundTrips: Object.fromEntries(others.map((each) => [memberId(each).toString(16), [[0.0003, 50_000]]])),
    values: {},
  };
}

/** A member with metrics. With `before`, they were also read that many milliseconds earlier. */
export function withMetrics(
  ordinal: number,
  change: Partial<ExamplePage> = {},
  before?: { readonly ms: number; readonly page?: Partial<ExamplePage> },
): MemberEvidence {
  const member = memberOf(ordinal);
  const read = (page: Partial<ExamplePage>, atMs: number) => {
    const reading = readMetricsPage(writeExamplePage({ ...healthyPage(ordinal), ...page }), atMs);
    if (reading === undefined) {
      throw new Error('the example is no page of metrics');
    }
    return reading;
  };
  const earlier = before === undefined ? [] : [read(before.page ?? {}, probedAtMs - before.ms)];
  const value = summarizeReadings(member.endpoint ?? '', read(change, probedAtMs), earlier);
  return { ...member, metrics: { known: true, value } };
}

/** The history of two looks, ten minutes apart, without any change. */
export function calmHistory(members: readonly MemberEvidence[]): ClusterHistory {
  const first = extendHistory(undefined, { atMs: probedAtMs - 600_000, members });
  return extendHistory({ history: first, members }, { atMs: probedAtMs, members });
}

export function clusterOf(members: readonly MemberEvidence[], change: EvidenceChange = {}): ClusterEvidence {
  return withLocal({
    probedAtMs,
    durationMs: 12,
    clusterId,
    otherClusters: [],
    isUndecided: false,
    knownFrom: ['cluster'],
    revisionConflict: [],
    membership: { known: true, value: 'listed' },
    members,
    strangers: [],
    deadEndpoints: [],
    quorumRead: { known: true, value: { latencyMs: 3 } },
    history: calmHistory(members),
    ...change,
  });
}

/** The host of m1, where etcd is a service whose files provide the connection. */
export function hostOf(change: Partial<HostEtcd> = {}): MemberHost {
  const { name, peerUrls, clientUrls } = memberOf(1);
  const installation = { kind: 'service', unit: 'etcd' } as const;
  const etcd = { installation, name, peerUrls, clientUrls, metricsUrls: [], quotaBytes: undefined };
  return {
    etcd: { ...etcd, dataDirectory: '/var/lib/etcd', ...change },
    isSource: true,
    readAtMs: probedAtMs,
  };
}

/** A stall that has just ended. */
export const stallOf = (ordinal: number, silentMs: number, change: Partial<Stall> = {}): Stall => ({
  id: memberId(ordinal),
  startMs: probedAtMs - silentMs,
  endMs: probedAtMs,
  silentMs,
  hasRespondedBefore: true,
  isOver: true,
  wasRefused: false,
  haveOthersResponded: false,
  ...change,
});
