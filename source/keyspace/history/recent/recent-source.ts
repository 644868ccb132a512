/**
 * The newest history of a cluster, for a read that nobody has asked for. It prefers the WAL, which costs etcd little.
 * One bounded replay adds what the WAL lacks, or replaces it.
 */

import type {
  ChangesPage,
  ChangesRequest,
  LoggedRevision,
  Reach,
} from '../../../../node-core/offline/history/log-history.js';
import { allKeys, type ByteString } from '../../../base/bytes/byte-string.js';
import { sumOf } from '../../../base/collections.js';
import { formatNumber } from '../../../base/text/quantities.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import type { KeySpan } from '../../../etcd/client/granted-keys.js';
import { findOldestReadableRevision } from '../../../etcd/client/history-edge.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { createDecryptingClient } from '../../../kubernetes/encryption/decrypting-client.js';
import type { OpenKeyring } from '../../../kubernetes/encryption/keyring.js';
import { unaskedKeysMax } from '../../tree/budget.js';
import type { OpenHistory } from '../log/open-history.js';
import { NoLogError, Past } from '../log/past.js';
import { findLeaseClock } from '../moment-clocks.js';
import { planReplay } from '../replay/plan-replay.js';
import type { RevisionSpan } from '../replay/span.js';
import { tallyChanges, toPrefixRanges } from '../replay-revisions.js';
import type { ChangeSource } from '../timeline/change-reader.js';
import { ChangeCollector } from '../timeline/replayed-history.js';
import type { Timeline } from '../timeline/timeline.js';

export interface RecentPorts extends ReplayPorts {
  readonly openHistory: OpenHistory | undefined;
  readonly openKeyring: OpenKeyring | undefined;
  /** The `--etcd-prefix` of this host's API server. */
  readonly registryRoot: string | undefined;
  /** True for a command that waits for the WAL, and replays no watch. Without a WAL, the source has no revision. */
  readonly isWalOnly?: boolean;
  /** Replaces the usual limit of the bytes that are read at the end of the WAL. */
  readonly walBytesMax?: number | undefined;
}

/** About an hour of a cluster with 100 nodes. */
const unaskedWalBytes = 32 << 20;

/** The main thread takes a page of this size in a few milliseconds. */
const pageChanges = 300;
const revisionLimit = 1_000;
/** A replay repeats all changes after the revision that the WAL lacks. That revision is worth this many. */
const repeatedChangesMax = 10_000;
/** etcd's default limit for a transaction. A larger revision is a deletion, and says nothing about the others. */
const usualChangesMax = 128;

/** Its methods reject with an EtcdError, or with a NoLogError if the WAL fails after it was opened. */
export class RecentSource implements ChangeSource {
  readonly ports: RecentPorts;
  readonly newest: number;
  /** The key of a Kubernetes Lease whose renewals show the time. */
  lease: ByteString | undefined;
  /** True if a WAL that may exist is not used, because the cluster has too many keys or the first read failed. */
  isWalSkipped = false;
  readonly #opener: OpenHistory | undefined;
  #wal: Past | undefined;
  /** A sentence that says why the WAL is not used. */
  #walAbsence = '';
  /** The number of changes of each revision that the WAL has returned. */
  readonly #changeCounts = new Map<number, number>();
  #stored: Promise<number> | undefined;
  #replay: Promise<BoundedReplay> | undefined;
  /** Why the history ends, once `reach` has met its end. */
  #limit: string | undefined;

  private constructor(newest: number, ports: RecentPorts) {
    this.newest = newest;
    this.ports = ports;
    this.#opener = ports.openHistory?.fork?.(ports.walBytesMax ?? unaskedWalBytes, ports.isWalOnly);
  }

  /** Runs `work` on the history up to a revision, and then ends the thread of the WAL. */
  static async use<T>(
    newest: number,
    ports: RecentPorts,
    work: (source: RecentSource) => Promise<T>,
  ): Promise<T> {
    const source = new RecentSource(newest, ports);
    const close = (): void => void source.#opener?.close?.();
    ports.signal.addEventListener('abort', close, { once: true });
    try {
      await source.#open();
      return await work(source);
    } finally {
      ports.signal.removeEventListener('abort', close);
      close();
    }
  }

