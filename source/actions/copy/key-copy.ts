import { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes, keyAfter, toBytes } from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber, perSecond } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { isCompacted, isRevisionGone } from '../../etcd/client/read-failure.js';
import { hasSameValue, type KeyChange, KeysDiff, type KeyVersion } from '../../keyspace/history/keys-diff.js';
import { admitWatch } from '../../keyspace/history/replay/plan-replay.js';
import { parseLockKey } from '../../keyspace/leases/locks.js';
import type { CheckBatch } from '../plans/effects/effect.js';
import { measureWrite, sumVolumes } from '../plans/effects/write-volume.js';
import { findDropReason } from '../plans/same-cluster.js';
import { type CopyMark, markName, parseMark } from './copy-mark.js';
import { type CopySide, hasCopiedLease, isInSync, NamesAt, rangeOf, readRevision } from './copy-side.js';
import { Creations } from './creations.js';
import { type ChangeGroup, FollowedChanges } from './followed-changes.js';
import { describeKeptKeys, findKeptKeys, type KeptKeys } from './kept-keys.js';
import { Retrier } from './retrier.js';
import { createLostSourceFailure, type SourceHistory } from './source-history.js';
import { keepNewest } from './source-identity.js';
import { canFollow, readPosition, readProcessId, type SourcePosition } from './source-position.js';
import { describeExpiry, type ExpiringKey, TargetLeases } from './target-leases.js';
import { CopyFailure, type KeyWrite, TargetWriter } from './target-writer.js';

export interface KeyCopyOptions {
  readonly source: CopySide;
  readonly target: CopySide;
  readonly sourceClusterId: bigint;
  readonly targetClusterId: bigint | undefined;
  readonly sample?: CopyMark['sample'];
  /** The source as the plan saw it. */
  readonly position: SourcePosition;
  readonly history: SourceHistory;
  /** Operations in a transaction, including the operation for the mark. The target's `--max-txn-ops` limits them. */
  readonly operationsMax: number;
  /** True to end as soon as all is copied, in place of following the source. */
  readonly isOnce: boolean;
  readonly dropsLeases: boolean;
  /** Keys that the target had up to this revision may be replaced and deleted. 0: none. */
  readonly replaceUpTo: number;
}

export interface CopyPorts {
  nowMs(): number;
  pause(ms: number): Promise<void>;
  /** Called with each phase, in one sentence. */
  onPhase(text: string): Promise<void>;
  /** Called often, with the progress. */
  onProgress(text: string): void;
  readonly checkBatch: CheckBatch;
  /** True after SIGHUP, which stops the copy although the operator has not switched. */
  isHungUp(): boolean;
}

/** The comparison at the end, and what was written. */
export interface CopyResult {
  /** Keys that have the same value on both sides, and the right lease. */
  readonly equal: number;
  readonly different: number;
  /** The different keys that stay on the target, because the source may have lost them. */
  readonly kept: number;
  /** The first keys that differ, with the source's key. */
  readonly examples: readonly CopyDifference[];
  /** The keys with a lease, in the order in which they expire. */
  readonly expiring: readonly ExpiringKey[];
  /** Keys that are locks or candidates on the source, and whose lease was dropped. Nothing releases them. */
  readonly locks: readonly ByteString[];
  /** The other keys whose lease was dropped. */
  readonly unleased: readonly ByteString[];
  readonly sourceRevision: number;
  readonly targetRevision: number;
  /** The source's newest revision after the comparison. */
  readonly newestRevision: number;
  readonly puts: number;
  readonly deletions: number;
}

export interface CopyDifference {
  readonly key: ByteString;
  readonly kind: 'missing' | 'other-value' | 'other-lease' | 'only-on-target';
}

/** A write with the key's name and lease on the source. */
type NameWrite = Omit<KeyWrite, 'key' | 'lease'> & {
  readonly name: ByteString;
  readonly sourceLease: bigint;
};

