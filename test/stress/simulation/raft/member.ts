import type { Wal } from '../../../../node-core/formats/wal/types.js';
import { isConfChangeEntry } from '../../../../node-core/raft/conf-change.js';
import type { MemoryStorage } from '../../../../node-core/raft/memory-storage.js';
import { createRaftNode } from '../../../../node-core/raft/node.js';
import {
  noNode,
  type RaftConfig,
  type RaftNode,
  type RaftStatus,
  type Ready,
  type SoftState,
} from '../../../../node-core/raft/types.js';
import { LogCompaction } from '../../../../node-core/server/proposals/log-compaction.js';
import { RaftDriver } from '../../../../node-core/server/proposals/raft-driver.js';
import { RequestIds } from '../../../../node-core/server/proposals/request-ids.js';
import {
  ConfChange,
  ConfChangeV2,
  type Entry,
  EntryType,
  type HardState,
  type Message,
  MessageType,
  Snapshot,
  SnapshotMetadata,
} from '../../../../proto/generated/raftpb.js';
import type { Process } from '../host/process.js';
import type { Checker } from './checker.js';
import { type OpenedFiles, openFiles, removeStatesBefore, saveState } from './member-files.js';
import { decodeWrite, encodeWrite, type StateMachine } from './state-machine.js';

/** `joint` means that the old and the new voters must both agree from now on. */
export type LeaderEvent = 'elected' | 'committed' | 'joint';

export interface MemberOptions {
  readonly id: bigint;
  readonly process: Process;
  readonly checker: Checker;
  readonly settings: Omit<RaftConfig, 'id' | 'storage' | 'random' | 'appliedIndex'>;
  readonly tickMs: number;
  /** Longest time that the state machine takes for a batch, in milliseconds. */
  readonly maxApplyMs: number;
  /** Entries between two snapshots of the state machine. */
  readonly snapshotEvery: number;
  readonly send: (message: Message) => void;
  /** Called when this member begins to lead, and when it commits or changes its voters as the leader. */
  readonly onLeading: (id: bigint, event: LeaderEvent) => void;
  /** Called when the member has taken a snapshot of the leader, with which it has to start again. */
  readonly onReplaced: () => void;
  readonly onFailure: (error: unknown) => void;
}

/** Every state machine refuses a change of the members that has this context. */
export const refusedChange = Uint8Array.of(0xff);

/** Runs the protocol with the driver and the log of the server, for a state machine of registers. */
export class Member {
  readonly machine: StateMachine;
  readonly #options: MemberOptions;
  readonly #node: RaftNode;
  readonly #storage: MemoryStorage;
  readonly #wal: Wal;
  readonly #driver: RaftDriver;
  readonly #compaction: LogCompaction;
  /** The last hard state that is durable for certain. */
  #durable: HardState;
  /** The newest state on the disk. */
  #saved: { readonly index: number; readonly term: number };
  /** Set while the state is written. */
  #saving: Promise<void> | undefined;
  #isReplaced = false;
  #leader = noNode;
  readonly #writes = new Map<number, () => void>();

  static async start(options: MemberOptions): Promise<Member> {
    const member = new Member(options, await openFiles(options.process.disk));
    member.#driver.start().catch(options.onFailure);
    return member;
  }