  get origin(): Timeline['origin'] {
    return this.#wal === undefined
      ? { kind: 'cluster', reason: this.#walAbsence, isCut: false }
      : { kind: 'log' };
  }

  /** A clause that says why `reach` goes back no further. Undefined until it has met that end. */
  get limit(): string | undefined {
    return this.#limit;
  }

  async #open(): Promise<void> {
    const { client, openKeyring, registryRoot, signal } = this.ports;
    const decrypting = createDecryptingClient(client, openKeyring);
    const opening = this.#openWal();
    const finding = findLeaseClock(decrypting, likelyRoots(registryRoot), { signal });
    // A thread that started after a failure would never be closed.
    await Promise.allSettled([opening, finding]);
    [this.lease] = await Promise.all([finding, opening]);
  }

  async #openWal(): Promise<void> {
    const { client, signal } = this.ports;
    try {
      await this.#requireCheapWal();
      signal.throwIfAborted();
      const wal = new Past(client, this.#opener, {});
      await wal.readReach(Number.MAX_SAFE_INTEGER, signal);
      this.#wal = wal;
    } catch (error) {
      if (!(error instanceof NoLogError)) {
        throw error;
      }
      this.#walAbsence = error.message;
      this.isWalSkipped ||= error.cause !== undefined && !(error.cause instanceof EtcdError);
    }
  }

  /** The WAL is checked against the names of all live keys, which etcd has to list. */
  async #requireCheapWal(): Promise<void> {
    const { client, spans, knownKeys, signal } = this.ports;
    if (spans !== undefined) {
      throw new NoLogError('The write-ahead log is checked against all keys, which this user may not read.');
    }
    if (this.#opener === undefined || !(await client.readCapabilities({ signal })).hasRaft) {
      throw new NoLogError('No write-ahead log is known for this connection.');
    }
    const counting = { ...allKeys, countOnly: true, serializable: true };
    const keys = knownKeys ?? (await client.kv.range(counting, { signal })).count;
    if (keys > unaskedKeysMax) {
      this.isWalSkipped = true;
      throw new NoLogError(`The write-ahead log is not read unasked with ${formatNumber(keys)} keys.`);
    }
  }

  /** Returns the oldest revision at which etcd still reads keys. */
  findStored(): Promise<number> {
    this.#stored ??= findOldestReadableRevision(this.ports.client, this.newest, this.ports.signal);
    return this.#stored;
  }

  /** Replays once, and only if etcd still has a revision that is needed. */
  async #replayFor(revision: number): Promise<BoundedReplay | undefined> {
    if (this.ports.isWalOnly === true) {
      return undefined;
    }
    const after = await this.findStored();
    if (revision <= after) {
      return undefined;
    }
    this.#replay ??= replayBounded({ after, newest: this.newest }, this.ports);
    return await this.#replay;
  }

  async reach(revision: number): Promise<Reach> {
    const wanted = Math.max(1, Math.min(revision, this.newest));
    const logged = await this.#wal?.reachBack(wanted, this.ports.signal);
    let oldestRevision = Math.min(this.newest, logged?.oldestRevision ?? this.newest);
    // If the end of the WAL proves no revision, only a replay can go further back.
    if (logged?.isAtLimit && (oldestRevision < this.newest || this.ports.isWalOnly === true)) {
      return { ...logged, oldestRevision, newestRevision: this.newest };
    }
    if (oldestRevision > wanted) {
      const replay = await this.#replayFor(oldestRevision);
      const isOfWal = logged !== undefined && oldestRevision < (replay?.after ?? (await this.findStored()));
      oldestRevision = Math.min(oldestRevision, replay?.after ?? oldestRevision);
      const compacted = isOfWal
        ? 'older changes are compacted, and not in the WAL'
        : 'older changes are compacted';
      this.#limit = oldestRevision > wanted ? (replay?.reason ?? compacted) : this.#limit;
    }
    return { oldestRevision, newestRevision: this.newest, isWhole: oldestRevision > wanted, base: undefined };
  }

  async changes(request: ChangesRequest): Promise<ChangesPage> {
    const page = await this.#readWal(request);
    const lacking = page.revisions.filter((logged) => this.#isLacking(logged));
    const last = Math.max(0, lacking.at(-1)?.revision ?? 0, page.holes.at(-1)?.toRevision ?? 0);
    const replay = last === 0 || !this.#isWorthReplay(last) ? undefined : await this.#replayFor(last);
    if (replay === undefined || last <= replay.after) {
      return page;
    }
    const { after } = replay;
    const fromRevision = Math.max(request.fromRevision, after + 1);
    const toRevision = Math.min(last, fromRevision + pageChanges - 1);
    const proven = new Map(page.revisions.map((logged) => [logged.revision, logged]));
    const replayed = replay.changes
      .select({ ...request, fromRevision, toRevision })
      .map((logged) => chooseRevision(proven.get(logged.revision), logged));
    return {
      revisions: [...page.revisions.filter(({ revision }) => revision <= after), ...replayed],
      holes: page.holes
        .filter((hole) => hole.fromRevision <= after)
        .map((hole) => ({ ...hole, toRevision: Math.min(after, hole.toRevision) })),
      nextRevision: toRevision < request.toRevision ? toRevision + 1 : undefined,
    };
  }

  #isWorthReplay(revision: number): boolean {
    const counts = [...this.#changeCounts.values()];
    const mean = sumOf(counts, (count) => Math.min(count, usualChangesMax)) / Math.max(1, counts.length);
    return this.#replay !== undefined || mean * (this.newest - revision) <= repeatedChangesMax;
  }

  /** Kubernetes' Events end with leases that are older than what is read of the WAL. They are worth no replay. */
  #isLacking({ isComplete, isLeaseEnd }: LoggedRevision): boolean {
    return !isComplete && !(isLeaseEnd && this.lease !== undefined);
  }

  async #readWal(request: ChangesRequest): Promise<ChangesPage> {
    const { fromRevision, toRevision } = request;
    const bounded = { limit: pageChanges, revisionLimit, ...request, isPreview: true };
    const page = await this.#wal?.read((wal, options) => wal.changes(bounded, options), this.ports.signal);
    for (const { revision, changes } of page?.revisions ?? []) {
      this.#changeCounts.set(revision, Math.max(changes.length, this.#changeCounts.get(revision) ?? 0));
    }
    return page ?? { revisions: [], holes: [{ fromRevision, toRevision }], nextRevision: undefined };
  }

  async marks(fromRevision: number): ReturnType<ChangeSource['marks']> {
    return (
      (await this.#wal?.read((wal, options) => wal.marks(fromRevision, options), this.ports.signal)) ?? []
    );
  }
}

