/** Creates and cancels the watches of a gRPC stream, and sends their events. */

import {
  type WatchCreateRequest,
  WatchRequest,
  WatchResponse,
  WatchService,
} from '../../../../proto/generated/etcdserverpb.js';
import type { Member } from '../../../server/member.js';
import { AuthError } from '../../../storage/auth/errors.js';
import type { WatchBatch, WatchSpec, WatchStream } from '../../../storage/watch/types.js';
import { rpcError, toStatus } from '../errors.js';
import type { StreamContext, StreamReceiver } from '../transport/call.js';
import type { ServiceEntry } from '../transport/service-entry.js';
import { describeStatus } from '../transport/status.js';
import { WatchEncoder } from './encode-watch.js';
import { headerEncoder, responseHeader } from './response-header.js';

/**
 * The watch id in responses that concern no watch: the watch was not created, or the response is about all
 * watches of a stream.
 */
const noWatchId = -1n;
/** A request with this id lets the stream choose the id. */
const anyWatchId = 0n;
const smallestKey = Uint8Array.of(0);

/** etcd's watch service. Each call is a stream, on which the client creates and cancels watches. */
export function watchService(member: Member): ServiceEntry[] {
  const encoder = new WatchEncoder(headerEncoder(member));
  return [
    [
      WatchService.watch.path,
      { kind: 'bidirectional', handle: (context) => new WatchCall(member, context, encoder) },
    ],
  ];
}

/** One watch stream: takes requests, and sends events. */
class WatchCall implements StreamReceiver {
  readonly #member: Member;
  readonly #context: StreamContext;
  readonly #encoder: WatchEncoder;
  readonly #stream: WatchStream;
  /** Messages for a watch whose `created` response has not been sent yet. That response must come first. */
  #held: (() => void)[] | undefined;

  constructor(member: Member, context: StreamContext, encoder: WatchEncoder) {
    this.#member = member;
    this.#context = context;
    this.#encoder = encoder;
    this.#stream = member.watches.open({
      prepare: (batch) => encoder.prepare(batch),
      deliver: (batch) => this.#deliver(batch),
      compacted: (watchId, compactRevision) =>
        this.#afterCreated(() => this.#sendCompacted(watchId, compactRevision)),
      progress: (watchId, revision) => this.#afterCreated(() => this.#sendProgress(watchId, revision)),
    });
    context.onWritable(() => this.#stream.resume());
    context.onClose(() => this.#stream.close());
  }

  message(bytes: Uint8Array): void {
    const { createRequest, cancelRequest, progressRequest } = WatchRequest.decode(bytes);
    if (createRequest !== undefined) {
      this.#create(createRequest);
    } else if (cancelRequest !== undefined) {
      this.#cancel(cancelRequest.watchId);
    } else if (progressRequest !== undefined) {
      this.#stream.requestProgress();
    }
  }

  /** A client that sends no more requests still gets events. */
  end(): void {}

  #create(request: WatchCreateRequest): void {
    if (request.startRevision < 0) {
      this.#refuse(rpcError('compacted').message);
      return;
    }
    const spec = specOf(request);
    const denial = this.#denialOf(spec);
    if (denial !== undefined) {
      this.#refuse(denial);
      return;
    }
    if (isEmptyRange(spec)) {
      this.#refuse('mvcc: watcher range is empty');
      return;
    }
    const held: (() => void)[] = [];
    this.#held = held;
    const wanted = request.watchId === anyWatchId ? noWatchId : request.watchId;
    const watchId = this.#stream.create(wanted, spec);
    this.#held = undefined;
    if (watchId === undefined) {
      this.#refuse('mvcc: duplicate watch ID provided on the WatchStream');
    } else {
      this.#send({ watchId, created: true });
    }
    for (const send of held) {
      send();
    }
  }

  /** The reason why the caller may not watch these keys, with the text of Go's gRPC. Undefined if it may. */
  #denialOf({ key, rangeEnd }: WatchSpec): string | undefined {
    try {
      this.#member.checkWatch(key, rangeEnd, this.#context);
      return undefined;
    } catch (error) {
      if (!(error instanceof AuthError)) {
        throw error;
      }
      return describeStatus(toStatus(error));
    }
  }

  #refuse(cancelReason: string): void {
    this.#send({ watchId: noWatchId, created: true, canceled: true, cancelReason });
  }

  /** As in etcd, cancelling an unknown watch gets no response. */
  #cancel(watchId: bigint): void {
    if (this.#stream.cancel(watchId)) {
      this.#send({ watchId, canceled: true });
    }
  }

  #send(response: Partial<WatchResponse>): void {
    this.#context.send(WatchResponse.encode({ header: responseHeader(this.#member), ...response }));
  }

  #sendCompacted(watchId: bigint, compactRevision: number): void {
    const header = { ...responseHeader(this.#member), revision: 0 };
    this.#send({ header, watchId, canceled: true, compactRevision });
  }

  #sendProgress(watchId: bigint, revision: number): void {
    this.#send({ header: responseHeader(this.#member, revision), watchId });
  }

  #deliver(batch: WatchBatch): boolean {
    if (this.#held === undefined) {
      return this.#context.send(this.#encoder.encode(batch));
    }
    this.#held.push(() => this.#context.send(this.#encoder.encode(batch)));
    return true;
  }

  #afterCreated(send: () => void): void {
    if (this.#held === undefined) {
      send();
    } else {
      this.#held.push(send);
    }
  }
}

function specOf(request: WatchCreateRequest): WatchSpec {
  return {
    key: request.key.length === 0 ? smallestKey : request.key,
    rangeEnd: request.rangeEnd,
    startRevision: request.startRevision,
    filters: request.filters,
    prevKv: request.prevKv,
    progressNotify: request.progressNotify,
    fragment: request.fragment,
  };
}

/** A range end of one zero byte means "to the end". An empty one means a single key. */
function isEmptyRange({ key, rangeEnd }: WatchSpec): boolean {
  const isOpen = rangeEnd.length === 1 && rangeEnd[0] === 0;
  return rangeEnd.length > 0 && !isOpen && Buffer.compare(key, rangeEnd) >= 0;
}
