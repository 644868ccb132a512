import { type KubeMap, mapAt } from '../codec/tree.js';
import type { ObjectChange, ObjectRange, ObjectSource, StoredObject } from '../objects/object-source.js';
import type { ObjectFilter } from './object-filter.js';
import type { ObjectWriter } from './object-writer.js';
import { createExpiredError } from './served-history.js';
import { ApiError, statusJson } from './status.js';

export interface ObjectWatch {
  readonly source: ObjectSource;
  readonly range: ObjectRange;
  readonly filter: ObjectFilter;
  readonly writer: ObjectWriter;
  /** Changes after this revision are sent. */
  readonly revision: number;
  /** Writes one event; false when the client does not keep up. */
  readonly send: (event: string) => boolean;
  /** Ends the response: the client reconnects with its last version. */
  readonly end: () => void;
  readonly signal: AbortSignal;
}

const eventJson = (type: string, object: string): string => `{"type":"${type}","object":${object}}\n`;

export const errorEvent = (error: ApiError): string => eventJson('ERROR', statusJson(error));

/** Ends the initial events of a client that asked for them. */
export const initialEventsEnd = (writer: ObjectWriter, version: string): string =>
  eventJson('BOOKMARK', writer.initialEnd(version));

export function addedEvent(writer: ObjectWriter, object: KubeMap): string {
  return eventJson('ADDED', writer.single(object));
}

/** Events of one change for a client that sees only objects that match: some begin to match, and some cease to. */
function toEvent({ filter: { matches }, writer }: ObjectWatch, change: ObjectChange): string | undefined {
  const readMatching = (stored: StoredObject): KubeMap | undefined => {
    const object = writer.read(stored);
    return matches(object) ? object : undefined;
  };
  const before = change.previous && readMatching(change.previous);
  if (change.kind === 'deleted') {
    return before && eventJson('DELETED', writer.single(withVersion(before, change.revision)));
  }
  const after = readMatching(change.object);
  if (after !== undefined) {
    return eventJson(before === undefined ? 'ADDED' : 'MODIFIED', writer.single(after));
  }
  return before && eventJson('DELETED', writer.single(withVersion(before, change.object.revision)));
}

/** A deletion has the revision at which it happened, so that a client continues from there. */
function withVersion(object: KubeMap, revision: number): KubeMap {
  const metadata = new Map(mapAt(object, 'metadata')).set('resourceVersion', String(revision));
  return new Map(object).set('metadata', metadata);
}

/** The event of a deletion needs the object. An API server makes its clients list again, too. */
const bareDeletion = new ApiError(
  410,
  'Expired',
  'List again, because the last state of a deleted object was compacted.',
);

const findFailure = ({ filter }: ObjectWatch, { kind, previous }: ObjectChange): ApiError | undefined =>
  kind === 'deleted' && previous === undefined ? bareDeletion : filter.failure;

/** Streams changes until the signal is aborted. */
export function watchObjects(watch: ObjectWatch): void {
  const { source, range, revision, send, end, signal } = watch;
  source.watch(
    range,
    revision,
    (message) => {
      switch (message.kind) {
        case 'changes':
          for (const change of message.changes) {
            const event = toEvent(watch, change);
            // An object that became unreadable has not left the selection.
            const failure = findFailure(watch, change);
            if (failure !== undefined) {
              send(errorEvent(failure));
              end();
              return;
            }
            if (event !== undefined && !send(event)) {
              end();
              return;
            }
          }
          return;
        case 'hole':
        case 'reset':
          send(errorEvent(createExpiredError(message.kind === 'hole' ? message : message.discontinuity)));
          end();
          return;
        case 'refused':
          send(errorEvent(new ApiError(403, 'Forbidden', message.error.message)));
          end();
          return;
        case 'created':
        case 'progress':
        case 'interrupted':
          return;
      }
    },
    signal,
  );
}