  private constructor(options: MemberOptions, { wal, storage, machine }: OpenedFiles) {
    const { id, process, checker, settings, tickMs, onFailure } = options;
    const { clock, entropy } = process;
    this.#options = options;
    this.machine = machine;
    this.#storage = storage;
    this.#durable = storage.initialState().hardState;
    this.#saved = { index: machine.applied, term: machine.term };
    checker.checkApplied(id, machine, true);
    const random = (limit: number) => entropy.drawBelow(limit);
    const node = createRaftNode({ ...settings, id, storage, random, appliedIndex: machine.applied });
    this.#node = { ...node, ready: () => this.#checkReady(node.ready()) };
    this.#wal = this.#observeWal(wal);
    this.#driver = new RaftDriver({
      node: this.#node,
      storage,
      wal: this.#wal,
      ids: new RequestIds(id, clock),
      clock,
      nextTurn: (action) => clock.startTimer(0, action),
      tickMs,
      readTimeoutMs: 3_000,
      apply: (entries) => this.#applyInTime(entries),
      onLeadership: (state) => this.#updateLeadership(state),
      send: (messages) => this.#send(messages),
      replaceState: (snapshot, hardState) => this.#replaceState(snapshot, hardState),
      onTick: () => this.#maintain(),
      onFailure,
    });
    this.#compaction = new LogCompaction({
      wal: this.#wal,
      storage,
      snapshotCount: options.snapshotEvery,
      snapshotIndex: storage.firstIndex() - 1,
      catchUpEntries: 10,
      confState: () => machine.confState,
      flushHardState: () => this.#driver.flushHardState(),
      beforeRelease: async () => undefined,
      onCompacted: () => undefined,
    });
  }

  get status(): RaftStatus {
    return this.#node.status();
  }

  get knowsLeader(): boolean {
    return this.#leader !== noNode;
  }

  receive(message: Message): void {
    this.#driver.runOnNode((node) => node.step(message));
  }

  /** Takes what the transport knows about the fate of a message. */
  report(message: Message, delivered: boolean): void {
    this.#driver.runOnNode((node) => {
      if (message.type === MessageType.MsgSnap) {
        node.reportSnapshot(message.to, delivered ? message.snapshot?.metadata?.index : undefined);
      } else if (!delivered) {
        node.reportUnreachable(message.to);
      }
    });
  }

  /** Resolves when the write is acknowledged. Never settles if the member cannot tell. */
  write(register: number, value: number): Promise<void> {
    return new Promise((resolve) => {
      this.#writes.set(value, resolve);
      const padding = this.#options.process.entropy.pick([0, 0, 20, 120]);
      this.#driver.propose(encodeWrite({ id: value, register }, padding));
    });
  }

  async read(register: number): Promise<number> {
    await this.#driver.linearizableRead();
    return this.machine.registers.get(register) ?? 0;
  }

  changeMembers(change: ConfChange | ConfChangeV2): void {
    this.#driver.runOnNode((node) => node.proposeConfChange(change));
  }

  transferLeadership(to: bigint): void {
    this.#driver.runOnNode((node) => node.transferLeadership(to));
  }

  campaign(): void {
    this.#driver.runOnNode((node) => node.campaign());
  }

  #checkReady(ready: Ready): Ready {
    this.#options.checker.checkReady(ready, this.#termBefore(ready));
    return ready;
  }

  /** Returns the term before the first new entry, and 0 without entries. */
  #termBefore({ entries, snapshot }: Ready): number {
    const [first] = entries;
    if (first === undefined) {
      return 0;
    }
    const before = first.index - 1;
    return snapshot?.metadata?.index === before ? snapshot.metadata.term : this.#storage.term(before);
  }

  #observeWal(wal: Wal): Wal {
    return {
      save: async (hardState, entries, mustSync) => {
        await wal.save(hardState, entries, mustSync);
        this.#durable = mustSync && hardState !== undefined ? hardState : this.#durable;
      },
      saveSnapshot: (snapshot) => wal.saveSnapshot(snapshot),
      releaseBefore: (index) => wal.releaseBefore(index),
      close: () => wal.close(),
    };
  }

  #updateLeadership({ leader, role }: SoftState): void {
    const { id, checker, onLeading } = this.#options;
    this.#leader = leader;
    if (role === 'leader') {
      checker.checkElected(this.#node.status(), this.#storage);
      onLeading(id, 'elected');
    }
  }

  #send(messages: readonly Message[]): void {
    const durable = { hardState: this.#durable, lastIndex: this.#storage.lastIndex() };
    for (const message of messages) {
      this.#options.checker.checkSent(message, durable);
      this.#options.send(
        message.type === MessageType.MsgSnap ? { ...message, snapshot: this.#makeSnapshot() } : message,
      );
    }
  }

  /** As in etcd, a snapshot is made when it is sent, so that its configuration has the receiver. */
  #makeSnapshot(): Snapshot {
    const { applied: index, term, confState } = this.machine;
    return Snapshot.create({
      data: this.machine.encode(),
      metadata: SnapshotMetadata.create({ index, term, confState }),
    });
  }

  /** The record in the log decides: a start before it continues from the old state, and one after it from the new. */
  async #replaceState({ data, metadata }: Snapshot, hardState: HardState | undefined): Promise<void> {
    const { index, term, confState } = metadata ?? SnapshotMetadata.create();
    this.#isReplaced = true;
    await this.#saving;
    await this.#compaction.waitUntilIdle();
    await saveState(this.#options.process.disk, index, data);
    await this.#wal.saveSnapshot({ index, term, confState });
    await this.#wal.save(hardState, [], true);
    this.#options.onReplaced();
  }

  #applyInTime(entries: readonly Entry[]): void | Promise<void> {
    const { id, process, checker, maxApplyMs, onLeading } = this.#options;
    checker.recordCommitted(entries, this.#durable.term);
    if (this.#leader === id) {
      onLeading(id, 'committed');
    }
    const applyMs = process.entropy.drawBelow(maxApplyMs + 1);
    if (applyMs === 0) {
      this.#apply(entries);
      return undefined;
    }
    return new Promise<void>((resolve) => {
      process.clock.startTimer(applyMs, resolve);
    }).then(() => this.#apply(entries));
  }

  #apply(entries: readonly Entry[]): void {
    const { checker, id, onLeading } = this.#options;
    for (const entry of entries) {
      const isChange = isConfChangeEntry(entry);
      const confState = isChange
        ? this.#node.applyConfChange(decodeAcceptedChange(entry))
        : this.machine.confState;
      this.machine.apply(entry, confState);
      checker.checkApplied(id, this.machine, isChange);
      if (isChange && this.#leader === id && confState.votersOutgoing.length > 0) {
        onLeading(id, 'joint');
      }
      const write = decodeWrite(entry);
      if (write !== undefined) {
        this.#writes.get(write.id)?.();
        this.#writes.delete(write.id);
      }
    }
  }

  /** Now and then the state is saved, and then the log is shortened. */
  #maintain(): void {
    const { snapshotEvery, onFailure } = this.#options;
    if (this.#isReplaced) {
      return;
    }
    if (this.machine.applied >= this.#saved.index + snapshotEvery) {
      this.#saving ??= this.#save().catch(onFailure);
    }
    this.#compaction.advance(this.#saved)?.catch(onFailure);
  }

  async #save(): Promise<void> {
    const { applied: index, term } = this.machine;
    const { disk } = this.#options.process;
    await saveState(disk, index, this.machine.encode());
    await removeStatesBefore(disk, index);
    this.#saved = { index, term };
    this.#saving = undefined;
  }
}

function decodeAcceptedChange(entry: Entry): ConfChange | ConfChangeV2 | undefined {
  const codec = entry.type === EntryType.EntryConfChange ? ConfChange : ConfChangeV2;
  const change = codec.decode(entry.data);
  return change.context[0] === refusedChange[0] ? undefined : change;
}
