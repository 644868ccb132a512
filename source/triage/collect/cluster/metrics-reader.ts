import { responseTimeoutMs } from '../../../etcd/client/capture-result.js';
import { LoadHistory, type LoadSample } from '../../../etcd/metrics/load-history.js';
import type { MemberMetrics } from '../../../etcd/metrics/member-metrics.js';
import type { MetricsReading } from '../../../etcd/metrics/reading.js';
import { summarizeReadings } from '../../../etcd/metrics/summarize-readings.js';
import { buildProbeFailure, type ProbeFailure, type ProbeResult } from '../../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence, MemberStatus } from '../../evidence/cluster/evidence.js';
import { findLocalOf } from '../../evidence/host/own-member.js';
import { type MetricsPorts, requestMetrics } from '../requests.js';

/** Metrics are read less often than the status, because a page has some hundred kilobytes. */
const everyMs = 12_000;
/** The interval while graphs are shown. */
const liveEveryMs = 2_000;
/** A member that is slow to produce its page, as with thousands of connections, spends at most this share on it. */
const liveShareMax = 0.02;
/** The pause after a failure. A URL that serves no metrics will not do so a moment later. */
const retryMs = 60_000;
/** The longer timeout of background reads. An overloaded member is slow exactly when its metrics matter most. */
const backgroundTimeoutMs = 15_000;
/** The load of a slow member counts as unknown after this time without a page. */
const lateMaxMs = 45_000;
/** A reading that is due within this time is taken now, because the probes do not end at exact intervals. */
const slackMs = 500;

const hasTimedOut = (result: ProbeResult<unknown>): boolean =>
  !result.known && result.why.reason === 'timeout';

/** The metrics of one member. */
interface MetricsState {
  readonly result: ProbeResult<MemberMetrics>;
  /** The readings so far, the oldest first. They are kept after a failure. */
  readonly readings: readonly MetricsReading[];
  /** The URLs that have all failed, if `result` is a failure. */
  readonly failedUrls?: readonly string[];
  readonly dueMs: number;
  readonly liveDueMs: number;
  readonly load: LoadHistory;
}

interface ReadOptions {
  /** Reads metrics even if they were read less than twelve seconds ago. */
  readonly isNow?: boolean;
  /**
   * Reads metrics as often as every two seconds. The additional readings only go into `loadSamples`, so that rules
   * compare readings at the same intervals as otherwise.
   */
  readonly isLive?: boolean;
  /** Ends the wait. A page that arrives later is in the next evidence. */
  readonly deadline?: Promise<unknown>;
}

/** Reads the metrics of a cluster's members, and remembers them for comparison. Use one instance for each client. */
export class MetricsReader {
  readonly #ports: MetricsPorts;
  readonly #isBackground: boolean;
  readonly #known = new Map<bigint, MetricsState>();
  readonly #running = new Map<bigint, Promise<void>>();

  /** @param isBackground true if nothing waits for the pages, so that slow members get more time */
  constructor(ports: MetricsPorts, { isBackground = false } = {}) {
    this.#ports = ports;
    this.#isBackground = isBackground;
  }

