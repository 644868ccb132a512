/** Carries out Raft's snapshots between members. */

import { join } from 'node:path';
import {
  type ConfState,
  type HardState,
  type Message,
  type Snapshot,
  SnapshotMetadata,
} from '../../../proto/generated/raftpb.js';
import type { ClusterMember } from '../../formats/membership/member-json.js';
import { encodeMemberStore } from '../../formats/v2-store.js';
import type { Wal } from '../../formats/wal/types.js';
import type { PeerTransport } from '../../peers/types.js';
import type { Clock } from '../../ports/clock.js';
import type { Disk } from '../../ports/disk.js';
import type { RaftStatus } from '../../raft/types.js';
import { errorMessage } from '../../shared/error-message.js';
import { ExpectedError } from '../../shared/expected-error.js';
import type { OpenEngine } from '../../storage/backend/engine.js';
import { chooseReceived, storeReceived } from '../../storage/import/received-state.js';
import { readConfState, readMembers } from '../../storage/membership/cluster.js';
import type { SnapshotMaker } from '../../storage/snapshot/snapshot-maker.js';
import type { Logger } from '../logger.js';
import { databaseFormatPath } from './peer-responses.js';

export interface SnapshotExchangeParts {
  readonly dataDirectory: string;
  readonly disk: Disk;
  readonly openEngine?: OpenEngine | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly wal: Pick<Wal, 'saveSnapshot' | 'save'>;
  readonly snapshots: Pick<SnapshotMaker, 'make' | 'findOwnFormat'>;
  readonly transport: Pick<PeerTransport, 'sendRequest' | 'sendSnapshot'>;
  readonly appliedIndex: () => number;
  readonly raftStatus: () => Pick<RaftStatus, 'commit'>;
  /** Passes the message to Raft, after the database was stored. */
  readonly receive: (message: Message) => void;
  /** Tells Raft the last entry of the database that a member has taken; undefined if it has taken none. */
  readonly report: (id: bigint, receivedIndex: number | undefined) => void;
}

/** A member that has received a database opens it, and then asks for the entries after it. etcd waits as long. */
const catchUpMs = 30_000;

/** A database that is sent to a member. */
interface Delivery {
  /** Last entry in the database. Infinite until it is known. */
  index: number;
}

/** Sends the database to members that are behind the log, and takes it from the leader. */
export class SnapshotExchange {
  readonly #parts: SnapshotExchangeParts;
  readonly #receivers = new Set<bigint>();
  /** Databases that members receive now, or have received just before. */
  readonly #deliveries = new Set<Delivery>();
  /** Members that have not taken the backend's own file. They get a database of etcd. */
  readonly #refusing = new Set<bigint>();
  readonly #stop = new AbortController();
  #isReceiving = false;
  #receivedIndex = 0;

  constructor(parts: SnapshotExchangeParts) {
    this.#parts = parts;
  }

