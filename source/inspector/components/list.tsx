import { Box } from 'ink';
import { memo, type ReactNode } from 'react';
import type { Row, Span } from '../../base/text/row.js';
import { cutRow, fitRow, span } from '../../base/text/rows.js';
import { areRowPropsEqual } from './equality.js';
import { Line } from './line.js';
import type { ScreenRoom } from './screen-room.js';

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
 * position, so scrolling updates text and mounts nothing.
 */
export function List({ lines, columns, rows, isFocused = true }: ListProps): ReactNode {
  return (
    <Box flexDirection="column" height={rows}>
      {lines
        .slice(0, rows)
        .map(({ row, selected }, position) =>
          selected === true ? (
            <SelectedItem key={position} row={row} columns={columns} isFocused={isFocused} />
          ) : (
            <Item key={position} row={row} columns={columns} />
          ),
        )}
    </Box>
  );
}

interface ItemProps {
  readonly row: Row;
  readonly columns: number;
}

const Item = memo(function Item({ row, columns }: ItemProps): ReactNode {
  return <Line row={[span(' '), ...cutRow(row, columns)]} />;
}, areRowPropsEqual);

/** A span that is inverted already, such as a match, is turned back, so that it still stands out. */
const invertSpan = (part: Span): Span => ({ ...part, tone: 'plain', inverse: part.inverse !== true });

function SelectedItem({ row, columns, isFocused }: ItemProps & { readonly isFocused: boolean }): ReactNode {
  const shown = isFocused ? fitRow(row, columns).map(invertSpan) : cutRow(row, columns);
  return <Line row={[span('❯', isFocused ? 'accent' : 'dim'), ...shown]} />;
}
