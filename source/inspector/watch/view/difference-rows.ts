import { cellWidth, wrap } from '../../../base/text/cells.js';
import { formatCount } from '../../../base/text/quantities.js';
import type { Row, Tone } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { hunksOf, linesOf } from '../../../keyspace/history/hunks.js';
import { cutToDifference, fitChangedLines } from '../../../keyspace/history/summarise-text.js';
import { diffLines, diffStoredValues, diffValues } from '../../../keyspace/history/value-diff.js';
import type { ValuePair } from '../../../keyspace/values/content.js';
import { describeValue, type KubeObject } from '../../../kubernetes/codec/describe.js';
import { describeReencryption } from '../../../kubernetes/codec/describe-storage.js';
import { type Change, diffObjects, pathText } from '../../../kubernetes/codec/diff.js';
import { estimateContentBytes, recognizeValue } from '../../../kubernetes/codec/formats/recognize.js';
import { removeManagedFields } from '../../../kubernetes/codec/managed-fields.js';
import { isSecret, maskSecrets } from '../../../kubernetes/codec/mask.js';
import { maskChange } from '../../../kubernetes/codec/mask-change.js';
import { TooLargeError } from '../../../kubernetes/codec/print-lines.js';
import { yamlText } from '../../../kubernetes/codec/print-yaml.js';
import { isList, isMap, type KubeMap, type KubeTree } from '../../../kubernetes/codec/tree.js';
import { findDiffTone } from '../../components/plan-rows.js';

/** The most lines that are shown of one value, and of all. Nobody reads more. */
const valueLinesMax = 80;
const linesMax = 1_500;
/** Longer lines are cut. A terminal shows only a part of them anyway. */
const lineCharactersMax = 2_000;

/** Width of the blanks and the sign before each line of a value. */
const indentWidth = 6;

type Sign = '+' | '−' | '~';

const tones: Readonly<Record<Sign, Tone>> = { '+': 'added', '−': 'removed', '~': 'changed' };

const safeLine = (line: string): string =>
  safeText(line.length > lineCharactersMax ? `${line.slice(0, lineCharactersMax)}…` : line);

function signedRow(sign: Sign, text: string, indent = ''): Row {
  return [span(`${indent}${sign} `, tones[sign], true), span(safeLine(text), tones[sign])];
}

/** Returns a value as lines of YAML. */
function valueLines(value: KubeTree): readonly string[] {
  if (isMap(value)) {
    return value.size > 0 ? treeLines(value) : ['{}'];
  }
  if (isList(value)) {
    return value.length > 0 ? treeLines(value) : ['[]'];
  }
  return String(value).split('\n');
}

function treeLines(value: KubeTree): readonly string[] {
  try {
    return yamlText(value).trimEnd().split('\n');
  } catch (error) {
    if (error instanceof TooLargeError) {
      return [error.message];
    }
    throw error;
  }
}

function limitRows(rows: readonly Row[], max: number): readonly Row[] {
  if (rows.length <= max) {
    return rows;
  }
  return [...rows.slice(0, max), [span(`  … ${formatCount(rows.length - max, 'more line')}`, 'dim')]];
}

const isScalar = (value: KubeTree): boolean => !isMap(value) && !isList(value);

/** Compares texts of several lines, such as a file in a ConfigMap, line by line. */
function textRows(before: string, after: string, columns: number): readonly Row[] {
  return hunksOf(linesOf(before), linesOf(after)).flatMap(({ lines }) =>
    fitChangedLines(lines, columns - indentWidth).map(({ kind, text }): Row => {
      if (kind === 'same') {
        return [span(`      ${safeLine(text)}`, 'dim')];
      }
      return signedRow(kind === 'added' ? '+' : '−', text, '    ');
    }),
  );
}

const isText = (value: KubeTree | undefined): value is string =>
  typeof value === 'string' && value.includes('\n');

function updatedRows(path: string, before: KubeTree, after: KubeTree, columns: number): readonly Row[] {
  if (isText(before) || isText(after)) {
    return [signedRow('~', path), ...textRows(String(before), String(after), columns)];
  }
  if (isScalar(before) && isScalar(after)) {
    const line = `${path}  ${String(before)} → ${String(after)}`;
    if (cellWidth(safeLine(line)) <= columns - 2) {
      return [signedRow('~', line)];
    }
    const [old, now] = cutToDifference(String(before), String(after), columns - indentWidth);
    return [signedRow('~', path), signedRow('−', old, '    '), signedRow('+', now, '    ')];
  }
  return [
    signedRow('~', path),
    ...valueLines(before).map((line) => signedRow('−', line, '    ')),
    ...valueLines(after).map((line) => signedRow('+', line, '    ')),
  ];
}

function oneSidedRows(sign: Sign, path: string, value: KubeTree, columns: number): readonly Row[] {
  const [first = '', ...more] = valueLines(value);
  const line = `${path}  ${first}`;
  if (more.length === 0 && cellWidth(safeLine(line)) <= columns - 2) {
    return [signedRow(sign, line)];
  }
  return [signedRow(sign, path), ...[first, ...more].map((each) => signedRow(sign, each, '    '))];
}

