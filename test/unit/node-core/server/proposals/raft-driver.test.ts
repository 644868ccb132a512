import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Wal } from '../../../../../node-core/formats/wal/types.js';
import { MemoryStorage } from '../../../../../node-core/raft/memory-storage.js';
import { createRaftNode } from '../../../../../node-core/raft/node.js';
import type { RaftNode } from '../../../../../node-core/raft/types.js';
import { RaftDriver, type RaftDriverOptions } from '../../../../../node-core/server/proposals/raft-driver.js';
import { RequestIds } from '../../../../../node-core/server/proposals/request-ids.js';
import {
  ConfChange,
  type Entry,
  EntryType,
  type HardState,
  Message,
  MessageType,
} from '../../../../../proto/generated/raftpb.js';
import { eventually } from '../../../../support/eventually.js';
import { bootstrapLog } from '../../../../support/node-core/bootstrap-log.js';
import { SimulatedClock } from '../../../../support/ports/simulated-clock.js';

/** A log whose writes become durable when the test says so. */
class HeldWal implements Wal {
  readonly saves: { hardState: HardState | undefined; entries: readonly Entry[]; mustSync: boolean }[] = [];
  hold = false;
  readonly #release: { resolve: () => void; reject: (error: Error) => void }[] = [];

  save(hardState: HardState | undefined, entries: readonly Entry[], mustSync: boolean): Promise<void> {
    this.saves.push({ hardState, entries, mustSync });
    if (!this.hold) {
      return Promise.resolve();
    }
    return new Promise((resolve, reject) => this.#release.push({ resolve, reject }));
  }

  sync(): void {
    for (const { resolve } of this.#release.splice(0)) {
      resolve();
    }
  }

  fail(error: Error): void {
    for (const { reject } of this.#release.splice(0)) {
      reject(error);
    }
  }

  async saveSnapshot(): Promise<void> {}
  async releaseBefore(): Promise<void> {}
  async close(): Promise<void> {}
}

const self = 1n;
const tickMs = 100;

/** Creates a member that leads, with a log that the test controls. The others grant it every vote. */
async function leader(others: readonly bigint[] = []) {
  const clock = new SimulatedClock();
  const wal = new HeldWal();
  const storage = new MemoryStorage();
  const { entries: founders, hardState } = bootstrapLog(
    [self, ...others].map((id) => ({ id, context: new Uint8Array() })),
  );
  storage.append(founders);
  storage.setHardState(hardState);
  const node = createRaftNode({
    id: self,
    storage,
    electionTicks: 10,
    heartbeatTicks: 1,
    random: () => 0,
    preVote: true,
    checkQuorum: true,
    maxMessageBytes: 1 << 20,
    maxInflightMessages: 10,
    maxUncommittedBytes: 1 << 20,
    appliedIndex: 0,
  });
  const applied: string[] = [];
  const failures: Error[] = [];
  const receive = (message: Partial<Message>) =>
    driver.runOnNode((raft) => raft.step(Message.create({ to: self, ...message })));
  const sent: Message[] = [];
  const send = (messages: readonly Message[]) => {
    sent.push(...messages);
    for (const { type, to: from, term } of messages) {
      const answer = votes.get(type);
      if (answer !== undefined) {
        receive({ type: answer, from, term });
      }
    }
  };
  const options: RaftDriverOptions = {
    node,
    storage,
    wal,
    ids: new RequestIds(self, clock),
    clock,
    nextTurn: setImmediate,
    tickMs,
    readTimeoutMs: 5_000,
    apply: (entries) => {
      applied.push(...entries.flatMap((entry) => applyEntry(node, entry)));
    },
    send,
    onLeadership: () => undefined,
    onTick: () => undefined,
    onFailure: (error) => failures.push(error),
  };
  const driver = new RaftDriver(options);
  await driver.start();
  driver.runOnNode((raft) => raft.campaign());
  await eventually('it leads', () => driver.leader === self);
  const { lastIndex: index, term } = node.status();
  for (const from of others) {
    receive({ type: MessageType.MsgAppResp, from, term, index });
  }
  await eventually('it has committed', () => node.status().applied === founders.length + 1);
  wal.saves.length = 0;
  return { driver, wal, node, clock, applied, failures, receive, sent, options };
}

const votes: ReadonlyMap<MessageType, MessageType> = new Map([
  [MessageType.MsgPreVote, MessageType.MsgPreVoteResp],
  [MessageType.MsgVote, MessageType.MsgVoteResp],
]);

function applyEntry(node: RaftNode, entry: Entry): string[] {
  if (entry.type === EntryType.EntryConfChange) {
    node.applyConfChange(ConfChange.decode(entry.data));
    return [];
  }
  return entry.data.length === 0 ? [] : [Buffer.from(entry.data).toString()];
}

const turns = async () => {
  for (let turn = 0; turn < 5; turn += 1) {
    await new Promise((resolve) => setImmediate(resolve));
  }
};

test('nothing is applied before it is durable', async () => {
  const { driver, wal, applied } = await leader();
  wal.hold = true;
  driver.propose(Buffer.from('a'));
  await turns();
  assert.equal(wal.saves.length, 1);
  assert.deepEqual(applied, []);
  wal.hold = false;
  wal.sync();
  await eventually('it is applied', () => applied.length === 1);
  assert.deepEqual(applied, ['a']);
  await driver.stop();
});

test('proposals of one turn, or made while the disk is busy, share a sync', async () => {
  const { driver, wal, applied } = await leader();
  wal.hold = true;
  driver.propose(Buffer.from('a'));
  driver.propose(Buffer.from('b'));
  await turns();
  for (const text of ['c', 'd', 'e']) {
    driver.propose(Buffer.from(text));
    await turns();
  }
  assert.deepEqual(
    wal.saves.map(({ entries }) => entries.length),
    [2],
  );
  wal.sync();
  await eventually('the next batch is on its way', () => wal.saves.length === 2);
  assert.equal(wal.saves[1]?.entries.length, 3);
  assert.deepEqual(applied, ['a', 'b'], 'what is durable is applied while the disk takes the next batch');
  wal.hold = false;
  wal.sync();
  await eventually('all is applied', () => applied.length === 5);
  assert.deepEqual(applied, ['a', 'b', 'c', 'd', 'e']);
  await driver.stop();
});

test('entries that the peers commit are applied while the disk writes others', async () => {
  const { driver, wal, node, applied, receive } = await leader([2n, 3n]);
  driver.propose(Buffer.from('a'));
  await eventually('it is durable here', () => wal.saves.length === 1);
  await turns();
  const { term, lastIndex: index } = node.status();
  wal.hold = true;
  driver.propose(Buffer.from('b'));
  await eventually('the disk writes the next entry', () => wal.saves.length === 2);
  receive({ type: MessageType.MsgAppResp, from: 2n, term, index });
  await eventually('the first one is applied', () => applied.length === 1);
  receive({ type: MessageType.MsgAppResp, from: 2n, term, index: index + 1 });
  receive({ type: MessageType.MsgAppResp, from: 3n, term, index: index + 1 });
  await turns();
  assert.deepEqual(applied, ['a'], 'the second one is committed, but not durable here');
  const flushed = driver.flushHardState();
  assert.equal(wal.saves.at(-1)?.hardState?.commit, index, 'a snapshot of the applied state may follow');
  wal.hold = false;
  wal.sync();
  await flushed;
  await eventually('both are applied', () => applied.length === 2);
  await driver.stop();
});

test('the peers learn of a commit with the next entries, or a little later', async () => {
  const { driver, clock, node, applied, receive, sent } = await leader([2n, 3n]);
  const write = async (text: string) => {
    driver.propose(Buffer.from(text));
    await turns();
    const { term, lastIndex: index } = node.status();
    receive({ type: MessageType.MsgAppResp, from: 2n, term, index });
    await eventually('it is applied', () => applied.includes(text));
    return index;
  };
  clock.advance(tickMs / 2);
  await turns();
  sent.length = 0;
  const first = await write('a');
  await write('b');
  const appends = sent.filter(({ type, to }) => type === MessageType.MsgApp && to === 2n);
  assert.deepEqual(
    appends.map(({ entries, commit }) => [entries.length, commit]),
    [
      [1, first - 1],
      [1, first],
    ],
  );
  clock.advance(tickMs / 10);
  await eventually('they learn of the last one', () => sent.at(-1)?.commit === first + 1);
  assert.equal(sent.at(-1)?.entries.length, 0);
  await driver.stop();
});

test('after a start, the log gets the commit index of what is applied, which it may lack', async () => {
  const { driver, wal, node, options } = await leader();
  await driver.stop();
  wal.saves.length = 0;
  await new RaftDriver(options).flushHardState();
  assert.deepEqual(
    wal.saves.map(({ hardState }) => hardState?.commit),
    [node.status().commit],
  );
});

test('a commit index alone waits for the next entries, or for a tick', async () => {
  const { driver, wal, clock, applied } = await leader();
  driver.propose(Buffer.from('a'));
  await eventually('it is applied', () => applied.length === 1);
  assert.deepEqual(
    wal.saves.map(({ entries }) => entries.length),
    [1],
    'the commit of it costs no write',
  );
  clock.advance(tickMs);
  await eventually('the tick writes it', () => wal.saves.length === 2);
  assert.equal(wal.saves[1]?.hardState?.commit, 3);
  assert.equal(wal.saves[1]?.mustSync, false);
  driver.propose(Buffer.from('b'));
  await eventually('it is applied', () => applied.length === 2);
  await driver.stop();
  assert.equal(wal.saves.at(-1)?.hardState?.commit, 4, 'stopping writes it too');
});

test('a disk that refuses stops the member, and nothing is applied any more', async () => {
  const { driver, wal, applied, failures } = await leader();
  wal.hold = true;
  driver.propose(Buffer.from('a'));
  await turns();
  const read = assert.rejects(driver.linearizableRead(), { failure: 'stopped' });
  wal.fail(new Error('the disk is full'));
  await eventually('it has failed', () => failures.length === 1);
  assert.match(failures[0]?.message ?? '', /stopped to protect its data: the disk is full/);
  await read;
  assert.equal(driver.propose(Buffer.from('b')), 'no-leader');
  await turns();
  assert.deepEqual(applied, []);
  assert.equal(wal.saves.length, 1);
  await driver.stop();
});

test('reads of one turn share one request, and see what was acknowledged before them', async () => {
  const { driver, wal, applied } = await leader();
  let asked = 0;
  driver.runOnNode((raft) => {
    const readIndex = raft.readIndex.bind(raft);
    raft.readIndex = (context) => {
      asked += 1;
      return readIndex(context);
    };
  });
  driver.propose(Buffer.from('a'));
  await eventually('it is acknowledged', () => applied.length === 1);
  await Promise.all([driver.linearizableRead(), driver.linearizableRead(), driver.linearizableRead()]);
  assert.equal(asked, 1);
  wal.hold = true;
  driver.propose(Buffer.from('b'));
  await turns();
  let answered = false;
  const late = driver.linearizableRead().then(() => {
    answered = true;
  });
  await turns();
  assert.equal(answered, false, 'the disk is busy');
  wal.sync();
  wal.hold = false;
  await late;
  assert.deepEqual(applied, ['a', 'b']);
  await driver.stop();
});

test('a member that has stopped refuses reads and proposals', async () => {
  const { driver } = await leader();
  const pending = assert.rejects(driver.linearizableRead(), { failure: 'stopped' });
  await driver.stop();
  await pending;
  await assert.rejects(driver.linearizableRead(), { failure: 'stopped' });
  assert.equal(driver.propose(Buffer.from('a')), 'no-leader');
});
