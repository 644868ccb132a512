import type { Row } from '../../../base/text/row.js';
import { safeText } from '../../../base/text/safe-text.js';
import { noticeRows } from '../../components/notice.js';
import type { UiState } from '../../ui/reduce.js';

/** The advice about a shortcut, the latest notice, and below it the connection's error while there is one. */
export function listNoticeRows(
  ui: Pick<UiState, 'keyAdvice' | 'toast' | 'connection' | 'columns'>,
): readonly Row[] {
  const { keyAdvice, toast, connection, columns } = ui;
  const dismissal = toast?.tone === 'critical' ? ' (esc dismisses this)' : '';
  return [
    ...(keyAdvice === undefined ? [] : noticeRows(keyAdvice.tone, safeText(keyAdvice.text), columns)),
    ...(toast === undefined ? [] : noticeRows(toast.tone, `${safeText(toast.text)}${dismissal}`, columns)),
    ...(connection.kind === 'down'
      ? noticeRows('critical', safeText(connection.error.message), columns)
      : []),
  ];
}
