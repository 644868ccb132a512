/** Reads a delta: a JSON array of watch events, followed by the 32 bytes of its SHA-256. */

import { createHash } from 'node:crypto';
import { pipeline } from 'node:stream';
import zlib from 'node:zlib';
import { errorCode } from '../../../../node-core/shared/disk-error.js';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { byteSize, formatNumber } from '../../../base/text/quantities.js';
import { decodeLzw, LzwError } from './lzw.js';
import type { PartName } from './part-name.js';

export interface DeltaEvent {
  readonly isDeletion: boolean;
  readonly kv: KeyValue;
  /** When Gardener saw it, which is later than the write after an outage. NaN if it has no time. */
  readonly seenAtMs: number;
}

/** `message` is a clause. */
export class DamagedDeltaError extends ExpectedError {
  override readonly name = 'DamagedDeltaError';
}

const hashBytes = 32;
/** Gardener holds a delta in memory, and by default ends it at 10 MiB. */
const deltaBytesMax = 2e9;
/** etcd by default refuses values above 1.5 MiB. */
const eventBytesMax = 64e6;
/** An event has 13 braces and commas. The limit keeps `JSON.parse` from building large structures. */
const eventMarksMax = 40;

/**
 * Yields the events in batches, and checks that they have exactly the revisions of the name. The SHA-256 is checked
 * at the end, so no event can be trusted before that.
 * @throws DamagedDeltaError, and the errors of `packed`
 */
export async function* readDelta(
  part: PartName,
  packed: AsyncIterable<Uint8Array>,
): AsyncGenerator<readonly DeltaEvent[], void> {
  const splitter = new EventSplitter();
  let revision: number | undefined;
  for await (const piece of stripHash(unpack(part, packed))) {
    const events = splitter.split(piece.toString('latin1')).map(parseEvent);
    for (const { kv } of events) {
      const expected = revision === undefined ? part.firstRevision : revision + 1;
      if (kv.modRevision !== revision && kv.modRevision !== expected) {
        throw new DamagedDeltaError(
          `it has revision ${formatNumber(kv.modRevision)} in place of ${formatNumber(expected)}`,
        );
      }
      revision = kv.modRevision;
    }
    yield events;
  }
  if (!splitter.hasEnded || revision !== part.lastRevision) {
    throw new DamagedDeltaError('it does not end at the revision in its name');
  }
}

