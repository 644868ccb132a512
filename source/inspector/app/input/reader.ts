/** Pages to read over the screen: the help, and the notices of the session. */

import { clockTime } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { helpPage } from '../../components/help-page.js';
import { noticesPage } from '../../components/notice.js';
import { type ReaderPage, readerRoom } from '../../components/reader.js';
import type { KeyPress } from '../../keymap/binding.js';
import { findListStep, pagerKeys } from '../../keymap/list-bindings.js';
import type { AppEvent, AppState } from '../../state/app.js';
import type { ReaderPageId } from '../../ui/reduce.js';
import { keySections } from './help.js';

/** Returns the help page, or the page of notices with the newest first. */
export function readerPage(state: AppState, page: ReaderPageId): ReaderPage {
  const { ui } = state;
  switch (page) {
    case 'help':
      return helpPage(keySections(state), ui);
    case 'notices': {
      const past = ui.notices.map(({ tone, text, sinceMs }) => ({
        tone,
        text: safeText(text),
        time: clockTime(sinceMs),
      }));
      return noticesPage(past.toReversed(), ui);
    }
  }
}

/** The lines that a screen reader gets at once. A longer step would skip some. */
const pageMax = 20;

const closingKeys = ['?', '!', 'escape', 'q', 'return'];

/** Returns the events of a key press while a page is open: the key scrolls or closes it. */
export function handleReaderKey({ ui }: Pick<AppState, 'ui'>, press: KeyPress): readonly AppEvent[] {
  const pageSize = Math.min(pageMax, readerRoom(ui.columns, ui).rows);
  const by = pagerKeys.includes(press.name) ? pageSize : findListStep(press, pageSize);
  if (by !== undefined) {
    return [{ to: 'ui', event: { type: 'reader-scrolled', by } }];
  }
  return closingKeys.includes(press.name) ? [{ to: 'ui', event: { type: 'reader-closed' } }] : [];
}
