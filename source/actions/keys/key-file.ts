/** The file of `export` and `import`. It is the JSON of `etcdctl get -w json`, here with one key a line. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { exactUtf8OfFile } from '../../../node-core/shared/text-file.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes } from '../../base/bytes/byte-string.js';
import { JsonBytes } from '../../base/text/json-bytes.js';
import { JsonReader, type JsonScalar, nameField } from '../../base/text/json-reader.js';
import { formatCount } from '../../base/text/quantities.js';
import { renderForCaller } from '../../messages/caller.js';
import { message } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import { nameKey } from '../edit/selection.js';
import type { LeasedKey } from './former-leases.js';
import { LargeFile } from './large-file.js';
import type { PutChange } from './put-tally.js';
import type { KeysPorts } from './read-keys.js';

/** An import holds the names of all keys in memory, and all bytes of a pipe. */
export const keyFileBytesMax = 500_000_000;

export const formatFileStart = (revision: number): string => `{"header":{"revision":${revision}},"kvs":[`;

/** @param json receives the text, and holds the result until its next use */
export function formatFileKeys(
  kvs: readonly KeyValue[],
  isFirst: boolean,
  json = new JsonBytes(),
): Uint8Array {
  json.clear();
  for (const { key, createRevision, modRevision, version, value, lease } of kvs) {
    json.writeAscii(',\n{"key":"');
    json.writeBase64(key);
    json.writeInteger('","create_revision":', createRevision);
    json.writeInteger(',"mod_revision":', modRevision);
    json.writeInteger(',"version":', version);
    json.writeAscii(',"value":"');
    json.writeBase64(value);
    json.writeAscii(lease === 0n ? '"}' : `","lease":${lease}}`);
  }
  return json.bytes.subarray(isFirst ? 1 : 0);
}

export const formatFileEnd = (count: number): string => `\n],"count":${count}}\n`;

/** A key of a file. Its value stays in the file until it is needed. */
interface FileKey extends LeasedKey {
  /** The offset of the value's string. Undefined for an entry without a value. */
  readonly valueOffset: number | undefined;
  readonly isBase64: boolean;
}

export interface KeyFile {
  readonly keys: readonly FileKey[];
  /** Reads the values in bounded pages. @throws CheckFailure if the file has changed */
  listPuts(keys: readonly FileKey[]): Iterable<readonly PutChange[]>;
  /** @throws CheckFailure if the file has changed */
  verify(signal: AbortSignal | undefined): Promise<void>;
  /** True if the response had a limit, and lacks keys of its range. */
  readonly isPartial: boolean;
}

/** An entry of `kvs`. */
interface Entry {
  readonly offset: number;
  readonly fields: Field[];
}

