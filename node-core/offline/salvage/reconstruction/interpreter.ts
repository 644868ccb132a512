/** Carries out requests as etcd did, on a state of which only a part is known. */

import type { PutRequest, RequestOp, TxnRequest } from '../../../../proto/generated/etcdserverpb.js';
import { keyRange } from '../../../storage/mvcc/key-range.js';
import type { LoggedEntry } from '../log/member-log.js';
import { listWrites } from '../log/requests.js';
import { checksumOf, fingerprint, type Names } from '../names.js';
import { evaluate, findReadRevision } from './comparisons.js';
import { absentVersion, exists, type KeyVersion } from './key-version.js';
import type { Leases } from './leases.js';
import type { Ledger } from './ledger.js';
import { both, probably, type Verdict, yes } from './rules.js';

/** The database's record of an entry. It only decides what the entry itself leaves open. */
export interface Witness {
  /** True if the entry raised the revision, false if it did not. */
  readonly hasWritten: boolean | undefined;
  /** A put that it made, and its revision. */
  readonly anchor: { readonly fingerprint: number; readonly revision: number } | undefined;
}

interface Plan {
  /** The writes of the branches that were probably taken. */
  readonly writes: { readonly operation: RequestOp; readonly isCertain: boolean }[];
  /** The writes of the branches that may have been taken instead. */
  readonly alternatives: RequestOp[];
  /** Whether the operations pass etcd's checks. If one fails, nothing is written. */
  passes: Verdict;
  readRevision: number;
}

/** No store gets that far. A client may compare with any number. */
const revisionMax = 2 ** 48;

export class Interpreter {
  /** The store's revision, or an estimate that is rather too high. */
  revision = 1;
  isRevisionExact = true;
  readonly #ledger: Ledger;
  readonly #leases: Leases;
  readonly #names: Names;
  /** The store has probably reached this revision. Only guesses depend on it. */
  #seenRevision = 1;
  #lastNoted = 0;

  constructor(ledger: Ledger, leases: Leases, names: Names) {
    this.#ledger = ledger;
    this.#leases = leases;
    this.#names = names;
  }

  /** Records that a client has seen a revision. */
  noteRevision(revision: number): void {
    if (!this.isRevisionExact && revision < revisionMax) {
      this.revision = Math.max(this.revision, revision);
    }
    if (revision > 0) {
      // One number may be made up, so it takes two in a row.
      this.#seenRevision = Math.max(this.#seenRevision, Math.min(revision, this.#lastNoted));
      this.#lastNoted = revision;
    }
  }

  /** @returns false if the entry has certainly not made the put of the witness */
  write(txn: TxnRequest, allowed: Verdict, { locate }: LoggedEntry, witness: Witness): boolean {
    const plan: Plan = { writes: [], alternatives: [], passes: allowed, readRevision: 0 };
    this.#plan(txn, plan, true, witness);
    const { anchor } = witness;
    const isAnchored =
      anchor !== undefined && plan.writes.some(({ operation }) => this.#isAnchor(operation, witness));
    const hasWritten = isAnchored || witness.hasWritten;
    const passes = plan.passes.isCertain || hasWritten !== true ? plan.passes : yes;
    const isOpen =
      !passes.isCertain || plan.alternatives.length > 0 || plan.writes.some(({ isCertain }) => !isCertain);
    if ((!passes.holds && passes.isCertain) || (isOpen && hasWritten === false)) {
      return false;
    }
    if (isAnchored) {
      this.revision = anchor.revision - 1;
      this.isRevisionExact = true;
    }
    const changes = new Changes();
    for (const { operation, isCertain } of plan.writes) {
      const verdict = { holds: passes.holds, isCertain: isCertain && passes.isCertain && passes.holds };
      this.#execute(operation, verdict, plan.readRevision, locate, changes);
    }
    for (const operation of plan.alternatives) {
      this.#execute(operation, unlikely, 0, locate, changes);
    }
    this.#finish(changes, hasWritten);
    return isAnchored;
  }

  revoke(id: bigint, allowed: Verdict, { hasWritten }: Witness): void {
    const verdict = hasWritten === true && allowed.holds ? yes : allowed;
    const lease = this.#names.leases.idOf(id);
    const known = this.#leases.has(id);
    if (!verdict.holds || id === 0n) {
      return;
    }
    this.#leases.revoke(id, verdict);
    const changes = new Changes();
    changes.mayHaveMore = !this.#ledger.knowsAllKeys && (known.holds || !known.isCertain);
    for (const key of this.#ledger.listLeased(lease)) {
      const before = this.#ledger.find(key);
      if (before.lease === lease || !before.isCertain) {
        const isCertain = verdict.isCertain && before.isCertain;
        this.#delete(key, { holds: before.lease === lease, isCertain }, 0, changes);
      }
    }
    this.#finish(changes, hasWritten);
  }

  #plan(txn: TxnRequest, plan: Plan, isReached: boolean, witness: Witness): void {
    for (const compare of txn.compare) {
      plan.readRevision = Math.max(plan.readRevision, findReadRevision(compare));
      this.noteRevision(findReadRevision(compare));
    }
    const { holds, isCertain } = this.#decide(txn, witness);
    if (!isCertain) {
      const other = holds ? txn.failure : txn.success;
      plan.alternatives.push(...listWrites(other));
      if (other.some((operation) => operation.requestTxn !== undefined || this.#check(operation) !== yes)) {
        plan.passes = both(plan.passes, probably);
      }
    }
    const isTaken = isReached && isCertain;
    for (const operation of holds ? txn.success : txn.failure) {
      const check = this.#check(operation);
      plan.passes = both(plan.passes, isTaken || check === yes ? check : { ...check, isCertain: false });
      if (operation.requestTxn !== undefined) {
        this.#plan(operation.requestTxn, plan, isTaken, { hasWritten: undefined, anchor: witness.anchor });
      } else if (operation.requestRange === undefined) {
        plan.writes.push({ operation, isCertain: isTaken });
      }
    }
  }

  #decide(txn: TxnRequest, witness: Witness): Verdict {
    const verdict = txn.compare
      .map((compare) => evaluate(compare, this.#ledger, this.#names))
      .reduce(both, yes);
    if (!verdict.isCertain) {
      const [success, failure] = [txn.success, txn.failure].map((branch) => {
        const writes = listWrites(branch);
        const isAnchored = writes.some((operation) => this.#isAnchor(operation, witness));
        return witness.anchor === undefined ? witness.hasWritten === true && writes.length > 0 : isAnchored;
      });
      if (success !== failure) {
        return { holds: success === true, isCertain: true };
      }
    }
    return verdict;
  }

  #isAnchor({ requestPut: put }: RequestOp, { anchor }: Witness): boolean {
    const { keys, leases } = this.#names;
    return (
      anchor !== undefined &&
      put !== undefined &&
      !put.ignoreValue &&
      !put.ignoreLease &&
      fingerprint(keys.idOf(put.key), checksumOf(put.value), leases.idOf(put.lease)) === anchor.fingerprint
    );
  }

  #check({ requestPut: put, requestRange }: RequestOp): Verdict {
    if (put === undefined) {
      // A revision to read may have been compacted.
      return (requestRange?.revision ?? 0) === 0 ? yes : probably;
    }
    const hasLease = put.lease === 0n ? yes : this.#leases.has(put.lease);
    if (!put.ignoreValue && !put.ignoreLease) {
      return hasLease.holds && hasLease.isCertain ? yes : hasLease;
    }
    const before = this.#ledger.find(this.#names.keys.idOf(put.key));
    return both(hasLease, before.isCertain ? { holds: exists(before), isCertain: true } : probably);
  }

  #execute(
    operation: RequestOp,
    verdict: Verdict,
    readRevision: number,
    locate: LoggedEntry['locate'],
    changes: Changes,
  ): void {
    const { requestPut: put, requestDeleteRange: deletion } = operation;
    if (put !== undefined) {
      this.#put(put, verdict, readRevision, locate, changes);
    } else if (deletion !== undefined) {
      const range = keyRange(deletion.key, deletion.rangeEnd);
      changes.mayHaveMore ||= !range.single && !this.#ledger.knowsAllKeys;
      for (const key of this.#ledger.listKeys(range)) {
        this.#delete(key, verdict, readRevision, changes);
      }
    }
  }

