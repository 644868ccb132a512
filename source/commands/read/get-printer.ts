import type { RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { fromBytes } from '../../base/bytes/byte-string.js';
import { cutEnd } from '../../base/text/cells.js';
import { bytesField, type Json, leaseField, versionFields } from '../../base/text/json-output.js';
import { prettyJson } from '../../base/text/pretty-json.js';
import { formatCount, formatKnown, formatNumber } from '../../base/text/quantities.js';
import { isPlainKey, keyLine, keyText, safeText } from '../../base/text/safe-text.js';
import { measureBytes } from '../../etcd/ranges/scan-plan.js';
import { previewText } from '../../keyspace/watch/preview.js';
import { storedBytesOf } from '../../kubernetes/codec/decryption-record.js';
import { describeValue, type KubeValue } from '../../kubernetes/codec/describe.js';
import { describeStorage } from '../../kubernetes/codec/describe-storage.js';
import { isKubernetesProtobuf } from '../../kubernetes/codec/envelope.js';
import { type RecognizedValue, recognizeValue } from '../../kubernetes/codec/formats/recognize.js';
import { maskSecrets } from '../../kubernetes/codec/mask.js';
import { TooLargeError } from '../../kubernetes/codec/print-lines.js';
import { yamlText } from '../../kubernetes/codec/print-yaml.js';
import { isSecretValue } from '../../kubernetes/codec/secret-value.js';
import type { Invocation, OutputStream } from '../shared/command.js';
import { formatFlag, hasEtcdctlFormat } from '../shared/output/format.js';
import { createPrinter, type JsonFields, type ListPrinter, type Printer } from '../shared/output/printer.js';
import { maskedHint, printValue, showsManagedFields, type ValueForm } from '../shared/output/stored-value.js';
import { rightAligned } from '../shared/output/table.js';
import { write } from '../shared/output/write.js';
import type { CommandPast } from '../shared/past.js';

type PrintedPast = Pick<CommandPast, 'gaps' | 'readJsonFields'>;

interface PrintOptions extends ValueForm {
  readonly keysOnly: boolean;
  readonly valuesOnly: boolean;
  readonly isHex: boolean;
  readonly isTerminal: boolean;
}

/** False for the outputs that have the stored bytes: JSON, hexadecimal, and plain output into a pipe or a file. */
export function decodesValues({ flags, io }: Pick<Invocation, 'flags' | 'io'>): boolean {
  const format = flags.get(formatFlag.name);
  return (
    format === 'yaml' ||
    format === 'table' ||
    (format !== 'json' && !hasEtcdctlFormat(flags) && io.stdout.isTTY === true && !flags.has('hex'))
  );
}

const parsePrintOptions = ({ flags, io }: Pick<Invocation, 'flags' | 'io'>): PrintOptions => ({
  form: 'yaml',
  showsSecrets: flags.has('show-secrets'),
  showsManagedFields: showsManagedFields(flags),
  keysOnly: flags.has('keys-only'),
  valuesOnly: flags.has('print-value-only'),
  isHex: flags.has('hex'),
  isTerminal: io.stdout.isTTY === true,
});

/** Formats keys as `get` does, for another command. */
export function createKeyViews(invocation: Pick<Invocation, 'flags' | 'io'>): {
  /** For etcdctl's printers. */
  readonly masked: (kv: KeyValue) => KeyValue;
  readonly json: (kv: KeyValue) => Json;
  readonly text: (kv: KeyValue) => readonly Uint8Array[];
} {
  const [options, remarks] = [parsePrintOptions(invocation), new Set<string>()];
  return {
    masked: (kv: KeyValue) => maskOnTerminal(kv, options, new Set()),
    json: (kv) => maskedJson(kv, options, remarks),
    text: createTextView(options, remarks),
  };
}

/** Prints the response of `get`, page by page. */
export class KeyPrinter {
  /** Remarks about the printed values, for stderr. */
  readonly remarks = new Set<string>();
  readonly #printer: Printer;
  readonly #options: PrintOptions;
  readonly #past: PrintedPast;
  /** etcdctl's formats begin with the header of the response, so they wait for the end. */
  readonly #kept: KeyValue[] | undefined;
  #list: ListPrinter<KeyValue> | undefined;
  #printed = 0;
  /** Set until the note is written, if a person reads stderr while stored bytes go into a pipe. */
  #noteTarget: OutputStream | undefined;

  constructor({ flags, io }: Pick<Invocation, 'flags' | 'io'>, past: PrintedPast) {
    this.#past = past;
    this.#printer = createPrinter({ flags, io });
    this.#options = parsePrintOptions({ flags, io });
    this.#kept = hasEtcdctlFormat(flags) ? [] : undefined;
    const isRaw = io.stdout.isTTY !== true && !flags.has(formatFlag.name) && !flags.has('hex');
    this.#noteTarget = isRaw && io.stderr.isTTY === true ? io.stderr : undefined;
  }

  /** False if the write-ahead log has lacked some keys. */
  get isComplete(): boolean {
    return this.#past.gaps.isEmpty;
  }

  async printCount({ count, header }: RangeResponse): Promise<void> {
    const history = await this.#past.readJsonFields();
    await this.#printer.print({
      json: () => ({ count, ...history }),
      text: () => `${count}\n`,
      table: () => ({ columns: [], rows: [[`${formatNumber(count)} keys`]] }),
      yaml: () => `count: ${count}\n`,
      etcdctl: (printer) => printer.get({ header, kvs: [], more: false, count }),
    });
  }

  async printPage(kvs: readonly KeyValue[]): Promise<void> {
    this.#printed += kvs.length;
    // The note comes first, because `head` ends the command.
    if (this.#noteTarget !== undefined && kvs.some(({ value }) => isKubernetesProtobuf(value))) {
      await write(this.#noteTarget, 'etcdscope: a pipe gets the stored protobuf; add -w yaml to decode it\n');
      this.#noteTarget = undefined;
    }
    if (this.#kept === undefined) {
      const list = await this.#begin();
      for (const part of splitPage(kvs)) {
        await list.add(part);
      }
      return;
    }
    for (const kv of kvs) {
      this.#kept.push(maskOnTerminal(kv, this.#options, this.remarks));
    }
  }

  async end({ count, header, more }: Omit<RangeResponse, 'kvs'>): Promise<void> {
    const kvs = this.#kept;
    if (kvs !== undefined) {
      const response = { header, kvs, count, more: more && kvs.length < count };
      return this.#printer.print({ json: () => null, etcdctl: (printer) => printer.get(response) });
    }
    await (await this.#begin()).end({
      tail: { count, revision: header?.revision ?? 0, ...(await this.#past.readJsonFields()) },
      table: `${formatNumber(this.#printed)} of ${formatNumber(count)} keys\n`,
    });
  }

  /** Nothing is printed before the first page, so that a refused request leaves stdout empty. */
  async #begin(): Promise<ListPrinter<KeyValue>> {
    const options = this.#options;
    const columns = ['KEY', rightAligned('MOD REVISION'), rightAligned('VERSION')];
    this.#list ??= await this.#printer.beginList<KeyValue>({
      name: 'kvs',
      json: (kv) => maskedJson(kv, options, this.remarks),
      text: { exact: createPageView(options, this.remarks) },
      table: {
        columns: options.keysOnly ? columns : [...columns, rightAligned('SIZE'), 'VALUE'],
        row: (kv) => tableRow(kv, options),
        isBuffered: true,
      },
      yaml: (kv, index) => yamlDocument(kv, index, options, this.remarks),
    });
    return this.#list;
  }
}

