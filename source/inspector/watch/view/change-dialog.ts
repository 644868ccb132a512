import { type ByteString, toBytes } from '../../../base/bytes/byte-string.js';
import { cutMiddle, fit, wrap } from '../../../base/text/cells.js';
import {
  byteSize,
  calendarDay,
  clockTime,
  clockTimeMs,
  formatKnown,
  formatNumber,
  hexLease,
} from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { cutRow, rowText, span } from '../../../base/text/rows.js';
import { keyText, safeText } from '../../../base/text/safe-text.js';
import { markValue } from '../../../base/text/value-spans.js';
import { findChangedObject, findIdentifyingValue } from '../../../keyspace/watch/changed-object.js';
import { describeChange } from '../../../keyspace/watch/describe-change.js';
import { findWriterOfChange } from '../../../keyspace/watch/incremental-filter.js';
import { type KeyFacts, type LoggedChange, wholeBytesMax } from '../../../keyspace/watch/log-entry.js';
import { keyName } from '../../../keyspace/watch/rows/key-name.js';
import { holdsSecrets } from '../../../keyspace/watch/secrets.js';
import { storedBytesOf } from '../../../kubernetes/codec/decryption-record.js';
import { describeStorage, explainFailedDecryption } from '../../../kubernetes/codec/describe-storage.js';
import { noiseRules } from '../../../kubernetes/codec/noise-rules.js';
import { bindingWriter } from '../../../kubernetes/codec/writer.js';
import type { PaneSize } from '../../components/pane-model.js';
import type { ChangeDialog, WatchDialog } from '../state.js';
import { differenceRows } from './difference-rows.js';

const labelWidth = 10;
/** Only the beginning of a longer key is shown. The Keys pane has all of it. */
const keyLinesMax = 4;
const keyBytesMax = 1_000;

function formatKey(key: ByteString): string {
  const text = keyText(toBytes(key.slice(0, keyBytesMax)));
  return key.length > keyBytesMax ? `${text}… ${byteSize(key.length)} in all` : text;
}

function labelledRows(label: string, text: string, columns: number, hasValue: boolean): readonly Row[] {
  const lines = wrap(text, columns - labelWidth);
  const shown = lines.length > keyLinesMax ? [...lines.slice(0, keyLinesMax - 1), `…${lines.at(-1)}`] : lines;
  return shown.map(
    (line, index): Row => [
      span(fit(index === 0 ? label : '', labelWidth), 'dim'),
      hasValue ? markValue(span(line)) : span(line),
    ],
  );
}

function factsText(facts: KeyFacts | undefined, size: number | undefined): string {
  if (facts === undefined) {
    return '';
  }
  const lease = facts.lease === 0n ? '' : ` · lease ${hexLease(facts.lease)}`;
  const bytes = size === undefined ? '' : ` · ${byteSize(size)}`;
  return `rev ${formatNumber(facts.modRevision)} · version ${formatKnown(facts.version)}${bytes}${lease}`;
}

const typeWords: Readonly<Record<LoggedChange['type'], string>> = {
  created: 'created',
  updated: 'changed',
  deleted: 'deleted',
};

function writerText(change: LoggedChange): string {
  if (change.type === 'deleted') {
    return 'unknown: etcd does not record who deletes';
  }
  const writer = findWriterOfChange(change);
  if (writer === bindingWriter) {
    return 'the scheduler, by a binding; its name is not stored';
  }
  if (writer !== '') {
    return `${safeText(writer)}, according to managedFields`;
  }
  return findChangedObject(change) === undefined
    ? 'unknown: etcd does not record who writes'
    : 'unknown: managedFields name no writer';
}

function previousText({ was, before, type }: LoggedChange): string {
  if (was !== undefined) {
    return factsText(was, before && storedBytesOf(before).length);
  }
  return type === 'created' ? 'nothing: the key is new' : 'unknown: the server did not send it';
}

function storageText({ type, before, after }: LoggedChange): string {
  const value = type === 'deleted' ? before : after;
  return safeText((value && (describeStorage(value) ?? explainFailedDecryption(value))) ?? '');
}

function noiseText({ noise }: LoggedChange): string {
  const rule = noiseRules.find(({ id }) => id === noise);
  return rule === undefined ? '' : `${rule.name}: ${rule.why}`;
}

