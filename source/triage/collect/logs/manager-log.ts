/** Finds lost control files in the logs of kops' etcd-manager. That needs no access to the store. */

import { minuteMs } from '../../../base/text/quantities.js';
import { type ManagedCluster, noMarkerMessage } from '../../../etcd/distributions/manager-store.js';
import type { HostFiles } from '../../../host/host-files.js';
import { type Entry, parseEntry } from '../../../host/logs/entry.js';
import { readLogFile, readWriteTime } from '../../../host/logs/log-file.js';
import { isServing, type Run } from '../../../host/logs/runs.js';
import type { LoggedLoss } from '../../evidence/logs/evidence.js';

/** The leading manager repeats its check every ten seconds, and more slowly while members are down. */
const ageMaxMs = 2 * minuteMs;
const noSpec = 'no cluster spec set';
/** The messages that end a check of the control files, in etcd-manager's pkg/controller. */
const outcomes = [
  noSpec,
  'spec member_count:',
  'controller loop complete',
  'starting new etcd cluster',
  'we are not leader',
];

const isOutcome = ({ message }: Entry): boolean => outcomes.some((each) => message.startsWith(each));

export async function readLoggedLosses(
  host: HostFiles,
  clusters: readonly ManagedCluster[],
  nowMs: number,
): Promise<readonly LoggedLoss[]> {
  const losses = clusters.map(async (cluster) => {
    const silentMs = nowMs - (await readWriteTime(host, cluster.log));
    const parts = silentMs > ageMaxMs ? [] : (await readLogFile(host, cluster.log)).parts;
    const entries = parts.flatMap(({ lines }) =>
      lines.filter(({ text }) => /^[IWE]\d{4} /u.test(text)).map(parseEntry),
    );
    const end = entries.findLastIndex(isOutcome);
    // klog writes no time zone, so its times are only compared with each other.
    const ageMs = silentMs + (entries.at(-1)?.atMs ?? 0) - (entries[end]?.atMs ?? 0);
    if (!entries[end]?.message.startsWith(noSpec) || ageMs > ageMaxMs) {
      return [];
    }
    const check = entries.slice(entries.slice(0, end).findLastIndex(isOutcome) + 1, end);
    return { ...cluster, lacksMarker: check.some(({ message }) => message === noMarkerMessage) };
  });
  return (await Promise.all(losses)).flat();
}

/** True if etcd-manager has taken a cluster for new while its member ran. It logs the same before the first start. */
export const showsWipe = ({ entries, hasServed }: Run): boolean =>
  hasServed &&
  entries.slice(entries.findIndex(isServing) + 1).some(({ message }) => message === noMarkerMessage);
