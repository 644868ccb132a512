// The history of one key: its revisions, newest first, and the diffs between them.

import type { ByteString } from '../../base/bytes/byte-string.js';
import { clampIndex, listWindow } from '../../base/text/list-window.js';
import { byteSize } from '../../base/text/quantities.js';
import { isCreation } from '../../keyspace/history/is-creation.js';
import type { HistoryEnd, HistoryStep } from '../../keyspace/history/key-history.js';
import type { LogOrigin } from '../../keyspace/history/moment.js';
import { diffLines, diffValues, diffWithoutManagers } from '../../keyspace/history/value-diff.js';
import {
  type Findings,
  type PresentContent,
  prepareContent,
  type ValueContent,
  type ValuePair,
} from '../../keyspace/values/content.js';
import {
  detectNature,
  isLarge,
  type TextDocument,
  textDocument,
  type ValueFormat,
} from '../../keyspace/values/document.js';
import { renderForCaller } from '../../messages/caller.js';
import { message } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';

/** The neighbour that the shown revision is compared with. */
export type Compare = 'none' | 'older' | 'newer';

/** Why the history ends. `full`: older revisions exist, but the pane keeps no more. */
export type PastEnd = HistoryEnd | { readonly kind: 'full' };

interface DescribedChange {
  readonly change: string;
  readonly isSpec: boolean;
}

/** The history of a key while the user steps through it. */
export interface PastState {
  /** Newest first. */
  readonly steps: readonly HistoryStep[];
  readonly at: number;
  readonly compare: Compare;
  /** Set if the revisions are chosen from a list, which is always so for a Kubernetes object. */
  readonly list?: { readonly isShown: boolean; readonly top: number };
  /** By revision, the rows of that list. */
  readonly changes?: ReadonlyMap<number, DescribedChange>;
  /** Undefined while older revisions are being read. */
  readonly end: PastEnd | undefined;
  /** Set at the end if the write-ahead log was read. */
  readonly origin?: LogOrigin;
  /** By revision, the clients that bypassed the API server. Set with `origin`. */
  readonly bypassUsers?: ReadonlyMap<number, string> | undefined;
  /** By revision, the last known time before the change. */
  readonly times?: ReadonlyMap<number, number>;
  /** Why reading failed. */
  readonly failure: string | undefined;
  /** The selected revision, or its diff, as it is shown. */
  readonly content: ValueContent;
}

export type HistoryEvent =
  | { readonly type: 'history-opened'; readonly compare: Compare }
  /** Back to the current value. */
  | { readonly type: 'history-closed' }
  | { readonly type: 'history-read'; readonly step: HistoryStep }
  | { readonly type: 'history-dated'; readonly revision: number; readonly writtenAfterMs: number }
  | {
      readonly type: 'history-ended';
      readonly end: PastEnd;
      readonly origin?: LogOrigin | undefined;
      readonly bypassUsers?: PastState['bypassUsers'];
    }
  | ({ readonly type: 'history-described'; readonly revision: number } & DescribedChange)
  /** Shows the list of revisions. */
  | { readonly type: 'history-listed' }
  | { readonly type: 'history-failed'; readonly reason: string }
  /** Moves to older revisions, or to newer revisions if negative. */
  | { readonly type: 'history-moved'; readonly by: number }
  /** Turns this comparison on, or off if it was on. */
  | { readonly type: 'history-compared'; readonly compare: 'older' | 'newer' };

export function openPast(compare: Compare, hasList: boolean): PastState {
  const list = hasList && { list: { isShown: compare === 'none', top: 0 } };
  return {
    steps: [],
    at: 0,
    compare,
    ...list,
    end: undefined,
    failure: undefined,
    content: { kind: 'reading' },
  };
}

export function reducePast(
  past: PastState,
  event: Exclude<HistoryEvent, { type: 'history-opened' | 'history-closed' }>,
  listRows: number,
): PastState {
  const { list } = past;
  switch (event.type) {
    case 'history-read':
      return { ...past, steps: [...past.steps, event.step] };
    case 'history-dated':
      return { ...past, times: new Map(past.times).set(event.revision, event.writtenAfterMs) };
    case 'history-described':
      return { ...past, changes: new Map(past.changes).set(event.revision, event) };
    case 'history-listed':
      return list === undefined ? past : { ...past, compare: 'none', list: { ...list, isShown: true } };
    case 'history-ended':
      return {
        ...past,
        end: event.end,
        ...(event.origin && { origin: event.origin, bypassUsers: event.bypassUsers }),
      };
    case 'history-failed':
      return { ...past, failure: event.reason };
    case 'history-moved': {
      const at = clampIndex(past.at + event.by, past.steps.length);
      const { top } = listWindow(list?.top ?? 0, at, past.steps.length, Math.max(1, listRows));
      return at === past.at ? past : { ...past, at, ...(list && { list: { ...list, top } }) };
    }
    case 'history-compared':
      return {
        ...past,
        compare: past.compare === event.compare ? 'none' : event.compare,
        ...(list && { list: { ...list, isShown: false } }),
      };
  }
}

/** True if both states show the same. Laying out a large value again would take a while. */
export function isSeenAlike(one: PastState, other: PastState): boolean {
  return (
    one.at === other.at &&
    one.compare === other.compare &&
    one.steps[one.at] === other.steps[other.at] &&
    one.steps[one.at + 1] === other.steps[other.at + 1] &&
    one.end === other.end &&
    one.failure === other.failure
  );
}