/** Only the WAL knows the writer, and whether a lease has ended. */
function chooseRevision(proven: LoggedRevision | undefined, replayed: LoggedRevision): LoggedRevision {
  if (proven === undefined) {
    return replayed;
  }
  return proven.isComplete ? proven : { ...replayed, user: proven.user, isLeaseEnd: proven.isLeaseEnd };
}

interface ReplayPorts {
  /** Delivers values as they are stored. */
  readonly client: EtcdClient;
  /** The keys that the user may read, unless that is all keys. */
  readonly spans?: readonly KeySpan[] | undefined;
  /** The current number of keys, if the metrics have it. */
  readonly knownKeys?: number | undefined;
  readonly signal: AbortSignal;
}

interface BoundedReplay {
  /** Has the changes after the revision `after`. */
  readonly changes: ChangeCollector;
  readonly after: number;
  /** A clause that says why older revisions of the span were not replayed. */
  readonly reason?: string;
}

/**
 * Replays etcd's newest history without being asked to, so it reads less rather than delay a writer.
 * @param span etcd must still have its revisions
 * @throws EtcdError
 */
async function replayBounded(span: RevisionSpan, ports: ReplayPorts): Promise<BoundedReplay> {
  const { client, spans, knownKeys } = ports;
  const plan = await planReplay('recent-past', span, ports, { keys: knownKeys, ownKeys: spans && 'none' });
  const ranges = spans === undefined ? toPrefixRanges('') : { prefixes: [], keys: [], spans };
  const { tally, after } = await tallyChanges(plan, ranges, ports, () => new ChangeCollector(() => true));
  if (after <= span.after) {
    return { changes: tally, after };
  }
  const reason = after === plan.after ? plan.reason : undefined;
  const usual = `a replay of more than ${formatNumber(span.newest - after)} revisions ${client.isPrivate ? 'takes long' : 'may delay writes'}`;
  return { changes: tally, after, reason: reason ?? usual };
}