const transactionBytesMax = 1_000_000;
/** Keys that are compared between two checks of the signal. */
const keysAtOnce = 2_000;
const examplesMax = 20;
/** A copy never reads the WAL, so it gives up on a source that compacts more often than it can be read. */
const roundsMax = 20;
/** While nothing changes below the prefix, the mark follows the source this often, so that history stays readable. */
const idleMarkMs = 60_000;
const waitMs = 500;
/** The status may come from a member that lags behind, so one position that does not fit proves nothing. */
const positionReadsMax = 4;

/** Copies the keys of a prefix to another cluster, follows the changes, and compares both sides at the end. */
export class KeyCopy {
  readonly #options: KeyCopyOptions;
  readonly #ports: CopyPorts;
  readonly #stop: AbortSignal;
  readonly #retrier: Retrier;
  readonly #leases: TargetLeases;
  #writer: TargetWriter;
  #position: SourcePosition;
  /** The source's revision that the target has. */
  #revision = 0;
  /** See `CopyMark`. */
  #begun = 0;
  #newest: CopyMark['newest'];
  #creations = new Creations();
  #processId: string | undefined;
  #keptUpTo = 0;
  #hasLeases = false;
  #kept: KeptKeys = new Map();
  /** The mark that the target has. Before the first write, it can belong to another source. */
  #mark: CopyMark | undefined;
  /** True once the operator has asked for the end. Only a second signal ends the comparison. */
  #isEnding = false;
  #puts = 0;
  #deletions = 0;

  constructor(options: KeyCopyOptions, ports: CopyPorts, stop: AbortSignal) {
    this.#options = options;
    this.#ports = ports;
    this.#stop = stop;
    this.#position = options.position;
    const onWait = (reason: string): Promise<void> => ports.onPhase(`waiting for a response: ${reason}`);
    this.#retrier = new Retrier({ ...ports, onWait, stop });
    this.#leases = new TargetLeases(options, ports, this.#retrier);
    this.#writer = this.#createWriter(0);
  }

  /** Copies until `stop` is aborted. @throws CopyFailure, EtcdError */
  async run(): Promise<CopyResult> {
    try {
      const result = await this.#copy();
      return { ...result, expiring: await this.#leases.close() };
    } catch (error) {
      const expiring = await this.#leases.close();
      if (expiring.length > 0) {
        await this.#ports.onPhase(
          `${describeExpiry(expiring, this.#ports.nowMs())}, unless the copy continues`,
        );
      }
      throw error;
    }
  }

