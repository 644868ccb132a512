/** Describes a cluster's load for `top`, in the command and in the inspector. */

import { sumOf } from '../../base/collections.js';
import { byteSize, formatCount, formatNumber, perSecond, unknownText } from '../../base/text/quantities.js';
import { formatCodes } from '../../etcd/metrics/failure-codes.js';
import type { ClusterLoad, MemberLoad } from '../evidence/load/cluster-load.js';

export const loadDimensions = ['method', 'client'] as const;
export type LoadDimension = (typeof loadDimensions)[number];

export const isLoadDimension = (by: string): by is LoadDimension =>
  loadDimensions.some((each) => each === by);

export interface LoadTable {
  /** The titles of the columns with names. The columns with figures follow them. */
  readonly names: readonly string[];
  readonly figures: readonly string[];
  /** The titles of the columns with text that follow the figures. */
  readonly notes?: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

export const formatByteRate = (rate: number | undefined): string =>
  rate === undefined ? unknownText : `${byteSize(rate)}/s`;

/** Such as `1,204 requests/s · 5.0 MB/s sent · 20 kB/s received · 14,000 watchers`. Unknown figures are left out. */
export function summarizeLoad(load: ClusterLoad, by?: LoadDimension): string {
  const { requests, watchers } = load;
  // The rows of clients count TCP bytes, and etcd's metrics only gRPC messages.
  const [sentBytes, receivedBytes] = (['sentBytes', 'receivedBytes'] as const).map((field) =>
    by === 'client' && load.clients.length > 0 ? sumOf(load.clients, (client) => client[field]) : load[field],
  );
  const parts = [
    requests !== undefined && perSecond(requests).replace('/', ' requests/'),
    sentBytes !== undefined && `${formatByteRate(sentBytes)} sent`,
    receivedBytes !== undefined && `${formatByteRate(receivedBytes)} received`,
    watchers !== undefined && formatCount(watchers, 'watcher'),
  ];
  return parts.filter((part) => part !== false).join(' · ');
}

export function tabulateLoad({ methods, clients }: ClusterLoad, by: LoadDimension): LoadTable {
  if (by === 'method') {
    return {
      names: ['METHOD'],
      figures: ['REQUESTS', 'FAILED'],
      notes: ['CODE'],
      rows: methods.map(({ name, requests, failures, codes }) => [
        name,
        perSecond(requests),
        perSecond(failures),
        formatCodes(codes),
      ]),
    };
  }
  return {
    names: ['CLIENT', 'POD OR UNIT'],
    figures: ['CONNS', 'FROM ETCD', 'TO ETCD'],
    rows: clients.map(({ name, owner, connections, sentBytes, receivedBytes }) => [
      name,
      owner ?? unknownText,
      formatNumber(connections),
      formatByteRate(sentBytes),
      formatByteRate(receivedBytes),
    ]),
  };
}

export const tabulateMembers = ({ members }: ClusterLoad): LoadTable => ({
  names: ['MEMBER'],
  figures: ['REQUESTS', 'SENT', 'RECEIVED', 'WATCHERS'],
  rows: members.map(({ name, requests, sentBytes, receivedBytes, watchers }) => [
    name,
    perSecond(requests ?? Number.NaN),
    formatByteRate(sentBytes),
    formatByteRate(receivedBytes),
    formatNumber(watchers ?? Number.NaN),
  ]),
});

/** Returns the sentence that says why the table cannot have any rows. */
export function explainMissingLoad(load: ClusterLoad, by: LoadDimension): string | undefined {
  const failed = load.members.filter(({ problem }) => problem !== undefined);
  if (by === 'client') {
    return load.clientProblem === undefined || load.clients.length > 0
      ? undefined
      : `The clients cannot be listed: ${load.clientProblem}. This view needs ss on the host of a member.`;
  }
  return failed.length < load.members.length || load.requests !== undefined
    ? undefined
    : `The requests cannot be counted, because no member's metrics can be read: ${failed[0]?.problem ?? 'no member is known'}`;
}

function describeGap({ name, hasRestarted, problem, requests }: MemberLoad): readonly string[] {
  if (hasRestarted) {
    return [`${name} has restarted, so its last requests before the restart are missing.`];
  }
  if (problem !== undefined) {
    return [`The metrics of ${name} are ${requests === undefined ? 'missing' : 'incomplete'}: ${problem}`];
  }
  return requests === undefined ? [`${name} does not count its requests.`] : [];
}

/** Less unattributed traffic is normal, because the metrics and the connections are not read at the same instant. */
const unattributedMin = { share: 0.1, bytes: 1_000 };

/** Returns sentences about what the figures lack. */
export function listLoadRemarks(load: ClusterLoad, by: LoadDimension): readonly string[] {
  const gaps = load.members.flatMap(describeGap);
  if (by === 'method') {
    return gaps;
  }
  const { unattributedBytes = 0, sentBytes = 0, receivedBytes = 0, clientProblem, lacksProcesses } = load;
  const restMin = Math.max(unattributedMin.bytes, unattributedMin.share * (sentBytes + receivedBytes));
  const remarks = [
    unattributedBytes > restMin &&
      `${formatByteRate(unattributedBytes)} is unattributed, probably from connections that closed between two samples.`,
    clientProblem !== undefined && `Some samples are missing: ${clientProblem}.`,
    lacksProcesses === true &&
      'Local clients are shown by address. Run as root on the host to see their processes.',
  ];
  return [...remarks.filter((remark) => remark !== false), ...gaps];
}

export const describeClientScope = ({ members }: ClusterLoad): string =>
  `clients of ${members.map(({ name }) => name).join(', ')} on this host`;
