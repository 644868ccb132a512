import {
  WatchCreateRequest_FilterType as FilterType,
  type WatchCreateRequest,
  type WatchResponse,
} from '../../../proto/generated/etcdserverpb.js';
import { type Event, Event_EventType as EventType, KeyValue } from '../../../proto/generated/mvccpb.js';
import type { Endpoint, WatchMessage, WatchOptions } from './api.js';
import type { QuietRange } from './continuity/check.js';
import type { Discontinuity } from './continuity/discontinuity.js';
import type { EtcdError } from './errors.js';

const noEnd = new Uint8Array();

/**
 * The progress of one watch: its last message, and the revision to resume at. Pure: responses in, messages
 * out. `nextRevision` moves only after a whole revision, so that an interruption between fragments neither loses
 * nor repeats events.
 */
export class WatchCourse {
  readonly #options: WatchOptions;
  /** 0: start with the next change. The server's response then gives the revision. */
  #nextRevision: number;
  /** The first revision that the latest request is for. */
  #requestedFrom = 0;
  /** Only progress was reported after this revision. */
  #quietAfter: number;
  /** A request for this revision starts with the previous revision. */
  #doubtedRevision: number | undefined;
  /** The events of the last revision of a fragment. The next fragment may have more of them. */
  #fragments: Event[] = [];
  /** Set for a watch that has missed changes. Its next creation proves nothing, so that is reported with its next message. */
  #stall: { created?: WatchMessage } | undefined;
  /** The watch's position when it last left a stalled stream, and how long it waited for that stream. */
  #restart: { readonly nextRevision: number; readonly waitedMs: number } | undefined;
  #lastReport: 'nothing' | 'created' | 'interrupted' | 'refused' = 'nothing';

  constructor(options: WatchOptions) {
    this.#options = options;
    this.#nextRevision = options.startRevision ?? 0;
    this.#quietAfter = this.#nextRevision - 1;
  }

  /** 0 until the server has confirmed a watch without a start. */
  get nextRevision(): number {
    return this.#nextRevision;
  }

  get range(): Required<Pick<WatchOptions, 'key' | 'rangeEnd'>> {
    const { key, rangeEnd = noEnd } = this.#options;
    return { key, rangeEnd };
  }

  /**
   * True if each change of the range must reach this watch. A stalled watch stays on its new stream, where it
   * may be catching up.
   */
  get isVerifiable(): boolean {
    const { filters = [], onResponse } = this.#options;
    return filters.length === 0 && onResponse === undefined && this.#stall === undefined;
  }

  get quietRange(): QuietRange {
    const until = this.#nextRevision - 1;
    return { ...this.range, after: this.isVerifiable ? this.#quietAfter : until, until };
  }

  get dependsOnCost(): boolean {
    return this.#options.prevKv === 'unless-costly';
  }

  /** True once the reader has got a message. */
  get hasBegun(): boolean {
    return this.#lastReport !== 'nothing';
  }

  /**
   * Creates the request that starts or resumes the watch, on any stream.
   * @param inFragments allows batches in parts, which costs etcd time that grows with the square of their
   * events
   */
  createRequest(inFragments = false, areReadsCostly = false): Partial<WatchCreateRequest> {
    this.#requestedFrom = this.#nextRevision;
    const { key, rangeEnd, prevKv, filters } = this.#options;
    return {
      key,
      ...(rangeEnd === undefined ? {} : { rangeEnd }),
      filters: [...(filters ?? [])],
      prevKv: prevKv === true || (this.dependsOnCost && !areReadsCostly),
      startRevision: this.#nextRevision - Number(this.#nextRevision === this.#doubtedRevision),
      progressNotify: true,
      fragment: inFragments,
    };
  }

  startAfter(revision: number): void {
    if (this.#nextRevision === 0) {
      this.#moveTo(revision);
    }
  }

  #moveTo(revision: number): void {
    this.#quietAfter = revision;
    this.#nextRevision = revision + 1;
  }

  /**
   * Makes a watch of the past start one revision earlier, so that etcd reports a compaction at its first
   * revision.
   * @returns true if the watch must be requested again for that
   */
  startEarlierIfBehind(creation: WatchResponse): boolean {
    const next = this.#nextRevision;
    if (next <= 1 || next > revisionOf(creation) || next === this.#doubtedRevision) {
      return false;
    }
    this.#doubtedRevision = next;
    return true;
  }

