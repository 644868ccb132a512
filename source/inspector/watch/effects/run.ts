import type { Event } from '../../../../proto/generated/mvccpb.js';
import { prefixEnd, rangeEnd, rangeStart } from '../../../base/bytes/byte-string.js';
import type { EtcdClient, WatchMessage, WatchOptions } from '../../../etcd/client/api.js';
import type { Discontinuity } from '../../../etcd/client/continuity/discontinuity.js';
import type { EtcdError } from '../../../etcd/client/errors.js';
import { describeSpans } from '../../../etcd/client/granted-keys.js';
import { GapTally } from '../../../keyspace/history/log/gap-tally.js';
import { admitWatch } from '../../../keyspace/history/replay/plan-replay.js';
import { countChange, WriterBudget } from '../../../keyspace/watch/count-change.js';
import { chooseFolds } from '../../../keyspace/watch/filter.js';
import { parseTerms } from '../../../keyspace/watch/filter-terms.js';
import { type LoggedMark, wholeBytesMax } from '../../../keyspace/watch/log-entry.js';
import { logLimits } from '../../../keyspace/watch/log-limits.js';
import { toLoggedChange } from '../../../keyspace/watch/logged-change.js';
import { ChangeRates } from '../../../keyspace/watch/rates.js';
import { RoutineIndex } from '../../../keyspace/watch/routines/routine-index.js';
import { WatchLog } from '../../../keyspace/watch/watch-log.js';
import { createDecryptingClient } from '../../../kubernetes/encryption/decrypting-client.js';
import { changeFeed } from '../../effects/change-feed.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import { getSessionPast } from '../../effects/past.js';
import { perSession } from '../../effects/per-session.js';
import { getReadableKeys } from '../../effects/readable-keys.js';
import { getRecentPast } from '../../effects/recent-past.js';
import type { Services } from '../../effects/services.js';
import { sharedTicks } from '../../effects/shared-ticks.js';
import { getListingPorts } from '../../keys/effects/run.js';
import type { RunEffect } from '../../state/step.js';
import type { LogBeginning, WatchEffect, WatchEvent, WatchStream } from '../state.js';
import { exportLog } from './export-log.js';
import { getKnownTimes, LogPast, readStoppedPast } from './log-past.js';
import { sampleLoad } from './sample-load.js';
import { spreadMessages } from './spread-messages.js';

type Dispatch = (event: WatchEvent) => void;
type OpenWatch = Extract<WatchEffect, { type: 'open-watch' }>;

const completingText = 'incomplete: reading older parts of the WAL for earlier values and expired keys';

/**
 * One watch and its log. Messages go into the log as they come. The state gets to know of them in ticks, at
 * most ten a second.
 *
 * Earlier values may need all of the write-ahead log. So the first watch shows changes without them, and a hidden
 * second watch replaces it once it has the same changes.
 */
class LoggedWatch {
  readonly #services: Services;
  readonly #dispatch: Dispatch;
  readonly #ticks: ReturnType<typeof sharedTicks>;
  readonly #log = new WatchLog(logLimits, logLimits.entries);
  readonly #rates: ChangeRates;
  readonly #budget = new WriterBudget();
  #prefix: OpenWatch['prefix'] = '';
  #since: LogBeginning | undefined;
  /** Undefined until the watch is created. */
  #past: LogPast | undefined;
  #stream: WatchStream = { kind: 'starting' };
  #wasLive = false;
  /** True if the log has the past of a stopped member, which the cluster may not continue. */
  #hasStoppedPast = false;
  #isOnFeed = false;
  /** True from a reset to the next `created`. The mark of the reset stands for that reconnection. */
  #isReset = false;
  #changesSinceTick = 0;
  #describeReplay: (() => Promise<readonly string[]>) | undefined;
  /** Set if changes lack something that older entries may have. */
  #completion: OpenWatch | undefined;
  #successor: LoggedWatch | undefined;
  #replaced: { readonly watch: LoggedWatch; readonly prefix: OpenWatch['prefix'] } | undefined;
  /** The newest revision that the log has a change or a hole for. */
  #lastRevision = 0;
  #isClosed = false;
  #cancelWatch: () => void = () => {};

  constructor(services: Services, dispatch: Dispatch) {
    this.#services = services;
    this.#dispatch = dispatch;
    this.#rates = new ChangeRates(services.nowMs());
    this.#ticks = sharedTicks(services);
  }

