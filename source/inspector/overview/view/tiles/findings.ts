import { cellWidth, cutEnd } from '../../../../base/text/cells.js';
import { formatCount } from '../../../../base/text/quantities.js';
import type { Row } from '../../../../base/text/row.js';
import { span } from '../../../../base/text/rows.js';
import { severitySign } from '../../../../base/text/severity-sign.js';
import { wrapCommand } from '../../../../base/text/wrap-command.js';
import { formatFact, formatFacts, listFacts } from '../../../../triage/evidence/facts.js';
import { listNewFacts } from '../../../../triage/result/abridge.js';
import type { Finding } from '../../../../triage/result/finding.js';
import { listDetailLines } from '../../../../triage/result/finding-details.js';
import { findFindingKey } from '../../../../triage/result/finding-targets.js';
import { isProblem, severityOrder } from '../../../../triage/result/severity.js';
import { createShortcutAdapter } from '../../../components/finding-shortcuts.js';
import type { ScreenRoom } from '../../../components/screen-room.js';
import { markStaleVerdict } from '../../../components/stale.js';
import { isCutOff, type OverviewState } from '../../state.js';
import { type Link, linkToTriage } from '../links.js';
import { type Item, labelWidth, type Statement, statementRows, type Tile } from '../tile.js';
import { describeAll, diagnoseOverview, type Judged, listJudged, mayHideFault } from '../verdicts.js';
import { countUnhealthy } from './pods.js';

/** A problem, or a line about a subject. */
interface Entry extends Required<Statement> {
  readonly key: string;
  readonly label: string;
  readonly link: Link;
  readonly finding?: Finding;
  readonly isStale?: boolean;
}

/** Lists all problems, the worst first, and then as much about the rest as has room. */
export function findingsTile(state: OverviewState, room: ScreenRoom): Tile {
  const diagnosis = diagnoseOverview(state);
  const judged = listJudged(state, diagnosis);
  const entries = [
    ...judged
      .flatMap(listEntries)
      .toSorted((a, b) => severityOrder.indexOf(a.severity) - severityOrder.indexOf(b.severity)),
    ...judged.flatMap(listUnchecked),
    ...judged.flatMap(listConsequences),
  ];
  const problems = entries.filter(({ severity }) => isProblem(severity)).length;
  let free = room.rows - problems;
  const items = entries.flatMap((entry, index): readonly Item[] => {
    const reserved = index < problems ? 1 : 0;
    const rows =
      free + reserved > 0 || reserved > 0
        ? entryRows(entry, state, { ...room, rows: Math.max(1, free + reserved) }, index === 0)
        : [];
    free -= rows.length - reserved;
    if (rows.length === 0) {
      return [];
    }
    const { key, link, finding } = entry;
    const subject = { finding, key: finding && findFindingKey(finding, state.kubernetes) };
    return [{ key, rows, link, subject }];
  });
  const summary = describeAll(judged, diagnosis);
  return {
    name: 'Overview',
    summary,
    title: verdictRow(summary, state),
    link: linkToTriage(entries[0]?.finding),
    items,
  };
}

function verdictRow(verdict: Required<Statement>, state: OverviewState): Row {
  const unhealthy = countUnhealthy(state);
  const { text, tone } = severitySign(verdict.severity);
  return [
    ...(state.isPast ? [span('the present', 'warning'), span(' ─ ', 'dim')] : []),
    span(`${text} ${verdict.text}`, tone, true),
    ...(unhealthy === undefined ? [] : [span(' ─ ', 'dim'), span(unhealthy, 'warning')]),
  ];
}

/** Backups without a problem are in the Space tile. */
function listEntries(judged: Judged): readonly Entry[] {
  const { name, label = name, severity, text, findings, consequences = [], ageMs } = judged;
  const problems = findings.filter((each) => isProblem(each.severity));
  if (problems.length === 0) {
    return name === 'Backups'
      ? []
      : [{ key: name, label, severity, text, link: linkToTriage(consequences[0]) }];
  }
  return problems.map((finding) => {
    const { rule, subject } = finding;
    const alike = findings.filter((each) => each.rule === rule && each.subject === subject);
    const now = { severity: finding.severity, text: finding.title };
    return {
      ...(ageMs === undefined ? now : markStaleVerdict(now, ageMs)),
      key: `finding ${name} ${rule} ${subject} ${alike.indexOf(finding)}`,
      label,
      link: linkToTriage(finding),
      finding,
      isStale: ageMs !== undefined,
    };
  });
}

