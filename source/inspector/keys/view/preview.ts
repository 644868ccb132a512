import { cellWidth, cutMiddle, fitMiddle } from '../../../base/text/cells.js';
import { byteSize, formatCount } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span, spreadRow } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { messageLines } from '../../components/message-lines.js';
import type { PaneContent, PaneLine, PaneSize, ViewContext } from '../../components/pane-model.js';
import { titleRoom } from '../../components/title-room.js';
import type { Child } from '../children.js';
import { findPreviewedDirectory, listPreviewedChildren } from '../preview.js';
import { describeChild, findCandidate } from '../row-detail.js';
import { hasTail } from '../rows.js';
import type { KeysState } from '../state.js';
import { type Directory, entryOf } from '../tree.js';
import { bytesText, changeMark, nameText, type TreeStyle, tailRow } from './rows.js';
import { fitValue } from './value-text.js';

export const previewName = 'Directory';

/** The value of a child and its note, in `width` cells. A lock's place or the field of the order replaces the note. */
function describeContent(
  parent: Directory,
  child: Child,
  style: Omit<TreeStyle, 'toEnd' | 'valueColumn'>,
): readonly [Row, Row] {
  const { width, values, sortedBy, clock } = style;
  const { leaf, directory } = child;
  const count =
    directory && span(directory.count === undefined ? '…' : formatCount(directory.count, 'key'), 'dim');
  if (leaf === undefined) {
    return [count ? [count] : [], [changeMark(child, clock)]];
  }
  const candidate = findCandidate(parent, child.name);
  const detail =
    count ?? ((candidate || sortedBy !== 'name') && span(...describeChild(child, candidate, sortedBy)));
  const line = values.get(leaf.key);
  const { value, note } =
    line?.kind === 'read'
      ? fitValue(leaf, line, detail ? Infinity : width, clock.nowMs)
      : {
          value: span(line?.kind === 'unread' ? `not read: ${safeText(line.reason)}` : '…', 'dim'),
          note: [],
        };
  return [[value], detail ? [detail] : note];
}

/** The size of the values, if every key of the directory is on the screen and was read. */
function describeSize({ values }: KeysState, children: readonly Child[], count: number): string {
  const sizes = children.flatMap(({ leaf }) => {
    const line = leaf && values.get(leaf.key);
    return line?.kind === 'read' ? line.summary.bytes : [];
  });
  return sizes.length === count ? `, ${byteSize(sizes.reduce((sum, bytes) => sum + bytes, 0))}` : '';
}

/** The children of the selected directory with their values, in the place of a key's value. */
export function viewPreview(state: KeysState, { columns, rows }: PaneSize, clock: ViewContext): PaneContent {
  const parent = findPreviewedDirectory(state);
  const children = listPreviewedChildren(state, rows);
  const nameCells = Math.min(
    columns >> 1,
    Math.max(0, ...children.map((child) => cellWidth(nameText(parent, child)))),
  );
  const { values, tree } = state;
  const style = { width: columns - nameCells - 2, clock, sortedBy: tree.sortedBy, values };
  const lines: PaneLine[] = children.map((child) => {
    const name = span(
      `${fitMiddle(nameText(parent, child), nameCells)}  `,
      child.directory ? 'plain' : 'key',
    );
    const [value, note] = describeContent(parent, child, style);
    return { key: `|${child.name}`, row: spreadRow([name, ...value], note, columns) };
  });
  if (parent.reading.kind === 'failed') {
    lines.push(...messageLines(`✖ not read: ${safeText(parent.reading.reason)}`, 'critical', columns));
  } else if (parent.children.length > lines.length) {
    lines.push({ key: 'tail', row: [span('more …', 'dim')] });
  } else if (hasTail(parent)) {
    lines.push({ key: 'tail', row: tailRow(parent, '') });
  }
  const count = entryOf(state.tree, parent.path)?.count;
  return {
    title: [span(cutMiddle(bytesText(parent.path), titleRoom(previewName, columns)))],
    note:
      count === undefined
        ? []
        : [span(formatCount(count, 'key') + describeSize(state, children, count), 'dim')],
    lines: lines.slice(0, rows),
  };
}