  async #copy(): Promise<Omit<CopyResult, 'expiring'>> {
    const { source, target, isOnce, replaceUpTo } = this.#options;
    await this.#requireSameHistory();
    const mark = await this.#readMark();
    this.#begun = mark?.begun ?? (await this.#retrier.call(() => readRevision(target)));
    this.#creations = mark?.creations ?? new Creations(mark?.revision);
    this.#hasLeases = mark !== undefined && mark.hasLeases !== false;
    // Only a pass over all keys finds the leases again, and the keys that have expired on the target meanwhile.
    if (mark === undefined || replaceUpTo > 0 || this.#hasLeases) {
      await this.#copyAll();
    } else if (mark.next !== undefined) {
      await this.#copyAll(mark);
    } else if (await this.#isCompacted(mark.revision)) {
      await this.#ports.onPhase('the source has compacted changes since the last copy; comparing all keys');
      await this.#copyAll();
    } else {
      this.#revision = mark.revision;
      this.#newest = mark.newest;
      this.#processId = mark.processId;
      await this.#ports.onPhase(
        `resuming after revision ${formatNumber(mark.revision)} of the source, where the last copy stopped`,
      );
    }
    if (!isOnce && !this.#stop.aborted) {
      await this.#ports.onPhase(
        `following ${keyText(toBytes(source.prefix))} from revision ${formatNumber(this.#revision)}; control-C ends this and compares both sides`,
      );
    }
    while (!isOnce && !this.#stop.aborted) {
      await this.#follow();
    }
    if (findDropReason(this.#stop) !== undefined) {
      throw this.#stop.reason;
    }
    if (!isOnce && this.#ports.isHungUp()) {
      throw this.#createStop('the switch, because the terminal was closed');
    }
    const again = this.#stop.aborted ? '; control-C again ends without it' : '';
    await this.#ports.onPhase(`comparing both sides${again}`);
    return this.#finish();
  }

  /** @param seen a revision that the source had @throws CopyFailure if the source has lost data or was restored */
  async #requireSameHistory(seen = this.#revision): Promise<void> {
    for (let read = 0; read < positionReadsMax; read += 1) {
      const position = await this.#retrier.call(() => readPosition(this.#options.source));
      await this.#awaitCheck();
      if (position.revision >= seen && canFollow(this.#position, position)) {
        this.#position = position;
        return;
      }
      await this.#ports.pause(waitMs);
    }
    throw createLostSourceFailure();
  }

  #awaitCheck(): Promise<void> {
    return this.#retrier.call(() => this.#options.history.awaitCheck());
  }

  /** True when it is no longer known which keys the source has deleted since the revision. */
  async #isCompacted(revision: number): Promise<boolean> {
    const { source } = this.#options;
    const request = { key: rangeOf(source).key, revision, keysOnly: true };
    try {
      await this.#retrier.call(() => source.client.kv.range(request));
      return false;
    } catch (error) {
      if (isRevisionGone(error)) {
        return true;
      }
      throw error;
    }
  }

  #createWriter(markRevision: number): TargetWriter {
    const { target, replaceUpTo } = this.#options;
    const revisions = { markRevision, replaceUpTo };
    return new TargetWriter(target.client.kv, target.prefix + markName, revisions, this.#retrier);
  }

  async #readMark(): Promise<CopyMark | undefined> {
    const { source, target, sourceClusterId } = this.#options;
    const key = toBytes(target.prefix + markName);
    const { kvs } = await this.#retrier.call(() => target.client.kv.range({ key }));
    const [kv] = kvs;
    this.#writer = this.#createWriter(kv?.modRevision ?? 0);
    const mark = kv && parseMark(kv.value);
    this.#mark = mark;
    return mark?.clusterId === sourceClusterId && mark.prefix === source.prefix ? mark : undefined;
  }

  async #write(writes: readonly NameWrite[], revision: number, next?: ByteString): Promise<void> {
    const { target, dropsLeases } = this.#options;
    await this.#ports.checkBatch(
      sumVolumes(writes.map(({ name, value }) => measureWrite(target.prefix + name, value?.length))),
    );
    const deletions = writes.filter(({ value }) => value === undefined);
    for (const { name } of deletions) {
      this.#creations.forget(name);
    }
    this.#hasLeases ||= writes.some(({ sourceLease }) => sourceLease !== 0n);
    const mark = this.#moveMark(revision, next);
    await this.#leases.write(dropsLeases ? [] : writes, (ids) =>
      this.#writer.write(
        writes.map((write, index) => ({ ...write, key: target.prefix + write.name, lease: ids[index] })),
        mark,
      ),
    );
    this.#puts += writes.length - deletions.length;
    this.#deletions += deletions.length;
  }

  #moveMark(revision: number, next?: ByteString): CopyMark {
    const { source, sourceClusterId: clusterId, sample } = this.#options;
    const { index } = this.#position;
    this.#mark = {
      clusterId,
      sample,
      newest: this.#newest,
      creations: this.#creations,
      processId: this.#processId,
      keptUpTo: this.#keptUpTo,
      hasLeases: this.#hasLeases,
      position: index && { revision: this.#position.revision, index: index.before },
      prefix: source.prefix,
      revision,
      next,
      begun: this.#begun,
    };
    return this.#mark;
  }

  /** Makes the target equal to one revision of the source, except for kept keys. Writes only what differs. */
  async #copyAll(mark?: CopyMark): Promise<void> {
    let from = mark?.next ?? '';
    let revision = mark?.revision;
    // Keys before `from` may be of an earlier revision. Then all are compared again.
    let isMixed = false;
    for (let round = 0; round < roundsMax; round += 1) {
      const at = revision ?? (await this.#retrier.call(() => readRevision(this.#options.source)));
      const position = { next: from };
      await this.#requireSameHistory(Math.max(at, this.#revision));
      this.#options.history.clearDoubt();
      const processId = await this.#readProcessId();
      try {
        await this.#decideKeptKeys(at);
        this.#processId = processId;
        await this.#copyFrom(at, position);
        if (!isMixed) {
          this.#revision = at;
          this.#begun = 0;
          await this.#write([], at);
          return await this.#reportKeptKeys();
        }
        from = '';
        isMixed = false;
      } catch (error) {
        if (!isRevisionGone(error)) {
          throw error;
        }
        // A member that lags behind does not have the revision yet.
        await this.#ports.pause(waitMs);
        from = position.next;
        isMixed = from !== '';
      }
      revision = undefined;
    }
    throw new CopyFailure(
      'one of the clusters compacts its history faster than it can be read; let it keep history for longer while the copy runs',
    );
  }

  /** @param position is moved behind each key that the target has */
  async #copyFrom(revision: number, position: { next: ByteString }): Promise<void> {
    const { target, operationsMax, replaceUpTo, history } = this.#options;
    const startMs = this.#ports.nowMs();
    const isOwn = ({ modRevision }: KeyVersion): boolean =>
      modRevision <= replaceUpTo || (modRevision > this.#begun && this.#writer.mayReplace(modRevision));
    await this.#write([], revision, position.next);
    if (position.next === '') {
      this.#leases.takeExpired();
    }
    let batch: NameWrite[] = [];
    let bytes = 0;
    // While a transaction is under way, the next keys are read.
    let writing = Promise.resolve();
    const flush = async (next: ByteString): Promise<void> => {
      await writing;
      if (batch.length > 0) {
        writing = this.#write(batch, revision, next).then(() => {
          position.next = next;
        });
        // The next `flush` gets the error.
        writing.catch(() => undefined);
        batch = [];
        bytes = 0;
      }
    };
    // A pass over all keys also finds the keys below the floor, which are the youngest after many deletions.
    const creations = position.next === '' ? new Creations() : undefined;
    let kept = 0;
    const diff = await this.#openDiff(revision, position.next, (onSource, onTarget) => {
      const isSame = isInSync(onSource, onTarget, this.#options) && this.#adoptLease(onSource, onTarget);
      this.#notePut(isSame ? onSource : undefined, creations);
      return isSame;
    });
    const visit = async (change: KeyChange): Promise<void> => {
      const { key, before, after } = change;
      const isLeaseOnly = before !== undefined && after !== undefined && hasSameValue(before, after);
      if (
        after !== undefined &&
        !isOwn(after) &&
        !(isLeaseOnly && hasCopiedLease(before, after, this.#options))
      ) {
        throw new CopyFailure(
          `${keyText(toBytes(target.prefix + key))} on the target is not from this copy, and differs from the source; nothing of it was overwritten. --replace allows that`,
        );
      }
      if (
        before !== undefined &&
        after !== undefined &&
        !isLeaseOnly &&
        before.modRevision <= this.#revision
      ) {
        throw createLostSourceFailure();
      }
      // After a new doubt, the keys may come from another history than the decision did.
      if (before === undefined && after !== undefined && (this.#kept.has(key) || history.doubted.aborted)) {
        this.#kept.set(key, after.modRevision);
        this.#keptUpTo = Math.max(this.#keptUpTo, after.modRevision);
        kept += 1;
        return;
      }
      this.#notePut(before, creations);
      const size = key.length + (before?.value?.length ?? 0);
      if (batch.length === operationsMax - 1 || (batch.length > 0 && bytes + size > transactionBytesMax)) {
        await flush(key);
      }
      batch.push(toWrite(change));
      bytes += size;
      if (this.#stop.aborted) {
        await flush(keyAfter(key));
        await writing;
        throw this.#createStop();
      }
    };
    try {
      await this.#walk(diff, revision, visit);
      await flush(position.next);
      await writing;
    } finally {
      // No other transaction may begin before.
      await writing.catch(() => undefined);
    }
    this.#creations = creations ?? this.#creations;
    const seconds = Math.max(1, this.#ports.nowMs() - startMs) / 1_000;
    const keys = diff.changed + diff.unchanged;
    await this.#ports.onPhase(
      `${formatCount(keys, 'key')} as of revision ${formatNumber(revision)}: ${formatNumber(diff.changed - kept)} written, ${formatNumber(diff.unchanged)} already equal (${perSecond(keys / seconds)})`,
    );
  }

  /** Returns false if the key must move to another lease of the copy. */
  #adoptLease({ key: name, lease: sourceLease = 0n }: KeyVersion, { lease = 0n }: KeyVersion): boolean {
    this.#hasLeases ||= sourceLease !== 0n;
    return lease === 0n || this.#leases.adopt({ name, sourceLease }, lease);
  }

  /** Runs before the mark moves, because the mark has the evidence. */
  async #decideKeptKeys(revision: number): Promise<void> {
    const mark = this.#mark;
    if (mark === undefined) {
      return;
    }
    const { markRevision } = this.#writer;
    const comparison = { ...this.#options, revision, mark, markRevision, signal: this.#stop };
    this.#kept = await this.#retrier
      .call(() => findKeptKeys(comparison))
      .catch((error: unknown) => Promise.reject(this.#stop.aborted ? this.#createStop() : error));
    await this.#awaitCheck();
    this.#keptUpTo = [...this.#kept.values()].reduce((one, other) => Math.max(one, other), 0);
  }

  async #reportKeptKeys(): Promise<void> {
    const { prefix } = this.#options.target;
    for (const name of this.#kept.keys()) {
      await this.#ports.onPhase(
        `${keyText(toBytes(prefix + name))} is gone from the source, and stays on the target`,
      );
    }
    if (this.#kept.size > 0) {
      await this.#ports.onPhase(describeKeptKeys(this.#kept.size, prefix));
    }
  }

  #readProcessId(): Promise<string | undefined> {
    return this.#retrier.call(() => readProcessId(this.#options.source));
  }

  /** Adds a key of the source to the evidence in the mark. */
  #notePut(put: KeyVersion | undefined, rebuilt?: Creations): void {
    if (put === undefined) {
      return;
    }
    rebuilt?.note(put.key, put.createRevision);
    this.#creations.note(put.key, put.createRevision);
    if (put.modRevision > (this.#newest?.modRevision ?? 0)) {
      const key = toBytes(this.#options.source.prefix + put.key);
      this.#newest = keepNewest(this.#newest, KeyValue.create({ ...put, key }));
    }
  }

  #createStop(before = 'all keys were copied'): CopyFailure {
    return new CopyFailure(
      `stopped before ${before}: ${formatCount(this.#puts, 'key')} written; the same command continues from there`,
    );
  }

  async #openDiff(
    revision: number,
    from: ByteString,
    isSame: typeof hasSameValue,
  ): Promise<KeysDiff & { targetRevision: number }> {
    const { source, target } = this.#options;
    const targetRevision = await this.#retrier.call(() => readRevision(target));
    const diff = new KeysDiff(
      new NamesAt(source, revision, from),
      new NamesAt(target, targetRevision, from),
      isSame,
    );
    return Object.assign(diff, { targetRevision });
  }

  async #walk(
    diff: KeysDiff,
    revision: number,
    visit: (change: KeyChange) => Promise<void>,
    isFinal = false,
  ): Promise<void> {
    while (!diff.isDone) {
      const keysMax = diff.changed + diff.unchanged + keysAtOnce;
      for (;;) {
        const change = await this.#retrier.call(() => diff.next(keysMax));
        await this.#awaitCheck();
        if (change === undefined) {
          break;
        }
        await visit(change);
      }
      const done = formatCount(diff.changed + diff.unchanged, 'key');
      this.#ports.onProgress(
        `${done} ${isFinal ? 'compared' : 'copied'} as of rev ${formatNumber(revision)}`,
      );
      if (this.#stop.aborted && !this.#isEnding) {
        throw this.#createStop(isFinal ? 'both sides were compared' : undefined);
      }
    }
  }

  /** Writes changes as they come, until the copy is stopped or changes were lost and all keys are compared again. */
  async #follow(): Promise<void> {
    const { source, operationsMax, history } = this.#options;
    const start = await admitWatch('resumed', this.#revision + 1, {
      client: source.client,
      signal: this.#stop,
    });
    const followed = new FollowedChanges(source, start, history.doubted);
    let markedMs = this.#ports.nowMs();
    let checkedConnections = 0;
    let processId = this.#processId;
    try {
      while (!this.#stop.aborted && !followed.isBroken && !this.#leases.hasExpiredKeys) {
        while (checkedConnections < followed.connections) {
          checkedConnections = followed.connections;
          processId = await this.#readProcessId();
          await this.#requireSameHistory(followed.seen);
        }
        // A new process has the copied history once the watch has caught up with it.
        if (followed.seen >= this.#position.revision && !history.doubted.aborted) {
          this.#processId = processId;
        }
        const group = followed.take(operationsMax - 1, transactionBytesMax);
        if (group !== undefined) {
          await this.#writeGroup(group);
          markedMs = this.#ports.nowMs();
        } else if (followed.seen > this.#revision && this.#ports.nowMs() - markedMs > idleMarkMs) {
          await this.#write([], followed.seen);
          this.#revision = followed.seen;
          markedMs = this.#ports.nowMs();
        } else {
          await followed.wait(waitMs, this.#stop);
        }
        this.#reportFollowing(followed);
      }
    } finally {
      followed.end();
    }
    history.broken.throwIfAborted();
    if (!this.#stop.aborted) {
      await this.#ports.onPhase(`${this.#explainInterruption()}; comparing all keys`);
      await this.#copyAll();
    }
  }

  #explainInterruption(): string {
    if (this.#options.history.doubted.aborted) {
      return 'the source may have another history now';
    }
    return this.#leases.hasExpiredKeys
      ? 'a lease has ended on the target before it ended on the source'
      : 'the source has compacted changes that were not read yet';
  }

  async #writeGroup(group: ChangeGroup): Promise<void> {
    const { source } = this.#options;
    this.#refuseLoop(group);
    this.#newest = keepNewest(this.#newest, group.puts.at(-1));
    for (const { key, createRevision } of group.puts) {
      this.#creations.note(fromBytes(key).slice(source.prefix.length), createRevision);
    }
    const writes = [...group.changes].flatMap(([name, put]) =>
      name === markName ? [] : [{ name, value: put?.value, sourceLease: put?.lease ?? 0n }],
    );
    await this.#write(writes, group.revision ?? this.#revision);
    this.#revision = group.revision ?? this.#revision;
  }

  /** A copy in the opposite direction writes its checkpoint on our source, and names our target in it. */
  #refuseLoop({ changes }: ChangeGroup): void {
    const { target, targetClusterId } = this.#options;
    for (const [name, put] of changes) {
      const mark = put !== undefined && name.endsWith(markName) ? parseMark(put.value) : undefined;
      if (
        mark !== undefined &&
        mark.clusterId === targetClusterId &&
        (mark.prefix.startsWith(target.prefix) || target.prefix.startsWith(mark.prefix))
      ) {
        throw new CopyFailure(
          'another copy runs from the target to the source, and both would repeat each change without end; let only one run',
        );
      }
    }
  }

  #reportFollowing({ waiting, obstacle }: FollowedChanges): void {
    const lag = waiting === 0 ? 'up to date' : `${formatCount(waiting, 'change')} behind`;
    const written = `${formatNumber(this.#puts)} written, ${formatNumber(this.#deletions)} deleted`;
    const state = obstacle === undefined ? lag : `waits: ${safeText(obstacle)}`;
    this.#ports.onProgress(`following, rev ${formatNumber(this.#revision)}, ${written}, ${state}`);
  }

  /**
   * Compares both sides at fixed revisions. Changes that the watch had not delivered are written first, and nothing
   * else: the target may be in use by now.
   */
  async #finish(): Promise<Omit<CopyResult, 'expiring'>> {
    const { source } = this.#options;
    this.#isEnding = this.#stop.aborted;
    for (let round = 0; round < roundsMax; round += 1) {
      await this.#requireSameHistory();
      const { revision } = this.#position;
      try {
        let compared = await this.#compare(revision);
        if (compared.late > 0) {
          this.#revision = revision;
          compared = await this.#compare(revision);
        }
        if (!(await this.#leases.settle((names, lease) => this.#moveToLease(names, lease)))) {
          continue;
        }
        if (compared.different === 0) {
          await this.#writer.removeMark();
        }
        const newestRevision = await this.#retrier.call(() => readRevision(source));
        const { late: _, ...result } = compared;
        return { ...result, newestRevision, puts: this.#puts, deletions: this.#deletions };
      } catch (error) {
        if (!isRevisionGone(error)) {
          throw error;
        }
        await this.#ports.pause(waitMs);
      }
    }
    throw new CopyFailure('one of the clusters compacts its history faster than both can be compared');
  }

  async #moveToLease(names: readonly ByteString[], lease: bigint): Promise<readonly ByteString[]> {
    const { target, operationsMax } = this.#options;
    const moved: ByteString[] = [];
    for (let at = 0; at < names.length; at += operationsMax - 1) {
      const keys = names.slice(at, at + operationsMax - 1).map((name) => target.prefix + name);
      moved.push(...(await this.#writer.moveToLease(keys, lease, this.#moveMark(this.#revision))));
    }
    return moved.map((key) => key.slice(target.prefix.length));
  }

  async #compare(revision: number) {
    const { source, target, operationsMax, dropsLeases } = this.#options;
    const locks: ByteString[] = [];
    const unleased: ByteString[] = [];
    const diff = await this.#openDiff(revision, '', (onSource, onTarget) => {
      if (dropsLeases && onSource.lease && !onTarget.lease) {
        const key = target.prefix + onTarget.key;
        if (parseLockKey(source.prefix + onSource.key) === onSource.lease) {
          locks.push(key);
        } else {
          unleased.push(key);
        }
      }
      return isInSync(onSource, onTarget, this.#options);
    });
    const examples: CopyDifference[] = [];
    let [late, different, kept] = [0, 0, 0];
    let batch: NameWrite[] = [];
    let bytes = 0;
    const flush = async (): Promise<void> => {
      if (batch.length > 0) {
        // The revision stays, so that a copy that is cut off here finds the same changes again.
        await this.#write(batch, this.#revision);
        batch = [];
        bytes = 0;
      }
    };
    await this.#walk(
      diff,
      revision,
      async (change) => {
        const { key, before, after } = change;
        if (this.#writer.mayReplace(after?.modRevision ?? 0) && (await this.#isLate(change))) {
          const size = key.length + (before?.value?.length ?? 0);
          if (batch.length === operationsMax - 1 || bytes + size > transactionBytesMax) {
            await flush();
          }
          late += 1;
          this.#notePut(before);
          batch.push(toWrite(change));
          bytes += size;
          return;
        }
        different += 1;
        kept += Number(this.#kept.has(key));
        if (examples.length < examplesMax) {
          examples.push({ key: source.prefix + key, kind: classifyDifference(change) });
        }
      },
      true,
    );
    await flush();
    return {
      equal: diff.unchanged,
      different,
      kept,
      examples,
      locks,
      unleased,
      late,
      sourceRevision: revision,
      targetRevision: diff.targetRevision,
    };
  }

  /** True when the source has changed the key after the last revision that was written to the target, or it has expired only there. */
  async #isLate({ key, before, after }: KeyChange): Promise<boolean> {
    if (before !== undefined) {
      return before.modRevision > this.#revision || (after === undefined && this.#leases.hasExpired(key));
    }
    const { source } = this.#options;
    const request = { key: toBytes(source.prefix + key), revision: this.#revision, keysOnly: true };
    try {
      return (await this.#retrier.call(() => source.client.kv.range(request))).kvs.length > 0;
    } catch (error) {
      if (error instanceof EtcdError && isCompacted(error)) {
        return false;
      }
      throw error;
    }
  }
}

const toWrite = ({ key, before, after }: KeyChange): NameWrite => ({
  name: key,
  value: before?.value,
  sourceLease: before?.lease ?? 0n,
  found: after?.modRevision ?? 0,
  mayExpire: Boolean(after?.lease),
});

function classifyDifference({ before, after }: KeyChange): CopyDifference['kind'] {
  if (before === undefined) {
    return 'only-on-target';
  }
  if (after === undefined) {
    return 'missing';
  }
  return hasSameValue(before, after) ? 'other-lease' : 'other-value';
}