  #put(
    put: PutRequest,
    verdict: Verdict,
    readRevision: number,
    locate: LoggedEntry['locate'],
    changes: Changes,
  ): void {
    const key = this.#names.keys.idOf(put.key);
    const before = changes.versions.get(key) ?? this.#ledger.find(key);
    const lease = put.ignoreLease ? before.lease : this.#names.leases.idOf(put.lease);
    this.#ledger.attach(key, lease);
    changes.isCertain ||= verdict.isCertain;
    if (!verdict.holds) {
      changes.versions.set(key, { ...before, isCertain: false });
      return;
    }
    const modRevision = this.revision + 1;
    const hasRevision = this.isRevisionExact;
    changes.versions.set(key, {
      isCertain: verdict.isCertain && (before.isCertain || !(put.ignoreValue || put.ignoreLease)),
      hasRevision,
      hasVersion: before.isCertain && (exists(before) ? before.hasVersion : hasRevision),
      modRevision,
      lowestRevision: this.#findLowest(before, verdict, readRevision),
      createRevision: exists(before) ? before.createRevision : modRevision,
      version: before.version + 1,
      lease,
      checksum: put.ignoreValue ? before.checksum : checksumOf(put.value),
      value: put.ignoreValue ? before.value : locate(put.value),
    });
  }

  #delete(key: number, verdict: Verdict, readRevision: number, changes: Changes): void {
    const before = changes.versions.get(key) ?? this.#ledger.find(key);
    if (before.isCertain && !exists(before)) {
      return;
    }
    changes.isCertain ||= verdict.isCertain && before.isCertain;
    const lowestRevision =
      exists(before) || readRevision > 0
        ? this.#findLowest(before, verdict, readRevision)
        : before.lowestRevision;
    changes.versions.set(
      key,
      verdict.holds
        ? absentVersion(verdict.isCertain, this.revision + 1, lowestRevision)
        : { ...before, isCertain: false },
    );
  }

  #findLowest(before: KeyVersion, { isCertain }: Verdict, readRevision: number): number {
    return this.isRevisionExact && isCertain
      ? this.revision + 1
      : Math.max(before.lowestRevision, readRevision, this.#seenRevision) + 1;
  }

  #finish({ versions, isCertain, mayHaveMore }: Changes, hasWritten: boolean | undefined): void {
    for (const [key, version] of versions) {
      this.#ledger.claim(key, version);
    }
    if (isCertain || hasWritten === true) {
      this.revision += 1;
    } else if (hasWritten === undefined && (versions.size > 0 || mayHaveMore)) {
      this.revision += 1;
      this.isRevisionExact = false;
    }
  }
}

const unlikely: Verdict = { holds: false, isCertain: false };

/** The changes of one entry. */
class Changes {
  readonly versions = new Map<number, KeyVersion>();
  /** True if some key has certainly changed. */
  isCertain = false;
  /** True if keys that no file names may have changed. */
  mayHaveMore = false;
}
