import { plainText } from '../../base/text/plain-text.js';
import { prettyJson } from '../../base/text/pretty-json.js';
import { byteSize, formatCount, formatNumber } from '../../base/text/quantities.js';
import { describeReencryption, explainFailedDecryption } from '../../kubernetes/codec/describe-storage.js';
import { type RecognizedValue, recognizeValue } from '../../kubernetes/codec/formats/recognize.js';
import { type Hunk, hunksOf, linesOf } from './hunks.js';
import {
  isOfManagers,
  jsonChanges,
  type LeafChange,
  type ObjectChanges,
  objectChanges,
  printWithoutManagers,
  protobufText,
} from './object-changes.js';
import { cutToDifference, fitChangedLines, summariseLines, summariseText } from './summarise-text.js';

/** The difference between two values of a key, in the form that shows it best. */
export type ValueDiff = ContentDiff & {
  /** The recognized formats of both values, such as `gzip` or `GBK, now UTF-8`. */
  readonly formats?: string;
};

type ContentDiff =
  /** `reencryption` says how the encryption differs, if it does. */
  | { readonly kind: 'same'; readonly reencryption?: string }
  | { readonly kind: 'json'; readonly changes: readonly LeafChange[] }
  | ({ readonly kind: 'object' } & ObjectChanges)
  | { readonly kind: 'text'; readonly hunks: readonly Hunk[] }
  /** `encryption` says why a value could not be decrypted. The contents may then be the same. */
  | { readonly kind: 'bytes'; readonly changes: ByteChanges; readonly encryption?: string };

/** True if a difference is only about encryption, and so shows nothing of a secret value. */
export const isAboutEncryption = (diff: ValueDiff): boolean => 'reencryption' in diff || 'encryption' in diff;

/** Undefined for a key that does not exist. */
type Value = Uint8Array | undefined;

const nothing = new Uint8Array();

/**
 * Returns the text of a value that can be compared line by line. A Kubernetes object is printed as text only
 * if the other value is empty.
 */
function textOf(value: Uint8Array, isOneSided: boolean): string | undefined {
  return plainText(value) ?? (isOneSided ? protobufText(value) : undefined);
}

/** Like `diffStoredValues`, but values in a recognized format, such as gzip, are compared by their content. */
export function diffValues(before: Value, after: Value): ValueDiff {
  const [old, now] = [before, after].map((value) => value && recognizeValue(value));
  if ((old ?? now) === undefined || Buffer.compare(before ?? nothing, after ?? nothing) === 0) {
    return diffStoredValues(before, after);
  }
  const names = [nameFormat(before, old), nameFormat(after, now)].filter((name) => name !== undefined);
  const formats = [...new Set(names)].join(', now ');
  const contents = diffStoredValues(contentOf(before, old), contentOf(after, now));
  if (contents.kind === 'same') {
    return { ...diffStoredValues(before, after), formats: `${formats}, with the same content` };
  }
  return { ...(contents.kind === 'bytes' ? diffStoredValues(before, after) : contents), formats };
}

/** Like `diffValues`, but leaves out `metadata.managedFields`, as kubectl does. */
export function diffWithoutManagers(before: Value, after: Value): ValueDiff {
  if (before === undefined || after === undefined) {
    return diffValues(before && printWithoutManagers(before), after && printWithoutManagers(after));
  }
  const diff = diffValues(before, after);
  return 'changes' in diff && diff.kind !== 'bytes'
    ? { ...diff, changes: diff.changes.filter((change) => !isOfManagers(change)) }
    : diff;
}

const contentOf = (value: Value, recognized: RecognizedValue | undefined) =>
  recognized?.text === undefined ? value : Buffer.from(recognized.text);

function nameFormat(value: Value, recognized: RecognizedValue | undefined): string | undefined {
  if (value === undefined || value.length === 0) {
    return undefined;
  }
  return recognized?.format ?? (plainText(value) === undefined ? 'other bytes' : 'UTF-8');
}

/**
 * Compares two values. Undefined stands for a key that does not exist. Stored Kubernetes objects are compared
 * by field, JSON by leaf, text by line, and everything else by byte.
 */
