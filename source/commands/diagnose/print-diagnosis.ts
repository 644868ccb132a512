import { currentRun } from '../../base/current-run.js';
import { isLargeRead } from '../../base/large-read.js';
import type { Json } from '../../base/text/json-output.js';
import { byteSize, formatCount, hexId } from '../../base/text/quantities.js';
import { openHost } from '../../host/host-files.js';
import type { KubernetesEvidence } from '../../triage/evidence/kubernetes/evidence.js';
import { adviceJson, chainJson } from '../../triage/report/finding-json.js';
import type { Examined, Judgement } from '../../triage/result/diagnosis.js';
import { listAllEvents } from '../../triage/result/recent/recent-past.js';
import { needsRepairAdvice, type RepairAdvice } from '../../triage/result/repair-advice.js';
import type { Severity } from '../../triage/result/severity.js';
import type { CommandIo, Invocation } from '../shared/command.js';
import { describeFindings } from '../shared/output/findings.js';
import { formatFlag } from '../shared/output/format.js';
import type { Printer } from '../shared/output/printer.js';
import { linesText, write } from '../shared/output/write.js';
import { withProgress } from '../shared/progress.js';
import { countFreeRows, type DiagnosisView, listAll, listMain } from './diagnosis-text.js';
import { listPast, pastLinesMax, type RecentView } from './past-text.js';

/** The part of a diagnosis that programs get. */
interface Scope extends Judgement {
  readonly verdict: Severity;
  readonly fields?: Readonly<Record<string, Json | undefined>> | undefined;
}

/** The last hour. `peek` does not wait. */
export interface PastPorts {
  peek(): RecentView;
  finish(): Promise<RecentView>;
}

export const isTextWanted = ({ flags }: Pick<Invocation, 'flags'>): boolean =>
  (flags.get(formatFlag.name) ?? 'simple') === 'simple';

/** Text has the verdict and the findings first, and then waits for the last hour. */
export async function printDiagnosis(
  given: Omit<DiagnosisView, 'durationMs' | 'cost'> & {
    readonly kubernetes?: KubernetesEvidence | undefined;
    readonly past?: PastPorts | undefined;
  },
  { findings, chain, verdict, fields }: Scope,
  { flags, io }: Invocation,
  printer: Printer,
): Promise<void> {
  // Some probes run outside of `examineCluster`, such as a worker's.
  io.signal.throwIfAborted();
  const { advice, commandFlags, kubernetes, past } = given;
  const [isAll, isText] = [flags.has('all'), isTextWanted({ flags })];
  const first = isText ? past?.peek() : await past?.finish();
  const listLines = (recent: RecentView, rows: number) =>
    listPast(recent, commandFlags, { columns: io.stdout.columns, rows });
  const countPastRows = (recent: RecentView): number =>
    recent.wal === 'late' ? pastLinesMax : listLines(recent, pastLinesMax).length;
  const cost = kubernetes && describeCost(kubernetes, isAll);
  const view = {
    ...given,
    cost,
    pastRows: first === undefined ? 0 : countPastRows(first),
    durationMs: performance.now() - currentRun().startMs,
  };
  const remedy = advice && adviceJson(advice, commandFlags);
  const lines = isText ? (isAll ? listAll : listMain)(view, io.stdout) : [];
  await printer.print({
    ...describeFindings(findings, verdict, commandFlags, {
      chain: chainJson(chain),
      remedy,
      recent: first && recentJson(first),
      ...fields,
    }),
    text: () => linesText(lines),
  });
  if (isText && past !== undefined) {
    const recent = await withProgress(io, ({ onProgress }) => {
      onProgress('reading the last hour');
      return past.finish();
    });
    const rows = isAll ? Infinity : Math.min(pastLinesMax, countFreeRows(lines, io.stdout));
    await write(io.stdout, linesText(listLines(recent, rows)));
  }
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

const recentJson = ({ past: { sources, events }, wal }: RecentView): Json => ({
  wal,
  sources: sources.flatMap(({ kind, fromMs }) =>
    kind === 'session' ? [] : { kind, from: formatTime(fromMs) },
  ),
  events: listAllEvents(events).map(({ kind, text, cause, time, endMs, memberId, term, mark }) => ({
    kind,
    text,
    cause,
    earliest: formatTime(time.earliestMs),
    latest: formatTime(time.latestMs),
    end: formatTime(endMs),
    memberId: memberId === undefined ? undefined : hexId(memberId),
    term,
    revision: mark?.incident?.fromRevision,
  })),
});
