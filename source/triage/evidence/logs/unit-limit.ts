import { hourMs, secondMs } from '../../../base/text/quantities.js';
import type { UnitLimit } from '../../../host/logs/run-end.js';
import { findValue } from '../../../host/probe-result.js';
import { parseSeconds } from '../../../host/systemd/time-span.js';
import type { ClusterEvidence } from '../cluster/evidence.js';
import { findLocal, findServingOnHost } from '../host/own-member.js';
import type { RecordedRun, RunRecord } from './runs.js';

/** etcd notifies systemd as soon as it serves, and systemd acts on a limit at once. A busy host delays both. */
const slackMs = 5 * secondMs;

/** Finds the limit at which systemd is going to end this host's member, although the member serves. */
export function findEndingLimit(evidence: ClusterEvidence): UnitLimit | undefined {
  const record = findValue(findLocal(evidence)?.runs);
  if (record?.unit === undefined || findValue(findServingOnHost(evidence)?.status)?.leader === undefined) {
    return undefined;
  }
  const { limits } = record.unit;
  if (limits['start-timeout'] !== undefined && missesStart(record)) {
    return 'start-timeout';
  }
  const ageMs = evidence.probedAtMs - (findLocal(evidence)?.runs?.readAtMs ?? 0);
  return (['watchdog', 'time-limit'] as const).find((limit) => keepsReaching(limit, record, ageMs));
}

/** Finds the newest run that is over. */
export const findEndedRun = ({ runs }: RunRecord): RecordedRun | undefined =>
  runs.at(runs.at(-1)?.end === undefined ? -2 : -1);

function missesStart(record: RunRecord): boolean {
  const [current, ended] = [record.runs.at(-1), findEndedRun(record)];
  const wasMissed = ended?.end?.reason === 'start-timeout' && ended.servedMs !== undefined;
  if (record.unit?.subState === 'start') {
    return wasMissed || (current?.servedMs ?? 0) >= slackMs;
  }
  // The timeout may have come between etcd's response and systemd's response.
  return wasMissed && ended === current;
}

/**
 * A single end may be a real hang, and a limit of an hour or more is taken for a planned restart. systemd's count
 * stands for the earlier ends, because the stack dump of one end can fill the part of the journal that is read.
 */
function keepsReaching(limit: UnitLimit, record: RunRecord, ageMs: number): boolean {
  const { unit, runs, restarts = 0 } = record;
  const span = unit?.limits[limit];
  if (span === undefined || restarts < 2 || findEndedRun(record)?.end?.reason !== limit) {
    return false;
  }
  const limitMs = parseSeconds(span) * secondMs;
  return limitMs < hourMs && (runs.at(-1)?.servedMs ?? 0) + ageMs < limitMs + slackMs;
}
