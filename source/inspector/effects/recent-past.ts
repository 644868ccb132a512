import { debugLog } from '../../base/debug/debug-log.js';
import { explainError } from '../../base/errors/explain-error.js';
import { dropPeriod } from '../../base/text/sentence.js';
import type { WatchMessage } from '../../etcd/client/api.js';
import { readNewestRevision } from '../../keyspace/history/find-moment.js';
import type { StoppedMember } from '../../keyspace/history/log/open-history.js';
import { LiveMarks } from '../../keyspace/history/recent/live-marks.js';
import { RecentSource } from '../../keyspace/history/recent/recent-source.js';
import { type RecentTimeline, readRecentTimeline } from '../../keyspace/history/recent/recent-timeline.js';
import { createStoredReads } from '../../keyspace/history/timeline/stored-reads.js';

import type { ListingPorts } from '../../keyspace/tree/listing.js';
import {
  type EarlierChanges,
  type EarlierRequest,
  readEarlierChanges,
} from '../../keyspace/watch/earlier-changes.js';
import { knownRoots, likelyRoots } from '../../kubernetes/codec/resources.js';
import { changeFeed } from './change-feed.js';
import { getDecryptingClient } from './decrypting-client.js';
import { perSession } from './per-session.js';
import { getReadableKeys } from './readable-keys.js';
import type { Services } from './services.js';
import { sharedTicks } from './shared-ticks.js';
import { createSleep } from './sleep.js';

export interface RecentStart {
  readonly reads: ListingPorts;
  /** The number of keys at the first verdict, if the metrics have it. */
  readonly knownKeys: number | undefined;
  onTimeline(timeline: RecentTimeline): void;
}

export interface ChangesJob extends Omit<EarlierRequest, 'pause'> {
  onRead(changes: EarlierChanges): void;
  /** @param reason a clause */
  onFailure(reason: string): void;
}

/** The deletions of one cause come within moments, and make one mark. */
const gatherMs = 1_000;
/** Live changes go first. At 10,000 of them a second, the longest timeline takes 12 s more. */
const floodPace = { fullAtChanges: 2_500, msPerChange: 0.3 } as const;

/**
 * Reads the recent past of a session after its first verdict: the changes before a log, and once the timeline of the
 * last hour, which then follows the live watch. It holds no history between two reads.
 */
class RecentPastReader {
  readonly #services: Services;
  #start: RecentStart | undefined;
  /** A session has one log, so only its last request counts. */
  #job: ChangesJob | undefined;
  #isTimelineDue = false;
  #isReading = false;
  /** The timeline as it was read, and its continuation. A break of the history replaces both. */
  #timeline: { past?: RecentTimeline; readonly live: LiveMarks; isUpdating: boolean };

  constructor(services: Services) {
    this.#services = services;
    this.#timeline = this.#createTimeline();
  }