/** Formatting makes several copies of the values, so it takes about this many bytes at once. */
const partBytes = 1_000_000;

function* splitPage(kvs: readonly KeyValue[]): Generator<readonly KeyValue[], void> {
  let [from, bytes] = [0, 0];
  for (const [index, { value }] of kvs.entries()) {
    bytes += value.length;
    if (bytes >= partBytes || index === kvs.length - 1) {
      yield kvs.slice(from, index + 1);
      [from, bytes] = [index + 1, 0];
    }
  }
}

const isMasked = ({ key, value }: KeyValue, { showsSecrets }: PrintOptions): boolean =>
  !showsSecrets && isSecretValue(fromBytes(key), value);

/** Secrets are masked on a terminal, where others may see the screen. A program needs the whole response. */
function maskedJson(kv: KeyValue, options: PrintOptions, remarks: Set<string>): Json {
  if (options.keysOnly || !options.isTerminal || !isMasked(kv, options)) {
    return keyValueJson(kv, options.keysOnly);
  }
  remarks.add(maskedHint);
  return { ...keyValueJson(kv, true), masked: true, valueBytes: kv.value.length };
}

function maskOnTerminal(kv: KeyValue, options: PrintOptions, remarks: Set<string>): KeyValue {
  if (options.keysOnly || !options.isTerminal || !isMasked(kv, options)) {
    return kv;
  }
  remarks.add(maskedHint);
  return maskedValue(kv);
}

