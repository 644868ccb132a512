/** Decodes log entries into requests and changes of the members, and passes them on. */

import { ConfChange, type Entry, EntryType } from '../../../proto/generated/raftpb.js';
import type { Steps } from '../../ports/turns.js';
import type { RaftNode } from '../../raft/types.js';
import { ExpectedError } from '../../shared/expected-error.js';
import type { Cluster } from '../../storage/membership/cluster.js';
import type { AppliedEntry, MvccStore } from '../../storage/mvcc/types.js';
import { RequestError } from '../errors.js';
import { decodeProposal } from '../proposals/proposal-codec.js';
import type { Outcome } from '../proposals/proposals.js';
import type { Applier } from './applier.js';

export interface EntryApplierOptions {
  readonly store: MvccStore;
  readonly cluster: Cluster;
  readonly applier: Applier;
  readonly node: RaftNode;
  /** Receives the outcome of a client's request. */
  readonly settle: (requestId: bigint, outcome: Outcome) => void;
  /** Learners that the cluster may have at a time. All members must use the same number. */
  readonly maxLearners: number;
  readonly onMembersChanged: (change: ConfChange) => void;
  /** Called for the first entry of a leader, with its term. All entries of earlier terms are applied then. */
  readonly onTermBegun: (term: number) => void;
}

/**
 * Applies committed Raft entries in order. An entry is a request, a configuration change, or a leader's empty
 * entry.
 */
export class EntryApplier {
  readonly #options: EntryApplierOptions;

  constructor(options: EntryApplierOptions) {
    this.#options = options;
  }

  *apply(entries: readonly Entry[]): Steps<void> {
    for (const entry of entries) {
      yield* this.#applyOne(entry);
    }
  }

  *#applyOne(entry: Entry): Steps<void> {
    const { index, term } = entry;
    switch (entry.type) {
      case EntryType.EntryNormal:
        yield* this.#applyRequest(entry.data, { index, term });
        break;
      case EntryType.EntryConfChange:
        this.#applyConfChange(ConfChange.decode(entry.data), { index, term });
        break;
      case EntryType.EntryConfChangeV2:
        throw new ExpectedError(`log entry ${index} is a joint configuration change, which etcd never makes`);
    }
  }

  *#applyRequest(data: Uint8Array, entry: AppliedEntry): Steps<void> {
    if (data.length === 0) {
      this.#options.store.markApplied(entry);
      this.#options.onTermBegun(entry.term);
      return;
    }
    const request = decodeProposal(data);
    const outcome = yield* this.#options.applier.apply(request, entry);
    this.#options.settle(request.id, outcome);
  }

  /** Applies a configuration change. Every member ignores a change that does not fit the current members. */
  #applyConfChange(change: ConfChange, entry: AppliedEntry): void {
    const { store, cluster, node, maxLearners, settle, onMembersChanged } = this.#options;
    const failure = cluster.change(change, maxLearners);
    const confState = node.applyConfChange(failure === undefined ? change : undefined);
    cluster.setConfState(confState);
    store.markApplied(entry);
    if (failure === undefined) {
      onMembersChanged(change);
    }
    settle(change.id, failure === undefined ? { results: {} } : { error: new RequestError(failure) });
  }
}
