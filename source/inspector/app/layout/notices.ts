import type { Row } from '../../../base/text/row.js';
import { safeText } from '../../../base/text/safe-text.js';
import { noticeRows } from '../../components/notice.js';
import type { UiState } from '../../ui/reduce.js';

/**
 * The advice about a shortcut, the latest notice, and below it the connection's error while there is one. They are cut
 * to leave the panes half of their rows. A pane that lists the findings gets no notice that repeats one.
 */
export function listNoticeRows(
  ui: Pick<UiState, 'keyAdvice' | 'toast' | 'connection' | 'focus' | 'columns' | 'rows'>,
): readonly Row[] {
  const { keyAdvice, toast, connection, focus, columns, rows } = ui;
  const hasFindings = focus === 'overview' || focus === 'triage';
  const dismissal = toast?.tone === 'critical' ? ' (esc dismisses this)' : '';
  const notices = [
    keyAdvice,
    hasFindings && toast?.isFinding ? undefined : toast && { ...toast, text: `${toast.text}${dismissal}` },
    connection.kind === 'down' &&
    connection.foreign === undefined &&
    !(hasFindings && connection.error.kind === 'unreachable')
      ? ({ tone: 'critical', text: connection.error.message } as const)
      : undefined,
  ].filter((notice) => notice !== undefined);
  const share = Math.floor((rows - 3) / 2 / notices.length);
  const rowsMax = Math.max(1, Math.min(3, share));
  return notices.flatMap(({ tone, text }) => noticeRows(tone, safeText(text), columns, rowsMax));
}