/** Replaces a secret value, for etcdctl's printers. */
export const maskedValue = (kv: KeyValue): KeyValue =>
  kv.value.length > 0 && isSecretValue(fromBytes(kv.key), kv.value)
    ? { ...kv, value: Buffer.from('(masked)') }
    : kv;

function keyValueJson(kv: KeyValue, keysOnly: boolean): JsonFields {
  return {
    ...bytesField('key', kv.key),
    ...versionFields(kv),
    ...leaseField(kv.lease),
    ...(keysOnly ? {} : bytesField('value', kv.value)),
  };
}

const tableValueCharacters = 80;

function tableRow(kv: KeyValue, options: PrintOptions): string[] {
  const head = [keyText(kv.key), formatKnown(kv.modRevision), formatKnown(kv.version)];
  return options.keysOnly
    ? head
    : [...head, formatNumber(storedBytesOf(kv.value).length), describeStored(tableValue(kv, options), kv)];
}

function describeStored(summary: string, { value }: KeyValue): string {
  const storage = describeStorage(value);
  return storage === undefined ? summary : `${summary}, ${safeText(storage)}`;
}

/** A line above a decrypted value; empty for others. */
function storageComment({ value }: KeyValue): string {
  const storage = describeStorage(value);
  return storage === undefined ? '' : `# ${safeText(storage)}\n`;
}

/** A summary of an object, or the beginning of any other value. */
function tableValue(kv: KeyValue, options: PrintOptions): string {
  if (isMasked(kv, options)) {
    return '(masked)';
  }
  const start = kv.value.subarray(0, tableValueCharacters * 4);
  const isText = describeValue(kv.value).kind === 'text' && recognizeValue(kv.value) === undefined;
  const value = isText ? safeText(start) : previewText('', start, kv.value.length, kv.value);
  return cutEnd(value, tableValueCharacters);
}

const lineEnd = Buffer.from('\n');

/** A pipe gets most keys and all values as they are stored, so their bytes are copied from the response. */
function createPageView(
  options: PrintOptions,
  remarks: Set<string>,
): (kvs: readonly KeyValue[]) => Uint8Array {
  const view = createTextView(options, remarks);
  const { isTerminal, isHex, keysOnly, valuesOnly } = options;
  return (kvs) => {
    if (isTerminal || isHex || !kvs.every(({ key }) => isPlainKey(key))) {
      return Buffer.concat(kvs.flatMap(view));
    }
    const lines = Buffer.allocUnsafe(measureBytes(kvs) + 2 * kvs.length);
    let length = 0;
    const addLine = (bytes: Uint8Array): void => {
      lines.set(bytes, length);
      lines[length + bytes.length] = 0x0a;
      length += bytes.length + 1;
    };
    for (const { key, value } of kvs) {
      if (!valuesOnly) {
        addLine(key);
      }
      if (!keysOnly) {
        addLine(value);
      }
    }
    return lines.subarray(0, length);
  };
}

/**
 * Prints as etcdctl does: the key on one line, the value on the next. Keys are always escaped, because a pipe
 * often ends on a terminal. Values go byte for byte into a pipe or a file. A terminal gets readable text.
 */