interface Field {
  readonly name: string;
  readonly value: JsonScalar;
  readonly offset: number;
  readonly valueOffset: number;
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

type ReadOptions = Pick<KeysPorts, 'signal' | 'onProgress'> & { readonly allowsEmpty?: boolean };

/** The work between two turns of the event loop, and the size of a page of puts. */
const page = { keys: 1_000, bytes: 2_000_000 } as const;

/**
 * Reads the JSON of etcdctl, which has a `header` and base64, or the JSON of our `get`, which has text.
 * @throws ExpectedError with a clause about the file. It never quotes a value.
 */
export async function parseKeyFile(
  source: Uint8Array | LargeFile,
  options: ReadOptions = {},
): Promise<KeyFile> {
  const reader = new JsonReader(source instanceof LargeFile ? source : exactUtf8OfFile(source));
  const { root, keys } = await readRoot(reader, options);
  // etcdctl leaves out empty values, so only their absence everywhere shows --keys-only.
  if (
    options.allowsEmpty !== true &&
    keys.length > 0 &&
    keys.every(({ valueOffset }) => valueOffset === undefined)
  ) {
    throw new ExpectedError(
      renderForCaller(
        message`it has keys without any value, as --keys-only prints them; save it again with values, or if all are empty, use ${onExamined('import', 'FILE', '--empty-values')}`,
      ),
    );
  }
  if (options.allowsEmpty !== true && !root.fields.has('header') && root.firstBare !== undefined) {
    reader.refuse('the entry has no value; for an empty one, write "value":""', root.firstBare);
  }
  return {
    keys,
    isPartial: root.fields.get('more') === true || Number(root.fields.get('count')) > keys.length,
    listPuts: (some) => listPuts(reader, some),
    verify: async (signal) => (source instanceof LargeFile ? source.verify(signal) : undefined),
  };
}

function* listPuts(reader: JsonReader, keys: readonly FileKey[]): Generator<readonly PutChange[]> {
  let [puts, bytes]: [PutChange[], number] = [[], 0];
  for (const { key, lease, valueOffset, isBase64 } of keys) {
    reader.seek(valueOffset ?? 0);
    const text = valueOffset === undefined ? '' : String(reader.readValue());
    puts.push({ put: { key, value: Buffer.from(text, isBase64 ? 'base64' : 'utf8'), lease } });
    bytes += text.length;
    if (puts.length === page.keys || bytes >= page.bytes) {
      yield puts;
      [puts, bytes] = [[], 0];
    }
  }
  yield puts;
}

function readEntry(reader: JsonReader): Entry {
  const entry: Entry = { offset: reader.offset, fields: [] };
  for (const [name, offset] of reader.listFields()) {
    entry.fields.push({ name, offset, valueOffset: reader.offset, value: reader.readValue() });
  }
  return entry;
}

/** Visits the entries of `kvs`, and returns to the event loop after each page. */
async function visitEntries(reader: JsonReader, options: ReadOptions, visit?: (entry: Entry) => void) {
  let [count, pageOffset] = [0, reader.offset];
  for (const offset of reader.listItems()) {
    const entry = readEntry(reader);
    visit?.(entry);
    count += 1;
    if (count % page.keys === 0 || offset - pageOffset >= page.bytes) {
      pageOffset = offset;
      options.onProgress?.(`read ${formatCount(count, 'key')}`);
      await nextTurn();
      options.signal?.throwIfAborted();
    }
  }
}

async function readRoot(reader: JsonReader, options: ReadOptions) {
  if (reader.peek() !== '{') {
    throw new ExpectedError(`it is ${reader.peek() === '' ? 'empty' : 'not a JSON object'}; ${expected}`);
  }
  const root: { readonly fields: Map<string, JsonScalar>; firstBare?: number } = { fields: new Map() };
  const keys = new Map<ByteString, FileKey>();
  const addEntry = (entry: Entry): void => {
    const parsed = parseEntry(entry, root.fields.has('header'), reader);
    if (keys.size === keys.set(parsed.key, parsed).size) {
      reader.refuse(`the key ${nameKey(parsed.key)} occurs twice; remove one of them`, entry.offset);
    }
    if (parsed.valueOffset === undefined) {
      root.firstBare ??= entry.offset;
    }
  };
  // The header decides the format of the entries. If it has not come before them, they are read again.
  let postponedOffset: number | undefined;
  for (const [name, offset] of reader.listFields()) {
    if (!rootFields.includes(name)) {
      reader.refuse(`unknown ${nameField(name)}; ${expected}`, offset);
    } else if (name === 'header' && reader.peek() !== '{') {
      reader.refuse(`the header is not an object; ${expected}`);
    } else if (name !== 'kvs') {
      root.fields.set(name, reader.readValue());
    } else if (root.fields.has('header')) {
      await visitEntries(reader, options, addEntry);
    } else {
      postponedOffset = reader.offset;
      await visitEntries(reader, options);
    }
  }
  if (reader.peek() !== '') {
    reader.refuse('more text follows the JSON; remove it, or import it as a file of its own');
  }
  if (!root.fields.has('header') && !root.fields.has('revision')) {
    throw new ExpectedError(`it has neither "header" nor "revision"; ${expected}`);
  }
  if (postponedOffset !== undefined) {
    reader.seek(postponedOffset);
    await visitEntries(reader, options, addEntry);
  }
  return { root, keys: [...keys.values()] };
}

function parseEntry(entry: Entry, isBase64: boolean, reader: JsonReader): FileKey {
  if (findField(entry, 'masked')?.value === true) {
    reader.refuse('the entry is a masked secret; save the file again with export', entry.offset);
  }
  const known = isBase64 ? etcdctlFields : getFields;
  const unknown = entry.fields.find(({ name }) => !known.includes(name));
  if (unknown !== undefined) {
    reader.refuse(`unknown ${nameField(unknown.name)}; use one of ${known.join(', ')}`, unknown.offset);
  }
  const key =
    fromBytes(parseBytes(entry, 'key', isBase64, reader)) ||
    reader.refuse('the entry has no key; add one', entry.offset);
  parseBytes(entry, 'value', isBase64, reader);
  const encoded = findField(entry, 'valueBase64');
  return {
    key,
    lease: parseLease(entry, isBase64, reader),
    valueOffset: (encoded ?? findField(entry, 'value'))?.valueOffset,
    isBase64: isBase64 || encoded !== undefined,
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
  return bytes.toString('base64') === value
    ? bytes
    : reader.refuse(`the ${name} is not base64; encode it with base64 -w0`, offset);
}

function parseLease(entry: Entry, isDecimal: boolean, reader: JsonReader): bigint {
  const { value = null, offset } = findField(entry, 'lease') ?? {};
  if (value === null) {
    return 0n;
  }
  const text = String(value);
  if (typeof value === 'number' || !(isDecimal ? /^-?\d{1,19}$/u : /^[0-9a-f]{1,16}$/iu).test(text)) {
    reader.refuse(
      `the lease is not a ${isDecimal ? 'decimal' : 'hexadecimal'} id; correct or remove it`,
      offset,
    );
  }
  return BigInt.asIntN(64, BigInt(isDecimal ? text : `0x${text}`));
}
