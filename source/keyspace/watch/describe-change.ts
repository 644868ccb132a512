/** Describes what a change did to its object: `phase Pending→Running`, by kubelet. */

import { safeText } from '../../base/text/safe-text.js';
import { describeValue, type KubeValue } from '../../kubernetes/codec/describe.js';
import { describeReencryption } from '../../kubernetes/codec/describe-storage.js';
import { isSecret, isSecretKind } from '../../kubernetes/codec/mask.js';
import { isSecretKey } from '../../kubernetes/codec/registry-key.js';
import { textAt } from '../../kubernetes/codec/tree.js';
import { sameFields, summariseJson, summariseObject } from '../history/summarise-object.js';
import { describeDiff, diffValues } from '../history/value-diff.js';
import type { ChangeWords, LoggedChange } from './log-entry.js';

function toChangeWords(words: readonly string[], writer = ''): ChangeWords | undefined {
  const parts = words.map((word) => safeText(word));
  return parts.length === 0 ? undefined : { parts, writer: safeText(writer) };
}

/**
 * True for a value that is stored where Secrets are, but is not recognized as one. It may be secret, so
 * nothing is said about it.
 */
function isPossiblySecret(change: LoggedChange, value: KubeValue | undefined): boolean {
  return isSecretKey(change.key) && !(value?.kind === 'object' && isSecret(value));
}

function describeBytes(bytes: Uint8Array | undefined): KubeValue | undefined {
  return bytes === undefined ? undefined : describeValue(bytes);
}

function describeDeletion(change: LoggedChange): ChangeWords | undefined {
  const before = describeBytes(change.before);
  if (isPossiblySecret(change, before)) {
    return undefined;
  }
  return before?.kind === 'object' ? toChangeWords(summariseObject(undefined, before).words) : undefined;
}

function describeWrite(change: LoggedChange): ChangeWords | undefined {
  const after = describeBytes(change.after);
  const before = describeBytes(change.before);
  if (isPossiblySecret(change, after)) {
    return undefined;
  }
  if (
    change.before !== undefined &&
    change.after !== undefined &&
    Buffer.compare(change.before, change.after) === 0
  ) {
    return toChangeWords([describeReencryption(change.before, change.after) ?? 'written again, unchanged']);
  }
  if (after?.kind === 'object') {
    // Without the previous value, an update would read as if all of it were new.
    if (change.type === 'updated' && before?.kind !== 'object') {
      return undefined;
    }
    const { words, writer } = summariseObject(before?.kind === 'object' ? before : undefined, after);
    return toChangeWords(words, writer);
  }
  if (after?.kind === 'text' && before?.kind === 'text') {
    return toChangeWords([describeDiff(diffValues(change.before, change.after))]);
  }
  if (after?.kind !== 'json' || before?.kind !== 'json') {
    return undefined;
  }
  const isHidden = isSecretKind(textAt(after.tree, 'kind'));
  const words = summariseJson(before.tree, after.tree, isHidden);
  return toChangeWords(words.length === 0 ? [sameFields] : words);
}

/**
 * Describes what a change did to its object; undefined if its values are not objects, or were too large to be
 * kept.
 */
export function describeChange(change: LoggedChange): ChangeWords | undefined {
  change.notes.described ??= {
    words: change.type === 'deleted' ? describeDeletion(change) : describeWrite(change),
  };
  return change.notes.described.words;
}
