import { byteSize } from '../../base/text/quantities.js';
import { escapeLines } from '../../base/text/safe-text.js';
import { renderForCaller } from '../../messages/caller.js';
import { onExamined } from '../../messages/typed-command.js';

/**
 * The maximum number of bytes that terminals accept for the clipboard. The limit of xterm is 100,000
 * characters of base64.
 */
export const clipboardBytesMax = 74_994;

/** Control characters could act where the text is pasted, so they are copied as escapes. Line ends and tabs stay. */
export const escapeForClipboard = (text: string): string => text.split('\r').map(escapeLines).join('\r');

/**
 * Says why a text is not copied. It is never cut, because half a value in the clipboard looks like a whole
 * value.
 * @param isMore true if `bytes` does not count all of the text.
 */
export function explainCopyLimit(bytes: number, isMore = false): string {
  return `Not copied: it has ${isMore ? 'more than ' : ''}${byteSize(bytes)}, and terminals accept at most ${byteSize(clipboardBytesMax)}. Run ${renderForCaller(onExamined('get', 'KEY'))} to print it.`;
}
