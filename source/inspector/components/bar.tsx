import { Box } from 'ink';
import type { ReactNode } from 'react';
import type { Row } from '../../base/text/row.js';
import { cutRow, rowWidth } from '../../base/text/rows.js';
import { Line } from './line.js';

export interface BarEnds {
  readonly left: Row;
  readonly right: Row;
}

interface BarProps extends BarEnds {
  readonly columns: number;
}

/** A line with text at both ends. The left text is cut first. */
export function Bar({ left, right, columns }: BarProps): ReactNode {
  const leftColumns = right.length === 0 ? columns : columns - rowWidth(right) - 1;
  return (
    <Box width={columns} height={1} justifyContent="space-between">
      <Line row={cutRow(left, leftColumns)} />
      <Line row={cutRow(right, columns)} />
    </Box>
  );
}
