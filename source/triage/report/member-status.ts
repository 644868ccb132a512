/** The status of one member as a table row and as JSON, for `status` and for reports. */

import type { Json } from '../../base/text/json-output.js';
import { byteSize, formatNumber, hexId, percent, unknownText } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { MemberMetrics, Timing } from '../../etcd/metrics/member-metrics.js';
import { findFailure } from '../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence, MemberStatus } from '../evidence/cluster/evidence.js';
import { chooseFigures } from '../evidence/cluster/measured-members.js';
import { raftLag } from '../evidence/cluster/raft-lag.js';
import { findRole, memberLabel } from '../evidence/cluster/responding-members.js';
import { alarmsOf, isAboutMember, measureQuotaUse } from '../evidence/cluster/storage.js';

const statusColumns = [
  { title: 'MEMBER' },
  { title: 'ENDPOINT' },
  { title: 'ROLE' },
  { title: 'VERSION' },
  { title: 'DB SIZE', align: 'right' },
  { title: 'IN USE', align: 'right' },
  { title: 'QUOTA', align: 'right' },
  { title: 'TERM', align: 'right' },
  { title: 'INDEX', align: 'right' },
  { title: 'APPLIED', align: 'right' },
  { title: 'LAG', align: 'right' },
  { title: 'ERRORS' },
] as const;

/** kine's version is a setting, and it has no Raft and no quota. */
const sqlStoreColumns = [
  { title: 'STORE' },
  { title: 'ENDPOINT' },
  { title: 'IN USE', align: 'right' },
  { title: 'REVISION', align: 'right' },
  { title: 'ERRORS' },
] as const;

export const listStatusColumns = ({ sqlStore }: ClusterEvidence) =>
  sqlStore === undefined ? statusColumns : sqlStoreColumns;

function sqlStoreRow(name: string, { endpoint = '', status }: MemberEvidence): string[] {
  const figures = status.known
    ? [byteSize(status.value.dbSize), formatNumber(status.value.revision)]
    : [unknownText, unknownText];
  return [name, safeText(endpoint), ...figures, findFailure(status) ?? ''];
}

export function statusRow(evidence: ClusterEvidence, member: MemberEvidence): string[] {
  if (evidence.sqlStore !== undefined) {
    return sqlStoreRow(evidence.sqlStore.name, member);
  }
  const head = [
    memberLabel(member),
    safeText(member.endpoint ?? unknownText),
    findRole(evidence, member) ?? unknownText,
  ];
  if (!member.status.known) {
    const missing = statusColumns.slice(head.length, -1).map(() => unknownText);
    return [...head, ...missing, findFailure(member.status) ?? ''];
  }
  const known = member.status.value;
  return [
    ...head,
    safeText(known.version),
    byteSize(known.dbSize),
    percent((known.dbSizeInUse ?? Number.NaN) / known.dbSize),
    percent(measureQuotaUse({ member, status: known })?.ratio ?? Number.NaN),
    formatNumber(known.term),
    formatNumber(known.raftIndex),
    formatNumber(known.appliedIndex),
    formatNumber(raftLag(evidence, known) ?? Number.NaN),
    describeProblems(evidence, known),
  ];
}

function describeProblems(evidence: ClusterEvidence, status: MemberStatus): string {
  const alarms = alarmsOf(evidence).filter((alarm) => isAboutMember(alarm, status.memberId));
  return [...alarms.map(({ alarm }) => `alarm ${alarm}`), ...status.errors].map(safeText).join('; ');
}

export function memberJson(
  evidence: ClusterEvidence,
  member: MemberEvidence,
): { readonly [name: string]: Json | undefined } {
  const head = {
    ...(member.id === undefined ? {} : { id: hexId(member.id) }),
    name: evidence.sqlStore?.name ?? member.name,
    ...(member.endpoint === undefined ? {} : { endpoint: member.endpoint }),
  };
  if (!member.status.known) {
    return { ...head, reachable: false, error: member.status.why.message };
  }
  const status = member.status.value;
  if (evidence.sqlStore !== undefined) {
    return { ...head, reachable: true, revision: status.revision, dbSizeInUseBytes: status.dbSize };
  }
  const use = measureQuotaUse({ member, status });
  return {
    ...head,
    reachable: true,
    role: findRole(evidence, member),
    version: status.version,
    revision: status.revision,
    dbSizeBytes: status.dbSize,
    ...(status.dbSizeInUse === undefined ? {} : { dbSizeInUseBytes: status.dbSizeInUse }),
    ...(use === undefined ? {} : { quotaUsed: Number(use.ratio.toFixed(4)) }),
    raftTerm: status.term,
    raftIndex: status.raftIndex,
    raftAppliedIndex: status.appliedIndex,
    ...(raftLag(evidence, status) === undefined ? {} : { lag: raftLag(evidence, status) }),
    latencyMs: Math.round(status.latencyMs),
    alarms: status.alarms.map(({ memberId, alarm }) => ({ memberId: hexId(memberId), alarm })),
    errors: status.errors,
    ...(member.metrics.known ? { metrics: metricsJson(member.metrics.value) } : {}),
  };
}

/** Times are p99. */
function metricsJson(metrics: MemberMetrics): Json {
  const p99Ms = (timing: Timing | undefined): number | undefined => {
    const ms = chooseFigures(metrics, timing)?.p99Ms;
    return ms === undefined ? undefined : Number(ms.toFixed(2));
  };
  return {
    url: metrics.url,
    uptimeSeconds: metrics.uptimeMs && Math.round(metrics.uptimeMs / 1000),
    walFsyncP99Ms: p99Ms(metrics.walFsync),
    backendCommitP99Ms: p99Ms(metrics.backendCommit),
    peers: metrics.peers.map(({ id, roundTrip }) => ({ id: hexId(id), roundTripP99Ms: p99Ms(roundTrip) })),
    slowApplies: metrics.slowApplies?.sinceStart,
    slowReadIndexes: metrics.slowReadIndexes?.sinceStart,
    lateHeartbeats: metrics.lateHeartbeats?.sinceStart,
    failedProposals: metrics.failedProposals?.sinceStart,
    pendingProposals: metrics.pendingProposals,
    leaderChanges: metrics.leaderChanges?.sinceStart,
    defragmentations: metrics.defragmentations?.sinceStart,
    slowWatchers: metrics.slowWatchers,
    residentBytes: metrics.residentBytes,
    openFiles: metrics.openFiles,
    openFilesMax: metrics.openFilesMax,
  };
}