function changeRows({ path, before, after }: Change, columns: number): readonly Row[] {
  const place = pathText(path) || '(all of it)';
  if (before !== undefined && after !== undefined) {
    return updatedRows(place, before, after, columns);
  }
  if (after !== undefined) {
    return oneSidedRows('+', place, after, columns);
  }
  return before === undefined ? [] : oneSidedRows('−', place, before, columns);
}

/** Parts of an object that are shown or hidden. */
export interface DifferenceOptions {
  /** Hides the values of Secrets. */
  readonly isMasked: boolean;
  readonly showsManagers: boolean;
}

const isManagedFields = ({ path }: Change): boolean => pathText(path).startsWith('metadata.managedFields');

/**
 * Draws every difference between two objects. The changes in managedFields are long, so they take one line
 * unless `showsManagers` is set.
 */
function objectRows(
  before: KubeMap,
  after: KubeMap,
  columns: number,
  { isMasked, showsManagers }: DifferenceOptions,
): readonly Row[] {
  const { changes: found, isWhole } = diffObjects(before, after);
  const changes = isMasked ? found.map(maskChange) : found;
  const managers = showsManagers ? [] : changes.filter(isManagedFields);
  const others = changes.filter((change) => !managers.includes(change));
  const rows = others.flatMap((change) => limitRows(changeRows(change, columns), valueLinesMax));
  const folded = `~ metadata.managedFields, ${formatCount(managers.length, 'change')}: M shows them`;
  return [
    ...(changes.length === 0 ? [[span('The fields are the same, but the bytes differ.', 'dim')]] : rows),
    ...(managers.length === 0 ? [] : [[span(folded, 'dim')]]),
    ...(isWhole ? [] : [[span('There are more differences than are shown.', 'warning')]]),
  ];
}

function wholeRows(sign: Sign, tree: KubeMap, showsManagers: boolean): readonly Row[] {
  return treeLines(showsManagers ? tree : removeManagedFields(tree)).map((line) => signedRow(sign, line));
}

/**
 * True for text that is not JSON. JSON that is too deep to parse counts as text: indented, it would be
 * thousands of times as long.
 */
const isPlainText = (bytes: Uint8Array | undefined): boolean =>
  bytes === undefined ||
  bytes.length === 0 ||
  (describeValue(bytes).kind === 'text' && recognizeValue(bytes) === undefined);

const textOf = (bytes: Uint8Array | undefined): string => new TextDecoder().decode(bytes ?? new Uint8Array());

/** Larger contents of gzip are not compared, because the screen would wait for it. In bytes. */
const unpackedMax = 1_000_000;

/** Compares values that are not objects of Kubernetes: as JSON, as lines of text, or as bytes. */
function plainRows({ before, after }: ValuePair, columns: number): readonly Row[] {
  if (isPlainText(before) && isPlainText(after)) {
    const rows = textRows(textOf(before), textOf(after), columns);
    if (rows.length > 0) {
      return rows;
    }
  }
  const isHuge = [before, after].some((value) => value && estimateContentBytes(value) > unpackedMax);
  return diffLines((isHuge ? diffStoredValues : diffValues)(before, after), columns - 2).map((line) => [
    span(safeLine(line.replace(/^-/, '−')), findDiffTone(line)),
  ]);
}

function rewrittenRows(before: Uint8Array, after: Uint8Array, columns: number): readonly Row[] {
  const reencryption = describeReencryption(before, after);
  return reencryption === undefined
    ? [[span('Written again, unchanged.', 'dim')]]
    : wrap(safeText(`~ ${reencryption}`), columns).map((line) => [span(line, 'changed')]);
}

const maskedRow: Row = [span('The value is masked.', 'dim')];

function parseObject(bytes: Uint8Array | undefined): KubeObject | undefined {
  const value = bytes === undefined ? undefined : describeValue(bytes);
  return value?.kind === 'object' ? value : undefined;
}

/**
 * Draws every difference between two values: by field for objects of Kubernetes, else as JSON, text or bytes. With
 * `isMasked` the values of Secrets are hidden. A value that is stored where Secrets are, but is not one, is hidden
 * completely.
 */
export function differenceRows(
  { before, after }: ValuePair,
  columns: number,
  how: DifferenceOptions,
): readonly Row[] {
  const { isMasked, showsManagers } = how;
  const [old, now] = [parseObject(before), parseObject(after)];
  const isHidden = isMasked && [old, now].some((object) => object !== undefined && !isSecret(object));
  if (isHidden) {
    return [maskedRow];
  }
  const isRewritten = before !== undefined && after !== undefined && Buffer.compare(before, after) === 0;
  if (isRewritten && (old !== undefined || !isMasked)) {
    return rewrittenRows(before, after, columns);
  }
  const isObject = (old !== undefined || before === undefined) && (now !== undefined || after === undefined);
  if (isObject && old !== undefined && now !== undefined) {
    return limitRows(objectRows(old.tree, now.tree, columns, how), linesMax);
  }
  const only = isObject ? (old ?? now) : undefined;
  if (only !== undefined) {
    const { tree } = isMasked ? maskSecrets(only) : only;
    return limitRows(wholeRows(now === undefined ? '−' : '+', tree, showsManagers), linesMax);
  }
  if (isMasked) {
    return [maskedRow];
  }
  return limitRows(plainRows({ before, after }, columns), linesMax);
}