/** An entry has at most two rows, except the worst entry while etcd is down. That entry wraps even if it hides another. */
function entryRows(entry: Entry, state: OverviewState, room: ScreenRoom, isWorst: boolean): readonly Row[] {
  const { label, finding, isStale } = entry;
  const columns = room.columns - labelWidth;
  const isExplained = isWorst && isCutOff(state);
  const rows = isExplained ? room.rows : Math.min(2, room.rows);
  const title = statementRows(entry, { columns, rows: Math.max(isWorst ? 2 : 1, rows) }).map((row, index) => [
    span((index === 0 ? label : '').padEnd(labelWidth), 'plain', true),
    ...row,
  ]);
  if (finding === undefined || isStale || title.length >= rows) {
    return title;
  }
  const seen = ' '.repeat(labelWidth + 2) + fitFacts(summarizeEvidence(finding), columns - 2);
  return [
    ...title,
    ...(isExplained
      ? explanationRows(finding, state, { ...room, rows: rows - title.length })
      : [[span(seen, 'dim')]]),
  ];
}

/** A title about a changed file does not say what fails, and the first fact after the changed lines does. */
function summarizeEvidence(finding: Finding): readonly string[] {
  const afterChange = finding.change?.lines.length ? listNewFacts(finding)[0] : undefined;
  const facts = listFacts(afterChange ?? finding.evidence).map(formatFact);
  return facts.length > 0 ? facts : [finding.why];
}

/** Leaves out whole facts, and keeps the last, which are often the most specific. A single fact loses its end. */
function fitFacts(facts: readonly string[], width: number): string {
  const text = formatFacts(facts);
  if (cellWidth(text) <= width) {
    return text;
  }
  const kept = facts.reduceRight((later, fact) => {
    const joined = later === '' ? fact : `${fact}; ${later}`;
    return cellWidth(`${joined} …`) <= width ? joined : later;
  }, '');
  const start = cutEnd(text, width - 1);
  const clause = start.slice(0, Math.max(0, start.lastIndexOf(': ')));
  return `${kept || (cellWidth(clause) > width / 3 ? clause : start.replace(/ \S*$|…$/u, ''))} …`;
}

/** Has the lines of Triage. A step is shown whole or not at all, because half of a remedy is worse than none. */
function explanationRows(finding: Finding, state: OverviewState, room: ScreenRoom): readonly Row[] {
  const adaptItem = createShortcutAdapter({ ...state, isFile: state.file !== undefined }, finding);
  const options = { advice: state.advice, isBrief: true, adaptItem };
  const width = room.columns - 2;
  const rows = listDetailLines(finding, width, state.commandFlags, options).flatMap(
    ({ prefix, text, isCommand, isPasted, isShortcut }): readonly Row[] =>
      (isCommand ? wrapCommand(text, width - prefix.length) : [text]).map((line) => [
        span(`  ${prefix}`, 'dim'),
        span(isPasted ? `|${line}` : line, isCommand || isPasted ? 'accent' : 'plain', isShortcut === true),
      ]),
  );
  if (rows.length <= room.rows) {
    return rows.length + 3 <= room.rows ? [...rows, []] : rows;
  }
  const end = rows.slice(0, room.rows).findLastIndex(([prefix]) => prefix?.text.trim() !== '');
  return [...rows.slice(0, Math.max(0, end)), [span('  Triage has the rest.', 'dim')]];
}

function listConsequences({ name, label = name, consequences = [] }: Judged): readonly Entry[] {
  const text = `${formatCount(consequences.length, 'possible consequence')} of the first problem`;
  const link = { ...linkToTriage(consequences[0]), hint: 'which' };
  return consequences.length === 0
    ? []
    : [{ key: `consequences ${name}`, label, severity: 'unknown', text, link }];
}

/** Names what could not be judged if that may hide a fault, so that a verdict is not taken for more than it is. */
function listUnchecked({ name, label = name, findings }: Judged): readonly Entry[] {
  const unchecked = findings.filter(({ severity }) => severity === 'unknown');
  const first = unchecked.find(mayHideFault);
  if (first === undefined || name === 'Backups') {
    return [];
  }
  const titles = [...new Set([first, ...unchecked].map(({ title }) => title))].join(', ');
  const text = `${unchecked.length} not checked: ${titles}`;
  const link = { ...linkToTriage(first), hint: 'why' };
  return [{ key: `unchecked ${name}`, label, severity: 'unknown', text, link }];
}
