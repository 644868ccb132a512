import { Box } from 'ink';
import type { ReactNode } from 'react';
import { areShallowEqual } from '../../components/equality.js';
import { Line } from '../../components/line.js';
import { useAppState } from '../../components/use-app-state.js';
import type { AppState } from '../../state/app.js';
import { findDialogHost } from '../layout/dialogs.js';
import { placementsFor } from '../layout/layout.js';
import { listNoticeRows } from '../layout/notices.js';
import { findTypingHandler } from '../layout/panes.js';

/** Returns the first row for notices: above the footer, and above a text field that they would cover. */
function selectTop(state: AppState, height: number): number {
  const { focus, palette, rows } = state.ui;
  const lowest = rows - 1 - height;
  const hasField =
    palette === undefined && findDialogHost(state) === undefined && findTypingHandler(state, focus) !== null;
  const placed = hasField ? placementsFor(state.ui).find(({ pane }) => pane === focus) : undefined;
  if (placed === undefined) {
    return lowest;
  }
  const fieldRow = placed.top + placed.rows - 2;
  return fieldRow < lowest ? lowest : Math.max(0, fieldRow - height);
}

/** Covers the lower edge of the panes. */
export function Notices({ columns }: { readonly columns: number }): ReactNode {
  const shown = useAppState(
    ({ ui: { keyAdvice, toast, connection } }) => ({ keyAdvice, toast, connection }),
    areShallowEqual,
  );
  const rows = listNoticeRows({ ...shown, columns });
  const top = useAppState((state) => selectTop(state, rows.length));
  return (
    <Box position="absolute" top={top} flexDirection="column">
      {rows.map((row, index) => (
        <Line key={index} row={row} />
      ))}
    </Box>
  );
}
