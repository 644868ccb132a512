import { bufferOf } from '../../../base/bytes/buffer-of.js';
import { toBytes } from '../../../base/bytes/byte-string.js';
import { byteSize, formatCount } from '../../../base/text/quantities.js';
import { isPlainText, keyLine, safeText } from '../../../base/text/safe-text.js';
import {
  formatNames,
  type TextDocument,
  type ValueDocument,
  type ValueNature,
} from '../../../keyspace/values/document.js';
import { commandText } from '../../../messages/command-text.js';
import type { Finding } from '../../../triage/result/finding.js';
import type { ShortcutRefusal } from '../../keymap/binding.js';
import { advise, formatRefusal, isRefusal } from '../../keymap/refusal.js';
import { listShownCommands } from '../../triage/advice.js';
import type { TriageState } from '../../triage/reduce.js';
import { clipboardBytesMax, escapeForClipboard, explainCopyLimit } from '../../ui/clipboard.js';
import { isListing, isMasked, shownContent, shownDocument, type ValueState } from '../../value/state.js';
import { changeText } from '../../watch/view/change-dialog.js';
import { type AppEvent, type AppState, createNotice } from '../reduce.js';
import { selectionOf } from './subjects/action.js';

/** The text to copy and its notice, or the reason why nothing can be copied. */
type Copyable = { readonly text: string; readonly notice: string } | ShortcutRefusal;

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

const isOneLine = (bytes: Uint8Array): boolean =>
  isPlainText(bytes) && !/[\n\r\t]/.test(decoder.decode(bytes));

/**
 * Copied keys are often pasted into commands. A key with control characters, or with bytes that are not text,
 * is copied with escapes, as the screen shows it.
 */
function keyToCopy(key: Uint8Array): Copyable {
  const size = byteSize(key.length);
  return isOneLine(key)
    ? { text: decoder.decode(key), notice: `Copied the key, ${size}.` }
    : {
        text: keyLine(key),
        notice: `Copied the key as shown, because some of its bytes are not text; ${size}.`,
      };
}

function limitToClipboard(copied: Copyable): Copyable {
  if (isRefusal(copied)) {
    return copied;
  }
  const bytes = Buffer.byteLength(copied.text);
  return bytes > clipboardBytesMax ? explainCopyLimit(bytes) : copied;
}

/** The footer asks after each event whether the value can be copied. */
const copiedDocuments = new WeakMap<ValueDocument, Copyable>();

/** Returns the value in the format that is shown. A hex dump is copied as its digits. */
function valueToCopy(state: ValueState): Copyable {
  const content = shownContent(state);
  const document = shownDocument(state);
  if (isMasked(state) && !isListing(state)) {
    return ['The value is masked.', advise('x', 'to show it, then copy it')];
  }
  if (content.kind !== 'present' || document === undefined) {
    return 'There is no value to copy.';
  }
  const copied = copiedDocuments.get(document) ?? documentToCopy(document, content.nature);
  copiedDocuments.set(document, copied);
  return copied;
}

function documentToCopy(document: ValueDocument, nature: ValueNature): Copyable {
  const { length } = document.kind === 'text' ? document.text : document.bytes;
  if (length > clipboardBytesMax) {
    return explainCopyLimit(length);
  }
  const text =
    document.kind === 'text'
      ? escapeForClipboard(restoreTabs(document, nature))
      : bufferOf(document.bytes).toString(document.format);
  const what = document.format === 'diff' ? 'diff' : `value as ${formatNames[document.format]}`;
  return { text, notice: `Copied the ${what}, ${byteSize(Buffer.byteLength(text))}.` };
}

/** The screen shows the tabs of a stored text as blanks. */
const restoreTabs = ({ format, text }: TextDocument, nature: ValueNature): string =>
  format === 'text' || (format === 'yaml' && nature.json === undefined) ? (nature.text ?? text) : text;

/** Returns the shell commands of the selected finding, one per line. */
function commandsToCopy(state: TriageState, finding: Finding): Copyable {
  const { commandFlags } = state;
  const commands = listShownCommands(state, finding);
  if (commands.length === 0) {
    return 'There is no command to copy here.';
  }
  return {
    text: commands.map((command) => commandText(command, commandFlags)).join('\n'),
    notice: `Copied ${formatCount(commands.length, 'command')}.`,
  };
}

function selectCopyable(state: AppState): Copyable {
  if (state.ui.focus === 'value') {
    return valueToCopy(state.value);
  }
  const {
    finding,
    change,
    member = -1,
    directory,
    key = directory,
  } = selectionOf(state, state.ui.focus).subject;
  if (change !== undefined) {
    return { text: changeText(change, state.watch.dialog), notice: 'Copied the change with its diff.' };
  }
  const commands = finding && commandsToCopy(state.triage, finding);
  if (commands !== undefined && (!isRefusal(commands) || key === undefined)) {
    return commands;
  }
  const urls = state.members.evidence?.members[member]?.clientUrls ?? [];
  if (urls.length > 0) {
    return { text: safeText(urls.join(',')), notice: `Copied ${formatCount(urls.length, 'client URL')}.` };
  }
  return key === undefined ? 'Nothing is selected that can be copied.' : keyToCopy(toBytes(key));
}

/** Returns why nothing can be copied now, or undefined if something can. */
export function explainNothingToCopy(state: AppState): ShortcutRefusal | undefined {
  // A diff is too costly to make for the footer.
  if (selectionOf(state, state.ui.focus).subject.change !== undefined) {
    return undefined;
  }
  const copied = limitToClipboard(selectCopyable(state));
  return isRefusal(copied) ? copied : undefined;
}

export const copySelection = (state: AppState): readonly AppEvent[] => copy(selectCopyable(state));

export const copyText = (text: string): readonly AppEvent[] =>
  copy({ text, notice: `Copied the text, ${byteSize(Buffer.byteLength(text))}.` });

function copy(wanted: Copyable): readonly AppEvent[] {
  const copied = limitToClipboard(wanted);
  if (isRefusal(copied)) {
    return [createNotice('warning', formatRefusal(copied))];
  }
  return [
    { to: 'ui', event: { type: 'copy', text: copied.text } },
    createNotice('ok', `${copied.notice} Some terminals block access to the clipboard.`),
  ];
}
