/** The file of `export` and `import`. It is the JSON of `etcdctl get -w json`, here with one key a line. */

import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { exactUtf8OfFile } from '../../../node-core/shared/text-file.js';
import { bufferOf } from '../../base/bytes/buffer-of.js';
import { type ByteString, fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { JsonReader, type JsonScalar, nameField } from '../../base/text/json-reader.js';
import type { ScannedKey } from '../../keyspace/search/key-scan.js';
import { renderForCaller } from '../../messages/caller.js';
import { message } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import { nameKey } from '../edit/selection.js';
import type { KeyPut } from './key-change.js';

/** An import holds its file in memory. */
export const keyFileBytesMax = 500_000_000;

const toBase64 = (bytes: Uint8Array): string => bufferOf(bytes).toString('base64');

export const formatFileStart = (revision: number): string => `{"header":{"revision":${revision}},"kvs":[`;

export function formatFileKey(kv: ScannedKey, index: number): string {
  const { key, createRevision = 0, modRevision, version, value = new Uint8Array(), lease } = kv;
  const revisions = `"create_revision":${createRevision},"mod_revision":${modRevision},"version":${version}`;
  const leased = lease === 0n ? '' : `,"lease":${lease}`;
  return `${index === 0 ? '' : ','}\n{"key":"${toBase64(toBytes(key))}",${revisions},"value":"${toBase64(value)}"${leased}}`;
}

export const formatFileEnd = (count: number): string => `\n],"count":${count}}\n`;

export interface KeyFile {
  readonly puts: readonly KeyPut[];
  /** True if the response had a limit, and lacks keys of its range. */
  readonly isPartial: boolean;
}

/** An entry of `kvs`. */
interface Entry {
  readonly offset: number;
  readonly fields: { readonly name: string; readonly value: JsonScalar; readonly offset: number }[];
}

const rootFields = ['header', 'kvs', 'count', 'more', 'revision', 'history'];
const etcdctlFields = ['key', 'value', 'lease', 'create_revision', 'mod_revision', 'version'];
const getFields = [
  'key',
  'value',
  'keyBase64',
  'valueBase64',
  'lease',
  'createRevision',
  'modRevision',
  'version',
];

const expected = 'import reads the output of export, and of get -w json by etcdctl or etcdscope';

const findField = ({ fields }: Entry, name: string) => fields.find((field) => field.name === name);
const hasValue = ({ fields }: Entry): boolean => fields.some(({ name }) => name.startsWith('value'));

/**
 * Reads the JSON of etcdctl, which has a `header` and base64, or the JSON of our `get`, which has text.
 * @throws ExpectedError with a clause about the file. It never quotes a value.
 */
export function parseKeyFile(bytes: Uint8Array, allowsEmpty = false): KeyFile {
  const reader = new JsonReader(exactUtf8OfFile(bytes));
  const { root, offsets, bare } = readRoot(reader);
  const isBase64 = root.has('header');
  if (!isBase64 && !root.has('revision')) {
    throw new ExpectedError(`it has neither "header" nor "revision"; ${expected}`);
  }
  const seen = new Set<ByteString>();
  const puts = offsets.map((offset) => {
    reader.seek(offset);
    const entry = readEntry(reader);
    const put = parseEntry(entry, isBase64, reader);
    return seen.size === seen.add(put.key).size
      ? reader.refuse(`the key ${nameKey(put.key)} occurs twice; remove one of them`, entry.offset)
      : put;
  });
  const lacksValue = !allowsEmpty && bare.length > 0;
  // etcdctl leaves out empty values, so only their absence everywhere shows --keys-only.
  if (lacksValue && bare.length === puts.length) {
    throw new ExpectedError(
      renderForCaller(
        message`it has keys without any value, as --keys-only prints them; save it again with values, or if all are empty, use ${onExamined('import', 'FILE', '--empty-values')}`,
      ),
    );
  }
  if (lacksValue && !isBase64) {
    reader.refuse('the entry has no value; for an empty one, write "value":""', bare[0]);
  }
  return { puts, isPartial: root.get('more') === true || Number(root.get('count')) > puts.length };
}

function readEntry(reader: JsonReader): Entry {
  const entry: Entry = { offset: reader.offset, fields: [] };
  reader.readObject((name, offset) => entry.fields.push({ name, offset, value: reader.readValue() }));
  return entry;
}

/**
 * Keeps only the offsets of the entries, and in `bare` of the entries without a value. They are read again later, because
 * the header, which decides their format, may be last.
 */
function readRoot(reader: JsonReader) {
  if (reader.peek() !== '{') {
    throw new ExpectedError(`it is ${reader.peek() === '' ? 'empty' : 'not a JSON object'}; ${expected}`);
  }
  const root = new Map<string, JsonScalar>();
  const offsets: number[] = [];
  const bare: number[] = [];
  const noteEntry = (): void => {
    const entry = readEntry(reader);
    offsets.push(entry.offset);
    if (!hasValue(entry)) {
      bare.push(entry.offset);
    }
  };
  reader.readObject((name, offset) => {
    if (!rootFields.includes(name)) {
      reader.refuse(`unknown ${nameField(name)}; ${expected}`, offset);
    } else if (name === 'header' && reader.peek() !== '{') {
      reader.refuse(`the header is not an object; ${expected}`);
    } else if (name === 'kvs') {
      reader.readArray(noteEntry);
    } else {
      root.set(name, reader.readValue());
    }
  });
  if (reader.peek() !== '') {
    reader.refuse('more text follows the JSON; remove it, or import it as a file of its own');
  }
  return { root, offsets, bare };
}

function parseEntry(entry: Entry, isBase64: boolean, reader: JsonReader): KeyPut {
  if (findField(entry, 'masked')?.value === true) {
    reader.refuse('the entry is a masked secret; save the file again with export', entry.offset);
  }
  const known = isBase64 ? etcdctlFields : getFields;
  const unknown = entry.fields.find(({ name }) => !known.includes(name));
  if (unknown !== undefined) {
    reader.refuse(`unknown ${nameField(unknown.name)}; use one of ${known.join(', ')}`, unknown.offset);
  }
  return {
    key:
      fromBytes(parseBytes(entry, 'key', isBase64, reader)) ||
      reader.refuse('the entry has no key; add one', entry.offset),
    value: parseBytes(entry, 'value', isBase64, reader),
    lease: parseLease(entry, isBase64, reader),
  };
}

function parseBytes(entry: Entry, name: 'key' | 'value', isBase64: boolean, reader: JsonReader): Uint8Array {
  const [plain, encoded] = [findField(entry, name), findField(entry, `${name}Base64`)];
  const { value = '', offset } = encoded ?? plain ?? {};
  if (plain !== undefined && encoded !== undefined) {
    reader.refuse(`the entry has both "${name}" and "${name}Base64"; remove one of them`, offset);
  }
  if (typeof value !== 'string') {
    reader.refuse(`the ${name} is not a string; put it in double quotes`, offset);
  }
  if (!isBase64 && encoded === undefined) {
    return value.isWellFormed()
      ? Buffer.from(value)
      : reader.refuse(`the ${name} has half of a surrogate pair; give bytes as "${name}Base64"`, offset);
  }
  const bytes = Buffer.from(value, 'base64');
  return toBase64(bytes) === value
    ? bytes
    : reader.refuse(`the ${name} is not base64; encode it with base64 -w0`, offset);
}

function parseLease(entry: Entry, isDecimal: boolean, reader: JsonReader): bigint {
  const { value = null, offset } = findField(entry, 'lease') ?? {};
  const text = String(value ?? 0);
  if (typeof value === 'number' || !(isDecimal ? /^-?\d{1,19}$/u : /^[0-9a-f]{1,16}$/iu).test(text)) {
    reader.refuse(
      `the lease is not a ${isDecimal ? 'decimal' : 'hexadecimal'} id; correct or remove it`,
      offset,
    );
  }
  return BigInt.asIntN(64, BigInt(isDecimal ? text : `0x${text}`));
}
