import type { EtcdClient } from '../../etcd/client/api.js';
import type { MemberMetrics } from '../../etcd/metrics/member-metrics.js';
import { type MetricsReading, readMetricsPage } from '../../etcd/metrics/reading.js';
import { summarizeReadings } from '../../etcd/metrics/summarize-readings.js';
import type { ClusterEvidence, MemberEvidence, MemberStatus, ProbeResult } from '../etcd/evidence.js';
import { findMemberOnHost } from '../etcd/host.js';
import { buildProbeFailure, captureResult, responseTimeoutMs } from './status.js';

interface MetricsPorts {
  readonly client: Pick<EtcdClient, 'metricsPage' | 'commandTimeoutMs'>;
  readonly signal?: AbortSignal | undefined;
  /** Wall time in milliseconds. */
  nowMs(): number;
}

/** Metrics are read less often than the status, because a page has some hundred kilobytes. */
const everyMs = 12_000;
/** The pause after a failure. A URL that serves no metrics will not do so a moment later. */
const retryMs = 60_000;
/** Probes end a little before or after a full second. */
const slackMs = 500;

/** The metrics of one member. */
interface Known {
  readonly result: ProbeResult<MemberMetrics>;
  /** The readings so far, the oldest first. A failure does not end them. */
  readonly readings: readonly MetricsReading[];
  readonly dueMs: number;
}

/** Reads the metrics of a cluster's members, and remembers them for comparison. Use one instance for each client. */
export class MetricsReader {
  readonly #ports: MetricsPorts;
  readonly #known = new Map<bigint, Known>();
  readonly #running = new Map<bigint, Promise<void>>();

  constructor(ports: MetricsPorts) {
    this.#ports = ports;
  }

  /**
   * Adds the metrics of the members that respond. Metrics that were read less than twelve seconds ago are not
   * read again, unless `isNow` is set. Metrics that could not be read are left alone for a minute in any
   * case. `deadline` ends the wait: a page that arrives later is in the next evidence.
   */
  async addMetrics(
    evidence: ClusterEvidence,
    { isNow = false, deadline }: { readonly isNow?: boolean; readonly deadline?: Promise<unknown> } = {},
  ): Promise<ClusterEvidence> {
    const all = Promise.all(evidence.members.map((member) => this.#update(evidence, member, isNow)));
    await (deadline === undefined ? all : Promise.race([all, deadline]));
    return { ...evidence, members: evidence.members.map((member) => this.#attach(member)) };
  }

  #update(evidence: ClusterEvidence, member: MemberEvidence, isNow: boolean): Promise<void> {
    const { id, status, endpoint } = member;
    if (id === undefined || endpoint === undefined || !status.known || evidence.isProxied === true) {
      return Promise.resolve();
    }
    const known = this.#known.get(id);
    const isDue =
      known === undefined || (isNow && known.result.known) || known.dueMs <= this.#ports.nowMs() + slackMs;
    const running = this.#running.get(id);
    if (running !== undefined || !isDue) {
      return running ?? Promise.resolve();
    }
    const isOnHost = findMemberOnHost(evidence) === member;
    const urls = [endpoint, ...(isOnHost ? (evidence.host?.etcd?.metricsUrls ?? []) : [])];
    const reading = this.#read(id, urls).finally(() => this.#running.delete(id));
    this.#running.set(id, reading);
    return reading;
  }

  /** Asks the URL that responded last time first. */
  async #read(id: bigint, urls: readonly string[]): Promise<void> {
    const before = this.#known.get(id);
    const last = before?.result.known === true ? before.result.value.url : undefined;
    const ordered = urls.toSorted((one, other) => Number(other === last) - Number(one === last));
    const reasons: string[] = [];
    for (const url of ordered) {
      const result = await this.#readPage(url, id);
      if (result.known) {
        const metrics = summarizeReadings(url, result.value, before?.readings ?? []);
        const dueMs = result.value.atMs + everyMs;
        this.#known.set(id, { result: { known: true, value: metrics }, readings: metrics.readings, dueMs });
        return;
      }
      reasons.push(result.why.message);
    }
    this.#known.set(id, {
      result: buildProbeFailure('failed', reasons.join('; ')),
      readings: before?.readings ?? [],
      dueMs: this.#ports.nowMs() + retryMs,
    });
  }

  async #readPage(url: string, id: bigint): Promise<ProbeResult<MetricsReading>> {
    const { client, signal } = this.#ports;
    const timeoutMs = responseTimeoutMs(client);
    const page = await captureResult(client.metricsPage(url, { timeoutMs, ...(signal && { signal }) }));
    if (!page.known) {
      return page;
    }
    const reading = readMetricsPage(page.value, this.#ports.nowMs());
    if (reading === undefined) {
      return buildProbeFailure('failed', `${url}/metrics does not serve etcd's metrics`);
    }
    // A proxy, or a loopback URL that a member on another host advertises, leads to somebody else's metrics.
    return reading.memberId === id
      ? { known: true, value: reading }
      : buildProbeFailure('failed', `${url}/metrics belongs to another member`);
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
    return result.known
      ? {
          ...member,
          metrics: result,
          status: { known: true, value: completeStatus(status.value, result.value) },
        }
      : { ...member, metrics: result };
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
