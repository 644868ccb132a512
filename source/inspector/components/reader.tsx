import type { ReactNode } from 'react';
import type { Row } from '../../base/text/row.js';
import { rowWidth } from '../../base/text/rows.js';
import { hintsRow } from './hints.js';
import { List } from './list.js';
import { Modal } from './modal.js';
import { Prompt } from './prompt.js';
import { frameColumns, frameRows, type ScreenRoom } from './screen-room.js';
import { scrollingRow } from './scrolling.js';
import { useSpelledHints } from './spelled-keys.js';
import type { TextField } from './text-field.js';

/** A page of text over the screen: the help, the notices, the description of an object, or logs. */
export interface ReaderPage {
  readonly name: string;
  readonly rows: readonly Row[];
  readonly prompt?: TextField | undefined;
  /** True if the page takes the whole screen, however short it is. */
  readonly isFullScreen?: boolean;
  /** The rows of the line at the cursor, if the page has one: the first, and the row after the last. */
  readonly selected?: readonly [from: number, to: number] | undefined;
  /** True if the rows mark the cursor themselves, because a row has several entries. */
  readonly hasOwnCursor?: boolean;
}

/** The greatest width with the border, in cells. Longer lines are hard to read. */
const columnsMax = 100;

/** Returns the room for a page inside its border. */
export function readerRoom(screen: ScreenRoom, isFullScreen = false): ScreenRoom {
  return {
    columns: Math.max(
      2,
      (isFullScreen ? screen.columns : Math.min(columnsMax, screen.columns)) - frameColumns,
    ),
    rows: Math.max(1, screen.rows - 2 - frameRows),
  };
}

/** Returns the first line that is shown when a page is scrolled to its end. */
export function readerTopMax(page: ReaderPage, screen: ScreenRoom): number {
  return Math.max(0, page.rows.length + (page.prompt ? 1 : 0) - readerRoom(screen).rows);
}

/** Returns the first visible row: `top`, or the nearest row from which the cursor and the row above it show. */
export function findReaderTop({ selected, prompt }: ReaderPage, top: number, screen: ScreenRoom): number {
  if (selected === undefined) {
    return top;
  }
  const [from, to] = selected;
  const rows = readerRoom(screen).rows - (prompt ? 1 : 0);
  return Math.min(from, Math.max(Math.min(top, from - 1), to - rows));
}

const hints = [
  { key: 'esc', text: 'close' },
  { key: '/', text: 'search' },
  { key: 'c', text: 'copy' },
];

const helpHints = [
  { key: '⏎', text: 'run' },
  ...hints.map((hint) => (hint.key === '/' ? { ...hint, text: 'search everything' } : hint)),
];

interface ReaderProps {
  readonly page: ReaderPage;
  /** Index of the first visible line. */
  readonly top: number;
  readonly screen: ScreenRoom;
}

export function Reader({ page, top: wanted, screen }: ReaderProps): ReactNode {
  const top = findReaderTop(page, wanted, screen);
  const shownHints = useSpelledHints(page.selected === undefined ? hints : helpHints);
  const { columns, rows } = readerRoom(screen, page.isFullScreen);
  const promptRows = page.prompt ? 1 : 0;
  const visible = page.rows.slice(top, top + rows - promptRows).map((row, index) => ({
    row,
    selected: page.hasOwnCursor !== true && top + index === page.selected?.[0],
  }));
  const hidden = scrollingRow({ above: top, below: page.rows.length - top - visible.length }, 'plain');
  const listRows = page.isFullScreen === true ? rows - promptRows : visible.length;
  return (
    <Modal
      screen={screen}
      columns={columns + frameColumns}
      rows={listRows + promptRows + frameRows}
      tone="accent"
      name={page.name}
      note={[...hidden, ...hintsRow(page.prompt ? [] : shownHints, columns - 2 - rowWidth(hidden))]}
    >
      <List lines={visible} columns={columns} rows={listRows} />
      {page.prompt && <Prompt {...page.prompt} columns={columns} />}
    </Modal>
  );
}
