import { cutMiddle } from '../../../base/text/cells.js';
import { formatPastRevision } from '../../../base/text/format-past-revision.js';
import {
  calendarDay,
  clockTime,
  formatAge,
  formatNumber,
  formatProgress,
  hexId,
  perSecond,
  sparkline,
} from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { rowText, rowWidth, span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import {
  hasUnhealthyObjects,
  summarizeKubernetes,
  summarizeUnproven,
} from '../../../triage/result/subject-verdict.js';
import type { BarEnds } from '../../components/bar.js';
import { selectKubernetes } from '../../components/select-kubernetes.js';
import { dimRow, formatStale, markStaleRow } from '../../components/stale.js';
import { summarizeMembers } from '../../members/reduce.js';
import type { ShownFile } from '../../state/session.js';
import { findAge } from '../../state/staleness.js';
import type { ClusterSummary, Health } from '../../state/summary.js';
import { selectDiagnosis } from '../../triage/diagnosis.js';
import { triageHealth } from '../../triage/reduce.js';
import type { AppState } from '../reduce.js';
import { nameCluster } from './status-name.js';
import { type ShownVerdict, verdictsRow } from './status-verdicts.js';

type HealthState = Pick<AppState, 'ui' | 'members' | 'triage' | 'staleness'>;

interface StatusState extends HealthState, Pick<AppState, 'time'> {
  readonly isPreview: boolean;
  readonly budgetPercent: number;
}

export function selectStatus({ ui, members, triage, time, keys, staleness }: AppState): StatusState {
  return {
    ui,
    members,
    triage,
    time,
    staleness,
    budgetPercent: keys.budgetPercent,
    isPreview: keys.isPreview,
  };
}

const words: Readonly<Record<Health, string>> = {
  ok: 'healthy',
  warning: 'warning',
  critical: 'critical',
  unknown: 'querying members',
};

const severities: readonly Health[] = ['unknown', 'ok', 'warning', 'critical'];

function worseHealth(one: Health, other: Health): Health {
  return severities.indexOf(one) >= severities.indexOf(other) ? one : other;
}

/**
 * Returns the worst health among members and findings. It is critical if no member responds, and unknown while
 * connecting.
 */
function clusterHealth(state: HealthState): Health {
  const { connection } = state.ui;
  if (connection.kind !== 'ready') {
    return connection.kind === 'down' ? 'critical' : 'unknown';
  }
  return worseHealth(summarizeMembers(state.members).health, triageHealth(state.triage));
}

/** Says whether etcd is healthy, or that there is no connection. */
function describeEtcd(state: HealthState, summary: ClusterSummary): ShownVerdict {
  const { connection, nowMs } = state.ui;
  if (connection.kind === 'down' && connection.foreign === undefined) {
    const shortText = 'no response';
    const text = `${shortText} for ${formatAge(nowMs - connection.sinceMs)}`;
    return { severity: 'critical', text, shortText, others: 0 };
  }
  if (connection.kind === 'connecting') {
    const [first, ...others] = state.ui.facts?.endpoints ?? [];
    const more = others.length > 0 ? ` and ${others.length} more` : '';
    const target = first === undefined ? '' : ` to ${safeText(first)}${more}`;
    return { severity: 'unknown', text: `connecting${target}`, others: 0 };
  }
  const severity = clusterHealth(state);
  const unproven = summarizeUnproven(selectDiagnosis(state.triage), state.triage.evidence);
  if (severity === 'ok' && unproven !== undefined) {
    return unproven;
  }
  const folded = selectDiagnosis(state.triage).consequences.filter(
    (each) => each.severity === severity && state.triage.findings.includes(each),
  );
  const others = Math.max(0, (summary.otherReasons ?? 0) - folded.length);
  const shortText = summary.shortReason && safeText(summary.shortReason);
  return { severity, text: safeText(summary.reason ?? words[severity]), shortText, others };
}

function describeKubernetes({ triage, staleness }: HealthState): ShownVerdict | undefined {
  const verdict = summarizeKubernetes(selectKubernetes(triage), selectDiagnosis(triage));
  if (verdict === undefined) {
    return undefined;
  }
  const ageMs = findAge(staleness, ['watch']);
  if (verdict.severity === 'ok' && ageMs !== undefined) {
    return { severity: 'unknown', text: formatStale(ageMs), others: 0 };
  }
  if (verdict.severity === 'ok' && hasUnhealthyObjects(triage.kubernetes)) {
    return { ...verdict, name: 'control plane' };
  }
  if (verdict.shortTitle !== undefined) {
    const { title, titleParts } = verdict.shortTitle;
    return { ...verdict, text: title, shortText: titleParts?.statement };
  }
  return verdict.severity === 'unknown' ? { ...verdict, text: verdict.word } : verdict;
}

/** Returns the health of etcd, or the health of Kubernetes if it is worse. */
export function overallHealth(state: HealthState): Health {
  const kubernetes = describeKubernetes(state)?.severity;
  const etcd = describeEtcd(state, summarizeMembers(state.members)).severity;
  const health = worseHealth(etcd, kubernetes === 'ok' ? 'unknown' : (kubernetes ?? 'unknown'));
  return health === 'ok' && findAge(state.staleness, ['probe']) !== undefined ? 'unknown' : health;
}

function healthRow(state: HealthState, summary: ClusterSummary, width = Infinity, reserved = 0): Row {
  const etcd = { ...describeEtcd(state, summary), name: summary.storeName };
  const draw = (room: number): Row => verdictsRow(etcd, describeKubernetes(state), room, reserved);
  const ageMs = state.ui.connection.kind === 'ready' ? findAge(state.staleness, ['probe']) : undefined;
  return ageMs === undefined
    ? draw(width)
    : markStaleRow(draw(width - `${formatStale(ageMs)}: `.length), ageMs);
}

/** Warns that the screen shows the past, because old data looks like current data. */
function pastRow(
  { ui: { moment, nowMs }, time: { search, logged, logProgress }, isPreview }: StatusState,
  isRoomy: boolean,
): Row {
  const preview = isPreview ? ' (WAL, incomplete)' : '';
  if (logProgress !== undefined) {
    const share = formatProgress(logProgress.readBytes / Math.max(1, logProgress.totalBytes));
    const past = moment === undefined ? [] : [span(`▲ PAST${preview} `, 'warning', true)];
    const work = logProgress.isOfBackup === true ? 'checking a backup' : 'reading the WAL';
    return [...past, span(`${work}: ${share}${isRoomy ? ', esc stops' : ''}`, 'accent'), span('  ')];
  }
  if (moment !== undefined) {
    const source = preview || (logged === undefined ? '' : logged.hasGaps ? ' (WAL, gaps)' : ' (WAL)');
    return [
      span(`▲ PAST${source}: ${formatPastRevision(moment, nowMs, isRoomy)}`, 'warning', true),
      span('  '),
    ];
  }
  return search === undefined ? [] : [span(`looking for ${safeText(search.text)} …`, 'accent'), span('  ')];
}

/** Says that this is a file, and how old its data is, because nothing else tells it from a live cluster. */
function fileRow(file: ShownFile, nowMs: number, isRoomy: boolean): Row {
  if (file.kind === 'unread') {
    const revision = file.revision === undefined ? '' : `rev ${formatNumber(file.revision)}, `;
    return [span(`■ FILE: ${revision}${file.step} ${formatProgress(file.share)}`, 'accent', true)];
  }
  const { newest, writtenMs, salvage } = file;
  const written =
    newest.time === undefined ? `, written ${calendarDay(writtenMs)} ${clockTime(writtenMs)}` : '';
  const data = formatPastRevision(newest, nowMs, isRoomy) + written;
  return salvage !== undefined
    ? [span(`▲ SALVAGED FILE: ${data}`, 'warning', true)]
    : [span(`■ FILE: ${data}`, 'accent', true)];
}

/** Has no revision, so that it is not confused with the earlier revision that is shown. */
const shortFileRow: Row = [span('■ FILE', 'accent', true)];

const gap = '  ';
const rateWidth = 8;
const sparklineWidth = 8;

/** A fact in several lengths, longest first. The first one that fits is shown. */
type Fact = readonly Row[];

function labelFact(label: string, value: string | undefined): readonly Fact[] {
  return value === undefined ? [] : [[[span(`${label} `, 'dim'), span(value)]]];
}

function membersFact({ membersResponding: responding, membersAll: all }: ClusterSummary): readonly Fact[] {
  if (responding === undefined || all === undefined) {
    return [];
  }
  const tone = responding < all ? 'warning' : 'plain';
  return [[[span(`${responding}/${all}`, tone), span(all === 1 ? ' member' : ' members', 'dim')]]];
}

const memberFacts = (summary: ClusterSummary): readonly Fact[] => [
  ...membersFact(summary),
  ...labelFact('leader', formatKnown(summary.leaderName, safeText)),
];

function rateFact({ revisionRates, revision }: ClusterSummary): readonly Fact[] {
  const latest = revisionRates.at(-1);
  if (latest === undefined || revision === undefined) {
    return [];
  }
  const line = sparkline(revisionRates, sparklineWidth).padStart(sparklineWidth);
  return [[[span(line, 'accent'), span(` ${perSecond(latest).padEnd(rateWidth)}`)]]];
}

const formatKnown = <Value>(value: Value | undefined, text: (value: Value) => string): string | undefined =>
  value === undefined ? undefined : text(value);

/** Shows the newest revision. After a compaction it also shows the oldest readable revision, if there is room. */
function revisionFact({ time: { oldest } }: StatusState, { revision }: ClusterSummary): readonly Fact[] {
  if (revision === undefined) {
    return [];
  }
  const newest = [span('rev ', 'dim'), span(formatNumber(revision))];
  const isCompacted = oldest !== undefined && oldest > 1 && oldest <= revision;
  return [
    isCompacted
      ? [[span('rev ', 'dim'), span(`${formatNumber(oldest)}…${formatNumber(revision)}`)], newest]
      : [newest],
  ];
}

function originFact({ time: { logged } }: StatusState): readonly Fact[] {
  const origin = logged?.origin;
  return origin === undefined
    ? []
    : [[origin.text, `WAL ${origin.since}`].map((text) => [span(text, 'dim')])];
}

/** Returns the facts, the most important first. They end at the first fact without room. */
function factsOf(state: StatusState, summary: ClusterSummary): readonly Fact[] {
  const { connection } = state.ui;
  return [
    ...originFact(state),
    ...memberFacts(summary),
    ...revisionFact(state, summary),
    ...rateFact(summary),
    ...labelFact('term', formatKnown(summary.term, formatNumber)),
    ...labelFact('at', connection.kind === 'ready' ? safeText(connection.endpoint) : undefined),
    ...labelFact('cluster', formatKnown(summary.clusterId, hexId)),
  ];
}

/** The lowest use of the read budget that is shown, in percent. */
const budgetShownFrom = { roomy: 1, narrow: 10 } as const;

/**
 * Shows how much of the read budget is used. The budget limits what reading keys may cost the member. At 100
 * % reading waits.
 */
function budgetRow({ budgetPercent }: StatusState, isRoomy: boolean): Row {
  if (budgetPercent < (isRoomy ? budgetShownFrom.roomy : budgetShownFrom.narrow)) {
    return [];
  }
  const share = span(` ${String(budgetPercent).padStart(3)} %`, budgetPercent < 100 ? 'plain' : 'warning');
  return [span(isRoomy ? 'read budget' : 'budget', 'dim'), share, span('  ')];
}

const hiddenRow = ({ ui }: StatusState): Row => (ui.hidesValues ? [span('values hidden  ', 'accent')] : []);

function rightEnd(state: StatusState, isRoomy: boolean): Row {
  const { facts: session, nowMs } = state.ui;
  if (session === undefined) {
    // The first frame comes before the session, which brings the mode and the time.
    return [];
  }
  const mode = session.writable ? span('RW', 'warning', true) : span('RO', 'dim');
  const source = isRoomy && session.source !== '' ? [span(`  ${safeText(session.source)}`, 'dim')] : [];
  return [...budgetRow(state, isRoomy), ...hiddenRow(state), mode, ...source, span(`  ${clockTime(nowMs)} `)];
}

/**
 * Describes the cluster for a screen reader. The text changes only when something happened to the cluster.
 */
export function describeCluster(state: StatusState): string {
  const summary = summarizeMembers(state.members);
  const rows = [
    [span(nameCluster(state))],
    pastRow(state, true),
    hiddenRow(state),
    ...(state.ui.facts?.file === undefined
      ? [healthRow(state, summary), ...memberFacts(summary).flat()]
      : [fileRow(state.ui.facts.file, state.ui.nowMs, true)]),
  ];
  return rows
    .map((row) => rowText(row).trim())
    .filter((text) => text !== '')
    .join(', ');
}

/** Returns the two ends of the status line. The left has first the health of the cluster, then as many facts as fit. */
export function statusRows(state: StatusState, columns: number): BarEnds {
  const isRoomy = columns >= 120;
  const summary = summarizeMembers(state.members);
  const name = span(cutMiddle(nameCluster(state), Math.floor(columns / 4)), 'plain', true);
  const program = isRoomy ? [span(' etcdscope', 'dim'), span('  ')] : [span(' ')];
  const right = rightEnd(state, isRoomy);
  const before = [...program, name, span('  '), ...pastRow(state, isRoomy)];
  const { facts, connection, nowMs } = state.ui;
  if (facts?.file !== undefined && connection.kind !== 'down') {
    const file = state.time.moment === undefined ? fileRow(facts.file, nowMs, isRoomy) : shortFileRow;
    return addFacts({ left: [...before, ...file], right }, originFact(state), columns);
  }
  // On a narrow terminal, a warning about Kubernetes takes the leader's room, and an outage also the members' room.
  const severity = isRoomy ? undefined : describeKubernetes(state)?.severity;
  const kept = memberFacts(summary).slice(
    0,
    severity === 'critical' ? 0 : severity === 'warning' ? 1 : undefined,
  );
  const reserved = rowWidth(kept.flat().flatMap((row) => [span(gap), ...row]));
  const room = columns - rowWidth(before) - rowWidth(right) - 1;
  const left = [...before, ...healthRow(state, summary, room, reserved)];
  return addFacts({ left, right }, markStaleFacts(state, factsOf(state, summary)), columns);
}

/** The age stands before the verdict. While the connection is down, the verdict is current, and the facts get it. */
function markStaleFacts({ staleness, ui }: StatusState, facts: readonly Fact[]): readonly Fact[] {
  const ageMs = findAge(staleness, ['probe']);
  const labelled = ui.connection.kind === 'ready' ? undefined : facts[0];
  return ageMs === undefined
    ? facts
    : facts.map((fact) => fact.map((row) => (fact === labelled ? markStaleRow(row, ageMs) : dimRow(row))));
}

function addFacts(ends: BarEnds, facts: readonly Fact[], columns: number): BarEnds {
  const [left, right] = [[...ends.left], ends.right];
  let room = columns - rowWidth(left) - rowWidth(right) - 1;
  for (const fact of facts) {
    const fitting = fact.find((row) => rowWidth(row) + gap.length <= room);
    if (fitting === undefined) {
      break;
    }
    left.push(span(gap), ...fitting);
    room -= rowWidth(fitting) + gap.length;
  }
  return { left, right };
}
