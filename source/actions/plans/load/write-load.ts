import { randomBytes } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { errorMessage } from '../../../../node-core/shared/error-message.js';
import { KVService } from '../../../../proto/generated/etcdserverpb.js';
import { safeText } from '../../../base/text/safe-text.js';
import { dropPeriod } from '../../../base/text/sentence.js';
import type { BulkConnection, EtcdClient } from '../../../etcd/client/api.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import type { LoadStep } from '../plan.js';
import { type LoadFigures, measureTimes } from './load-figures.js';
import { keyBytes, valueBytes } from './load-size.js';
import { TestLeases } from './test-leases.js';

export interface LoadPorts {
  readonly client: Pick<EtcdClient, 'kv' | 'lease' | 'openBulkConnection'>;
  pause(ms: number): Promise<void>;
}

export interface LoadProgress {
  readonly writes: number;
  readonly elapsedMs: number;
}

/** The result, and whether all keys were removed. */
export interface LoadOutcome {
  readonly figures: LoadFigures;
  /** How long etcd takes at most to remove the keys that are left, in milliseconds. 0 when none are. */
  readonly leftForMs: number;
}

/**
 * Writes keys at the rate of the load, measures each write, and removes the keys. Every key belongs to a lease, so
 * that etcd removes it also when this program is killed or cut off. A failed write, or a cluster that acknowledges none,
 * ends the test early, because it must not make things worse.
 * @throws EtcdError when it cannot begin
 */
export async function writeLoad(
  step: LoadStep,
  ports: LoadPorts,
  stop: AbortSignal,
  onProgress: (progress: LoadProgress) => void,
): Promise<LoadOutcome> {
  const connections = await openConnections(step, ports);
  try {
    const leases = await TestLeases.grant(ports.client, step);
    let figures: LoadFigures;
    try {
      // When this user may not write here, the usual client says so.
      await ports.client.kv.put({ key: buildKey(step), value, lease: leases.leaseOf(0) });
      figures = await new LoadRun(step, ports, connections, leases).run(stop, onProgress);
    } finally {
      await leases.revoke(ports);
    }
    return { figures, leftForMs: leases.leftForMs };
  } finally {
    closeAll(connections);
  }
}

/** Before it reads them, a member takes 64 kB of writes on a connection, which are a few more than this. */
const writersOfConnection = 40;
const openMaxMs = 10_000;

/** Spreads the connections over the members, as clients of a cluster do. @throws EtcdError */
async function openConnections(
  { members, writers }: LoadStep,
  { client }: LoadPorts,
): Promise<readonly BulkConnection[]> {
  const signal = AbortSignal.timeout(openMaxMs);
  const opening = Array.from({ length: Math.ceil(writers / writersOfConnection) }, (_, index) => {
    const endpoint = members[index % members.length]?.endpoint ?? '';
    return client.openBulkConnection(endpoint, signal).catch((error: unknown) => {
      throw explainOpening(error, endpoint);
    });
  });
  const opened = await Promise.allSettled(opening);
  const connections = opened.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
  const failed = opened.find((each) => each.status === 'rejected');
  if (failed !== undefined) {
    closeAll(connections);
    throw failed.reason;
  }
  return connections;
}

function explainOpening(error: unknown, endpoint: string): EtcdError {
  if (error instanceof EtcdError) {
    return error;
  }
  const detail = errorMessage(error);
  return new EtcdError(
    'unreachable',
    `${endpoint} accepts no more connections (${detail})`,
    detail,
    endpoint,
  );
}

function closeAll(connections: readonly BulkConnection[]): void {
  for (const connection of connections) {
    connection.close();
  }
}

const tickMs = 1;
/** After this time without any response, the cluster is in trouble, and the test must not add to that. */
const silenceMaxMs = 5_000;
const value = Buffer.alloc(valueBytes, 'x');

