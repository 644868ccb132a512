import { Box } from 'ink';
import { memo, type ReactNode } from 'react';
import type { Row, Span } from '../../base/text/row.js';
import { cutRow, fitRow, span } from '../../base/text/rows.js';
import { areRowPropsEqual } from './equality.js';
import { Line } from './line.js';
import type { ScreenRoom } from './screen-room.js';
import { useSpelledRow } from './spelled-keys.js';

export interface ListLine {
  readonly row: Row;
  readonly selected?: boolean;
}

interface ListProps extends ScreenRoom {
  /** The visible part of the list. Lines past `rows` are left out, and longer ones than `columns` are cut. */
  readonly lines: readonly ListLine[];
  readonly isFocused?: boolean;
}

/**
 * The lines of a pane or a dialog, with one more column on the left for the cursor. The key of an item is its
 * position, so scrolling and moving the cursor update text and mount nothing.
 */
export function List({ lines, columns, rows, isFocused = true }: ListProps): ReactNode {
  const cursor = isFocused ? 'focused' : 'unfocused';
  return (
    <Box flexDirection="column" height={rows}>
      {lines.slice(0, rows).map(({ row, selected }, position) => (
        <Item key={position} row={row} columns={columns} cursor={selected === true ? cursor : undefined} />
      ))}
    </Box>
  );
}

interface ItemProps {
  readonly row: Row;
  readonly columns: number;
  /** Undefined unless the item is selected. */
  readonly cursor: 'focused' | 'unfocused' | undefined;
}

/** A span that is inverted already, such as a match, is turned back, so that it still stands out. */
const invertSpan = (part: Span): Span => ({ ...part, tone: 'plain', inverse: part.inverse !== true });

const Item = memo(function Item({ row: signed, columns, cursor }: ItemProps): ReactNode {
  const row = useSpelledRow(signed);
  if (cursor === 'focused') {
    return <Line row={[span('❯', 'accent'), ...fitRow(row, columns).map(invertSpan)]} />;
  }
  return <Line row={[cursor === undefined ? span(' ') : span('❯', 'dim'), ...cutRow(row, columns)]} />;
}, areRowPropsEqual);
