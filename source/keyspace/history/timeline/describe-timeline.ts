/** Says where a timeline comes from, and how good its times are. */

import { formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { nameLog } from '../log/history-extent.js';
import { formatSpan } from './time-bounds.js';
import type { Bypass, Timeline, WritersCheck } from './timeline.js';

export function describeOrigin(timeline: Timeline): string {
  const { origin, endMs, fromRevision, toRevision, unplacedWrites = 0 } = timeline;
  if (origin.kind === 'log') {
    const older = `, which cannot prove ${formatCount(unplacedWrites, 'earlier write')}; a backup of that time can (--backups)`;
    return `History ${nameLog(endMs === undefined)}${unplacedWrites === 0 ? '' : older}.`;
  }
  const holder = endMs === undefined ? 'file' : 'cluster';
  const extent = origin.isCut
    ? `the last ${formatCount(toRevision - fromRevision + 1, 'revision')} of the ${holder}`
    : `what the ${holder} has since its last compaction`;
  return `Only ${extent}, without elections, starts and alarms. ${safeText(origin.reason)}`;
}

export function describeTimes({ clock: { source, intervalMs, skew }, origin }: Timeline): string {
  if (source === 'files') {
    return origin.kind === 'log'
      ? 'etcd stores no times: they are estimated only from its files and from member starts.'
      : 'etcd stores no times, and too few values show them.';
  }
  const estimate = `Times are estimates from ${source === 'leases' ? 'Leases' : 'managedFields'}, most within ${formatSpan(intervalMs)}`;
  return skew === undefined
    ? `${estimate}.`
    : `${estimate}, but clocks disagree by ${formatSpan(skew.ms)}: see ${skew.key}.`;
}

export const formatUser = (user: string): string => (user === '' ? 'a client without a name' : user);

export function formatWrites({ puts, deletions }: Pick<Bypass, 'puts' | 'deletions'>): string {
  const parts = [puts > 0 && formatCount(puts, 'put'), deletions > 0 && formatCount(deletions, 'deletion')];
  return parts.filter(Boolean).join(' and ');
}

export function describeWriters(writers: WritersCheck): {
  readonly severity: 'ok' | 'warning' | 'unknown';
  readonly text: string;
} {
  if (writers.kind === 'unknown') {
    return {
      severity: 'unknown',
      text: `It is unknown whether a client bypassed the API server: ${writers.reason}.`,
    };
  }
  const users = writers.bypasses.map((bypass) => `${formatUser(bypass.user)} (${formatWrites(bypass)})`);
  return users.length === 0
    ? { severity: 'ok', text: 'All writes to the registry came from the API server’s user.' }
    : { severity: 'warning', text: `Bypassed the API server: ${users.join(', ')}.` };
}
