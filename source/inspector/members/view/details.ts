/** Everything known about one member, as labelled lines. */

import { wrap } from '../../../base/text/cells.js';
import {
  byteSize,
  calendarDay,
  duration,
  formatAge,
  formatNumber,
  hexId,
} from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { describeRunner } from '../../../etcd/distributions/runner-name.js';
import { findFailure } from '../../../host/probe-result.js';
import { describeMetrics } from '../../../triage/evidence/cluster/describe-metrics.js';
import type {
  ClusterEvidence,
  MemberEvidence,
  MemberStatus,
  QuotaEvidence,
} from '../../../triage/evidence/cluster/evidence.js';
import { describeDetour } from '../../../triage/evidence/cluster/responding-members.js';
import { isAboutMember } from '../../../triage/evidence/cluster/storage.js';
import { findLocal } from '../../../triage/evidence/host/own-member.js';
import { findSharedView } from '../../../triage/evidence/host/shared-host.js';

const labelWidth = 13;

export function detailRows(
  evidence: ClusterEvidence,
  member: MemberEvidence,
  width: number,
  nowMs: number,
): readonly Row[] {
  return detailsOf(evidence, member, nowMs).flatMap(([label, text]) => {
    const lines = wrap(text, width - labelWidth);
    return lines.map(
      (line, index): Row => [span((index === 0 ? label : '').padEnd(labelWidth), 'dim'), span(line)],
    );
  });
}

type Detail = readonly [label: string, text: string];

function detailsOf(evidence: ClusterEvidence, member: MemberEvidence, nowMs: number): readonly Detail[] {
  const { status } = member;
  return [
    ['id', member.id === undefined ? 'not known' : hexId(member.id)],
    ['endpoint', endpointText(member)],
    ...localDetails(evidence, member),
    ['peers', member.peerUrls.map((url) => safeText(url)).join(' ') || 'not known'],
    ...(status.known ? statusDetails(status.value) : [['no status', findFailure(status) ?? ''] as const]),
    ['certificate', certificateText(member, nowMs)],
    ...metricsDetails(evidence, member),
  ];
}

function localDetails(evidence: ClusterEvidence, member: MemberEvidence): readonly Detail[] {
  const etcd = findLocal(findSharedView(evidence, member))?.etcd;
  const runner = etcd && describeRunner(etcd);
  const place = etcd?.clientUrls[0] === undefined ? '' : `, at ${safeText(etcd.clientUrls[0])}`;
  return runner === undefined ? [] : [['on this host', runner + place]];
}

function metricsDetails(evidence: ClusterEvidence, { metrics }: MemberEvidence): readonly Detail[] {
  if (!metrics.known) {
    return metrics.why.reason === 'not-asked' ? [] : [['no metrics', findFailure(metrics) ?? '']];
  }
  return describeMetrics(evidence, metrics.value).map(({ label, text }) => [label, text]);
}

function endpointText(member: MemberEvidence): string {
  const { endpoint, route, status } = member;
  if (endpoint === undefined) {
    return 'it advertises no client URL';
  }
  const note = route === 'configured' ? ` (${describeDetour(member)})` : '';
  const latency = status.known ? `, responded in ${duration(status.value.latencyMs)}` : '';
  return safeText(endpoint) + note + latency;
}

function statusDetails(status: MemberStatus): readonly Detail[] {
  const inUse = status.dbSizeInUse === undefined ? 'unknown' : byteSize(status.dbSizeInUse);
  return [
    [
      'raft',
      `term ${formatNumber(status.term)}, index ${formatNumber(status.raftIndex)}, applied ${formatNumber(status.appliedIndex)}`,
    ],
    ['revision', formatNumber(status.revision)],
    ['database', `${byteSize(status.dbSize)}, ${inUse} in use, ${quotaText(status.quota)}`],
    ['alarms', ownAlarms(status) || 'none'],
    ['errors', status.errors.map((error) => safeText(error)).join('; ') || 'none'],
  ];
}

/**
 * Returns the alarms of this member, and the alarms that belong to no member. Each member reports the alarms
 * of all.
 */
function ownAlarms({ alarms, memberId }: MemberStatus): string {
  const own = alarms.filter((each) => isAboutMember(each, memberId));
  return own.map(({ alarm }) => safeText(alarm)).join(', ');
}

function quotaText(quota: QuotaEvidence): string {
  switch (quota.kind) {
    case 'reported':
      return `quota ${byteSize(quota.bytes)}`;
    case 'configured':
      return `quota ${byteSize(quota.bytes)}, ${quota.isOwn ? "by this host's files" : 'assumed: as on this host'}`;
    case 'none':
      return 'no quota';
    case 'not-reported':
      return 'quota not reported by this version';
  }
}

function certificateText({ certificate }: MemberEvidence, nowMs: number): string {
  if (!certificate.known) {
    return `not known: ${findFailure(certificate)}`;
  }
  if (certificate.value === undefined) {
    return 'no TLS';
  }
  const { subject, validFromMs, validToMs } = certificate.value;
  const left = validToMs > nowMs ? `${formatAge(validToMs - nowMs)} left` : 'expired';
  return `${safeText(subject)}, ${calendarDay(validFromMs)} to ${calendarDay(validToMs)}, ${left}`;
}