  receiveCreation(response: WatchResponse, endpoint: Endpoint): readonly WatchMessage[] {
    this.startAfter(revisionOf(response));
    if (this.#lastReport === 'created') {
      return [];
    }
    const created = { kind: 'created', revision: this.#nextRevision - 1, endpoint } as const;
    if (this.#stall !== undefined) {
      this.#stall.created = created;
      return [];
    }
    this.#lastReport = 'created';
    return [created];
  }

  /** Records that keys have changed although nothing was delivered. */
  markStalled(): void {
    this.#stall = {};
  }

  /** Records that the stream is left after a wait, because this watch or another one has stalled. */
  markRestarted(waitedMs: number): void {
    this.#restart = { nextRevision: this.#nextRevision, waitedMs };
  }

  /** How long the previous stream was waited for. 0 once the watch has advanced. */
  get waitedMs(): number {
    return this.#restart?.nextRevision === this.#nextRevision ? this.#restart.waitedMs : 0;
  }

  #endStall(message: WatchMessage): readonly WatchMessage[] {
    const created = this.#stall?.created;
    if (created === undefined) {
      return [message];
    }
    this.#stall = undefined;
    this.#lastReport = 'created';
    return [created, message];
  }

  /** Handles a response without `created` and `canceled`: events, a part of them, or progress. */
  receiveResponse(response: WatchResponse, receivedMs: number): readonly WatchMessage[] {
    const waiting = this.#fragments;
    if (response.events.length === 0 && waiting.length === 0 && !response.fragment) {
      return this.receiveProgress(revisionOf(response));
    }
    const events = waiting.concat(this.#withoutOlder(response.events));
    // The last revision of a fragment may continue in the next fragment.
    const openRevision = events.at(-1)?.kv?.modRevision;
    const wholeCount = events.findLastIndex(({ kv }) => kv?.modRevision !== openRevision) + 1;
    this.#fragments = response.fragment ? events.splice(wholeCount) : [];
    const last = events.at(-1);
    if (last === undefined) {
      return [];
    }
    const revision = last.kv?.modRevision ?? revisionOf(response);
    this.#moveTo(revision);
    return this.#endStall({ kind: 'events', revision, events: this.#keepRequested(events), receivedMs });
  }

  /**
   * Drops events that are older than the watch. A member that lags behind and is then restored from a
   * snapshot repeats them (etcd before 3.4.25 and 3.5.8: "watch response traveling back in time").
   */
  #withoutOlder(events: Event[]): Event[] {
    const isOlder = (event: Event) => event.kv !== undefined && event.kv.modRevision < this.#requestedFrom;
    return events.some(isOlder) ? events.filter((event) => !isOlder(event)) : events;
  }

  /** kine ignores `filters` and `prevKv`, and sends a deletion with the value that was deleted. */
  #keepRequested(events: Event[]): Event[] {
    const { filters = [], prevKv = false } = this.#options;
    for (const event of events) {
      if (event.type === EventType.DELETE && event.kv !== undefined && event.kv.createRevision !== 0) {
        event.kv = KeyValue.create({ key: event.kv.key, modRevision: event.kv.modRevision });
      }
      event.prevKv = prevKv ? event.prevKv : undefined;
    }
    const isFiltered = ({ type }: Event): boolean =>
      filters.includes(type === EventType.PUT ? FilterType.NOPUT : FilterType.NODELETE);
    return filters.length === 0 ? events : events.filter((event) => !isFiltered(event));
  }

  /** Records that all changes up to `revision` were delivered. */
  receiveProgress(revision: number): readonly WatchMessage[] {
    this.#nextRevision = Math.max(this.#nextRevision, revision + 1);
    return this.#endStall({ kind: 'progress', revision });
  }

  /**
   * Records that revisions up to `compactRevision` are compacted. Puts at that revision itself can
   * still be read, but its deletions are gone, so it belongs to the hole (etcd: keyIndex.doCompact drops its
   * tombstones).
   */
  receiveCompaction(compactRevision: number): readonly WatchMessage[] {
    const fromRevision = this.#nextRevision;
    this.#moveTo(compactRevision);
    return this.#endStall({ kind: 'hole', fromRevision, toRevision: compactRevision });
  }

  /** Records that the history may not be the one that was followed. The watch must be requested again. */
  reset(discontinuity: Discontinuity): readonly WatchMessage[] {
    if (this.#nextRevision === 0) {
      return [];
    }
    this.#moveTo(discontinuity.kind === 'broken' ? discontinuity.revision : this.#nextRevision - 1);
    this.#stall = undefined;
    this.#lastReport = this.#lastReport === 'created' ? 'nothing' : this.#lastReport;
    return [{ kind: 'reset', discontinuity }];
  }

  /** Records that the stream broke, and drops an unfinished revision. */
  interrupt(error: EtcdError): readonly WatchMessage[] {
    this.#fragments = [];
    if (this.#lastReport === 'interrupted' || this.#lastReport === 'refused') {
      return [];
    }
    this.#lastReport = 'interrupted';
    return [{ kind: 'interrupted', error, nextRevision: this.#nextRevision }];
  }

  /** Marks the watch as refused. Interruptions are not reported until it is created. */
  markRefused(): void {
    this.#fragments = [];
    this.#lastReport = 'refused';
  }

  /** Drops an unfinished revision when the client itself moves to another stream. */
  dropFragments(): void {
    this.#fragments = [];
  }
}

export function revisionOf(response: WatchResponse): number {
  return response.header?.revision ?? 0;
}