function headRows(change: LoggedChange, columns: number): readonly Row[] {
  const { type, atMs, revision, key, now, size } = change;
  const read = `${clockTimeMs(atMs)} on ${calendarDay(atMs)}`;
  const { writtenAfterMs: afterMs } = change;
  const earlier =
    afterMs === undefined
      ? `before ${read}, when it was read again`
      : `after ${clockTime(afterMs)} on ${calendarDay(afterMs)}, the last earlier timestamp in the WAL`;
  const came = change.isReplayed === true ? earlier : `${read}, when it arrived here`;
  const when = `${came}; rev ${formatNumber(revision)}`;
  const facts: readonly (readonly [label: string, text: string, hasValue?: true])[] = [
    [typeWords[type], when],
    ['key', formatKey(key)],
    ['what', describeChange(change)?.parts.join(' · ') ?? '', true],
    ['by', writerText(change)],
    ['before', previousText(change)],
    ['now', type === 'deleted' ? 'gone' : factsText(now, size)],
    ['value', storageText(change)],
    ['noise', noiseText(change)],
  ];
  return facts
    .filter(([, text]) => text !== '')
    .flatMap(([label, text, hasValue = false]) => labelledRows(label, text, columns, hasValue));
}

/**
 * Draws the differences between the two values. The log does not keep large values, so they cannot be
 * compared.
 */
function comparisonRows(
  { change, isRevealed, showsManagers }: ChangeDialog,
  columns: number,
): readonly Row[] {
  const { type, before, after, was } = change;
  const isUnkept = (type !== 'deleted' && after === undefined) || (was !== undefined && before === undefined);
  const missing = `The log does not keep values of more than ${byteSize(wholeBytesMax)}. Press v for the current value and its history.`;
  if (isUnkept) {
    return wrap(missing, columns).map((line) => [span(line, 'warning')]);
  }
  if (type === 'updated' && was === undefined) {
    return [[span('The previous value is not known.', 'warning')]];
  }
  const isMasked = !isRevealed && holdsSecrets(change);
  const rows = differenceRows(change, columns, { isMasked, showsManagers }).map((row) => row.map(markValue));
  return isMasked ? [...rows, [span('Values of Secrets are masked. Press x to show them.', 'dim')]] : rows;
}

function linesOf(dialog: ChangeDialog, columns: number): readonly Row[] {
  const rows: readonly Row[] = [...headRows(dialog.change, columns), [], ...comparisonRows(dialog, columns)];
  return rows.map((row) => cutRow(row, columns));
}

/** Copied lines are cut only beyond this width. */
const copiedColumns = 10_000;

/** Returns a change as text for the clipboard. Secrets stay masked, unless the open dialog shows them. */
export function changeText(change: LoggedChange, open: WatchDialog | undefined): string {
  const closed = { kind: 'change', number: 0, change, isRevealed: false, showsManagers: false } as const;
  return linesOf(open?.kind === 'change' ? open : closed, copiedColumns)
    .map((row) => rowText(row).trimEnd())
    .join('\n');
}

/** Longer names are cut, to leave room for what happened. */
const titleWidth = 44;

export function changeTitle({ change }: ChangeDialog): Row {
  const { resource, name } = keyName(change.key.slice(0, keyBytesMax), findIdentifyingValue(change));
  const text = cutMiddle(resource === undefined ? name : `${resource} ${name}`, titleWidth);
  return [
    span(text, 'key'),
    span(` ─ ${typeWords[change.type]} at rev ${formatNumber(change.revision)}`, 'dim'),
  ];
}

/**
 * Caches the lines of a dialog. They are needed many times a second, and to make them two values must be
 * decoded.
 */
const linesCache = new WeakMap<ChangeDialog, { readonly columns: number; readonly lines: readonly Row[] }>();

export function changeLines(dialog: ChangeDialog, { columns }: PaneSize): readonly Row[] {
  const remembered = linesCache.get(dialog);
  if (remembered?.columns === columns) {
    return remembered.lines;
  }
  const lines = linesOf(dialog, columns);
  linesCache.set(dialog, { columns, lines });
  return lines;
}