export function diffStoredValues(before: Value, after: Value): ValueDiff {
  const one = before ?? nothing;
  const other = after ?? nothing;
  if (Buffer.compare(one, other) === 0) {
    const reencryption = describeReencryption(one, other);
    return reencryption === undefined ? { kind: 'same' } : { kind: 'same', reencryption };
  }
  const encryption = explainFailedDecryption(one) ?? explainFailedDecryption(other);
  if (encryption !== undefined) {
    return { kind: 'bytes', changes: byteChanges(one, other), encryption };
  }
  const objects = objectChanges(one, other);
  if (objects !== undefined) {
    return { kind: 'object', ...objects };
  }
  const isOneSided = one.length === 0 || other.length === 0;
  const oldText = textOf(one, isOneSided);
  const newText = textOf(other, isOneSided);
  if (oldText === undefined || newText === undefined) {
    return { kind: 'bytes', changes: byteChanges(one, other) };
  }
  const changes = jsonChanges(oldText, newText);
  if (changes !== undefined && changes.length > 0) {
    return { kind: 'json', changes };
  }
  const texts = [oldText, newText] as const;
  return { kind: 'text', hunks: textHunks(texts, isOneSided || changes === undefined) };
}

/**
 * Compares texts by line. `isPretty` puts each JSON member on its own line first, unless the two texts differ
 * only in their layout.
 */
function textHunks(texts: readonly [string, string], isPretty: boolean): readonly Hunk[] {
  const [before, after] = texts;
  const pretty = isPretty ? hunksOf(linesOf(prettyText(before)), linesOf(prettyText(after))) : [];
  return pretty.length > 0 ? pretty : hunksOf(linesOf(before), linesOf(after));
}

const prettyText = (text: string): string => prettyJson(text) ?? text;

/**
 * Returns the diff as lines: `path: before → after`, a unified diff, or a summary of the bytes. Changed texts that
 * are longer than `charactersMax` are cut to the part around the difference.
 */
export function diffLines(diff: ValueDiff, charactersMax = Number.POSITIVE_INFINITY): readonly string[] {
  const lines = contentLines(diff, charactersMax);
  return diff.formats === undefined ? lines : [`Stored as ${diff.formats}.`, ...lines];
}

function contentLines(diff: ContentDiff, charactersMax: number): readonly string[] {
  const leafLines = (change: LeafChange): readonly string[] => changeLines(change, charactersMax);
  switch (diff.kind) {
    case 'same':
      return [diff.reencryption === undefined ? 'The values are the same.' : `~ ${diff.reencryption}`];
    case 'json':
    case 'object': {
      const more = diff.kind === 'object' && !diff.isWhole ? [moreText] : [];
      const lines = [...diff.changes.flatMap(leafLines), ...more];
      return lines.length === 0 ? ['Only metadata.managedFields changed.'] : lines;
    }
    case 'text':
      return diff.hunks.length === 0
        ? ['Only the final newline differs.']
        : diff.hunks.flatMap((hunk) => hunkLines(hunk, charactersMax));
    case 'bytes':
      return diff.encryption === undefined
        ? byteLines(diff.changes)
        : [`The contents cannot be compared, because a value is ${diff.encryption}.`];
  }
}

const moreText = '… There are more differences than are shown here.';

/** Shows a changed text of several lines, such as a file in a ConfigMap, line by line. */
function changeLines(change: LeafChange, charactersMax: number): readonly string[] {
  const { before, after } = change;
  const line = leafLine(change);
  if (before === undefined || after === undefined) {
    return [line];
  }
  const [old, now] = [linesIn(before), linesIn(after)];
  const head = `~ ${change.path === '' ? '(all of it)' : change.path}:`;
  if (old !== undefined && now !== undefined && old.length + now.length >= 3) {
    return [head, ...hunksOf(old, now).flatMap((hunk) => hunkLines(hunk, charactersMax))];
  }
  if (line.length <= charactersMax) {
    return [line];
  }
  const [removed, added] = cutToDifference(before, after, charactersMax);
  return [head, `-${removed}`, `+${added}`];
}

/** Returns the text that a JSON string holds. Undefined for other values. */
function textInLeaf(leaf: string): string | undefined {
  const text: unknown = leaf.startsWith('"') ? JSON.parse(leaf) : undefined;
  return typeof text === 'string' ? text : undefined;
}

function linesIn(leaf: string): readonly string[] | undefined {
  const text = textInLeaf(leaf);
  return text === undefined ? undefined : linesOf(text);
}

function leafLine({ path, before, after }: LeafChange): string {
  const name = path === '' ? '(all of it)' : path;
  if (before === undefined) {
    return `+ ${name}: ${after}`;
  }
  return after === undefined ? `- ${name}: ${before}` : `~ ${name}: ${before} → ${after}`;
}

const signs = { same: ' ', removed: '-', added: '+' } as const;

function hunkLines({ beforeStart, afterStart, lines }: Hunk, charactersMax: number): readonly string[] {
  const old = lines.filter(({ kind }) => kind !== 'added').length;
  const now = lines.filter(({ kind }) => kind !== 'removed').length;
  // A side without lines begins one line earlier, as in `diff -u`.
  const range = (start: number, length: number): string => `${length === 0 ? start - 1 : start},${length}`;
  return [
    `@@ -${range(beforeStart, old)} +${range(afterStart, now)} @@`,
    ...fitChangedLines(lines, charactersMax).map(({ kind, text }) => `${signs[kind]}${text}`),
  ];
}

