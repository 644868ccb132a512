import type { EtcdClient } from '../../../etcd/client/api.js';
import { captureResult } from '../../../etcd/client/capture-result.js';
import type { ProbeFailureReason, ProbeResult } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findRespondingMembers } from '../../evidence/cluster/responding-members.js';
import { type Stall, stallMinMs } from '../../evidence/load/stalls.js';
import { healthKey } from '../cluster/read-status.js';
import type { ProbePorts } from '../requests.js';

interface StallPorts extends ProbePorts<Pick<EtcdClient, 'kv' | 'maintenance' | 'endpoints'>> {
  /** Ends the watch. */
  readonly signal: AbortSignal;
  /** Resolves early when `signal` aborts. */
  pause(ms: number): Promise<unknown>;
}

interface Moment {
  readonly atMs: number;
  /** The time in which this process has run since the watch began. */
  readonly awakeMs: number;
}

interface Target {
  readonly since: Moment;
  /** Undefined until a response names the member. */
  id?: bigint | undefined;
  readonly responses: Moment[];
  /** The wall times of the requests that failed at once, as they do while no process listens. */
  readonly refusedAtMs: number[];
  hasEnded?: true;
}

const tickMs = 100;
const pauseMs = 500;
/** A request stays open during a stall, so that no further requests pile up in the member. */
const timeoutMs = 60_000;
const silentReasons: readonly ProbeFailureReason[] = ['timeout', 'unreachable'];

/**
 * Sends a small request to each member twice a second, from the first attempt of a diagnosis to the last. The probes
 * cannot show a stall that is over, because a retry replaces their results, and a late response counts as a response.
 */
export class StallWatch {
  readonly #ports: StallPorts;
  readonly #targets = new Map<string, Target>();
  #lastTick: Moment;

  constructor(ports: StallPorts) {
    this.#ports = ports;
    this.#lastTick = { atMs: ports.nowMs(), awakeMs: 0 };
    void this.#tick();
    this.#addEndpoints(ports.client.endpoints);
  }

  addMembers({ members }: ClusterEvidence): void {
    this.#addEndpoints(members.flatMap(({ endpoint }) => endpoint ?? []));
  }

  /** Lists the longest stall of each member that has returned its status. The probes report the other members. */
  listStalls(evidence: ClusterEvidence): readonly Stall[] {
    const members = evidence.isProxied === true ? [] : findRespondingMembers(evidence);
    return members.flatMap(({ member, status }) => this.#findStall(status.memberId, member.endpoint) ?? []);
  }

  #findStall(id: bigint, endpoint: string | undefined): Stall | undefined {
    const all = [...this.#targets];
    const own = all.flatMap(([url, target]) => (target.id === id || url === endpoint ? [target] : []));
    const now = own.some(({ hasEnded }) => !hasEnded) ? [this.#readClock()] : [];
    const responses = own.flatMap((target) => target.responses);
    // The map has the oldest target first.
    const moments = [...own.slice(0, 1).map(({ since }) => since), ...responses, ...now].toSorted(
      (one, other) => one.awakeMs - other.awakeMs,
    );
    const [longest] = moments
      .slice(1)
      .map((end, index) => ({ start: moments[index] ?? end, end }))
      .map(({ start, end }) => ({ start, end, silentMs: end.awakeMs - start.awakeMs - pauseMs }))
      .toSorted((one, other) => other.silentMs - one.silentMs);
    if (longest === undefined || longest.silentMs < stallMinMs) {
      return undefined;
    }
    const { start, end, silentMs } = longest;
    const isInside = (atMs: number): boolean => atMs > start.atMs && atMs < end.atMs;
    const middleMs = (start.atMs + end.atMs) / 2;
    return {
      id,
      startMs: start.atMs + pauseMs,
      endMs: end.atMs,
      silentMs,
      hasRespondedBefore: responses.includes(start),
      isOver: !now.includes(end),
      wasRefused: own.every(({ refusedAtMs }) => refusedAtMs.some(isInside)),
      haveOthersResponded: all.some(
        ([, other]) =>
          !own.includes(other) &&
          other.id !== undefined &&
          other.responses.some(({ atMs }) => Math.abs(atMs - middleMs) < silentMs / 4),
      ),
    };
  }

  /** Leaves out the time by which a tick is late, because this process may not have read a response meanwhile. */
  #readClock(): Moment {
    const atMs = this.#ports.nowMs();
    const passedMs = Math.max(0, Math.min(atMs - this.#lastTick.atMs, 2 * tickMs));
    return { atMs, awakeMs: this.#lastTick.awakeMs + passedMs };
  }

  async #tick(): Promise<void> {
    while (!this.#ports.signal.aborted) {
      await this.#ports.pause(tickMs);
      this.#lastTick = this.#readClock();
    }
  }

  #addEndpoints(endpoints: readonly string[]): void {
    for (const endpoint of new Set(endpoints.filter((each) => !this.#targets.has(each)))) {
      const target: Target = { since: this.#readClock(), responses: [], refusedAtMs: [] };
      this.#targets.set(endpoint, target);
      const end = (): void => {
        target.hasEnded = true;
      };
      this.#watch(endpoint, target).then(end, end);
    }
  }

  /**
   * Uses a serializable read, which needs no leader, because some versions of etcd return their status while the
   * database is blocked. The status is for a user who may not read. A request that was rejected is not sent again.
   */
  async #watch(endpoint: string, target: Target): Promise<void> {
    const { client, signal } = this.#ports;
    const options = { endpoint, timeoutMs, signal, anyCluster: true, unexplained: true };
    await this.#repeat(target, () =>
      client.kv.range({ key: healthKey, countOnly: true, serializable: true }, options),
    );
    await this.#repeat(target, () => client.maintenance.status(options));
  }

  async #repeat(target: Target, request: () => Promise<MemberResponse>): Promise<void> {
    const { signal, nowMs, pause } = this.#ports;
    while (!signal.aborted) {
      const sentMs = nowMs();
      const result: ProbeResult<MemberResponse> = await captureResult(request());
      if (result.known) {
        target.id = result.value.header?.memberId;
        target.responses.push(this.#readClock());
      } else if (!silentReasons.includes(result.why.reason)) {
        return;
      } else if (nowMs() - sentMs < pauseMs) {
        target.refusedAtMs.push(nowMs());
      }
      await pause(pauseMs);
    }
  }
}

interface MemberResponse {
  readonly header?: { readonly memberId: bigint } | undefined;
}