/** The parts of the pane's state on which the content of a revision depends. */
interface PastContext {
  readonly key: ByteString | undefined;
  readonly live: { readonly content: ValueContent };
  readonly view: { readonly format: ValueFormat | undefined };
  readonly large: Findings;
}

/** The content to show for the selected revision. Without any revision, it is the live value. */
export function pastContent(past: PastState, { key = '', live, view, large }: PastContext): ValueContent {
  const { steps, at, end, failure } = past;
  const step = steps[at];
  if (step === undefined) {
    if (failure !== undefined) {
      return { kind: 'failed', reason: failure };
    }
    return end === undefined ? { kind: 'reading' } : live.content;
  }
  if (step.kind === 'deleted') {
    return { kind: 'deleted', revision: step.revision, atMs: 0 };
  }
  const content = prepareContent(key, step.kv, view.format, large.natures);
  const pair = findComparedPair(past);
  if (content.kind === 'preparing' || pair === undefined) {
    return content;
  }
  return typeof pair === 'string' ? withLines(content, [pair]) : compareContent(key, content, pair, large);
}

/**
 * The two values to compare, or a sentence that says why they cannot be. Undefined if no comparison is on.
 */
function findComparedPair(past: PastState): ValuePair | string | undefined {
  const { steps, at, compare } = past;
  const step = steps[at];
  if (step?.kind !== 'written' || compare === 'none') {
    return undefined;
  }
  if (compare === 'newer') {
    if (at === 0) {
      return 'This is the newest revision that was read.';
    }
    return { before: step.kv.value, after: valueAt(steps[at - 1]) };
  }
  const unknown = isCreation(step.kv) ? undefined : explainNoOlder(past);
  return unknown ?? { before: valueAt(steps[at + 1]), after: step.kv.value };
}

const isLargePair = (pair: ValuePair): boolean =>
  [pair.before, pair.after].some((value) => value !== undefined && isLarge(value));

/** The two values to compare if they are too large to do so between two key presses. */
export function largePair(past: PastState): ValuePair | undefined {
  const pair = findComparedPair(past);
  return typeof pair === 'object' && isLargePair(pair) ? pair : undefined;
}

export const isSamePair = (one: ValuePair | undefined, other: ValuePair | undefined): boolean =>
  one?.before === other?.before && one?.after === other?.after;

/** Why the value before the shown revision is not known; undefined if it is. */
function explainNoOlder({ steps, at, end }: PastState): string | undefined {
  if (steps[at + 1] !== undefined) {
    return undefined;
  }
  if (end === undefined) {
    return 'The previous value has not been read yet.';
  }
  if (end.kind === 'unknown') {
    return 'The write-ahead log does not have the previous value. A backup may have it.';
  }
  return end.kind === 'compacted'
    ? `The previous value was compacted.${end.reason === undefined ? '' : ` ${end.reason}`}`
    : `Older values are not kept here. Run ${renderForCaller(onExamined('history', 'KEY'))} to read further back.`;
}

const notComparable = message`These values are too large to compare here. Run ${onExamined('diff', 'KEY')}, which uses more memory.`;

/** Undefined if the key did not exist. */
const valueAt = (step: HistoryStep | undefined): Uint8Array | undefined =>
  step?.kind === 'written' ? step.kv.value : undefined;

/**
 * Replaces the value by the diff. If either side is a secret, the diff is masked. Large values are compared
 * on a thread.
 */
function compareContent(
  key: ByteString,
  shown: PresentContent,
  pair: ValuePair,
  { comparison }: Findings,
): PresentContent {
  if (!isLargePair(pair)) {
    const { document, isSecret } = comparePair(key, pair);
    return { ...shown, document, nature: { ...shown.nature, isSecret, outline: undefined } };
  }
  // The thread gets copies of the values, and so does not know how they are stored.
  if (
    pair.before !== undefined &&
    pair.after !== undefined &&
    Buffer.compare(pair.before, pair.after) === 0
  ) {
    return withLines(shown, diffLines(diffValues(pair.before, pair.after)));
  }
  if (!isSamePair(pair, comparison) || comparison === undefined) {
    const [old, now] = [pair.before, pair.after].map((value) => byteSize(value?.length ?? 0));
    return withLines(shown, [`comparing ${old} with ${now} …`]);
  }
  const { document, isSecret } = comparison;
  if (document === undefined) {
    return withLines(shown, [renderForCaller(notComparable)]);
  }
  return { ...shown, document, nature: { ...shown.nature, isSecret, outline: undefined } };
}

/**
 * Characters of a changed line to show, enough for a narrow pane. Of a longer line only the different part is
 * shown.
 */
const changeCharactersMax = 64;

/** Compares two values. For large values this may take seconds. */
export function comparePair(
  key: ByteString,
  { before, after }: ValuePair,
): { readonly document: TextDocument; readonly isSecret: boolean } {
  const lines = diffLines(diffWithoutManagers(before, after), changeCharactersMax);
  const document = textDocument(lines.join('\n'), 'diff');
  const isSecret = [before, after].some((value) => value !== undefined && detectNature(key, value).isSecret);
  return { document, isSecret };
}

function withLines(shown: PresentContent, lines: readonly string[]): PresentContent {
  return {
    ...shown,
    document: textDocument(lines.join('\n'), 'diff'),
    nature: { ...shown.nature, outline: undefined },
  };
}
