/** The description of a change on a screen. Unlike the text for a pipe, it has the cause of a pod's failure. */

import { CredentialMasker } from '../../../base/credentials/masker.js';
import { safeText } from '../../../base/text/safe-text.js';
import { describeValue, type KubeObject } from '../../../kubernetes/codec/describe.js';
import { explainRemoval, findChangeCause } from '../../../kubernetes/tail/change-cause.js';
import { readWriteTime } from '../../history/log/write-time.js';
import { type PhraseRatings, summariseObject } from '../../history/summarise-object.js';
import { describeMaskedChange } from '../describe-change.js';
import type { ChangeWords, LoggedChange } from '../log-entry.js';
import { maskValue } from '../mask-value.js';
import { mayBeInScope } from '../pod-scope.js';

interface RowWords extends ChangeWords {
  /** True if Kubernetes has evicted the pod. */
  readonly isEviction?: boolean;
  /** The parts without the count and the time that each round of a crash loop changes. Left out if `parts` has neither. */
  readonly repeatedParts?: readonly string[];
}

function readObject(value: Uint8Array | undefined): KubeObject | undefined {
  const described = value && maskValue('', describeValue(value), new CredentialMasker());
  return described?.kind === 'object' ? described : undefined;
}

/** The previous value of a pod that has long been at rest is in no WAL. Its new state is still news. */
function describeState(after: KubeObject): ChangeWords {
  const ratings: PhraseRatings = new Map();
  const { words } = summariseObject(undefined, after, ratings);
  return {
    parts: words.map((word, at) => safeText(at === 0 ? `now ${word}` : word)),
    ratings: words.map((word) => ratings.get(word)?.rating),
    writer: '',
  };
}

function addCause(change: LoggedChange, after: KubeObject, words: ChangeWords): RowWords {
  const writtenMs = change.after && readWriteTime(change.after);
  const { crash, undatedCrash, disruption, isEviction, message } = findChangeCause(
    readObject(change.before)?.tree,
    after.tree,
    writtenMs,
  );
  const rated = words.parts
    .map((part, at) => ({ part, rating: words.ratings?.[at], field: words.fields?.[at] }))
    .filter(({ field }) => disruption === '' || field !== 'DisruptionTarget');
  const undatedParts = rated.map(({ part, field }) => (field === 'restarts' ? field : part));
  const causes = [disruption, crash].filter((text) => text !== '').map((text) => safeText(text));
  const worst = words.ratings?.includes('critical') ? 'critical' : 'warning';
  return {
    parts: [...causes, ...rated.map(({ part }) => part), ...(message === '' ? [] : [safeText(message)])],
    ratings: [...causes.map(() => worst), ...rated.map(({ rating }) => rating)],
    writer: words.writer,
    isEviction,
    repeatedParts: [disruption, undatedCrash, ...undatedParts, message].filter((text) => text !== ''),
  };
}

function explainUpdate(change: LoggedChange, words: ChangeWords | undefined): RowWords | undefined {
  const after = readObject(change.after);
  const known = words ?? (after && describeState(after));
  return after?.objectKind === 'Pod' && known !== undefined ? addCause(change, after, known) : known;
}

/** The row of an eviction soon scrolls away, so the deletion of the pod repeats the cause. */
function explainDeletion(change: LoggedChange, words: ChangeWords | undefined): RowWords | undefined {
  const before = readObject(change.before);
  const cause = before?.objectKind === 'Pod' ? explainRemoval(before.tree) : undefined;
  if (words === undefined || !cause?.disruption) {
    return words;
  }
  return {
    parts: [safeText(cause.disruption), ...words.parts],
    ratings: ['warning', ...(words.ratings ?? [])],
    writer: words.writer,
    isEviction: cause.isEviction,
  };
}

/** By the description of a change, which the log keeps as long as the change. */
const explained = new WeakMap<object, RowWords | undefined>();

/** A search for the bytes spares the decoding of a pod that was simply deleted. */
const mentionsDisruption = (value: Uint8Array | undefined): boolean =>
  value !== undefined &&
  Buffer.from(value.buffer, value.byteOffset, value.length).includes('DisruptionTarget');

function mayHaveCause(change: LoggedChange, words: ChangeWords | undefined): boolean {
  if (change.type === 'deleted') {
    return mentionsDisruption(change.before);
  }
  const isCalm =
    words !== undefined && !words.ratings?.some((each) => each === 'critical' || each === 'warning');
  return change.type === 'updated' && !isCalm && mayBeInScope(change.key, { namespaces: [] });
}

export function describeForRow(change: LoggedChange): RowWords | undefined {
  const words = describeMaskedChange(change);
  const { masked } = change.notes;
  if (masked === undefined || !mayHaveCause(change, words)) {
    return words;
  }
  if (!explained.has(masked)) {
    explained.set(masked, (change.type === 'deleted' ? explainDeletion : explainUpdate)(change, words));
  }
  return explained.get(masked);
}
