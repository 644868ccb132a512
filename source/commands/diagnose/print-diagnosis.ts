import { currentRun } from '../../base/current-run.js';
import { isLargeRead } from '../../base/large-read.js';
import type { Json } from '../../base/text/json-output.js';
import { byteSize, formatCount, hexId } from '../../base/text/quantities.js';
import { openHost } from '../../host/host-files.js';
import type { KubernetesEvidence } from '../../triage/evidence/kubernetes/evidence.js';
import { adviceJson, chainJson } from '../../triage/report/finding-json.js';
import type { Examined, Judgement } from '../../triage/result/diagnosis.js';
import type { RecentPast } from '../../triage/result/recent/recent-past.js';
import { needsRepairAdvice, type RepairAdvice } from '../../triage/result/repair-advice.js';
import type { Severity } from '../../triage/result/severity.js';
import type { CommandIo, Invocation } from '../shared/command.js';
import { describeFindings } from '../shared/output/findings.js';
import type { Printer } from '../shared/output/printer.js';
import { linesText } from '../shared/output/write.js';
import { type DiagnosisView, listAll, listMain } from './diagnosis-text.js';

/** The part of a diagnosis that programs get. */
interface Scope extends Judgement {
  readonly verdict: Severity;
  readonly fields?: Readonly<Record<string, Json | undefined>> | undefined;
}

export function printDiagnosis(
  given: Omit<DiagnosisView, 'durationMs' | 'cost'> & {
    readonly kubernetes?: KubernetesEvidence | undefined;
  },
  { findings, chain, verdict, fields }: Scope,
  { flags, io }: Invocation,
  printer: Printer,
): Promise<void> {
  // Some probes run outside of `examineCluster`, such as a worker's.
  io.signal.throwIfAborted();
  const { advice, commandFlags, kubernetes } = given;
  const cost = kubernetes && describeCost(kubernetes, flags.has('all'));
  const view = { ...given, cost, durationMs: performance.now() - currentRun().startMs };
  const remedy = advice && adviceJson(advice, commandFlags);
  return printer.print({
    ...describeFindings(findings, verdict, commandFlags, {
      chain: chainJson(chain),
      remedy,
      recent: given.recent && recentJson(given.recent.past),
      ...fields,
    }),
    text: () => linesText((flags.has('all') ? listAll : listMain)(view, io.stdout)),
  });
}

function describeCost(
  { objectsRead: keys, bytesRead: bytes }: KubernetesEvidence,
  isAll: boolean,
): string | undefined {
  return keys > 0 && (isAll || isLargeRead({ keys, bytes }))
    ? `${formatCount(keys, 'object')}, ${byteSize(bytes)}`
    : undefined;
}

export async function askRepair(examined: Examined, io: CommandIo): Promise<RepairAdvice | undefined> {
  if (!needsRepairAdvice(examined)) {
    return undefined;
  }
  const { adviseCaller } = await import('../../actions/repair/advice.js');
  return adviseCaller(examined, { host: openHost(io.env), environment: io.env }, io.now());
}

const formatTime = (atMs: number | undefined): string | undefined =>
  atMs === undefined ? undefined : new Date(atMs).toISOString();

const recentJson = ({ sources, events }: RecentPast): Json => ({
  sources: sources.flatMap(({ kind, fromMs }) =>
    kind === 'session' ? [] : { kind, from: formatTime(fromMs) },
  ),
  events: events.map(({ kind, text, cause, time, memberId, term, mark }) => ({
    kind,
    text,
    cause,
    earliest: formatTime(time.earliestMs),
    latest: formatTime(time.latestMs),
    memberId: memberId === undefined ? undefined : hexId(memberId),
    term,
    revision: mark?.incident?.fromRevision,
  })),
});
