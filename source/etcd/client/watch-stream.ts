import type { ClientDuplexStream } from '@grpc/grpc-js';
import {
  WatchCreateRequest,
  WatchProgressRequest,
  type WatchRequest,
  type WatchResponse,
  WatchService,
} from '../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { isInRange } from '../../base/bytes/byte-string.js';
import { adaptBounds, checkReplay, createKeyRenamer } from './adapt-request.js';
import type { WatchMessage, WatchOptions } from './api.js';
import { callMetadata, serializer } from './attempt.js';
import { quorumReadPolicy } from './call-policy.js';
import type { Capabilities } from './capabilities.js';
import { findDirectory } from './directory-range.js';
import type { ClientEnvironment } from './environment.js';
import { EtcdError } from './errors.js';
import type { ReadyEndpoint } from './link.js';
import { revisionOf, type WatchCourse } from './watch-course.js';
import { WatchReader } from './watch-reader.js';

/**
 * The policy of the stream. It ends with `no leader` when the member loses its leader, instead of staying
 * silent.
 */
export const watchPolicy = { ...quorumReadPolicy('watch'), inEveryEtcd: true };

/** One watch of a caller, until it is cancelled. */
export interface Watch {
  readonly course: WatchCourse;
  readonly onResponse?: WatchOptions['onResponse'];
  readonly pace?: WatchOptions['pace'];
  readonly ended: boolean;
  /** True after a new login because of a refusal. The next refusal is final. */
  loginRenewed: boolean;
  /** The refusal that was reported. undefined once the watch is created. */
  refusedFor: EtcdError | undefined;
  deliver(messages: readonly WatchMessage[]): void;
  /** Ends the watch. No message follows. */
  end(): void;
}

export interface WatchStreamParts {
  readonly at: ReadyEndpoint;
  readonly token: string | undefined;
  readonly environment: ClientEnvironment;
  /** Requests batches in fragments, because a whole batch was larger than a response may be. */
  readonly inFragments: boolean;
  readonly areReadsCostly: () => boolean;
  /** True if the server may accept a watch at its compacted revision, and leave out the deletions of that revision. */
  readonly mayLackDeletions: boolean;
  readonly capabilities: Capabilities;
  /** The server's revision when the stream opens. Needed only with `replayRevisionsMax`. */
  readonly revision: number;
  /** Called when the server refuses a watch. `reason` is the server's text. */
  onRefused(watch: Watch, reason: string): void;
  /** Called when the server cannot watch these keys. */
  onUnsupported(watch: Watch, error: EtcdError): void;
  /** Called before a response is delivered. `write` is its last change, if that ends a revision. */
  onSeen(response: WatchResponse, write?: KeyValue): void;
  onEnd(error: unknown): void;
}

interface Live {
  readonly watch: Watch;
  /** Number of progress requests that had been sent when the watch was created. */
  readonly createdAfterRequests: number;
}

const noWatchId = -1n;

/**
 * One gRPC stream with many watches. They are created one by one, because a refusal does not name its watch.
 * The server chooses their ids: the gRPC proxy ignores the id of a request, and kine refuses one.
 */
export class WatchStream {
  readonly #parts: WatchStreamParts;
  readonly #stream: ClientDuplexStream<Partial<WatchRequest>, Buffer>;
  readonly #reader: WatchReader;
  readonly #queue: Watch[] = [];
  readonly #live = new Map<bigint, Live>();
  #creating: Watch | undefined;
  #progressRequests = 0;
  #progressResponses = 0;
  #stopTimer: () => void = () => {};
  #confirmsProgress = false;
  #newestRevision: number;
  #closed = false;
  productive = false;
  /** When a part of a batch last arrived, for any watch. */
  lastFragmentMs = Number.NEGATIVE_INFINITY;

