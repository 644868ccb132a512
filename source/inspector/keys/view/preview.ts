import { cutMiddle } from '../../../base/text/cells.js';
import { formatCount } from '../../../base/text/quantities.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { messageLines } from '../../components/message-lines.js';
import type { PaneContent, PaneLine, PaneSize, ViewContext } from '../../components/pane-model.js';
import { titleRoom } from '../../components/title-room.js';
import type { Child } from '../children.js';
import { findPreviewedPath } from '../preview.js';
import { hasTail } from '../rows.js';
import { orderedChildren } from '../sort.js';
import type { KeysState } from '../state.js';
import { type Directory, entryOf, newDirectory } from '../tree.js';
import { bytesText, treeRow } from './rows.js';

export const previewName = 'Directory';

function findDirectory(state: KeysState): Directory {
  const path = findPreviewedPath(state) ?? '';
  return state.tree.directories.get(path) ?? newDirectory(path, undefined, 0);
}

/** The children that fit. The last row is kept for saying that there are more. */
export function listPreviewedChildren(state: KeysState, rows: number): readonly Child[] {
  const ordered = orderedChildren(findDirectory(state).children, state.tree.sortedBy);
  return Array.from({ length: rows - 1 }, (_, at) => ordered.at(at)).filter((child) => child !== undefined);
}

/** The children of the selected directory, in the place of a key's value. */
export function viewPreview(state: KeysState, { columns, rows }: PaneSize, clock: ViewContext): PaneContent {
  const parent = findDirectory(state);
  const style = { width: columns, clock, sortedBy: state.tree.sortedBy, toEnd: undefined };
  const lines: PaneLine[] = listPreviewedChildren(state, rows).map((child) => ({
    key: `|${child.name}`,
    row: treeRow({ kind: 'child', parent, child, isOpen: false, depth: 0 }, style),
  }));
  if (parent.reading.kind === 'failed') {
    lines.push(...messageLines(`✖ not read: ${safeText(parent.reading.reason)}`, 'critical', columns));
  } else if (parent.children.length > lines.length) {
    lines.push({ key: 'tail', row: [span('  more …', 'dim')] });
  } else if (hasTail(parent)) {
    lines.push({ key: 'tail', row: treeRow({ kind: 'tail', parent, depth: 0 }, style) });
  }
  const count = entryOf(state.tree, parent.path)?.count;
  return {
    title: [span(cutMiddle(bytesText(parent.path), titleRoom(previewName, columns)))],
    note: count === undefined ? [] : [span(formatCount(count, 'key'), 'dim')],
    lines: lines.slice(0, rows),
  };
}