  start(start: RecentStart): void {
    this.#start = start;
    changeFeed(this.#services).listen((message) => this.#follow(message));
    void this.#readAll();
  }

  readChanges(job: ChangesJob): void {
    this.#job = job;
    void this.#readAll();
  }

  /** Reads the past from this host's member while no member responds. It ends with the last change before the stop. */
  async readStopped(dataDirectory: string, job: Omit<ChangesJob, 'toRevision'>): Promise<void> {
    const { openHistory, openKeyring, registryRoot, signal, nowMs } = this.#services;
    const start = this.#start;
    if (start === undefined || openHistory?.serveStopped === undefined) {
      return;
    }
    const { reads, onTimeline } = start;
    let stopped: StoppedMember | undefined;
    try {
      stopped = await openHistory.serveStopped(dataDirectory, signal);
      const ports = {
        client: stopped.client,
        openHistory: stopped.openHistory,
        openKeyring,
        registryRoot,
        signal,
      };
      const toRevision = await readNewestRevision(ports);
      await RecentSource.use(toRevision, ports, async (source) => {
        job.onRead(await readEarlierChanges(source, { ...job, toRevision, pause: reads.pause }));
        const timeline = await readRecentTimeline(source, nowMs(), { reads, isFile: true });
        if (this.#timeline.past === undefined && !signal.aborted) {
          onTimeline(timeline);
        }
      });
    } catch (error) {
      if (!signal.aborted) {
        debugLog?.error('error', error);
        job.onFailure(dropPeriod(explainError(error)));
      }
    } finally {
      await stopped?.close();
    }
  }

  #createTimeline() {
    const { registryRoot, signal } = this.#services;
    const roots = [...new Set([...likelyRoots(registryRoot), ...knownRoots])];
    const reads = createStoredReads(getDecryptingClient(this.#services), signal);
    return { live: new LiveMarks({ roots, ...reads }), isUpdating: false };
  }

  #follow(message: WatchMessage): void {
    if (message.kind === 'reset' && message.discontinuity.kind === 'broken') {
      this.#timeline = this.#createTimeline();
    } else if (message.kind === 'created' && this.#timeline.past === undefined) {
      this.#isTimelineDue = true;
      void this.#readAll();
    } else if (message.kind === 'events') {
      this.#timeline.live.note(message.events, message.receivedMs);
      this.#scheduleUpdate();
    }
  }

  async #readAll(): Promise<void> {
    const start = this.#start;
    if (start === undefined || this.#isReading) {
      return;
    }
    this.#isReading = true;
    while ((this.#job !== undefined || this.#isTimelineDue) && !this.#services.signal.aborted) {
      await this.#read(start);
    }
    this.#isReading = false;
  }

  async #read(start: RecentStart): Promise<void> {
    const { client, openHistory, openKeyring, registryRoot, signal } = this.#services;
    const { reads, knownKeys } = start;
    this.#start = { ...start, knownKeys: undefined };
    let job = this.#job;
    this.#job = undefined;
    try {
      // etcd loads all changes up to the present for a replay, so its limits count from there.
      const newest = Math.max(job?.toRevision ?? 0, await readNewestRevision({ client, signal }));
      const { spans } = getReadableKeys(this.#services);
      // The operator may scroll back through all of the WAL.
      const walBytesMax = job !== undefined && job.spanMs === undefined ? Infinity : undefined;
      const ports = { client, openHistory, openKeyring, registryRoot, signal, knownKeys, spans, walBytesMax };
      await RecentSource.use(newest, ports, async (source) => {
        job?.onRead(await readEarlierChanges(source, { ...job, pause: reads.pause }));
        job = undefined;
        await this.#readTimeline(source, start);
      });
    } catch (error) {
      // The next connection tries again.
      this.#isTimelineDue = false;
      if (!signal.aborted) {
        debugLog?.error('error', error);
        job?.onFailure(dropPeriod(explainError(error)));
      }
    }
  }

  async #readTimeline(source: RecentSource, { reads, onTimeline }: RecentStart): Promise<void> {
    const timeline = this.#timeline;
    const isDue = this.#isTimelineDue && timeline.past === undefined;
    this.#isTimelineDue = false;
    if (!isDue) {
      return;
    }
    const { isFile = false, dataTimeMs, nowMs } = this.#services;
    timeline.past = await readRecentTimeline(source, dataTimeMs?.() ?? nowMs(), {
      reads,
      isFile,
      pace: (changes) => this.#yieldToFlood(changes),
    });
    if (timeline === this.#timeline && !this.#services.signal.aborted) {
      onTimeline(timeline.past);
      this.#scheduleUpdate();
    }
  }

  async #yieldToFlood(changes: number): Promise<void> {
    const share = Math.min(1, sharedTicks(this.#services).floodSize / floodPace.fullAtChanges);
    const pauseMs = Math.floor(changes * share * floodPace.msPerChange);
    if (pauseMs > 0) {
      await createSleep(this.#services)(pauseMs, this.#services.signal);
    }
  }

  #scheduleUpdate(): void {
    const timeline = this.#timeline;
    const { past } = timeline;
    if (past === undefined || timeline.isUpdating || !timeline.live.hasNews) {
      return;
    }
    timeline.isUpdating = true;
    this.#services.after(gatherMs, () => {
      void timeline.live
        .update(past, this.#services.nowMs())
        .then(
          (updated) => {
            if (updated !== undefined && timeline === this.#timeline && !this.#services.signal.aborted) {
              this.#start?.onTimeline(updated);
            }
          },
          (error: unknown) => debugLog?.error('error', error),
        )
        .finally(() => {
          timeline.isUpdating = false;
          this.#scheduleUpdate();
        });
    });
  }
}

export const getRecentPast = perSession((services) => new RecentPastReader(services));