async function* unpack(
  { compression }: PartName,
  packed: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void> {
  try {
    if (compression === undefined || compression === 'LZW') {
      yield* compression === undefined ? packed : decodeLzw(packed);
    } else {
      const options = { chunkSize: 64 << 10 };
      // The loop gets the errors of both streams.
      yield* pipeline(
        packed,
        compression === 'gzip' ? zlib.createGunzip(options) : zlib.createInflate(options),
        () => undefined,
      );
    }
  } catch (error) {
    const isDamage = error instanceof LzwError || errorCode(error)?.startsWith('Z_') === true;
    throw isDamage && error instanceof Error
      ? new DamagedDeltaError(`it cannot be unpacked (${error.message})`)
      : error;
  }
}

async function* stripHash(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer, void> {
  const hash = createHash('sha256');
  let end: Buffer = Buffer.alloc(0);
  let bytes = 0;
  for await (const piece of pieces) {
    bytes += piece.length;
    if (bytes > deltaBytesMax) {
      throw new DamagedDeltaError(`it has more than ${byteSize(deltaBytesMax)}`);
    }
    const joined = Buffer.concat([end, piece]);
    const content = joined.subarray(0, Math.max(0, joined.length - hashBytes));
    end = joined.subarray(content.length);
    hash.update(content);
    yield content;
  }
  if (!hash.digest().equals(end)) {
    throw new DamagedDeltaError(
      bytes === 0 ? 'it is empty' : 'its data does not match the SHA-256 at its end',
    );
  }
}

const refuseFormat = (): DamagedDeltaError => new DamagedDeltaError('it is not a list of etcd events');

const whitespace: ReadonlySet<string | undefined> = new Set(' \t\r\n');

/** Cuts the array into the texts of its events. Their strings are base64 and times, so none has a brace or a comma. */
class EventSplitter {
  #expected: 'array' | 'event' | 'comma' | 'nothing' = 'array';
  #depth = 0;
  #marks = 0;
  /** The beginning of the open event, from earlier pieces. */
  #begun = '';

  get hasEnded(): boolean {
    return this.#expected === 'nothing';
  }

  split(text: string): string[] {
    const events: string[] = [];
    for (let at = 0; at < text.length;) {
      if (this.#depth === 0 && this.#readSeparator(text[at])) {
        at += 1;
        continue;
      }
      const end = this.#findEventEnd(text, at);
      this.#begun += text.slice(at, end);
      at = end;
      if (this.#begun.length > eventBytesMax) {
        throw new DamagedDeltaError(`it has an event of more than ${byteSize(eventBytesMax)}`);
      }
      if (this.#depth === 0) {
        events.push(this.#begun);
        this.#begun = '';
        this.#marks = 0;
        this.#expected = 'comma';
      }
    }
    return events;
  }

  /** @returns false at the beginning of an event */
  #readSeparator(character: string | undefined): boolean {
    const expected = this.#expected;
    if (expected === 'event' && character === '{') {
      return false;
    }
    if (whitespace.has(character)) {
      return true;
    }
    if ((expected === 'array' && character === '[') || (expected === 'comma' && character === ',')) {
      this.#expected = 'event';
    } else if (expected === 'comma' && character === ']') {
      this.#expected = 'nothing';
    } else {
      throw refuseFormat();
    }
    return true;
  }

  /** @returns the offset after the event, or the length of the text if the event continues */
  #findEventEnd(text: string, start: number): number {
    const marks = /[{}[,]/gu;
    marks.lastIndex = start;
    while (marks.test(text)) {
      const mark = text[marks.lastIndex - 1];
      this.#marks += 1;
      if (this.#marks > eventMarksMax) {
        throw refuseFormat();
      }
      this.#depth += Number(mark === '{') - Number(mark === '}');
      if (this.#depth === 0) {
        return marks.lastIndex;
      }
    }
    return text.length;
  }
}

type Fields = Readonly<Record<string, unknown>>;

/** Go leaves out the fields that are zero or empty. */
function parseEvent(text: string): DeltaEvent {
  const { etcdEvent, time } = toFields(parseJson(text));
  const { type = 0, kv } = toFields(etcdEvent);
  const { key, value = '', create_revision = 0, mod_revision, version = 0, lease = '0' } = toFields(kv);
  if ((type !== 0 && type !== 1) || key === '') {
    throw refuseFormat();
  }
  return {
    isDeletion: type === 1,
    seenAtMs: typeof time === 'string' ? Date.parse(time) : Number.NaN,
    kv: {
      key: toBytes(key),
      value: toBytes(value),
      createRevision: toCount(create_revision),
      modRevision: toCount(mod_revision),
      version: toCount(version),
      lease: toLeaseId(lease),
    },
  };
}

function parseJson(text: string): unknown {
  try {
    // A number of JavaScript would round the id of a lease.
    return JSON.parse(text.replace(/"lease"\s*:\s*(-?\d{1,19})/u, '"lease":"$1"'));
  } catch {
    throw refuseFormat();
  }
}

function toFields(value: unknown): Fields {
  if (typeof value !== 'object' || value === null) {
    throw refuseFormat();
  }
  return value as Fields;
}

function toBytes(base64: unknown): Uint8Array {
  if (typeof base64 !== 'string') {
    throw refuseFormat();
  }
  const bytes = Buffer.from(base64, 'base64');
  // Node skips invalid characters.
  if (base64.length % 4 !== 0 || bytes.length !== Buffer.byteLength(base64, 'base64')) {
    throw refuseFormat();
  }
  return bytes;
}

function toCount(value: unknown): number {
  if (typeof value !== 'number' || !Number.isSafeInteger(value) || value < 0) {
    throw refuseFormat();
  }
  return value;
}

function toLeaseId(digits: unknown): bigint {
  const id = typeof digits === 'string' && /^-?\d{1,19}$/u.test(digits) ? BigInt(digits) : undefined;
  if (id === undefined || id !== BigInt.asIntN(64, id)) {
    throw refuseFormat();
  }
  return id;
}