  open(effect: OpenWatch, replaced?: LoggedWatch): void {
    const { prefix, since } = effect;
    this.#prefix = prefix;
    this.#since = since;
    this.#replaced = replaced && { watch: replaced, prefix };
    if (replaced === undefined) {
      this.#show(prefix, false);
    }
    const listener = spreadMessages((message) => this.#take(message));
    if (prefix === '' && since === undefined) {
      this.#isOnFeed = true;
      this.#cancelWatch = changeFeed(this.#services).listen(listener);
      return;
    }
    const { signal } = this.#services;
    const range = { key: rangeStart(prefix), rangeEnd: rangeEnd(prefixEnd(prefix)), signal };
    const watch = (client: EtcdClient, options: Partial<WatchOptions>): void => {
      const subscription = client.watch({ ...range, ...options }, listener);
      this.#cancelWatch = () => subscription.cancel();
    };
    if (since === undefined) {
      watch(getDecryptingClient(this.#services), { prevKv: 'unless-costly' });
      return;
    }
    const client = this.#createPastClient(effect);
    // Lets key presses and frames be handled between two pages of the write-ahead log.
    const pace = (): Promise<void> => new Promise((resolve) => this.#services.after(0, resolve));
    void admitWatch('requested', since.revision, { client, signal }).then((startRevision) => {
      if (!this.#isClosed) {
        watch(client, { startRevision, prevKv: true, withTimes: true, pace });
      }
    });
  }

  #show(prefix: OpenWatch['prefix'], isReplacement: boolean): void {
    this.#dispatch({
      type: 'watch-opened',
      prefix,
      log: this.#log,
      rates: this.#rates,
      routines: new RoutineIndex(this.#log, chooseFolds(prefix)),
      parseTerms,
      ...(isReplacement && { isReplacement }),
    });
  }

  /** Marks in the log say where the changes come from, and what they lack. */
  #createPastClient(effect: OpenWatch): EtcdClient {
    const past = getSessionPast(this.#services);
    const gaps = new GapTally();
    const notePartial = (): void => {
      this.#completion = effect;
    };
    const client = past.createClient({
      onGaps: (each) => gaps.add(each),
      onPartial: this.#replaced === undefined ? notePartial : undefined,
    });
    this.#describeReplay = async () => {
      const origin = await past.findOrigin(client);
      return origin === undefined ? [] : [origin.text, ...gaps.describe(0)];
    };
    return createDecryptingClient(client, this.#services.openKeyring);
  }

  async #markReplay(): Promise<void> {
    const describe = this.#describeReplay;
    this.#describeReplay = undefined;
    if (describe === undefined) {
      return;
    }
    const completion = this.#completion;
    for (const text of completion === undefined ? await describe() : [completingText]) {
      this.#log.push({ kind: 'history', atMs: this.#services.nowMs(), text });
    }
    if (this.#isClosed) {
      return;
    }
    // The replay counts as a flood, whose next tick is a quarter of a second away.
    this.#tick();
    if (completion !== undefined) {
      this.#successor = new LoggedWatch(this.#services, this.#dispatch);
      this.#successor.open(completion, this);
    }
  }

  /** Shows this watch's log in place of the first watch's log, once it has reached the same revision. */
  #takeOver(revision: number): void {
    const replaced = this.#replaced;
    if (replaced !== undefined && revision >= replaced.watch.#lastRevision) {
      this.#replaced = undefined;
      replaced.watch.#successor = undefined;
      replaced.watch.close();
      openWatches(this.#services).current = this;
      this.#show(replaced.prefix, true);
      this.lookAgain();
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#past?.end();
    getKnownTimes(this.#services).remember(this.#log);
    this.#successor?.close();
    this.#cancelWatch();
    this.#ticks.cancel(this.#tick);
    this.#ticks.pace(0);
  }

  #take(message: WatchMessage): void {
    if (this.#isClosed) {
      return;
    }
    if (message.kind === 'created' && this.#hasStoppedPast) {
      this.#reopen();
      return;
    }
    const atMs = this.#services.nowMs();
    switch (message.kind) {
      case 'created':
        this.#created(message.revision, message.endpoint, atMs);
        break;
      case 'events':
        for (const event of message.events) {
          this.#add(event, message);
        }
        this.#lastRevision = message.revision;
        this.#takeOver(message.revision);
        if (this.#isOnFeed && this.#ticks.deferRenewals(message.events, this.#tick)) {
          return;
        }
        this.#changesSinceTick += message.events.length;
        break;
      case 'interrupted':
        this.#stream = { kind: 'cut', reason: message.error.message };
        if (this.#wasLive) {
          this.#log.push({ kind: 'cut', atMs, reason: message.error.message });
        }
        break;
      case 'refused':
        if (this.#stream.kind === 'live') {
          this.#log.push({ kind: 'cut', atMs, reason: message.error.message });
        }
        this.#stream = { kind: 'refused', reason: refusalText(message.error) };
        break;
      case 'reset':
        this.#markReset(message.discontinuity, atMs);
        break;
      case 'hole':
        this.#log.pushHole({ ...message, atMs });
        this.#lastRevision = message.toRevision;
        this.#takeOver(message.toRevision);
        break;
      case 'progress':
        // The replay of the write-ahead log ends with this message.
        void this.#markReplay();
        this.#takeOver(message.revision);
        return;
    }
    this.#ticks.schedule(this.#tick);
  }

  #add(event: Event, { receivedMs, writtenAfterMs }: Extract<WatchMessage, { kind: 'events' }>): void {
    const change = toLoggedChange(event, receivedMs, wholeBytesMax);
    if (change === undefined) {
      return;
    }
    if (change.revision <= (this.#since?.newest ?? 0)) {
      this.#log.push(getKnownTimes(this.#services).date(change, writtenAfterMs), true);
      return;
    }
    // Count first, so that the log also keeps a writer that was found.
    countChange(this.#rates, change, this.#budget);
    this.#log.push(change);
  }

  readStopped(dataDirectory: string): void {
    if (this.#wasLive) {
      return;
    }
    readStoppedPast(this.#services, { dataDirectory, prefix: this.#prefix }, (entries) => {
      if (!this.#wasLive && !this.#isClosed) {
        this.#hasStoppedPast = true;
        this.#log.prepend(entries);
        this.#reportExtension();
      }
    });
  }

  readonly #reportExtension = (): void => {
    this.#dispatch({ type: 'watch-extended', log: this.#log });
    this.lookAgain();
  };

  /** Begins a new log, which reads the past of the running cluster. */
  #reopen(): void {
    const next = new LoggedWatch(this.#services, this.#dispatch);
    openWatches(this.#services).current = next;
    // The feed stays open if it gets its next listener first.
    next.open({ type: 'open-watch', prefix: this.#prefix, since: this.#since });
    this.close();
    getKnownTimes(this.#services).forget();
  }

  readEarlier(): void {
    this.#past?.readMore();
  }

  /** Schedules another tick without new messages. */
  lookAgain(): void {
    this.#ticks.schedule(this.#tick);
  }

  #markReset(discontinuity: Discontinuity, atMs: number): void {
    this.#log.push({ kind: 'reset', atMs, discontinuity });
    this.#isReset = true;
    if (discontinuity.kind === 'broken') {
      getKnownTimes(this.#services).forget();
      this.#past?.end('the history was replaced since');
      this.#since = undefined;
      this.#completion = undefined;
      this.#successor?.close();
    }
  }

  #created(revision: number, endpoint: string, atMs: number): void {
    if (!this.#isReset) {
      this.#log.push(
        this.#wasLive
          ? { kind: 'reconnected', atMs, revision, endpoint, nothingLost: true }
          : this.#started(revision, endpoint, atMs),
      );
    }
    if (this.#wasLive) {
      this.#past?.retry();
    } else {
      this.#openPast(revision);
    }
    this.#isReset = false;
    this.#stream = { kind: 'live' };
    this.#wasLive = true;
  }

  #openPast(revision: number): void {
    const since = this.#since;
    const beginning = { prefix: this.#prefix, after: since === undefined ? revision : since.revision - 1 };
    this.#past = new LogPast(this.#services, this.#log, beginning, this.#reportExtension);
    if (since === undefined) {
      this.#past.readLastHour();
    }
  }

  #started(revision: number, endpoint: string, atMs: number): LoggedMark {
    const since = this.#since;
    if (since === undefined) {
      return { kind: 'started', atMs, revision, endpoint, ...(this.#services.isFile && { isFile: true }) };
    }
    return { kind: 'started', atMs, revision: since.newest, endpoint, since: since.revision };
  }

  readonly #tick = (): void => {
    this.#ticks.pace(this.#changesSinceTick);
    this.#changesSinceTick = 0;
    const spans = (this.#isOnFeed && getReadableKeys(this.#services).spans) || [];
    const stream = spans.length === 0 ? this.#stream : { ...this.#stream, only: describeSpans(spans) };
    this.#dispatch({ type: 'watch-ticked', log: this.#log, stream });
  };
}

/** The open watch of each session, which has one log at a time. */
const openWatches = perSession(() => ({
  current: undefined as LoggedWatch | undefined,
  sampling: undefined as AbortController | undefined,
}));

/** Explains a refused watch. If permission is missing, a smaller prefix may be allowed. */
function refusalText({ kind, message }: EtcdError): string {
  return kind === 'permission-denied'
    ? `${message} Watch a prefix that you may read: :watch PREFIX.`
    : message;
}

export const runWatchEffect: RunEffect<WatchEffect, WatchEvent, Services> = (effect, services, dispatch) => {
  const open = openWatches(services);
  switch (effect.type) {
    case 'open-watch':
      open.current?.close();
      open.current = new LoggedWatch(services, dispatch);
      open.current.open(effect);
      break;
    case 'read-past':
      getRecentPast(services).start({
        reads: getListingPorts(services),
        knownKeys: effect.knownKeys,
        onTimeline: (timeline) => dispatch({ type: 'timeline-read', timeline }),
      });
      break;
    case 'read-stopped':
      open.current?.readStopped(effect.dataDirectory);
      break;
    case 'read-earlier':
      open.current?.readEarlier();
      break;
    case 'sample-load':
      open.sampling?.abort();
      open.sampling = new AbortController();
      if (effect.by !== undefined) {
        sampleLoad(effect.by, services, open.sampling.signal, dispatch);
      }
      break;
    case 'filter-more':
      open.current?.lookAgain();
      break;
    case 'export-log':
      void exportLog(effect, services).then(dispatch);
      break;
  }
};
