import { fitMiddle } from '../../../base/text/cells.js';
import type { Row, Span } from '../../../base/text/row.js';
import { fitRow, rowWidth, span } from '../../../base/text/rows.js';
import { findIdentifyingValue } from '../../../keyspace/watch/changed-object.js';
import { describeChange } from '../../../keyspace/watch/describe-change.js';
import type { LoggedChange } from '../../../keyspace/watch/log-entry.js';
import type { PodScope } from '../../../keyspace/watch/pod-scope.js';
import { changeSigns } from '../../components/change-signs.js';
import { isRoutine, joinParts, partSpans } from '../../components/change-words.js';
import { dimWholeRow, timeText } from './entry-rows.js';
import { maskPodSuffix, type Repeats } from './fold-repeats.js';
import { nameSpans, shortKeyName } from './key-name.js';

const namespaceColumnsMin = 100;
const nameWidthMax = 44;
/** Writers stand in a column after descriptions of up to this width. */
const usualWordsWidth = 72;
const writerWidth = '  by kube-controller-manager'.length;

/** Leaves out what the heading says already: that these are pods, their namespace, and the name of a single pod. */
function nameRow(
  change: LoggedChange,
  { namespace, podKey }: PodScope,
  columns: number,
  isOfSiblings: boolean,
): Row {
  if (podKey !== undefined) {
    return [];
  }
  const { resource, name: whole } = isOfSiblings
    ? shortKeyName(maskPodSuffix(change.key))
    : shortKeyName(change.key, findIdentifyingValue(change));
  const hasNamespace = namespace === undefined && columns >= namespaceColumnsMin;
  const name = hasNamespace ? whole : whole.slice(whole.indexOf('/') + 1);
  const width = Math.min(nameWidthMax, Math.floor(columns * 0.3));
  return [
    ...(resource === 'pods' ? [span(fitMiddle(name, width), 'key')] : nameSpans({ resource, name }, width)),
    span('  '),
  ];
}

const rankPart = ({ tone }: Span): number => (tone === 'critical' || tone === 'warning' ? 0 : 1);

/** If the row will be cut, the writer goes and trouble comes first. */
function wordsRow(change: LoggedChange, room: number): Row {
  const words = describeChange(change);
  if (words === undefined) {
    return [span(change.type)];
  }
  const parts = partSpans(words);
  const row = joinParts(parts);
  if (change.type === 'deleted') {
    return [span('deleted  '), ...dimWholeRow(row)];
  }
  const width = rowWidth(row);
  if (width > room) {
    return joinParts(parts.toSorted((one, other) => rankPart(one) - rankPart(other)));
  }
  const padded = fitRow(row, Math.max(width, Math.min(usualWordsWidth, room - writerWidth)));
  const signed = [...padded, span(`  by ${words.writer}`, 'dim')];
  return words.writer !== '' && rowWidth(signed) <= room ? signed : row;
}

/** Draws a change in one line, for the pod tail. The sign of an update is dim, because its usual colour looks like a warning. */
export function briefRow(
  change: LoggedChange,
  scope: PodScope,
  columns: number,
  { count, isOfSiblings }: Repeats,
): Row {
  const [sign, tone] = changeSigns[change.type];
  const lead = [
    span(`${timeText(change, false)} `, 'dim'),
    span(`${sign} `, change.type === 'updated' ? 'dim' : tone),
    ...nameRow(change, scope, columns, isOfSiblings),
    ...(count > 1 ? [span(`×${count} `, 'accent')] : []),
  ];
  const row = [...lead, ...wordsRow(change, columns - rowWidth(lead))];
  return isRoutine(describeChange(change)) ? dimWholeRow(row) : row;
}
