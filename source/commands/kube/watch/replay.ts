import { setImmediate } from 'node:timers/promises';
import { type Event, Event_EventType } from '../../../../proto/generated/mvccpb.js';
import { allKeys, type ByteString, fromBytes } from '../../../base/bytes/byte-string.js';
import { secondMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { EtcdClient, WatchMessage } from '../../../etcd/client/api.js';
import { type Discontinuity, describeDiscontinuity } from '../../../etcd/client/continuity/discontinuity.js';
import type { ChangeTimes } from '../../../keyspace/history/change-times.js';
import { readWriteTime } from '../../../keyspace/history/log/write-time.js';
import type { Moment } from '../../../keyspace/history/moment.js';
import { admitWatch } from '../../../keyspace/history/replay/plan-replay.js';
import { findReachedRevision } from '../../../keyspace/history/replay-revisions.js';
import { EtcdObjects, keysOf, placeOf } from '../../../kubernetes/objects/etcd-objects.js';
import type { ObjectKind } from '../../../kubernetes/objects/kind.js';
import type { StoredObject } from '../../../kubernetes/objects/object-source.js';
import { type FollowOptions, TailFollower } from '../../../kubernetes/tail/follow.js';
import { graceMs } from '../../../kubernetes/tail/pod-trouble.js';
import type { TailSelection } from '../../../kubernetes/tail/selection.js';
import type { TailModel } from '../../../kubernetes/tail/tail-model.js';
import { TailPicture } from '../../../kubernetes/tail/tail-picture.js';
import type { CommandIo } from '../../shared/command.js';
import { queueMessages } from '../../shared/message-queue.js';
import { writeHint } from '../../shared/output/hint.js';
import { describeHole } from '../../watch/watch-messages.js';
import type { TailJournal } from './journal.js';

export interface TailPast {
  /** Decrypts, and continues past the compaction. */
  readonly client: EtcdClient;
  readonly times: ChangeTimes;
  readonly start: Moment;
  readonly newest: number;
}

interface Replay {
  readonly io: CommandIo;
  readonly past: TailPast;
  readonly options: FollowOptions;
  readonly selection: TailSelection;
  readonly journal: TailJournal;
}

interface Change {
  readonly kind: ObjectKind;
  readonly stored: StoredObject;
  readonly isDeletion: boolean;
}

/** A picture takes time for each pod, so a large cluster gets fewer pictures of its past. */
const findStepMs = ({ pods }: TailModel): number => Math.max(secondMs, 2 * pods.size);

/** Prints the workloads as they were at the start, and then their changes up to the newest revision. */
export class TailReplay {
  /** False after a hole or a discontinuity in the history. */
  isComplete = true;
  readonly #replay: Replay;
  readonly #follower: TailFollower;
  readonly #followed: readonly { readonly kind: ObjectKind; readonly prefix: ByteString }[];
  /** The estimated time of the model. */
  #nowMs: number | undefined;
  #shownMs: number | undefined;

  constructor(replay: Replay) {
    const { past, options } = replay;
    const { root } = options.source;
    this.#replay = replay;
    this.#follower = new TailFollower({ ...options, source: new EtcdObjects(past.client, root) });
    this.#followed = this.#follower.ranges.map((range) => ({
      kind: range.kind,
      prefix: keysOf(root, range).from,
    }));
    this.#nowMs = past.start.time?.atMs;
  }

  /** Returns the model at the newest revision. Undefined after a break, because that revision may never come. */
  async run(): Promise<TailModel | undefined> {
    const { past, io } = this.#replay;
    const broken = new AbortController();
    const found: Discontinuity[] = [];
    const stopListening = past.client.onDiscontinuity((each) => {
      found.push(each);
      if (each.kind === 'broken') {
        broken.abort();
      }
    });
    const model = await this.#printPast(AbortSignal.any([io.signal, broken.signal]))
      .catch((error: unknown) => (broken.signal.aborted ? undefined : Promise.reject(error)))
      .finally(stopListening);
    for (const each of found) {
      this.isComplete = false;
      await writeHint(
        io,
        `${describeDiscontinuity(each)}; the past may be incomplete, and the present follows\n`,
      );
    }
    return broken.signal.aborted ? undefined : model;
  }

  async #printPast(signal: AbortSignal): Promise<TailModel> {
    const { past, io } = this.#replay;
    // An empty store is at revision 1, and 0 would be the present.
    const { model, revision } = await this.#follower.read(signal, Math.max(1, past.start.revision));
    this.#nowMs ??= (await past.times.dateRevisions([revision]))[0];
    for await (const { message } of revision < past.newest
      ? receiveChanges(past.client, revision, signal)
      : []) {
      await this.#take(model, message);
      if (findReachedRevision(message) >= past.newest) {
        break;
      }
    }
    await this.#show(this.#nowMs ?? io.now());
    return model;
  }

  async #take(model: TailModel, message: WatchMessage): Promise<void> {
    const { past, io } = this.#replay;
    switch (message.kind) {
      case 'refused':
        throw message.error;
      case 'interrupted':
        return writeHint(io, `interrupted: ${safeText(message.error.message)} Retrying …\n`);
      case 'hole':
        this.isComplete = false;
        return writeHint(io, `${describeHole(message)}\n`);
      case 'events': {
        const changes = message.events.flatMap((event) => this.#toChange(event));
        const revisions = changes.map(({ stored }) => stored.revision);
        const { writtenAfterMs } = message;
        const times = writtenAfterMs === undefined ? await past.times.dateRevisions(revisions) : [];
        for (const [index, change] of changes.entries()) {
          await this.#apply(model, change, writtenAfterMs ?? times[index]);
        }
      }
    }
  }

  /** Returns nothing for a key that the tail does not follow. */
  #toChange({ type, kv }: Event): readonly Change[] {
    const key = kv === undefined ? '' : fromBytes(kv.key);
    const kind = this.#followed.find(({ prefix }) => key.startsWith(prefix))?.kind;
    if (kv === undefined || kind === undefined) {
      return [];
    }
    const place = placeOf(key, this.#replay.options.source.root, kind);
    const stored = { key, ...place, revision: kv.modRevision, value: kv.value };
    return [{ kind, stored, isDeletion: type === Event_EventType.DELETE }];
  }

  /** Shows the state before the change, once the clock has moved on. */
  async #apply(model: TailModel, { kind, stored, isDeletion }: Change, tickMs = 0): Promise<void> {
    const known = Math.max(this.#nowMs ?? 0, tickMs, (isDeletion ? 0 : readWriteTime(stored.value)) ?? 0);
    const atMs = Math.min(known || Number.POSITIVE_INFINITY, this.#replay.io.now());
    const beforeMs = this.#nowMs ?? atMs;
    if (this.#shownMs === undefined || (atMs > beforeMs && atMs - this.#shownMs >= findStepMs(model))) {
      await this.#show(beforeMs);
    }
    // A pod that waits for too long becomes unhealthy without any change.
    if (atMs - beforeMs > graceMs) {
      await this.#show(beforeMs + graceMs + secondMs);
    }
    this.#nowMs = known === 0 ? undefined : atMs;
    if (isDeletion) {
      model.delete(kind, stored.key, atMs);
    } else {
      model.put(kind, stored, atMs, true);
    }
  }

  async #show(atMs: number): Promise<void> {
    const { journal, selection } = this.#replay;
    this.#shownMs = atMs;
    await journal.show(new TailPicture(this.#follower, selection, atMs), true);
    await setImmediate();
  }
}

/** One watch of all keys keeps the kinds in order, and reaches the newest revision whatever that changed. */
async function* receiveChanges(client: EtcdClient, after: number, signal: AbortSignal) {
  const startRevision = await admitWatch('requested', after + 1, { client, signal });
  yield* queueMessages<WatchMessage>(
    (listener, pace) => {
      const watch = client.watch({ ...allKeys, startRevision, withTimes: true, pace }, listener);
      return () => watch.cancel();
    },
    (message) => (message.kind === 'events' ? message.events.length : 0),
    signal,
  );
}