  /** Adds the metrics of the members that respond. After a failure, even `isNow` waits for a minute. */
  async addMetrics(evidence: ClusterEvidence, options: ReadOptions = {}): Promise<ClusterEvidence> {
    const { deadline } = options;
    const all = Promise.all(evidence.members.map((member) => this.#update(evidence, member, options)));
    await (deadline === undefined ? all : Promise.race([all, deadline]));
    const members = evidence.members.map((member) => ({
      ...this.#attach(member),
      loadSamples: this.#listLoad(member),
    }));
    return { ...evidence, members };
  }

  #update(evidence: ClusterEvidence, member: MemberEvidence, { isNow, isLive }: ReadOptions): Promise<void> {
    const { id, status, endpoint } = member;
    const mayRespond = status.known || (this.#isBackground && hasTimedOut(status));
    if (id === undefined || endpoint === undefined || !mayRespond || evidence.isProxied === true) {
      return Promise.resolve();
    }
    const known = this.#known.get(id);
    const soonMs = this.#ports.nowMs() + slackMs;
    const urls = [endpoint, ...(findLocalOf(evidence, member)?.etcd?.metricsUrls ?? [])];
    // This host's files may have been read after the failure.
    const hasNewUrl = urls.slice(1).some((url) => known?.failedUrls?.includes(url) === false);
    const isDue =
      known === undefined || hasNewUrl || (isNow === true && known.result.known) || known.dueMs <= soonMs;
    const running = this.#running.get(id);
    if (running !== undefined || !(isDue || (isLive === true && known.liveDueMs <= soonMs))) {
      return running ?? Promise.resolve();
    }
    const reading = this.#read(id, urls, isDue).finally(() => this.#running.delete(id));
    this.#running.set(id, reading);
    return reading;
  }

  async #read(id: bigint, urls: readonly string[], isDue: boolean): Promise<void> {
    const before = this.#known.get(id);
    const { readings = [], load = new LoadHistory() } = before ?? {};
    const startedMs = this.#ports.nowMs();
    const page = await this.#readAnyPage(id, urls, before?.result);
    const nowMs = this.#ports.nowMs();
    let liveDueMs = nowMs + (readings.length > 0 ? everyMs : retryMs);
    if (page.known) {
      load.addReading(page.value.reading);
      liveDueMs = nowMs + Math.max(liveEveryMs, (nowMs - startedMs) / liveShareMax);
    } else if (!hasTimedOut(page)) {
      load.addGap(nowMs);
    }
    if (!isDue && before?.result.known === true) {
      this.#known.set(id, { ...before, liveDueMs });
    } else if (page.known) {
      const value = summarizeReadings(page.value.url, page.value.reading, readings);
      const result = { known: true, value } as const;
      this.#known.set(id, { result, readings: value.readings, dueMs: nowMs + everyMs, liveDueMs, load });
    } else {
      const dueMs = hasTimedOut(page) ? liveDueMs : nowMs + retryMs;
      this.#known.set(id, { result: page, failedUrls: urls, readings, dueMs, liveDueMs, load });
    }
  }

  /** Asks the URL that responded last time first. */
  async #readAnyPage(
    id: bigint,
    urls: readonly string[],
    before: MetricsState['result'] | undefined,
  ): Promise<ProbeResult<{ readonly url: string; readonly reading: MetricsReading }>> {
    const last = before?.known === true ? before.value.url : undefined;
    const failures: ProbeFailure[] = [];
    for (const url of urls.toSorted((one, other) => Number(other === last) - Number(one === last))) {
      const result = await this.#readPage(url, id);
      if (result.known) {
        return { known: true, value: { url, reading: result.value } };
      }
      failures.push(result.why);
    }
    const isSlow = failures.some(({ reason }) => reason === 'timeout');
    return buildProbeFailure(
      isSlow ? 'timeout' : 'failed',
      failures.map(({ message }) => message).join('; '),
    );
  }

  async #readPage(url: string, id: bigint): Promise<ProbeResult<MetricsReading>> {
    const timeoutMs = Math.max(
      responseTimeoutMs(this.#ports.client),
      this.#isBackground ? backgroundTimeoutMs : 0,
    );
    const page = await requestMetrics(this.#ports, url, timeoutMs);
    if (!page.known) {
      return page;
    }
    const reading = page.value;
    if (reading === undefined) {
      return buildProbeFailure('failed', `${url}/metrics does not serve etcd's metrics`);
    }
    // A proxy, or a loopback URL that a member on another host advertises, leads to somebody else's metrics.
    return reading.memberId === id
      ? { known: true, value: reading }
      : buildProbeFailure('failed', `${url}/metrics belongs to another member`);
  }

  /**
   * Returns the load samples of a member, and marks the time as missing if the member is down. A timeout does not count
   * until `lateMaxMs`, because the next reading covers that time.
   */
  #listLoad({ id, status }: MemberEvidence): readonly LoadSample[] {
    const known = id === undefined ? undefined : this.#known.get(id);
    if (known === undefined) {
      return [];
    }
    const nowMs = this.#ports.nowMs();
    const failures = [status, known.result].filter((result) => !result.known);
    const isOverdue = nowMs - (known.load.lastReadMs ?? nowMs) > lateMaxMs;
    if (failures.some((failure) => isOverdue || !hasTimedOut(failure))) {
      known.load.addGap(nowMs);
    }
    return known.load.samples;
  }

  #attach(member: MemberEvidence): MemberEvidence {
    const { id, status } = member;
    if (!status.known) {
      return { ...member, metrics: buildProbeFailure('not-asked', 'the member does not respond') };
    }
    const result = id === undefined ? undefined : this.#known.get(id)?.result;
    if (result === undefined) {
      return member;
    }
    const value = result.known ? completeStatus(status.value, result.value) : status.value;
    return { ...member, metrics: result, status: { known: true, value } };
  }
}

/** Adds what etcd before 3.6 leaves out of its status. */
function completeStatus(status: MemberStatus, { quota, dbSizeInUse }: MemberMetrics): MemberStatus {
  const isReported = status.quota.kind === 'reported' || status.quota.kind === 'none';
  return {
    ...status,
    dbSizeInUse: status.dbSizeInUse ?? (dbSizeInUse || undefined),
    quota:
      isReported || quota === undefined
        ? status.quota
        : quota === 'none'
          ? { kind: 'none' }
          : { kind: 'reported', bytes: quota },
  };
}
