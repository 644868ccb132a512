import type { ReactNode } from 'react';
import type { Row } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import { List } from './list.js';
import { Modal } from './modal.js';
import { frameColumns, frameRows, type ScreenRoom } from './screen-room.js';
import { scrollingRow } from './scrolling.js';

/** A page of text over the screen: the help, or the notices. */
export interface ReaderPage {
  readonly name: string;
  readonly rows: readonly Row[];
  /** The greatest width with the border, in cells. */
  readonly columnsMax: number;
}

/** Returns the room for a page inside its border. */
export function readerRoom(columnsMax: number, screen: ScreenRoom): ScreenRoom {
  return {
    columns: Math.max(2, Math.min(columnsMax, screen.columns - 2) - frameColumns),
    rows: Math.max(1, screen.rows - 2 - frameRows),
  };
}

/** Returns the first line that is shown when a page is scrolled to its end. */
export function readerTopMax(page: ReaderPage, screen: ScreenRoom): number {
  return Math.max(0, page.rows.length - readerRoom(page.columnsMax, screen).rows);
}

interface ReaderProps {
  readonly page: ReaderPage;
  /** Index of the first visible line. */
  readonly top: number;
  readonly screen: ScreenRoom;
}

export function Reader({ page, top, screen }: ReaderProps): ReactNode {
  const { columns, rows } = readerRoom(page.columnsMax, screen);
  const visible = page.rows.slice(top, top + rows).map((row) => ({ row }));
  const hidden = scrollingRow({ above: top, below: page.rows.length - top - visible.length }, 'plain');
  return (
    <Modal
      screen={screen}
      columns={columns + frameColumns}
      rows={visible.length + frameRows}
      tone="accent"
      name={page.name}
      note={[...hidden, span('esc', 'accent'), span(' close', 'dim')]}
    >
      <List lines={visible} columns={columns} rows={visible.length} />
    </Modal>
  );
}
