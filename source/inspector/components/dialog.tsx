import type { ReactNode } from 'react';
import type { Row } from '../../base/text/row.js';
import { rowWidth } from '../../base/text/rows.js';
import type { Hint } from '../keymap/labels.js';
import { hintsRow } from './hints.js';
import { List } from './list.js';
import { Modal } from './modal.js';
import type { DialogContent } from './pane-model.js';
import { Prompt } from './prompt.js';
import { frameColumns, frameRows, type ScreenRoom } from './screen-room.js';
import { scrollingRow } from './scrolling.js';
import { useSpelledHints } from './spelled-keys.js';

/** Longer lines are hard to read. */
const columnsMax = 100;
/** The blank line and the prompt. */
const promptRows = 2;
/** The status line and the footer stay visible. */
const headAndFootRows = 2;

/** Returns the room for a dialog's lines. Its prompt and its hints have rows of their own. */
export function dialogRoom(screen: ScreenRoom): ScreenRoom {
  return {
    columns: Math.min(columnsMax, screen.columns - 2) - frameColumns,
    rows: Math.max(1, screen.rows - frameRows - promptRows - headAndFootRows),
  };
}

/** Returns the first line that is shown when a dialog is scrolled to its end; 0 if all lines fit. */
export function dialogTopMax(lines: readonly Row[], screen: ScreenRoom): number {
  return Math.max(0, lines.length - dialogRoom(screen).rows);
}

interface DialogProps {
  readonly content: DialogContent;
  readonly hints: readonly Hint[];
  /** Index of the first visible line. */
  readonly top?: number;
  readonly screen: ScreenRoom;
}

/**
 * A dialog, as high as its content but never higher than the screen. It says how many lines are hidden,
 * because a plan that is cut would look complete.
 */
export function Dialog({ content, hints, top = 0, screen }: DialogProps): ReactNode {
  const { title, tone, lines, prompt } = content;
  const { columns, rows } = dialogRoom(screen);
  const visible = lines.slice(top, top + rows).map((row) => ({ row }));
  const spelledHints = useSpelledHints(hints);
  const hidden = scrollingRow({ above: top, below: dialogTopMax(lines, screen) - top }, 'warning');
  return (
    <Modal
      screen={screen}
      columns={columns + frameColumns}
      rows={visible.length + (prompt ? promptRows : 0) + frameRows}
      tone={tone === 'plain' ? 'accent' : tone}
      title={title}
      note={[...hidden, ...hintsRow(spelledHints, columns - 2 - rowWidth(hidden))]}
    >
      <List lines={visible} columns={columns} rows={visible.length + (prompt ? 1 : 0)} />
      {prompt && <Prompt {...prompt} columns={columns} />}
    </Modal>
  );
}
