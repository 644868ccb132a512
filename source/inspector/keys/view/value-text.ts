// The value of a key and the note about it, in a row of the tree or of the preview.

import { cellWidth, cutEnd } from '../../../base/text/cells.js';
import { byteSize, formatAge } from '../../../base/text/quantities.js';
import type { Row, Span } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { markValue } from '../../../base/text/value-spans.js';
import type { Leaf } from '../children.js';
import { markedMs, type ValueLine } from '../value-line.js';

type ReadLine = Extract<ValueLine, { kind: 'read' }>;

/** A text of this many bytes or more has its size next to it. */
const sizedMin = 1_000;
const wasCellsMax = 20;
/** A note may cut a value down to this width. A status says more than its note. */
const keptCells = { content: 12, status: 28, label: 20 } as const;

/** A key that outlives the time left that was last read has a lease that was renewed, or is about to end. */
function describeLease({ lease }: ReadLine, nowMs: number): string {
  if (lease === undefined) {
    return 'leased';
  }
  const leftMs = Math.min(lease.atMs - nowMs, lease.ttlMs);
  return leftMs >= 1_000 ? `expires in ${formatAge(leftMs)}` : `lease of ${formatAge(lease.ttlMs)}`;
}

/** The notes that a key can have, the most useful first. */
function listNotes(leaf: Leaf, line: ReadLine, nowMs: number): readonly Span[] {
  const { summary, was } = line;
  const ago = `${formatAge(nowMs - leaf.changedMs)} ago`;
  const isRecent = leaf.changedMs > 0 && nowMs - leaf.changedMs < markedMs;
  const hasSize = summary.bytes >= { content: sizedMin, status: Infinity, label: 1 }[summary.kind];
  const facts = [hasSize && byteSize(summary.bytes), leaf.lease !== 0n && describeLease(line, nowMs)]
    .filter(Boolean)
    .join(', ');
  const change =
    was === undefined
      ? `${leaf.version === 1 ? 'created' : 'written'} ${ago}`
      : `was ${cutEnd(was, wasCellsMax)}, ${ago}`;
  const changes = isRecent ? [facts && `${change}, ${facts}`, (was !== undefined || !facts) && change] : [];
  const rotations =
    isRecent && line.isRotated
      ? [
          was !== undefined && `credential changed, ${change}`,
          `credential changed ${ago}`,
          'credential changed',
        ]
      : [];
  return [
    ...[...rotations, ...changes].flatMap((text) => (text ? markValue(span(text, 'changed')) : [])),
    ...(facts === '' ? [] : [span(facts, 'dim')]),
  ];
}

/** The value, and the first note that fits into `width` cells with it. They are two blanks apart. */
export function fitValue(
  leaf: Leaf,
  line: ReadLine,
  width: number,
  nowMs: number,
): { readonly value: Span; readonly note: Row } {
  const { text, tone, kind } = line.summary;
  const needed = Math.min(cellWidth(text), keptCells[kind]) + 2;
  const note = listNotes(leaf, line, nowMs).find((each) => cellWidth(each.text) + needed <= width);
  const room = note === undefined ? width : width - cellWidth(note.text) - 2;
  return { value: markValue(span(cutEnd(text, room), tone)), note: note === undefined ? [] : [note] };
}