function createTextView(
  options: PrintOptions,
  remarks: Set<string>,
): (kv: KeyValue) => readonly Uint8Array[] {
  const toHex = (bytes: Uint8Array): Uint8Array => Buffer.from(Buffer.from(bytes).toString('hex'));
  const toText = options.isTerminal ? keyText : keyLine;
  const formatKey = (key: Uint8Array): Uint8Array => (options.isHex ? toHex(key) : Buffer.from(toText(key)));
  const formatValue = (kv: KeyValue): Uint8Array => {
    if (!options.isTerminal) {
      return options.isHex ? toHex(kv.value) : kv.value;
    }
    if (options.isHex && !isMasked(kv, options)) {
      return toHex(kv.value);
    }
    return Buffer.from(storageComment(kv) + readableValue(kv, options, remarks));
  };
  // An empty line shows where a value of several lines ends.
  const gap = options.isTerminal && !options.isHex && !options.keysOnly ? [lineEnd] : [];
  let isAfterLines = false;
  return (kv) => {
    const value = options.keysOnly ? undefined : formatValue(kv);
    const before = isAfterLines ? gap : [];
    isAfterLines = value?.includes(0x0a) === true;
    return [
      ...before,
      ...(options.valuesOnly ? [] : [formatKey(kv.key), lineEnd]),
      ...(value === undefined ? [] : [value, lineEnd]),
    ];
  };
}

/** Formats a value for a terminal: objects as YAML, everything else as escaped text. Without a line end. */
function readableValue(kv: KeyValue, options: PrintOptions, remarks: Set<string>): string {
  const value = describeValue(kv.value);
  if (value.kind === 'malformed') {
    remarks.add(`${keyText(kv.key)}: ${printValue(value, options).sentences.join('; ')}`);
  }
  return objectText(kv, value, options, remarks) ?? readableText(kv.value);
}

function readableText(value: Uint8Array): string {
  const recognized = recognizeValue(value);
  const { text } = recognized ?? {};
  return (
    formatComment(recognized) +
    escapeLines(text === undefined ? value : Buffer.from(prettyJson(text) ?? text))
  );
}

const formatComment = (recognized: RecognizedValue | undefined): string =>
  recognized === undefined ? '' : `# stored as ${recognized.format}\n`;

/** Formats a value as a YAML document, without its line end. */
function yamlValue(kv: KeyValue, options: PrintOptions, remarks: Set<string>): string {
  const value = describeValue(kv.value);
  const text = objectText(kv, value, options, remarks);
  if (text !== undefined) {
    return text;
  }
  const recognized = recognizeValue(kv.value);
  const content = recognized?.text === undefined ? value : describeValue(Buffer.from(recognized.text));
  if (content.kind === 'text' || content.kind === 'json' || content.kind === 'object') {
    return (
      formatComment(recognized) + yamlText(content.kind === 'text' ? content.text : content.tree).trimEnd()
    );
  }
  const comment = formatComment(recognized) || `# ${printValue(value, options).sentences.join('; ')}\n`;
  return `${comment}!!binary ${Buffer.from(kv.value).toString('base64')}`;
}

/**
 * Formats an object, and masks Secrets unless `showsSecrets`. undefined for a value that is neither object
 * nor secret.
 */
function objectText(
  kv: KeyValue,
  value: KubeValue,
  options: PrintOptions,
  remarks: Set<string>,
): string | undefined {
  const isObject = value.kind === 'object';
  // A secret value without fields that could be masked is hidden as a whole.
  const isHidden =
    value.kind !== 'encrypted' && isMasked(kv, options) && !(isObject && maskSecrets(value) !== value);
  if (isHidden) {
    remarks.add(maskedHint);
    return `(masked, ${formatCount(storedBytesOf(kv.value).length, 'byte')})`;
  }
  if (!isObject && value.kind !== 'encrypted') {
    return undefined;
  }
  try {
    const { text, sentences } = printValue(value, options);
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

/** Formats a key as a YAML document, with its name in a comment. */
function yamlDocument(kv: KeyValue, index: number, options: PrintOptions, remarks: Set<string>): string {
  const name = options.valuesOnly ? '' : `# ${keyText(kv.key)}\n${storageComment(kv)}`;
  return options.keysOnly ? name : `${index === 0 ? '' : '---\n'}${name}${yamlValue(kv, options, remarks)}\n`;
}
