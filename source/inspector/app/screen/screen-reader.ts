/** Describes the screen in words, for a screen reader. */

import { formatCount } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { rowText } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { hideValues } from '../../../base/text/value-spans.js';
import { hintsOf } from '../../keymap/labels.js';
import type { Reader } from '../../ui/reduce.js';
import { findHelpSections } from '../input/help/search.js';
import { spokenPalette } from '../input/palette/palette.js';
import { findPendingView } from '../input/pending-view.js';
import { spokenQuestion } from '../input/quit-question.js';
import { readerPage } from '../input/reader.js';
import { listDialogShortcuts } from '../input/shortcuts.js';
import { findDialogHost } from '../layout/dialogs.js';
import { contentOf, type DialogHostId, dialogOf, panes } from '../layout/panes.js';
import { selectTabs } from '../layout/tabs.js';
import type { AppState } from '../reduce.js';
import { describeCluster, selectStatus } from './status-rows.js';

/**
 * The size of the text for a screen reader, which has no columns: wide enough that nothing important is cut.
 */
const spokenRoom = { columns: 100, rows: 20 };

/**
 * Words for signs on the screen. Signs that stand next to a word of the same meaning are not here, and are
 * left out.
 */
const signWords: Readonly<Record<string, string>> = {
  '▸': 'closed',
  '▾': 'open',
  '▲': 'warning',
  '◆': 'doubt',
  '✖': 'critical',
  '•': 'changed lately',
};

/**
 * Turns a row into text to read aloud. Charts and rules are dropped, columns are separated by commas, and a
 * sign that stands alone becomes a word. Signs inside names stay. A bullet that begins a row marks no change.
 */
function formatSpoken(text: string): string {
  return text
    .trim()
    .replace(/^• /u, '')
    .replaceAll(/(?<=^| )[▸▾▲◆✖•](?= |$)/g, (sign) => signWords[sign] ?? sign)
    .replaceAll(/(?<= )[○▁-█■═─×·RSE]{20,}(?= |$)/g, '')
    .replaceAll(/(?<=^| )[●○▁-▏░▒┄─═■□·]+(?: |$)/g, '')
    .trim()
    .replaceAll(/ {2,}/g, ', ');
}

const readRow = ({ ui }: AppState, row: Row): string => rowText(ui.hidesValues ? hideValues(row) : row);

function formatPrompt(
  prompt: { readonly label: string; readonly text: string } | undefined,
): readonly string[] {
  return prompt === undefined ? [] : [`${prompt.label} ${prompt.text}`];
}

function spokenDialog<Id extends DialogHostId>(state: AppState, id: Id): readonly string[] {
  const dialog = dialogOf(state, id, spokenRoom);
  if (dialog === undefined) {
    return [];
  }
  const keys = hintsOf(listDialogShortcuts(state, id), state).map(({ key, text }) => `${key} ${text}`);
  return [
    `Dialog: ${rowText(dialog.title)}`,
    ...dialog.lines.map((row) => formatSpoken(readRow(state, row))),
    ...formatPrompt(dialog.prompt),
    `Shortcuts: ${keys.join(', ')}`,
  ];
}

function spokenPane(state: AppState): readonly string[] {
  const { focus } = state.ui;
  const content = contentOf(state, focus, spokenRoom);
  const hasGutter = focus === 'keys' && state.keys.marks.length > 0;
  const lines = content.lines
    .slice(0, spokenRoom.rows)
    // A value is read out as it is, because each character counts.
    .map(({ row, selected }) => {
      const drawn = hasGutter ? readRow(state, row).replace(/^✔/u, 'marked ') : readRow(state, row);
      const text = focus === 'value' ? drawn : formatSpoken(drawn);
      return selected ? `Selected: ${text}` : text;
    });
  return [
    `${panes[focus].name}: ${rowText(content.title)}`,
    ...lines,
    ...(content.note === undefined ? [] : [formatSpoken(rowText(content.note))]),
    ...formatPrompt(content.prompt),
  ];
}

function spokenTabs(state: AppState): string {
  const tabs = selectTabs(state).map(({ key, name, count, severity }) =>
    count === undefined ? `${key} ${name}` : `${key} ${name} (${formatCount(count, 'problem')}, ${severity})`,
  );
  return `Panes: ${tabs.join(', ')}`;
}

const cursorLead = 'Enter runs ';

function spokenPage(state: AppState, reader: Reader): readonly string[] {
  const { name, rows, prompt } = readerPage(state, reader);
  const sections = findHelpSections(reader);
  const selected = sections.flatMap(({ lines }) => lines)[reader.cursor];
  const help = sections.flatMap(({ title, lines }) => [
    title,
    ...lines.map(
      (line) => `${line === selected ? cursorLead : ''}${line.keys || line.name}: ${line.description}`,
    ),
  ]);
  const lines = help.length > 0 ? help : [name, ...rows.map((row) => formatSpoken(readRow(state, row)))];
  const top =
    help.length > 0 ? Math.max(0, help.findIndex((line) => line.startsWith(cursorLead)) - 1) : reader.top;
  return [...lines.slice(top, top + spokenRoom.rows), ...formatPrompt(prompt)];
}

/**
 * Returns the text for a screen reader: the state of the cluster, then the focused pane or dialog. It has no
 * borders and no clock.
 */
export function spokenLines(state: AppState): readonly string[] {
  const { reader, toast, keyAdvice } = state.ui;
  const notice = [keyAdvice, toast].flatMap((each) =>
    each === undefined ? [] : [`Notice: ${safeText(each.text)}`],
  );
  const summary = formatSpoken(describeCluster(selectStatus(state)));
  if (state.ui.leaving === 'asked') {
    return [summary, ...spokenQuestion(state)];
  }
  if (reader !== undefined) {
    return [summary, ...notice, ...spokenPage(state, reader)];
  }
  if (state.ui.palette !== undefined) {
    return [summary, ...notice, ...spokenPalette(state)];
  }
  const dialog = findDialogHost(state);
  const content =
    dialog === undefined ? [...spokenPane(state), spokenTabs(state)] : spokenDialog(state, dialog);
  const pending = findPendingView(state);
  const progress = pending === undefined ? [] : [`${pending.progress} esc cancels`];
  return [summary, ...notice, ...progress, ...content].filter((line) => line.trim() !== '');
}
