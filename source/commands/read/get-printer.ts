/** The output formats of `get`. */

import type { RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { fromBytes } from '../../base/bytes/byte-string.js';
import { bytesField, type Json, jsonText, leaseField } from '../../base/text/json-output.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import { previewText } from '../../keyspace/watch/preview.js';
import { describeValue, type KubeValue } from '../../kubernetes/codec/describe.js';
import { maskSecrets } from '../../kubernetes/codec/mask.js';
import { TooLargeError } from '../../kubernetes/codec/print-lines.js';
import { yamlText } from '../../kubernetes/codec/print-yaml.js';
import { isSecretValue } from '../../kubernetes/codec/secret-value.js';
import type { FlagValues } from '../shared/command.js';
import { parseOutputFormat } from '../shared/output/format.js';
import { maskedHint, printValue, showsManagedFields, type ValueForm } from '../shared/output/stored-value.js';
import { tableText } from '../shared/output/table.js';

/** Formats the response of `get`, page by page. */
export interface Printer {
  begin(): string;
  page(kvs: readonly KeyValue[], first: boolean): string | Uint8Array;
  end(first: RangeResponse): string;
  count(count: number): string;
  /** Remarks about the printed values for stderr, without repetitions. */
  remarks(): Iterable<string>;
}

interface PrintOptions extends ValueForm {
  readonly keysOnly: boolean;
  readonly valuesOnly: boolean;
  readonly isHex: boolean;
  readonly isTerminal: boolean;
}

export function choosePrinter(flags: FlagValues, isTerminal: boolean): Printer {
  const how: PrintOptions = {
    form: 'yaml',
    showsSecrets: flags.has('show-secrets'),
    showsManagedFields: showsManagedFields(flags),
    keysOnly: flags.has('keys-only'),
    valuesOnly: flags.has('print-value-only'),
    isHex: flags.has('hex'),
    isTerminal,
  };
  if (flags.get('write-out') === 'yaml') {
    return yamlPrinter(how);
  }
  switch (parseOutputFormat(flags, 'simple')) {
    case 'json':
      return jsonPrinter(how);
    case 'table':
      return tablePrinter(how);
    case 'simple':
      return simplePrinter(how);
  }
}

const isMasked = ({ key, value }: KeyValue, { showsSecrets }: PrintOptions): boolean =>
  !showsSecrets && isSecretValue(fromBytes(key), value);

/** Prints `{"kvs": [...], "count": N, "revision": R}`, page by page. */
function jsonPrinter(how: PrintOptions): Printer {
  const remarks = new Set<string>();
  const formatKeyValue = (kv: KeyValue): Json => {
    // Secrets are masked on a terminal, where others may see the screen. A program needs all of the response.
    if (how.keysOnly || !how.isTerminal || !isMasked(kv, how)) {
      return keyValueJson(kv, how.keysOnly);
    }
    remarks.add(maskedHint);
    return { ...keyValueJson(kv, true), masked: true, valueBytes: kv.value.length };
  };
  return {
    begin: () => '{"kvs": [',
    page: (kvs, first) =>
      kvs
        .map((kv, index) => `${first && index === 0 ? '\n' : ',\n'}${jsonText(formatKeyValue(kv), 0)}`)
        .join(''),
    end: ({ count, header }) => `\n], "count": ${count}, "revision": ${header?.revision ?? 0}}\n`,
    count: (count) => `${jsonText({ count })}\n`,
    remarks: () => remarks,
  };
}

function keyValueJson(kv: KeyValue, keysOnly: boolean): { readonly [name: string]: Json | undefined } {
  return {
    ...bytesField('key', kv.key),
    createRevision: kv.createRevision,
    modRevision: kv.modRevision,
    version: kv.version,
    ...leaseField(kv.lease),
    ...(keysOnly ? {} : bytesField('value', kv.value)),
  };
}

function tablePrinter(how: PrintOptions): Printer {
  const columns = [
    { title: 'KEY' },
    { title: 'MOD REVISION', align: 'right' as const },
    { title: 'VERSION', align: 'right' as const },
    ...(how.keysOnly ? [] : [{ title: 'SIZE', align: 'right' as const }, { title: 'VALUE' }]),
  ];
  const rows: string[][] = [];
  return {
    begin: () => '',
    page(kvs) {
      rows.push(...kvs.map((kv) => tableRow(kv, how)));
      return '';
    },
    end: ({ count }) =>
      `${tableText(columns, rows)}${formatNumber(rows.length)} of ${formatNumber(count)} keys\n`,
    count: (count) => `${formatNumber(count)} keys\n`,
    remarks: () => [],
  };
}

const tableValueCharacters = 80;

function tableRow(kv: KeyValue, how: PrintOptions): string[] {
  const head = [keyText(kv.key), formatNumber(kv.modRevision), formatNumber(kv.version)];
  return how.keysOnly ? head : [...head, formatNumber(kv.value.length), tableValue(kv, how)];
}

/** A summary of an object, or the beginning of any other value. */
function tableValue(kv: KeyValue, how: PrintOptions): string {
  if (isMasked(kv, how)) {
    return '(masked)';
  }
  const start = kv.value.subarray(0, tableValueCharacters * 4);
  const isObject = describeValue(kv.value).kind !== 'text';
  const value = isObject ? previewText('', start, kv.value.length) : safeText(start);
  return value.length > tableValueCharacters ? `${value.slice(0, tableValueCharacters - 1)}…` : value;
}

const lineEnd = Buffer.from('\n');

/**
 * Prints as etcdctl does: the key on one line, the value on the next. Keys are always escaped, because a pipe
 * often ends on a terminal. Values go byte for byte into a pipe or a file. A terminal gets readable text.
 */
function simplePrinter(how: PrintOptions): Printer {
  const toHex = (bytes: Uint8Array): Uint8Array => Buffer.from(Buffer.from(bytes).toString('hex'));
  const remarks = new Set<string>();
  const formatKey = (key: Uint8Array): Uint8Array => (how.isHex ? toHex(key) : Buffer.from(keyText(key)));
  const formatValue = (kv: KeyValue): Uint8Array => {
    if (!how.isTerminal) {
      return how.isHex ? toHex(kv.value) : kv.value;
    }
    if (how.isHex && !isMasked(kv, how)) {
      return toHex(kv.value);
    }
    return Buffer.from(readableValue(kv, how, remarks));
  };
  // An empty line shows where a value of several lines ends.
  const gap = how.isTerminal && !how.isHex && !how.keysOnly ? [lineEnd] : [];
  let isAfterLines = false;
  const formatEntry = (kv: KeyValue): readonly Uint8Array[] => {
    const value = how.keysOnly ? undefined : formatValue(kv);
    const before = isAfterLines ? gap : [];
    isAfterLines = value?.includes(0x0a) === true;
    return [
      ...before,
      ...(how.valuesOnly ? [] : [formatKey(kv.key), lineEnd]),
      ...(value === undefined ? [] : [value, lineEnd]),
    ];
  };
  return {
    begin: () => '',
    page: (kvs) => Buffer.concat(kvs.flatMap(formatEntry)),
    end: () => '',
    count: (count) => `${count}\n`,
    remarks: () => remarks,
  };
}

/** Formats a value for a terminal: objects as YAML, everything else as escaped text. Without a line end. */
function readableValue(kv: KeyValue, how: PrintOptions, remarks: Set<string>): string {
  const value = describeValue(kv.value);
  if (value.kind === 'malformed') {
    remarks.add(`${keyText(kv.key)}: ${printValue(value, how).sentences.join('; ')}`);
  }
  return objectText(kv, value, how, remarks) ?? escapeLines(kv.value);
}

/** Formats a value as a YAML document, without its line end. */
function yamlValue(kv: KeyValue, how: PrintOptions, remarks: Set<string>): string {
  const value = describeValue(kv.value);
  const text = objectText(kv, value, how, remarks);
  if (text !== undefined) {
    return text;
  }
  if (value.kind === 'text' || value.kind === 'json') {
    return yamlText(value.kind === 'text' ? value.text : value.tree).trimEnd();
  }
  return `# ${printValue(value, how).sentences.join('; ')}\n!!binary ${Buffer.from(kv.value).toString('base64')}`;
}

/**
 * Formats an object, and masks Secrets unless `showsSecrets`. undefined for a value that is neither object
 * nor secret.
 */
function objectText(
  kv: KeyValue,
  value: KubeValue,
  how: PrintOptions,
  remarks: Set<string>,
): string | undefined {
  const isObject = value.kind === 'object';
  // A secret value without fields that could be masked is hidden as a whole.
  const isHidden =
    value.kind !== 'encrypted' && isMasked(kv, how) && !(isObject && maskSecrets(value) !== value);
  if (isHidden) {
    remarks.add(maskedHint);
    return `(masked, ${formatCount(kv.value.length, 'byte')})`;
  }
  if (!isObject && value.kind !== 'encrypted') {
    return undefined;
  }
  try {
    const { text, sentences } = printValue(value, how);
    if (sentences.includes(maskedHint)) {
      remarks.add(maskedHint);
    }
    return text === '' ? `# ${sentences.join('; ')}` : text.trimEnd();
  } catch (error) {
    if (!(error instanceof TooLargeError)) {
      throw error;
    }
    return `# ${error.message}`;
  }
}

/** Escapes control characters, but keeps the line ends. */
function escapeLines(value: Uint8Array): string {
  return Buffer.from(value)
    .toString('latin1')
    .split('\n')
    .map((line) => safeText(Buffer.from(line, 'latin1')))
    .join('\n');
}

/** Prints a YAML document for each key, with the key in a comment. */
function yamlPrinter(how: PrintOptions): Printer {
  const remarks = new Set<string>();
  const formatDocument = (kv: KeyValue): string => {
    const name = how.valuesOnly ? '' : `# ${keyText(kv.key)}\n`;
    return how.keysOnly ? name : `${name}${yamlValue(kv, how, remarks)}\n`;
  };
  return {
    begin: () => '',
    page: (kvs, first) =>
      kvs
        .map((kv, index) => `${(first && index === 0) || how.keysOnly ? '' : '---\n'}${formatDocument(kv)}`)
        .join(''),
    end: () => '',
    count: (count) => `count: ${count}\n`,
    remarks: () => remarks,
  };
}