  constructor(parts: WatchStreamParts) {
    this.#parts = parts;
    this.#newestRevision = parts.revision;
    this.#stream = parts.at.client.makeBidiStreamRequest(
      WatchService.watch.path,
      serializer(WatchService.watch.request),
      // Decoded when its turn comes: the objects of waiting messages would cost the garbage collector much.
      (response) => response,
      callMetadata(watchPolicy, parts.token),
    );
    this.#reader = new WatchReader(this.#stream, {
      needsWholeResponses: (watchId) => this.#live.get(watchId)?.watch.onResponse !== undefined,
      onResponse: (response) => this.#receive(response),
      pace: (watchId) => this.#live.get(watchId)?.watch.pace?.(),
      onError: (error) => this.#end(error),
    });
    this.#stream.on('error', (error) => this.#end(error));
    this.#stream.on('end', () => this.#end(undefined));
  }

  get at(): ReadyEndpoint {
    return this.#parts.at;
  }

  get token(): string | undefined {
    return this.#parts.token;
  }

  /** True while the program is slower than the server. The silence of a watch then proves nothing. */
  get isBehind(): boolean {
    return this.#reader.isBehind;
  }

  add(watch: Watch): void {
    this.#queue.push(watch);
    this.#createNext();
  }

  /** Cancels an ended watch at the server. */
  remove(watch: Watch): void {
    for (const [id, live] of this.#live) {
      if (live.watch === watch) {
        this.#live.delete(id);
        this.#send({ cancelRequest: { watchId: id } });
      }
    }
  }

  /**
   * Asks regularly up to which revision all changes were sent. Call this only where `sendsProgressInOrder`.
   */
  requestProgress(everyMs: number): void {
    this.#confirmsProgress = true;
    this.#stopTimer = this.#parts.environment.after(everyMs, () => {
      this.requestProgressOnce();
      this.requestProgress(everyMs);
    });
  }

  /** Asks for the progress now, and returns true, if it is requested regularly. */
  confirmProgress(): boolean {
    if (this.#confirmsProgress) {
      this.requestProgressOnce();
    }
    return this.#confirmsProgress;
  }

  requestProgressOnce(): void {
    if (this.#live.size > 0) {
      this.#progressRequests += 1;
      this.#send({ progressRequest: WatchProgressRequest.create() });
    }
  }

  close(): void {
    this.#closed = true;
    this.#stopTimer();
    this.#reader.close();
    this.#stream.cancel();
  }

  #end(error: unknown): void {
    if (!this.#closed) {
      this.close();
      this.#parts.onEnd(error);
    }
  }

  #send(request: Partial<WatchRequest>): void {
    if (!this.#closed) {
      this.#stream.write(request);
    }
  }

  #createNext(): void {
    if (this.#creating !== undefined) {
      return;
    }
    const watch = this.#queue.shift();
    if (watch === undefined) {
      return;
    }
    if (watch.ended) {
      this.#createNext();
      return;
    }
    const { at, capabilities, inFragments, areReadsCostly } = this.#parts;
    const isByDirectory = capabilities.ranges === 'directories';
    if (isByDirectory) {
      // Without a start, this server would send all of its history.
      watch.course.startAfter(this.#newestRevision);
    }
    const request = watch.course.createRequest(inFragments, areReadsCostly());
    try {
      checkReplay(request.startRevision ?? 0, this.#newestRevision, capabilities, at.endpoint);
      const bounds =
        isByDirectory && request.rangeEnd?.length
          ? findDirectory(request)
          : adaptBounds(request, capabilities, at.endpoint);
      this.#send({ createRequest: WatchCreateRequest.create({ ...request, ...bounds }) });
      this.#creating = watch;
    } catch (error) {
      if (!(error instanceof EtcdError)) {
        throw error;
      }
      this.#parts.onUnsupported(watch, error);
      this.#createNext();
    }
  }

  #receive(response: WatchResponse): void {
    this.#newestRevision = Math.max(this.#newestRevision, revisionOf(response));
    if (response.fragment) {
      this.lastFragmentMs = this.#parts.environment.nowMs();
    }
    const creating = this.#creating;
    const refused = response.canceled && response.watchId === noWatchId;
    if (creating !== undefined && (response.created || refused)) {
      this.#creating = undefined;
      this.#receiveCreation(response, creating);
      this.#createNext();
    } else if (response.watchId === noWatchId) {
      this.#receiveProgressForAll(response);
    } else {
      this.#receiveFor(response);
    }
  }

  #receiveCreation(response: WatchResponse, watch: Watch): void {
    const id = response.watchId;
    if (response.canceled) {
      this.#receiveCancellation(response, watch);
      return;
    }
    this.productive = true;
    // A caller with `onResponse` wants what etcd sends, with its faults.
    const isDoubtful = this.#parts.mayLackDeletions && watch.onResponse === undefined;
    if (watch.ended || (isDoubtful && watch.course.startEarlierIfBehind(response))) {
      this.#send({ cancelRequest: { watchId: id } });
      this.add(watch);
      return;
    }
    // A proxy that adds the watch to a shared one names the next revision, which does not exist yet.
    if (this.#parts.capabilities.servesLocalReads) {
      this.#parts.onSeen(response);
    }
    watch.loginRenewed = false;
    watch.refusedFor = undefined;
    this.#live.set(id, { watch, createdAfterRequests: this.#progressRequests });
    watch.deliver(watch.course.receiveCreation(response, this.#parts.at.endpoint));
  }

  #receiveFor(response: WatchResponse): void {
    const live = this.#live.get(response.watchId);
    if (live === undefined) {
      return;
    }
    if (response.canceled) {
      this.#live.delete(response.watchId);
      this.#receiveCancellation(response, live.watch);
    } else {
      const { capabilities } = this.#parts;
      if (capabilities.ranges !== 'bytes' && live.watch.course.range.rangeEnd.length > 0) {
        createKeyRenamer(capabilities)(response.events.flatMap(({ kv }) => (kv?.version ? [kv] : [])));
      }
      if (capabilities.ranges === 'directories') {
        const { range } = live.watch.course;
        response.events = response.events.filter(({ kv }) => kv !== undefined && isInRange(kv.key, range));
      }
      live.watch.onResponse?.(response);
      const messages = live.watch.course.receiveResponse(response, this.#parts.environment.nowMs());
      const last = messages.at(-1);
      this.#parts.onSeen(response, last?.kind === 'events' ? last.events.at(-1)?.kv : undefined);
      live.watch.deliver(messages);
    }
  }

  #receiveCancellation(response: WatchResponse, watch: Watch): void {
    if (watch.ended) {
      return;
    }
    if (response.compactRevision > 0) {
      watch.onResponse?.(response);
      watch.deliver(watch.course.receiveCompaction(response.compactRevision));
      this.add(watch);
    } else {
      this.#parts.onRefused(watch, response.cancelReason);
    }
  }

  /**
   * Responses come in the order of the requests, but not every request gets one. So the n-th response
   * belongs to the n-th request or a later one, and holds for the watches that were created before that.
   */
  #receiveProgressForAll(response: WatchResponse): void {
    this.#parts.onSeen(response);
    this.#progressResponses += 1;
    for (const { watch, createdAfterRequests } of this.#live.values()) {
      if (createdAfterRequests < this.#progressResponses) {
        watch.onResponse?.(response);
        watch.deliver(watch.course.receiveProgress(revisionOf(response)));
      }
    }
  }
}
