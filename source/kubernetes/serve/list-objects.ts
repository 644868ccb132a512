import type { ServerResponse } from 'node:http';
import type { ByteString } from '../../base/bytes/byte-string.js';
import type { KubeMap } from '../codec/tree.js';
import type { ObjectRange, ObjectSource, StoredObject } from '../objects/object-source.js';
import { type LiveObject, type LiveObjects, liveObjectsMax, type ObjectsNow } from './live-objects.js';
import type { ObjectFilter } from './object-filter.js';
import type { ObjectWriter } from './object-writer.js';
import type { ServedHistory } from './served-history.js';
import { ApiError, addWarning } from './status.js';

/** A client that names no limit gets all objects of a large kind in one response, written page by page. */
export interface ListOptions {
  readonly range: ObjectRange;
  readonly matches: (object: KubeMap) => boolean;
  readonly writer: ObjectWriter;
  /** The history in which the request began. */
  readonly history: ServedHistory;
  readonly limit: number;
  /** The position at which the previous part of the list ended; empty for the first part. */
  readonly token: string;
  readonly signal: AbortSignal;
}

/** The text of a list in parts. A failure before the first part leaves nothing written. */
type ListText = AsyncGenerator<string, void>;

export interface OpenedList {
  readonly text: ListText;
  /** Since when the watch delivers nothing. */
  readonly silentSinceMs: number | undefined;
}

interface Position {
  readonly revision: number;
  readonly after: ByteString;
}

const encodePosition = ({ revision, after }: Position, history: ServedHistory): string =>
  Buffer.from(JSON.stringify([history.formatVersion(revision), after])).toString('base64url');

function decodePosition(token: string, history: ServedHistory): Position {
  const { version, after } = parseToken(token);
  const revision = history.parseVersion(version);
  if (revision instanceof ApiError) {
    throw revision;
  }
  return { revision, after };
}

function parseToken(token: string): { readonly version: string; readonly after: ByteString } {
  try {
    const [version, after]: unknown[] = JSON.parse(Buffer.from(token, 'base64url').toString());
    if (/^\d+$/u.test(String(version)) && typeof after === 'string') {
      return { version: String(version), after };
    }
  } catch {
    // Reported below.
  }
  throw new ApiError(
    400,
    'BadRequest',
    'The continue token is not valid for this server: list again without it.',
  );
}

const isInRange = (range: ObjectRange, { namespace, name }: StoredObject): boolean =>
  (range.namespace === undefined || range.namespace === namespace) &&
  (range.name === undefined || range.name === name);

/** Chooses between objects in memory and pages from etcd. Rejects with an EtcdError. */
export async function openList(
  source: ObjectSource,
  live: LiveObjects,
  options: ListOptions,
): Promise<OpenedList> {
  const { range, token, limit, signal } = options;
  if (token === '' && (await source.count({ kind: range.kind }, signal)) <= liveObjectsMax) {
    const now = await live.read(range.kind);
    if (now !== undefined) {
      return { text: writeLiveObjects(now, options), silentSinceMs: now.silentSinceMs };
    }
  }
  const text = Number.isFinite(limit) ? writePart(source, options) : writeAllPages(source, options);
  return { text, silentSinceMs: undefined };
}

/** Objects between two turns of the event loop: other clients wait meanwhile. */
const objectsPerTurn = 200;

function writeItems(
  objects: readonly (StoredObject | LiveObject)[],
  { matches, writer }: ListOptions,
): string {
  return objects
    .map((object) => writer.read(object))
    .filter(matches)
    .map((object) => writer.item(object))
    .join(',');
}

async function* writeLiveObjects({ objects, revision }: ObjectsNow, options: ListOptions): ListText {
  const wanted = objects.filter(({ stored }) => isInRange(options.range, stored));
  yield options.writer.head(options.history.formatVersion(revision));
  let separator = '';
  for (let at = 0; at < wanted.length; at += objectsPerTurn) {
    const items = writeItems(wanted.slice(at, at + objectsPerTurn), options);
    if (items !== '') {
      yield separator + items;
      separator = ',';
    }
  }
  yield options.writer.tail;
}

/** A part of a list as long as the client wants, with a token for the next part. */
async function* writePart(source: ObjectSource, options: ListOptions): ListText {
  const { range, writer, history, limit, token, signal } = options;
  const start = token === '' ? undefined : decodePosition(token, history);
  const items: string[] = [];
  let position: Position = start ?? { revision: 0, after: '' };
  let left = 0;
  for await (const { objects, revision, total = 0 } of source.readPages(range, { signal, limit, ...start })) {
    if (position.revision > 0) {
      history.throwIfEnded();
    }
    items.push(writeItems(objects, options));
    left = left === 0 ? total - objects.length : left - objects.length;
    position = { revision, after: objects.at(-1)?.key ?? position.after };
  }
  const rest = left > 0 ? { token: encodePosition(position, history), count: left } : undefined;
  const body = items.filter((text) => text !== '').join(',');
  yield writer.head(history.formatVersion(position.revision), rest) + body + writer.tail;
}

async function* writeAllPages(source: ObjectSource, options: ListOptions): ListText {
  const { range, writer, history, signal } = options;
  let separator = '';
  for await (const { objects, revision } of source.readPages(range, { signal })) {
    if (separator === '') {
      yield writer.head(history.formatVersion(revision));
      separator = ' ';
    } else {
      history.throwIfEnded();
    }
    const items = writeItems(objects, options);
    if (items !== '') {
      yield separator + items;
      separator = ',';
    }
  }
  yield writer.tail;
}

/** This many characters of a list are held back, because warnings are headers and must precede it. */
const heldMax = 8_000_000;

/**
 * Sends a list with the warnings of its filter. When a selector has met unreadable objects, the list fails as on an
 * API server unless it can carry both a match and the warning.
 */
export async function sendList(
  text: ListText,
  filter: ObjectFilter,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  let held = '';
  for (let next = await text.next(); next.done !== true; next = await text.next()) {
    held += next.value;
    if (held.length > heldMax || signal.aborted) {
      break;
    }
  }
  for (const warning of filter.warnings) {
    addWarning(response, warning);
  }
  const warned = filter.failure;
  if (warned !== undefined && !filter.hasMatch) {
    throw warned;
  }
  response.setHeader('Content-Type', 'application/json');
  response.write(held);
  for await (const part of text) {
    if (signal.aborted) {
      return;
    }
    if (!response.write(part)) {
      await new Promise<void>((resolve) => {
        response.once('drain', resolve);
        response.once('close', resolve);
      });
    }
  }
  if (warned === undefined && filter.failure !== undefined) {
    throw filter.failure;
  }
  response.end();
}
