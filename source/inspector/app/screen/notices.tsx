import { Box } from 'ink';
import type { ReactNode } from 'react';
import { safeText } from '../../../base/text/safe-text.js';
import { Line } from '../../components/line.js';
import { noticeRows } from '../../components/notice.js';
import { useAppState } from '../../components/use-app-state.js';
import type { AppState } from '../../state/app.js';
import { findDialogHost } from '../layout/dialogs.js';
import { placementsFor } from '../layout/layout.js';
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

/** The latest notice, and below it the connection's error while there is one. They cover the panes. */
export function Notices({ columns }: { readonly columns: number }): ReactNode {
  const toast = useAppState(({ ui }) => ui.toast);
  const advice = useAppState(({ ui }) => ui.keyAdvice);
  const connection = useAppState(({ ui }) => ui.connection);
  const dismissal = toast?.tone === 'critical' ? ' (esc dismisses this)' : '';
  const rows = [
    ...(advice === undefined ? [] : noticeRows(advice.tone, safeText(advice.text), columns)),
    ...(toast === undefined ? [] : noticeRows(toast.tone, `${safeText(toast.text)}${dismissal}`, columns)),
    ...(connection.kind === 'down'
      ? noticeRows('critical', safeText(connection.error.message), columns)
      : []),
  ];
  const top = useAppState((state) => selectTop(state, rows.length));
  return (
    <Box position="absolute" top={top} flexDirection="column">
      {rows.map((row, index) => (
        <Line key={index} row={row} />
      ))}
    </Box>
  );
}