  /** Last entry of the oldest database whose receiver may need the entries after it; infinity if there is none. */
  get oldestSent(): number {
    return Math.min(...[...this.#deliveries].map(({ index }) => index));
  }

  /** Sends the present state to the member that Raft's message is for. */
  send(message: Message): void {
    const { to } = message;
    if (this.#receivers.has(to)) {
      return;
    }
    this.#receivers.add(to);
    const { logger, clock, report } = this.#parts;
    const fields = { 'remote-peer-id': to.toString(16) };
    const delivery: Delivery = { index: Number.POSITIVE_INFINITY };
    this.#deliveries.add(delivery);
    this.#send(message, delivery)
      .then((bytes) => {
        logger('info', 'sent database snapshot', { ...fields, bytes });
        clock.startTimer(catchUpMs, () => this.#deliveries.delete(delivery));
        report(to, delivery.index);
      })
      .catch((error: unknown) => {
        logger('warn', 'failed to send database snapshot', { ...fields, error: errorMessage(error) });
        this.#deliveries.delete(delivery);
        report(to, undefined);
      })
      .finally(() => this.#receivers.delete(to));
  }

  /** Stores a database from the leader, while this member continues responding. */
  async receive(message: Message, database: AsyncIterable<Uint8Array>, format?: string): Promise<void> {
    const { dataDirectory, disk, openEngine, clock, logger, snapshots, appliedIndex, receive } = this.#parts;
    const metadata = message.snapshot?.metadata ?? SnapshotMetadata.create();
    if (this.#isReceiving || this.#isAdopting()) {
      throw new ExpectedError('another snapshot is in flight');
    }
    this.#isReceiving = true;
    try {
      if (metadata.index > appliedIndex()) {
        logger('info', 'receiving database snapshot', { 'snapshot-index': metadata.index });
        this.#receivedIndex = 0;
        if (format !== undefined && format !== (await snapshots.findOwnFormat())) {
          throw new ExpectedError('this member cannot read a database of that format');
        }
        const member = join(dataDirectory, 'member');
        await storeReceived(database, metadata, {
          member,
          disk,
          openEngine,
          isEngineFile: format !== undefined,
          clock,
          signal: this.#stop.signal,
        });
        this.#receivedIndex = metadata.index;
      }
      receive(message);
    } finally {
      this.#isReceiving = false;
    }
  }

  /**
   * Returns whether Raft has accepted the database that came last, and the member has not started on it yet. Another one
   * would remove it.
   */
  #isAdopting(): boolean {
    const { appliedIndex, raftStatus } = this.#parts;
    return this.#receivedIndex > appliedIndex() && this.#receivedIndex <= raftStatus().commit;
  }

  /**
   * Lets the WAL continue from a snapshot. The member's next start adopts the state that belongs to it.
   * The hard state comes last, because a snapshot record counts only once its index is committed.
   */
  async adopt({ metadata }: Snapshot, hardState: HardState | undefined): Promise<void> {
    const { wal, disk, dataDirectory, logger } = this.#parts;
    const { index, term, confState } = metadata ?? SnapshotMetadata.create();
    if (index !== this.#receivedIndex) {
      throw new Error(`Raft restored a snapshot at entry ${index}, and its database was not received`);
    }
    await chooseReceived(disk, join(dataDirectory, 'member'), index);
    await wal.saveSnapshot({ index, term, confState });
    await wal.save(hardState, [], true);
    logger('info', 'adopting database snapshot', { 'snapshot-index': index });
  }

  /** Ends a transfer to this member. */
  close(): void {
    this.#stop.abort();
  }

  /** @returns the size of the database */
  async #send(message: Message, delivery: Delivery): Promise<number> {
    const { snapshots, transport } = this.#parts;
    let state: { index: number; term: number; confState: ConfState | undefined } | undefined;
    let members: readonly ClusterMember[] = [];
    const known = await this.#requestFormat(message.to);
    const file = await snapshots.make((snapshot) => {
      state = { ...snapshot.consistent, confState: readConfState(snapshot) };
      delivery.index = state.index;
      members = readMembers(snapshot);
    }, known);
    try {
      const snapshot: Snapshot = { data: Buffer.from(encodeMemberStore(members)), metadata: state };
      await transport.sendSnapshot({ ...message, snapshot }, file);
      this.#refusing.delete(message.to);
      return file.sizeBytes;
    } catch (error) {
      if (file.format !== undefined) {
        this.#refusing.add(message.to);
      }
      throw error;
    } finally {
      await file.remove();
    }
  }

  /** Returns the format of the member's own database. Undefined if it only takes databases of etcd. */
  async #requestFormat(id: bigint): Promise<string | undefined> {
    if (this.#refusing.has(id)) {
      return undefined;
    }
    try {
      const { status, body } = await this.#parts.transport.sendRequest(id, databaseFormatPath);
      return status === 200 && body.length > 0 ? body.toString('latin1') : undefined;
    } catch {
      return undefined;
    }
  }
}