function buildKey({ prefix }: LoadStep): Buffer {
  const random = randomBytes(8).toString('hex');
  return Buffer.from(prefix + random.padEnd(keyBytes, '0'));
}

/** One run of a load. Times come from `performance.now()`. */
class LoadRun {
  readonly #step: LoadStep;
  readonly #ports: LoadPorts;
  readonly #connections: readonly BulkConnection[];
  readonly #leases: TestLeases;
  readonly #times: Float64Array;
  readonly #startedMs = performance.now();
  #responses = 0;
  #sent = 0;
  /** Writes that are due, but wait until another one completes. */
  #queued = 0;
  #underWay = 0;
  #respondedMs = performance.now();
  #hasFailed = false;

  constructor(step: LoadStep, ports: LoadPorts, connections: readonly BulkConnection[], leases: TestLeases) {
    this.#step = step;
    this.#ports = ports;
    this.#connections = connections;
    this.#leases = leases;
    this.#times = new Float64Array(Math.ceil((step.perSecond * step.durationMs) / 1_000));
  }

  async run(stop: AbortSignal, onProgress: (progress: LoadProgress) => void): Promise<LoadFigures> {
    const loopBefore = performance.eventLoopUtilization();
    const { perSecond, writers, durationMs } = this.#step;
    let due = 0;
    for (;;) {
      const elapsedMs = performance.now() - this.#startedMs;
      const isBroken = stop.aborted || this.#hasFailed || this.#isSilent();
      const isOver = elapsedMs >= durationMs || isBroken;
      const dueNow = isOver ? due : Math.floor((elapsedMs * perSecond) / 1_000);
      // As in etcdctl, a write that finds as many waiting as there are writers is never sent.
      this.#queued = isBroken ? 0 : Math.min(writers, this.#queued + dueNow - due);
      due = dueNow;
      this.#sendQueued();
      onProgress({ writes: this.#responses, elapsedMs });
      if (isOver && (this.#underWay === 0 || this.#isSilent() || this.#hasFailed)) {
        break;
      }
      await this.#ports.pause(tickMs);
    }
    const { utilization } = performance.eventLoopUtilization(loopBefore);
    return {
      ...measureTimes(this.#times.subarray(0, this.#responses), this.#respondedMs - this.#startedMs),
      failure: await this.#explainFailure(),
      busy: utilization,
    };
  }

  #isSilent(): boolean {
    return this.#underWay > 0 && performance.now() - this.#respondedMs > silenceMaxMs;
  }

  #sendQueued(): void {
    while (this.#queued > 0 && this.#underWay < this.#step.writers && !this.#hasFailed) {
      this.#queued -= 1;
      this.#send();
    }
  }

  #send(): void {
    const connection = this.#connections[this.#sent % this.#connections.length];
    const request = KVService.put.request.encode({
      key: buildKey(this.#step),
      value,
      lease: this.#leases.leaseOf(this.#sent),
    });
    this.#sent += 1;
    this.#underWay += 1;
    const sentMs = performance.now();
    connection?.call(KVService.put.path, request, (hasResponse) => {
      this.#underWay -= 1;
      if (!hasResponse) {
        this.#hasFailed = true;
        return;
      }
      this.#respondedMs = performance.now();
      this.#times[this.#responses] = this.#respondedMs - sentMs;
      this.#responses += 1;
      this.#sendQueued();
    });
  }

  /** Writes once more with the usual client, which says why a write fails. */
  async #explainFailure(): Promise<string | undefined> {
    if (this.#isSilent()) {
      return `no write was acknowledged for ${silenceMaxMs / 1_000} s`;
    }
    if (!this.#hasFailed) {
      return undefined;
    }
    try {
      await this.#ports.client.kv.put({ key: buildKey(this.#step), value, lease: this.#leases.leaseOf(0) });
    } catch (error) {
      return error instanceof EtcdError ? dropPeriod(safeText(error.message)) : String(error);
    }
    return 'a connection broke or a member refused it, but the next write worked';
  }
}
