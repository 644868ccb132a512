import type { Clock } from '../../ports/clock.js';
import { quorumSize } from '../../raft/quorum.js';
import { errorMessage } from '../../shared/error-message.js';
import type { CompactionHash } from '../../storage/mvcc/compaction-hashes.js';
import { DataDirectoryError } from '../errors.js';
import type { Logger } from '../logger.js';
import type { KeyHash, PeerHash } from './peer-hashes.js';

/** The comparisons that the operator wants. 0 means never. */
export interface ComparisonSchedule {
  /** Compares before this member serves: the feature gate InitialCorruptCheck. */
  readonly atStart: boolean;
  /** Compares the present data: `--corrupt-check-time`. */
  readonly everyMs: number;
  /** Compares the hashes that compactions made: `--compact-hash-check-time`, with the gate CompactHashCheck. */
  readonly compactionsEveryMs: number;
}

export const noComparison: ComparisonSchedule = { atStart: false, everyMs: 0, compactionsEveryMs: 0 };

/** The hash of this member's present keys. */
export interface OwnHash extends CompactionHash {
  /** False if members with the same keys may have another hash. */
  readonly isComparable: boolean;
}

export interface DataComparisonParts {
  readonly schedule: ComparisonSchedule;
  readonly memberId: bigint;
  readonly dataDirectory: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly revision: () => number;
  /** Hashes the present keys of this member. */
  readonly hash: () => Promise<OwnHash>;
  /** Hashes that the latest compactions of this member made. */
  readonly compactionHashes: () => readonly CompactionHash[];
  readonly peerHashes: (revision: number) => Promise<readonly PeerHash[]>;
  readonly linearizableRead: () => Promise<void>;
  /** Raises the CORRUPT alarm, which stops writes in the whole cluster. 0 stands for an unknown member. */
  readonly raiseAlarm: (memberId: bigint) => Promise<void>;
}

/**
 * Compares the keys of this member with the keys of the other members, by etcd's rules. While a member runs,
 * this is a duty of the leader.
 */
export class DataComparison {
  readonly #parts: DataComparisonParts;
  #nextMs: number;
  #nextCompactionsMs: number;
  #isUnderWay = false;
  /** The newest compaction at which all members had the same hash. */
  #comparedRevision = 0;

  constructor(parts: DataComparisonParts) {
    const { clock, schedule } = parts;
    this.#parts = parts;
    this.#nextMs = clock.monotonicMs() + schedule.everyMs;
    this.#nextCompactionsMs = clock.monotonicMs() + schedule.compactionsEveryMs;
  }

  /** Compares when that is due. Call it often while this member leads. */
  tick(): void {
    const { schedule, clock } = this.#parts;
    const nowMs = clock.monotonicMs();
    if (this.#isUnderWay) {
      return;
    }
    if (schedule.everyMs > 0 && nowMs >= this.#nextMs) {
      this.#nextMs = nowMs + schedule.everyMs;
      this.#run(() => this.comparePresent());
    } else if (schedule.compactionsEveryMs > 0 && nowMs >= this.#nextCompactionsMs) {
      this.#nextCompactionsMs = nowMs + schedule.compactionsEveryMs;
      this.#run(() => this.compareCompactions());
    }
  }

