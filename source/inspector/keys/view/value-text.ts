// The value in the row of a key, and its note.

import { cellWidth, cutEnd } from '../../../base/text/cells.js';
import { byteSize, formatAge } from '../../../base/text/quantities.js';
import type { Row, Span } from '../../../base/text/row.js';
import { rowWidth, span, spreadRow } from '../../../base/text/rows.js';
import { markValue } from '../../../base/text/value-spans.js';
import type { ChangeWords } from '../../../keyspace/watch/log-entry.js';
import { fitParts } from '../../../keyspace/watch/rows/change-words.js';
import type { Leaf } from '../children.js';
import { markedMs, type ValueLine } from '../value-line.js';

type ReadLine = Extract<ValueLine, { kind: 'read' }>;

/** A text of this many bytes or more has its size next to it. */
const sizedMin = 1_000;
const gapCells = 2;
/** A note may cut a value down to this width. A status says more than its note. */
const keptCells = { content: 12, status: 28, label: 20 } as const;
/** A change never cuts a value up to this width. */
const shortCells = 24;
/** A change that does not name the new value leaves this width to the value. */
const longCells = 40;

/** A key that outlives the time left that was last read has a lease that was renewed, or is about to end. */
function describeLease({ lease }: ReadLine, nowMs: number): string {
  if (lease === undefined) {
    return 'leased';
  }
  const leftMs = Math.min(lease.atMs - nowMs, lease.ttlMs);
  return leftMs >= 1_000 ? `expires in ${formatAge(leftMs)}` : `lease of ${formatAge(lease.ttlMs)}`;
}

function describeFacts(line: ReadLine, nowMs: number): string {
  const { summary, leaseId } = line;
  const hasSize = summary.bytes >= { content: sizedMin, status: Infinity, label: 1 }[summary.kind];
  return [hasSize && byteSize(summary.bytes), leaseId !== 0n && describeLease(line, nowMs)]
    .filter(Boolean)
    .join(', ');
}

/** Returns no words if they were cut before their new value, because the old value alone would mislead. */
function fitChange({ parts, ratings }: ChangeWords, width: number): Row {
  const spans = parts.map((part, at) => {
    const rating = ratings?.[at];
    return span(part, rating === 'critical' || rating === 'warning' ? rating : 'changed');
  });
  const fitted = width < keptCells.content ? [] : fitParts(spans, width);
  const main = fitted[0]?.text ?? '';
  return parts.includes(main) || /→[^…]/u.test(main) ? fitted.map(markValue) : [];
}

/** The note about a change of the last minute. Its time and the facts get only room that the value can spare. */
function fitChangeNote(leaf: Leaf, line: ReadLine, width: number, nowMs: number): Row | undefined {
  const { summary, change } = line;
  const [ago, facts] = [`${formatAge(nowMs - leaf.changedMs)} ago`, describeFacts(line, nowMs)];
  const cells = cellWidth(summary.text);
  const findRoom = (kept: number): number => width - Math.min(cells, kept) - gapCells;
  const kept = cells <= shortCells ? cells : keptCells[summary.kind];
  const room = findRoom(change?.parts[0]?.includes('→') ? kept : longCells);
  const words = change === undefined ? [] : fitChange(change, room);
  const spare = findRoom(longCells);
  if (words.length === 0) {
    const text = [`${leaf.version === 1 ? 'created' : 'written'} ${ago}`, facts].filter(Boolean).join(', ');
    return cellWidth(text) <= spare ? [span(text, 'changed')] : undefined;
  }
  const endings = [...(facts === '' ? [] : [`, ${ago}, ${facts}`]), `, ${ago}`];
  const longer = endings.map((ending) => [...words, span(ending, 'changed')]);
  return longer.find((note) => rowWidth(note) <= spare) ?? words;
}

/** The value, and the first note that fits into `width` cells with it. They are two blanks apart. */
export function fitValue(
  leaf: Leaf,
  line: ReadLine,
  width: number,
  nowMs: number,
): { readonly value: Span; readonly note: Row } {
  const { text, tone, kind } = line.summary;
  const isRecent = leaf.changedMs > 0 && nowMs - leaf.changedMs < markedMs;
  const change = isRecent ? fitChangeNote(leaf, line, width, nowMs) : undefined;
  const facts = line.excerpt === 'masked' ? 'match is masked' : describeFacts(line, nowMs);
  const fits =
    facts !== '' && cellWidth(facts) + Math.min(cellWidth(text), keptCells[kind]) + gapCells <= width;
  const note = change ?? (fits ? [span(facts, 'dim')] : []);
  const room = note.length === 0 ? width : width - rowWidth(note) - gapCells;
  return { value: markValue(span(cutEnd(text, room), tone)), note };
}

/** Fills `width` cells, unless the value is not read. */
export function drawValue(leaf: Leaf, line: ValueLine, width: number, nowMs: number): Row {
  if (line.kind !== 'read') {
    return line.kind === 'reading' ? [] : [span('○ not read', 'dim')];
  }
  const { value, note } = fitValue(leaf, line, width, nowMs);
  return spreadRow([value], note, width);
}
