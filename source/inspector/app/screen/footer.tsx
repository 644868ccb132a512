import type { ReactNode } from 'react';
import { rowWidth, span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { Bar } from '../../components/bar.js';
import { areListsEqual } from '../../components/equality.js';
import { hintsRow } from '../../components/hints.js';
import { noticeRows } from '../../components/notice.js';
import { useSpelledHints } from '../../components/spelled-keys.js';
import { useAppState } from '../../components/use-app-state.js';
import type { Hint } from '../../keymap/labels.js';
import { isFullScreenPage } from '../../ui/reduce.js';
import { isTyping } from '../input/keyboard.js';
import { findPendingView } from '../input/pending-view.js';
import { pageHints, paneHints } from '../input/shortcuts.js';
import { findDialogHost } from '../layout/dialogs.js';
import type { AppState } from '../reduce.js';

interface FooterProps {
  readonly columns: number;
}

/** Says what receives the keyboard's input in place of the focused pane, if anything does. */
function selectKeyTarget(state: AppState): string | undefined {
  const { reader } = state.ui;
  if (reader !== undefined && !reader.isTyping) {
    return reader.filter === '' ? 'esc or q closes this page' : 'esc clears the search; q closes this page';
  }
  if (reader === undefined && findDialogHost(state) !== undefined) {
    return 'a dialog is open; ctrl+c quits';
  }
  return isTyping(state) ? 'typing in the text field; esc leaves it' : undefined;
}

const selectProgress = (state: AppState): string | undefined => findPendingView(state)?.progress;

const selectCoveredNotice = ({ ui: { reader, keyAdvice, toast } }: AppState) =>
  reader !== undefined && isFullScreenPage(reader.page) ? (keyAdvice ?? toast) : undefined;

/** The bottom line: a pending view, a notice that a page covers, or hints for the shortcuts that work now. */
export function Footer({ columns }: FooterProps): ReactNode {
  const target = useAppState(selectKeyTarget);
  const actions = useAppState(pageHints, areListsEqual);
  const progress = useAppState(selectProgress);
  const notice = useAppState(selectCoveredNotice);
  if (progress !== undefined) {
    const left = [
      span(` ${progress}  `, 'accent', true),
      ...hintsRow([{ key: 'esc', text: 'cancel' }], columns),
    ];
    return <Bar left={left} right={[]} columns={columns} />;
  }
  if (notice !== undefined) {
    const [left = []] = noticeRows(notice.tone, safeText(notice.text), columns, 1);
    return <Bar left={left} right={[]} columns={columns} />;
  }
  return target === undefined ? (
    <KeyHints columns={columns} />
  ) : (
    <Bar
      left={[span(` ${target}  `, 'dim'), ...hintsRow(actions, columns - target.length - 3)]}
      right={[]}
      columns={columns}
    />
  );
}

/** These hints are always at the right end. */
const isPinned = ({ key }: Hint): boolean => [':', '?', 'q'].includes(key);

/** Blanks between the two groups of hints. */
const gap = 2;

function KeyHints({ columns }: FooterProps): ReactNode {
  const hints = useSpelledHints(useAppState(paneHints, areListsEqual));
  const pinned = hints.filter(isPinned);
  const others = hints.filter((hint) => !isPinned(hint));
  const right = [...hintsRow(pinned, columns), span(' ')];
  const left = [span(' '), ...hintsRow(others, columns - rowWidth(right) - 1 - gap)];
  return <Bar left={left} right={right} columns={columns} />;
}