function byteLines(changes: ByteChanges): readonly string[] {
  const { beforeLength, afterLength, commonStart, commonEnd, before, after } = changes;
  const formatBytesLine = (sign: string, length: number, bytes: Uint8Array): readonly string[] =>
    length === 0
      ? []
      : [
          `${sign} ${formatCount(length, 'byte')} from ${formatNumber(commonStart)}: ${hexText(bytes, length)}`,
        ];
  const common = `the first ${formatCount(commonStart, 'byte')} and the last ${formatNumber(commonEnd)} are the same`;
  return [
    `Not text: ${byteSize(beforeLength)} → ${byteSize(afterLength)}; ${common}.`,
    ...formatBytesLine('-', beforeLength - commonStart - commonEnd, before),
    ...formatBytesLine('+', afterLength - commonStart - commonEnd, after),
  ];
}

/** Returns the beginning of `length` bytes, such as `6b 38 73 …`. */
function hexText(bytes: Uint8Array, length: number): string {
  const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' ');
  return bytes.length < length ? `${hex} …` : hex;
}

/** Describes the difference in a few words. */
export function describeDiff(diff: ValueDiff): string {
  return diff.formats === undefined ? describeContents(diff) : `${diff.formats}: ${describeContents(diff)}`;
}

function describeContents(diff: ContentDiff): string {
  switch (diff.kind) {
    case 'same':
      return diff.reencryption ?? 'same value written again';
    case 'json':
    case 'object':
      return describeLeafChanges(diff.changes);
    case 'text':
      return describeLineChanges(diff);
    case 'bytes':
      return diff.encryption === undefined
        ? `bytes differ from ${formatNumber(diff.changes.commonStart)} on`
        : `not compared: ${diff.encryption}`;
  }
}

/** Two leaves that together have no more characters than this are shown as JSON. */
const wholeLeavesMax = 80;

function describeLeafChanges(changes: readonly LeafChange[]): string {
  const [first] = changes;
  if (first === undefined) {
    return 'only managedFields changed';
  }
  return changes.length === 1
    ? describeLeafChange(first)
    : `${describeLeafChange(first)}, and ${formatNumber(changes.length - 1)} more`;
}

function describeLeafChange({ path, before, after }: LeafChange): string {
  const cutLeaf = (leaf: string): string =>
    leaf.length > wholeLeavesMax / 2 ? `${leaf.slice(0, 39)}…` : leaf;
  if (before === undefined || after === undefined || before.length + after.length <= wholeLeavesMax) {
    const [old, now] = [before, after].map((leaf) => (leaf === undefined ? undefined : cutLeaf(leaf)));
    return leafLine({ path, before: old, after: now }).replace(/^~ /, '');
  }
  const name = path === '' ? '' : `${path}: `;
  return `${name}${summariseText(textInLeaf(before) ?? before, textInLeaf(after) ?? after)}`;
}

function describeLineChanges({ hunks }: Extract<ValueDiff, { kind: 'text' }>): string {
  const places: { removed: string[]; added: string[] }[] = [];
  let isNew = true;
  for (const { kind, text } of hunks.flatMap(({ lines }) => lines)) {
    if (kind === 'same') {
      isNew = true;
      continue;
    }
    if (isNew) {
      places.push({ removed: [], added: [] });
    }
    isNew = false;
    places.at(-1)?.[kind].push(text);
  }
  return summariseLines(places);
}

/** The part in which two byte strings differ. */
interface ByteChanges {
  readonly beforeLength: number;
  readonly afterLength: number;
  /** The number of bytes that both begin with. */
  readonly commonStart: number;
  /** The number of bytes that both end with, not counting the common start. */
  readonly commonEnd: number;
  /** The first bytes that differ, `shownMax` at most. */
  readonly before: Uint8Array;
  readonly after: Uint8Array;
}

const shownMax = 32;

function byteChanges(before: Uint8Array, after: Uint8Array): ByteChanges {
  const shorter = Math.min(before.length, after.length);
  let start = 0;
  while (start < shorter && before[start] === after[start]) {
    start += 1;
  }
  let end = 0;
  while (end < shorter - start && before[before.length - 1 - end] === after[after.length - 1 - end]) {
    end += 1;
  }
  return {
    beforeLength: before.length,
    afterLength: after.length,
    commonStart: start,
    commonEnd: end,
    before: before.subarray(start, Math.min(start + shownMax, before.length - end)),
    after: after.subarray(start, Math.min(start + shownMax, after.length - end)),
  };
}
