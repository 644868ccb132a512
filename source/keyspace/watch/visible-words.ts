/** The texts in a row of Watch, for its filter. The command `watch` searches only keys and descriptions. */

import { toBytes } from '../../base/bytes/byte-string.js';
import { byteSize, clockTimeMs } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import { findChangedObject } from './changed-object.js';
import { describeMaskedChange } from './describe-change.js';
import { headBytes, type LoggedChange } from './log-entry.js';
import { previewChange } from './preview.js';

export function readVisibleWords(change: LoggedChange): string {
  const { key, type, isReplayed, writtenAfterMs } = change;
  const words = describeMaskedChange(change);
  return [
    isReplayed && writtenAfterMs === undefined ? 'earlier' : '',
    // A node's key says `minions`, and a binary key is shown with escapes.
    findChangedObject(change)?.resource ?? keyText(toBytes(key.slice(0, headBytes))),
    type === 'deleted' ? type : '',
    words?.parts.join(', ') ?? previewChange(change),
    words?.writer ? `by ${words.writer}` : '',
  ].join(' ');
}

/** Numbers match only as a whole, and times need a colon. Otherwise a digit would match nearly every row. */
export function hasFigure(change: LoggedChange, word: string): boolean {
  const { revision, size, atMs, isReplayed, writtenAfterMs } = change;
  if (word.includes(':')) {
    const shownMs = isReplayed ? writtenAfterMs : atMs;
    return /\d:\d/u.test(word) && shownMs !== undefined && clockTimeMs(shownMs).includes(word);
  }
  return (
    /^\d|B$/u.test(word) &&
    (word.replaceAll(',', '') === String(revision) ||
      (size !== undefined && byteSize(size).split(' ').includes(word)))
  );
}
