/** The facts in the evidence of a finding. */

import { type MaskedText, maskText } from '../../base/credentials/mask-text.js';
import { formatList } from '../../base/text/format-list.js';
import { calendarDay, clockTime } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { Entry } from '../../host/logs/entry.js';
import { quoteLine } from '../../host/logs/quote.js';

/** A string is one observation in our own words. It is never split, so two observations need a list. */
export type Fact = string | LogLine | FileLines;

/** Read it with `listFacts` or `formatFacts`, and never in a template string. An empty string is no fact. */
export type Facts = Fact | readonly Fact[];

export interface LogLine {
  readonly kind: 'log-line';
  /** Set if the fact begins with "its log", which means the log of the program in the title. */
  readonly isOwn?: boolean;
  /** The words before the line, with their colon and space. */
  readonly intro: string;
  /** The program's message, without secrets. The default view abridges it. */
  readonly line: MaskedText;
  /** The file or journal. With a source, the line is in quotes, and the source and the time follow it. */
  readonly source?: string;
  readonly atMs?: number | undefined;
}

interface FileLines {
  readonly kind: 'file-lines';
  readonly path: string;
  /** Empty for the whole file. */
  readonly numbers: readonly number[];
}

/** `the kubelet: LINE` */
export const quoteLog = (log: string, line: string): LogLine => ({
  kind: 'log-line',
  intro: `${log}: `,
  line: maskText(line),
});

/** `its log: LINE`, or with a detail, `its log at 10:42:07: LINE` */
export const quoteOwnLog = (line: string, detail = ''): LogLine => ({
  ...quoteLog(detail, line),
  isOwn: true,
});

/** `"LINE" (SOURCE, 2026-12-26 10:42:07)`. */
export const citeLine = (source: string, entry: Entry): LogLine => ({
  kind: 'log-line',
  intro: '',
  line: maskText(quoteLine(entry)),
  source: safeText(source),
  atMs: entry.atMs,
});

/** `/etc/kubernetes/manifests/etcd.yaml, line 20` */
export const citeFile = (path: string, lines: readonly { readonly number: number }[]): FileLines => ({
  kind: 'file-lines',
  path,
  numbers: [...new Set(lines.map(({ number }) => number))],
});

export const listFacts = (...parts: readonly (Facts | undefined)[]): readonly Fact[] =>
  parts.flatMap<Fact>((part) => part ?? []).filter((fact) => fact !== '');

export const isLogLine = (fact: Fact | undefined): fact is LogLine =>
  typeof fact === 'object' && fact.kind === 'log-line';

/** Returns the message of the first quoted log line, or an empty string. */
export const findLogLine = (facts: Facts): string => listFacts(facts).find(isLogLine)?.line ?? '';

export const mapObservations = (facts: Facts, edit: (text: string) => string): readonly Fact[] =>
  listFacts(facts).map((fact) => (typeof fact === 'string' ? edit(fact) : fact));

/**
 * Joins parts into running text: the first fact of each part continues the fact before it. A log line keeps its kind
 * unless more text follows it.
 */
export function chainFacts(...parts: readonly Facts[]): readonly Fact[] {
  const chained: Fact[] = [];
  for (const [first, ...rest] of parts.map((part) => listFacts(part))) {
    if (first !== undefined) {
      const before = formatFacts(chained.pop());
      chained.push(prefixFact(before, first), ...rest);
    }
  }
  return chained;
}

const prefixFact = (prefix: string, fact: Fact): Fact =>
  isLogLine(fact) ? { ...fact, isOwn: false, intro: prefix + formatIntro(fact) } : prefix + formatFact(fact);

/** Names the program if the facts begin with "its log", for a title that no longer names it. */
export function nameOwnLog(facts: Facts, program: string): readonly Fact[] {
  const [first, ...rest] = listFacts(facts);
  return isLogLine(first) && first.isOwn
    ? [{ ...first, isOwn: false, intro: `the log of ${program}${first.intro}` }, ...rest]
    : listFacts(facts);
}

/** Returns the unabridged facts as one text, which is `evidence` in the JSON. */
export const formatFacts = (facts: Facts | undefined): string => listFacts(facts).map(formatFact).join('; ');

export function formatFact(fact: Fact): string {
  if (typeof fact === 'string') {
    return fact;
  }
  return fact.kind === 'log-line'
    ? formatLogLine(fact, (atMs) => `${calendarDay(atMs)} ${clockTime(atMs)}`)
    : formatFileLines(fact);
}

const formatIntro = ({ isOwn, intro }: LogLine): string => (isOwn ? `its log${intro}` : intro);

export function formatLogLine(fact: LogLine, formatTime: (atMs: number) => string): string {
  const { line, source, atMs } = fact;
  const time = atMs === undefined ? '' : `, ${formatTime(atMs)}`;
  return formatIntro(fact) + (source === undefined ? line : `"${line}" (${source}${time})`);
}

function formatFileLines({ path, numbers }: FileLines): string {
  if (numbers.length === 0) {
    return path;
  }
  const named = numbers.length > 3 ? [...numbers.slice(0, 3), 'more'] : numbers;
  return `${path}, ${named.length === 1 ? 'line' : 'lines'} ${formatList(named.map(String))}`;
}

const clauseWordsMin = 6;
/** The id of a container, and the hash or uid of a pod. */
export const objectIds = / ?"?\b[\da-f]{64}\b"?|\([\da-f-]{32,36}\)/gu;

/**
 * Go wraps an error as `outer: inner`. A short end, such as `connection refused`, keeps the clauses before it.
 * @param required a pattern that the result must keep
 */
export function findInnermostClause(message: string, required = /^/u): string {
  const clauses = message.replaceAll(objectIds, '').split(': ');
  const isInParentheses = (before: string): boolean => before.split('(').length > before.split(')').length;
  // An error in parentheses is a detail of its clause, such as a failed lookup of a name.
  const ends = clauses.flatMap((_, index) =>
    isInParentheses(clauses.slice(0, index).join()) ? [] : clauses.slice(index).join(': '),
  );
  return (
    ends.findLast((end) => end.split(' ').length >= clauseWordsMin && required.test(end)) ??
    clauses.join(': ')
  );
}
