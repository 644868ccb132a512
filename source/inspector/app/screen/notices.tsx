import { Box } from 'ink';
import type { ReactNode } from 'react';
import { areShallowEqual } from '../../components/equality.js';
import { Line } from '../../components/line.js';
import { useAppState } from '../../components/use-app-state.js';
import { listNoticeRows } from '../layout/notices.js';

/** Fills the rows that the layout leaves between the panes and the footer. */
export function Notices({ columns }: { readonly columns: number }): ReactNode {
  const shown = useAppState(
    ({ ui: { keyAdvice, toast, connection, focus, rows } }) => ({
      keyAdvice,
      toast,
      connection,
      focus,
      rows,
    }),
    areShallowEqual,
  );
  return (
    <Box flexDirection="column">
      {listNoticeRows({ ...shown, columns }).map((row, index) => (
        <Line key={index} row={row} />
      ))}
    </Box>
  );
}