  #run(compare: () => Promise<void>): void {
    this.#isUnderWay = true;
    compare()
      .catch((error: unknown) =>
        this.#parts.logger('warn', 'failed to check hash KV', { error: errorMessage(error) }),
      )
      .finally(() => {
        this.#isUnderWay = false;
      });
  }

  /**
   * Compares before this member serves. Members that do not respond, or that have compacted at another revision,
   * prove nothing.
   * @throws DataDirectoryError if another member has different data at the same revision
   */
  async compareAtStart(): Promise<void> {
    const { schedule, revision, hash, peerHashes, memberId, dataDirectory, logger } = this.#parts;
    // All members have the same keys at revision 1: none.
    if (!schedule.atStart || revision() === 1) {
      return;
    }
    const own = await hash();
    const peers = await peerHashes(own.hashRevision);
    const differing = peers.filter(({ found }) => found !== undefined && isDifferent(found, own));
    if (differing.length > 0) {
      const names = differing.map(({ id }) => id.toString(16)).join(' and ');
      throw new DataDirectoryError(
        `member ${memberId.toString(16)} found data inconsistency with peers: at revision ${own.hashRevision} its keys in ${dataDirectory} differ from those of ${names}. ` +
          'Find out which member is wrong with `etcdctl endpoint hashkv --cluster`. Replace that one: `etcdctl member remove`, `etcdctl member add`, then start it without data. Give each command the --endpoints of this cluster',
      );
    }
    logger('info', 'initial corruption checking passed; no corruption', { revision: own.hashRevision });
  }

  /** Compares the present data. As in etcd, the leader counts as right, and one alarm is raised at most. */
  async comparePresent(): Promise<void> {
    const { hash, peerHashes, linearizableRead, revision, memberId, logger, raiseAlarm } = this.#parts;
    const own = await hash();
    const peers = await peerHashes(own.hashRevision);
    await linearizableRead();
    const later = await hash();
    const currentRevision = revision();
    const isChanged = later.hashRevision === own.hashRevision && isDifferent(later, own);
    const corrupt = isChanged
      ? memberId
      : peers.find(
          ({ found }) =>
            found !== undefined &&
            (found.currentRevision > currentRevision ||
              found.compactRevision > later.compactRevision ||
              isDifferent(found, own)),
        )?.id;
    if (corrupt !== undefined) {
      logger('error', 'found hash mismatch', {
        revision: own.hashRevision,
        'corrupt-member-id': corrupt.toString(16),
      });
      await raiseAlarm(corrupt);
    }
    const checked = peers.filter(({ found }) => found !== undefined).length;
    logger('info', 'finished peer corruption check', { 'number-of-peers-checked': checked });
  }

  /**
   * Compares the hashes of the newest compaction that all members have finished. All members compact at the same
   * revisions, so this needs no further reading of the data.
   */
  async compareCompactions(): Promise<void> {
    const { compactionHashes, peerHashes, logger } = this.#parts;
    const unchecked = compactionHashes().filter(({ hashRevision }) => hashRevision > this.#comparedRevision);
    for (const own of [...unchecked].reverse()) {
      const peers = await peerHashes(own.hashRevision);
      const comparable = peers.filter(({ found }) => found?.compactRevision === own.compactRevision);
      if (comparable.some(({ found }) => found?.hash !== own.hash)) {
        await this.#reportMismatch(own, comparable, peers.length + 1);
        return;
      }
      if (comparable.length === peers.length) {
        logger('info', 'successfully checked hash on whole cluster', { revision: own.hashRevision });
        this.#comparedRevision = own.hashRevision;
        return;
      }
    }
  }

  /** Raises an alarm for each member outside the majority, or for the whole cluster if there is none. */
  async #reportMismatch(own: CompactionHash, peers: readonly PeerHash[], memberCount: number): Promise<void> {
    const { memberId, logger, raiseAlarm } = this.#parts;
    const hashes = new Map([
      [memberId, own.hash],
      ...peers.map(({ id, found }) => [id, found?.hash] as const),
    ]);
    const count = (hash: number | undefined) => [...hashes.values()].filter((other) => other === hash).length;
    const isMinority = (hash: number | undefined) => count(hash) < quorumSize(memberCount);
    const differing = [...hashes].filter(([, hash]) => isMinority(hash)).map(([id]) => id);
    const corrupt = differing.length === hashes.size ? [0n] : differing;
    logger('error', 'Detected compaction hash mismatch', {
      revision: own.hashRevision,
      'corrupt-member-ids': corrupt.map((id) => id.toString(16)),
    });
    for (const id of corrupt) {
      await raiseAlarm(id);
    }
  }
}

function isDifferent(found: KeyHash, own: OwnHash): boolean {
  return own.isComparable && found.compactRevision === own.compactRevision && found.hash !== own.hash;
}
