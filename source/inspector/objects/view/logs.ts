import { cellWidth, cutEnd, wrap } from '../../../base/text/cells.js';
import { calendarDay, clockTime } from '../../../base/text/quantities.js';
import type { Row, Tone } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import type { Binding } from '../../keymap/binding.js';
import { type LogsEvent, type LogsPage, listShownLines, type ShownLogLine } from '../logs.js';

/** `brief` cuts the fields of a line that reports no trouble. */
type Form = 'raw' | 'whole' | 'brief';

const levelWidth = 'error '.length;

function findLevelTone(level: string): Tone {
  if (/^(?:err|fatal|d?panic|crit)/u.test(level)) {
    return 'critical';
  }
  return level.startsWith('warn') ? 'warning' : 'dim';
}

function textRows({ text, entry, isRemark }: ShownLogLine, columns: number, form: Form): readonly Row[] {
  if (entry === undefined || form === 'raw') {
    return wrap(isRemark ? `▲ ${text}` : text, columns).map((part) => [
      span(part, isRemark ? 'warning' : 'plain'),
    ]);
  }
  const { level, message, fields } = entry;
  const tone = findLevelTone(level);
  const label = level && `${level} `.padEnd(levelWidth);
  const room = Math.max(1, columns - cellWidth(label));
  const rows: Row[] = wrap(message, room).map((part) => [span(part)]);
  const last = rows.at(-1) ?? [];
  const left = room - cellWidth(last[0]?.text ?? '') - 2;
  // A line without a level may report trouble.
  const isBrief = form === 'brief' && tone === 'dim' && level !== '';
  const [beside, below] =
    isBrief || cellWidth(fields) <= left ? [cutEnd(fields, Math.max(0, left)), ''] : ['', fields];
  return [
    ...rows.slice(0, -1),
    beside === '' ? last : [...last, span(`  ${beside}`, 'dim')],
    ...(below === '' ? [] : wrap(below, room).map((part) => [span(part, 'dim')])),
  ].map((row, index) => [span(index === 0 ? label : ' '.repeat(cellWidth(label)), tone), ...row]);
}

/** The page is drawn for each key press and each new line, so a line is wrapped only once. */
const drawn = new WeakMap<
  ShownLogLine,
  { readonly columns: number; readonly form: Form; readonly rows: readonly Row[] }
>();

function logRows(line: ShownLogLine, columns: number, form: Form, nowMs: number): readonly Row[] {
  const known = drawn.get(line);
  if (known?.columns === columns && known.form === form) {
    return known.rows;
  }
  const { source, atMs } = line;
  const day = atMs === undefined || calendarDay(atMs) === calendarDay(nowMs) ? '' : `${calendarDay(atMs)} `;
  const time = atMs === undefined ? ' '.repeat('00:00:00 '.length) : `${day}${clockTime(atMs)} `;
  const name = source === '' ? '' : `${cutEnd(source, Math.floor(columns / 3))} `;
  const indent = cellWidth(time + name);
  const rows = textRows(line, columns - indent, form).map((row, index) => [
    ...(index === 0 ? [span(time, 'dim'), span(name, 'key')] : [span(' '.repeat(indent))]),
    ...row,
  ]);
  drawn.set(line, { columns, form, rows });
  return rows;
}

/** @param has the search, if there is one. Its matches are not cut, so that the match is visible. */
export function logsPageRows(
  page: LogsPage,
  has: ((...texts: readonly string[]) => boolean) | undefined,
  columns: number,
  nowMs: number,
): readonly Row[] {
  const form = page.isRaw ? 'raw' : has === undefined ? 'brief' : 'whole';
  return listShownLines(page)
    .filter(
      ({ source, text, entry }) =>
        has?.(source, ...(entry === undefined || page.isRaw ? [text] : Object.values(entry))) ?? true,
    )
    .flatMap((line) => logRows(line, columns, form, nowMs));
}

export function describeLogsPage({ title, held, showsPrevious }: LogsPage): string {
  if (showsPrevious) {
    return `${title} ─ previous run`;
  }
  return `${title} ─ ${held === undefined ? 'following' : 'paused, G follows'}`;
}

export const logsBindings: readonly Binding<LogsPage, LogsEvent>[] = [
  {
    keys: ['p'],
    action: 'logs.previous',
    description: 'show the log of the previous run, or follow the log again',
    hint: ({ showsPrevious }) => (showsPrevious ? 'current run' : 'previous run'),
    disabled: ({ previous, showsPrevious }) =>
      previous.length > 0 || showsPrevious ? undefined : 'This host has no log of an earlier run.',
    run: () => [{ type: 'logs-toggled', option: 'showsPrevious' }],
  },
  {
    keys: ['f'],
    action: 'logs.format',
    description: 'show JSON lines as they were written, or as text',
    hint: ({ isRaw }) => (isRaw ? 'as text' : 'raw JSON'),
    disabled: (page) => (listShownLines(page).some(({ entry }) => entry) ? undefined : 'No line is JSON.'),
    run: () => [{ type: 'logs-toggled', option: 'isRaw' }],
  },
];
