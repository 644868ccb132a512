import type { Rule } from './violation.js';

/**
 * A rule that the simulation breaks on purpose, to show that a checker notices. The switch is a
 * change to the source text while the simulation is bundled, so the product has none.
 */
export interface BrokenRule {
  readonly name: string;
  /** The simulation that must notice. The default is the one of the protocol. */
  readonly program?: 'server';
  /** The rule, as it holds in the product. */
  readonly rule: string;
  readonly file: string;
  /** Text that occurs once in the file, and what takes its place. */
  readonly text: string;
  readonly replacement: string;
  /** The checker that must notice. */
  readonly caughtBy: Rule;
  /** True if more than a few runs are needed. The tests leave these out. */
  readonly isRare?: boolean;
}

export const brokenRules: readonly BrokenRule[] = [
  {
    name: 'one-vote',
    rule: 'A member gives one vote a term',
    file: 'node-core/raft/election.ts',
    text: 'raft.vote === from || (raft.vote === noNode && raft.leader === noNode) || (preVote && term > raft.term)',
    replacement: 'true || preVote',
    caughtBy: 'election safety',
  },
  {
    name: 'durable-vote',
    rule: 'A vote is fsynced before it is sent',
    file: 'node-core/raft/ready.ts',
    text: 'mustSync: entries.length > 0 || voted || snapshot !== undefined',
    replacement: 'mustSync: entries.length > 0 || snapshot !== undefined',
    caughtBy: 'durable before promised',
  },
  {
    name: 'early-acknowledgement',
    rule: 'A follower acknowledges entries after they are fsynced',
    file: 'node-core/raft/raft.ts',
    text: 'MessageType.MsgTimeoutNow,',
    replacement: 'MessageType.MsgTimeoutNow, MessageType.MsgAppResp,',
    caughtBy: 'durable before promised',
  },
  {
    name: 'up-to-date-candidate',
    rule: 'Only a candidate whose log holds as much gets a vote',
    file: 'node-core/raft/election.ts',
    text: 'free && raft.log.isUpToDate({ index: request.index, term: request.logTerm })',
    replacement: 'free',
    caughtBy: 'leader completeness',
    isRare: true,
  },
  {
    name: 'majority',
    rule: 'A majority must hold an entry before it is committed',
    file: 'node-core/raft/quorum.ts',
    text: 'ascending[Math.ceil(ascending.length / 2) - 1]',
    replacement: 'ascending[Math.ceil(ascending.length / 2)]',
    caughtBy: 'leader completeness',
  },
  {
    name: 'joint-majority',
    rule: 'While the voters change, a majority of the old and one of the new must hold an entry',
    file: 'node-core/raft/quorum.ts',
    text: 'Math.min(majorityIndex(voters, matchOf), majorityIndex(outgoing, matchOf))',
    replacement: 'majorityIndex(voters, matchOf)',
    caughtBy: 'leader completeness',
    isRare: true,
  },
  {
    name: 'own-term',
    rule: 'A leader commits entries of older terms only with one of its own',
    file: 'node-core/raft/commit.ts',
    text: ' || raft.log.term(index) !== raft.term',
    replacement: '',
    caughtBy: 'leader completeness',
    isRare: true,
  },
  {
    name: 'matching-log',
    rule: 'A follower takes entries only where its log matches the one of the leader',
    file: 'node-core/raft/log.ts',
    text: 'if (!this.matches(previous)) {',
    replacement: 'if (previous.index > this.lastIndex()) {',
    caughtBy: 'log matching',
  },
  {
    name: 'heartbeat-commit',
    rule: 'A heartbeat commits only what the follower is known to hold',
    file: 'node-core/raft/heartbeat.ts',
    text: 'Math.min(progress.match, raft.log.committed)',
    replacement: 'Math.min(progress.next - 1, raft.log.committed)',
    caughtBy: 'own assertions',
  },
  {
    name: 'confirmed-read',
    rule: 'A leader serves a read after a majority has confirmed that it still leads',
    file: 'node-core/raft/read-queue.ts',
    text: "voteResult(configuration, read.acks) === 'won'",
    replacement: "voteResult(configuration, read.acks) !== 'lost'",
    caughtBy: 'linearizability',
    isRare: true,
  },
  {
    name: 'first-commit',
    rule: 'A new leader serves reads after the first commit of its term',
    file: 'node-core/raft/read-index.ts',
    text: 'if (raft.log.term(raft.log.committed) !== raft.term) {',
    replacement: 'if (raft.log.committed === 0) {',
    caughtBy: 'linearizability',
    isRare: true,
  },
  {
    name: 'one-change',
    rule: 'A change of the members waits until the one before it is applied',
    file: 'node-core/raft/proposal.ts',
    text: 'if (leadership.pendingConfIndex > raft.log.applied) {',
    replacement: 'if (leadership.pendingConfIndex < 0) {',
    caughtBy: 'own assertions',
  },
  {
    name: 'applied-configuration',
    rule: 'A member applies all committed changes of the members before it campaigns',
    file: 'node-core/raft/election.ts',
    text: 'isPromotable(raft) && !hasUnappliedConfChange(raft)',
    replacement: 'isPromotable(raft) && (true || !hasUnappliedConfChange(raft))',
    caughtBy: 'election safety',
    isRare: true,
  },
  {
    name: 'synced-log',
    rule: 'The log is fsynced when Raft asks for it',
    file: 'node-core/formats/wal/file-wal.ts',
    text: 'mustSync ? this.#file.writeSynced(this.#offset, bytes) : this.#file.write(this.#offset, bytes)',
    replacement: 'mustSync && this.#offset < 0 ? this.#file.sync() : this.#file.write(this.#offset, bytes)',
    caughtBy: 'leader completeness',
    isRare: true,
  },
  {
    name: 'linearizable-range',
    program: 'server',
    rule: 'A member gets the read index from the leader before it serves a linearizable read',
    file: 'node-core/server/running-member.ts',
    text: 'request.serializable ? read() : this.linearizableRead().then(read)',
    replacement: 'read()',
    caughtBy: 'linearizability',
    isRare: true,
  },
  {
    name: 'checked-transaction',
    program: 'server',
    rule: 'A transaction needs the permissions of all its operations',
    file: 'node-core/server/apply/applier.ts',
    text: '    this.#permissions.checkTxn(caller, request);\n',
    replacement: '',
    caughtBy: 'permissions',
    isRare: true,
  },
  {
    name: 'changed-role',
    program: 'server',
    rule: 'A change of a role counts at once for its users',
    file: 'node-core/storage/auth/directory.ts',
    text: 'this.#records.writeRole(role);\n    this.#permissions.clear();',
    replacement: 'this.#records.writeRole(role);',
    caughtBy: 'permissions',
    isRare: true,
  },
  {
    name: 'ended-tokens',
    program: 'server',
    rule: 'A new password ends the tokens of its user',
    file: 'node-core/storage/auth/auth-store.ts',
    text: 'password });\n    this.#advance();\n    this.#tokens.forgetUser(name);',
    replacement: 'password });\n    this.#advance();',
    caughtBy: 'permissions',
  },
  {
    name: 'renewed-lease',
    program: 'server',
    rule: 'A renewed lease gets its whole time again',
    file: 'node-core/storage/lease/lessor.ts',
    text: 'this.#restart(lease, nowMs, 0);\n    return this.#view(lease, nowMs);\n  }\n\n  checkpoint',
    replacement: 'return this.#view(lease, nowMs);\n  }\n\n  checkpoint',
    caughtBy: 'leases',
  },
  {
    name: 'promoted-leases',
    program: 'server',
    rule: 'A new leader takes over the leases',
    file: 'node-core/storage/lease/lessor.ts',
    text: 'this.#restart(lease, nowMs, extendMs);\n',
    replacement: '',
    caughtBy: 'recovery',
    isRare: true,
  },
  {
    name: 'slow-watch',
    program: 'server',
    rule: 'A watch whose reader is slow gets later what it missed',
    file: 'node-core/storage/watch/hub.ts',
    text: 'this.#fallBehind(watcher, first);',
    replacement: '',
    caughtBy: 'watches',
  },
  {
    name: 'durable-database',
    program: 'server',
    rule: 'The log keeps entries until the database has them on the disk',
    file: 'node-core/server/start-member.ts',
    text: '.advance(this.#state.store.durable)',
    replacement: '.advance(this.#state.store.applied)',
    caughtBy: 'own assertions',
    isRare: true,
  },
  {
    name: 'applied-once',
    program: 'server',
    rule: 'A member that starts applies only entries that its database lacks',
    file: 'node-core/server/start-member.ts',
    text: 'appliedIndex: backend.consistent.index',
    replacement: 'appliedIndex: Math.max(0, backend.consistent.index - 1)',
    caughtBy: 'state machine safety',
    isRare: true,
  },
  {
    name: 'named-database',
    program: 'server',
    rule: 'A member adopts the database of a leader once its log names it',
    file: 'node-core/storage/import/received-state.ts',
    text: ' && (await isInLog(disk, wal, Number(index)))',
    replacement: '',
    caughtBy: 'own assertions',
    isRare: true,
  },
  {
    name: 'synced-database',
    program: 'server',
    rule: 'A received database is fsynced before the log names it',
    file: 'node-core/storage/import/copy-database.ts',
    text: 'await openBackend({\n    ...target,',
    replacement:
      'await openBackend({\n    ...target,\n    openEngine: (path) => (target.openEngine ?? openLmdbEngine)(path, { isDraft: true }),',
    caughtBy: 'own assertions',
    isRare: true,
  },
];
