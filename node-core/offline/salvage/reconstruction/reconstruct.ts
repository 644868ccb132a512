/** Follows the whole WAL over a stored state. That checks the state, fills its holes, and adds the later writes. */

import type { Entry } from '../../../../proto/generated/raftpb.js';
import { decodeProposal } from '../../../server/proposals/proposal-codec.js';
import type { MemberState } from '../../../server/state.js';
import { smallestBcryptCost } from '../../../storage/auth/password-hash.js';
import { column } from '../database/change-rows.js';
import type { SmallBuckets } from '../database/small-buckets.js';
import { cellAt, revisionOf, type StoredState } from '../database/stored-state.js';
import type { LoggedEntry, MemberLog } from '../log/member-log.js';
import type { LogOutline } from '../log/outline.js';
import { decodeRequest } from '../log/requests.js';
import { fingerprint, type Names } from '../names.js';
import type { Progress } from '../progress.js';
import { type Anchor, findAnchors, fingerprintAt, type Run } from './anchors.js';
import { Interpreter, type Witness } from './interpreter.js';
import { Leases } from './leases.js';
import { Ledger } from './ledger.js';
import { Rules, ruleBuckets } from './rules.js';

export interface Evidence {
  /** Undefined for a single file. */
  readonly log: MemberLog | undefined;
  readonly outline: LogOutline;
  readonly names: Names;
  /** True if the WAL's first entry found a store without keys. */
  readonly hasBeginning: boolean;
  /** The entries before this position are no anchors. */
  readonly anchorsFrom: number;
  /** Opens stores in memory, without keys. */
  openStores(buckets: SmallBuckets): MemberState;
  readonly progress: Progress;
}

/** The differences between a stored state and the WAL. */
export interface Audit {
  /** Number of puts that both have. */
  readonly anchors: number;
  /** Rows that the WAL rules out. */
  readonly wrongRows: readonly number[];
  /** These, and the rows next to writes that the state lacks. Their leaves may be outdated. */
  readonly doubtedRows: readonly number[];
  readonly isContradicted: boolean;
  /** True if the state had keys before the WAL's first entry. */
  readonly predatesLog: boolean;
  /** The position after the first anchors that may be refused repeats of writes from before the WAL. 0 if none may. */
  readonly repeatsEnd: number;
}

const repeatsMax = 4;
const noWitness: Witness = { hasWritten: undefined, anchor: undefined };

export class Reconstruction {
  readonly state: StoredState;
  readonly ledger: Ledger;
  readonly leases: Leases;
  readonly interpreter: Interpreter;
  /** The users and alarms of the stored state, and later as they are after the WAL. */
  readonly rules: Rules;
  /** Entries after the stored state that the WAL lacks. */
  skippedEntries = 0;
  readonly #evidence: Evidence;
  /** The position after the last entry that the state has. */
  readonly #storedEnd: number;
  readonly #onProgress: (share: number) => void;
  #lastIndex = 0;
  #anchors = 0;
  #predatesLog = false;
  #hasWrongCompaction = false;

  constructor(state: StoredState, evidence: Evidence) {
    this.state = state;
    this.#evidence = evidence;
    this.#onProgress = evidence.progress.begin();
    this.#storedEnd = evidence.log?.entries.countUpTo(state.index) ?? 0;
    this.ledger = new Ledger(state, evidence.names);
    this.leases = new Leases(state, evidence.outline, this.#storedEnd);
    this.interpreter = new Interpreter(this.ledger, this.leases, evidence.names);
    this.rules = new Rules(evidence.openStores(state.buckets));
  }

  /** Follows the entries that the state has. */
  audit(): Audit {
    const { state, ledger, interpreter } = this;
    const runs = this.#listRuns();
    const anchors = findAnchors(state, this.#evidence.outline, runs, this.#evidence.anchorsFrom);
    const wrongRows = runs.flatMap((run, at) => this.#followRun(run, anchors[at] ?? []));
    const isNew = state.index === 0 && state.changes.length === 0 && state.holes.length === 0;
    if (runs.at(-1)?.isLast !== true && !isNew) {
      this.#skipTo(state.index);
    }
    const isEndWhole = state.holes.at(-1) !== state.changes.length;
    ledger.settle(Number.POSITIVE_INFINITY);
    if (isEndWhole && ledger.contradictions.length === 0) {
      interpreter.revision = revisionOf(state);
      interpreter.isRevisionExact = true;
    } else if (interpreter.revision < revisionOf(state)) {
      interpreter.revision = revisionOf(state);
      interpreter.isRevisionExact = false;
    }
    const replaced = ledger.contradictions.flatMap(({ stored }) => state.changes[stored] ?? []);
    const neighbours = ledger.contradictions.flatMap(({ position }) => [
      ...state.changes.subarray(Math.max(0, position - 1), position + 1),
    ]);
    const withoutLease = this.#listRowsWithoutLease();
    const hasWrongLeases = !this.leases.settle(withoutLease.length > 0);
    return {
      anchors: this.#anchors,
      wrongRows,
      doubtedRows: [...wrongRows, ...replaced, ...neighbours, ...withoutLease],
      isContradicted:
        wrongRows.length + ledger.contradictions.length + withoutLease.length > 0 ||
        hasWrongLeases ||
        this.#hasWrongCompaction ||
        (isEndWhole && this.#hasLostItsEnd()),
      predatesLog: this.#predatesLog,
      repeatsEnd: this.#findRepeatsEnd(anchors[0] ?? [], wrongRows),
    };
  }

  /** Follows the entries after the state. `audit` comes first. @param isEndLost true if more may have followed */
  finish(isEndLost: boolean): void {
    const { log, outline } = this.#evidence;
    this.rules.areKnown = this.#hasRules;
    this.#lastIndex = this.state.index;
    for (const logged of log?.read(this.#storedEnd) ?? []) {
      if (logged.entry.index !== this.#lastIndex + 1) {
        this.skippedEntries += this.#skipTo(logged.entry.index - 1);
      }
      this.rules.apply(outline.authEntries.get(logged.position) ?? outline.alarmEntries.get(logged.position));
      this.#follow(logged, this.rules, noWitness);
    }
    if (isEndLost) {
      this.skippedEntries += this.#skipTo(log?.knownIndex ?? 0);
    }
  }

  get #hasRules(): boolean {
    return ruleBuckets.every((name) => this.state.buckets.get(name)?.isWhole === true);
  }

  /**
   * Damage among the doubted anchors stays hidden, so only a few are doubted. All are if the state has more
   * records after them than the WAL has writes, because damage changes records and adds none.
   */
  #findRepeatsEnd(anchors: readonly Anchor[], wrongRows: readonly number[]): number {
    const { outline, hasBeginning } = this.#evidence;
    const unlogged = wrongRows.filter((row) => !outline.putKeys.has(this.state.rows.get(row, column.key)));
    const hasOlderWrites =
      unlogged.length > this.ledger.contradictions.length ||
      anchors
        .slice(-1)
        .some(
          ({ entry, revision }) =>
            revisionOf(this.state) - revision > outline.countWriters(entry + 1, this.#storedEnd),
        );
    const doubted = hasOlderWrites ? anchors : anchors.slice(0, repeatsMax);
    const firstSure = doubted.findIndex(({ entry }) => outline.mayBeRepeat[entry] === 0);
    const last = doubted[(firstSure < 0 ? doubted.length : firstSure) - 1];
    return hasBeginning || last === undefined ? 0 : last.entry + 1;
  }

  #listRuns(): Run[] {
    const { log, outline } = this.#evidence;
    const end = this.#storedEnd;
    const reachesState = end > 0 && log?.entries.indexAt(end - 1) === this.state.index;
    return outline.runStarts
      .filter((from) => from < end)
      .map((from, at, all) => ({
        from,
        to: all[at + 1] ?? end,
        isLast: reachesState && at === all.length - 1,
      }));
  }

  /** @returns the rows that no entry explains */
  #followRun(run: Run, anchors: readonly Anchor[]): number[] {
    const { log, outline, hasBeginning, openStores } = this.#evidence;
    const isBeginning = hasBeginning && run.from === 0;
    // The users of the beginning only decide permissions. Their passwords are not kept.
    const rules = isBeginning ? new Rules(openStores(new Map()), smallestBcryptCost) : this.rules;
    if (!isBeginning) {
      this.#skipTo((log?.entries.indexAt(run.from) ?? 1) - 1);
    }
    const lastChange = this.#findLastRuleChange(run);
    this.leases.trustsStored = run.isLast && !isBeginning;
    const confirmed: Anchor[] = [];
    let next = 0;
    for (const logged of log?.read(run.from, run.to) ?? []) {
      const { position } = logged;
      // After their last change, users and alarms equal the stored state's users and alarms.
      rules.areKnown = isBeginning || (run.isLast && position > lastChange && this.#hasRules);
      if (isBeginning) {
        rules.apply(outline.authEntries.get(position) ?? outline.alarmEntries.get(position));
      }
      const anchor = anchors[next];
      if (anchor?.entry === position) {
        next += 1;
        confirmed.push(...this.#followAnchor(logged, rules, anchor, isBeginning && next === 1));
      } else {
        this.#follow(logged, rules, { hasWritten: this.#countOut(position, anchor), anchor: undefined });
      }
    }
    return this.#checkRun(run, confirmed, isBeginning);
  }

  /** @returns the rows that no entry explains */
  #checkRun(run: Run, confirmed: readonly Anchor[], isBeginning: boolean): number[] {
    const { outline } = this.#evidence;
    this.#anchors += confirmed.length;
    const firstRevision = isBeginning ? 0 : (confirmed[0]?.revision ?? Number.POSITIVE_INFINITY);
    // No revision can be compacted before it exists, so this run has asked for it.
    this.#hasWrongCompaction =
      run.isLast &&
      [this.state.compactRevision, this.state.finishedCompaction].some(
        (revision) => revision > firstRevision && !outline.compactions.has(revision),
      );
    const from = isBeginning ? 0 : confirmed[0]?.change;
    const to = run.isLast ? this.state.changes.length : confirmed.at(-1)?.change;
    return from === undefined || to === undefined ? [] : this.#listUnexplained(from, to, run);
  }

  /** While authentication is off, users and roles decide nothing. */
  #findLastRuleChange({ to }: Run): number {
    const { authEntries, alarmEntries } = this.#evidence.outline;
    const counts = ({ data }: Entry) =>
      this.rules.state.auth.isEnabled || decodeProposal(data).kind === 'authDisable';
    return [...[...authEntries].filter(([, entry]) => counts(entry)), ...alarmEntries].reduce(
      (last, [position]) => (position < to ? Math.max(last, position) : last),
      -1,
    );
  }

  /** Returns true if an unreachable page has a later revision than the tree, from an entry that the tree should have. */
  #hasLostItsEnd(): boolean {
    const { rows } = this.state;
    const { firstPuts, secondPuts, inheritingKeys } = this.#evidence.outline;
    const revision = revisionOf(this.state);
    for (let row = 0; this.#storedEnd > 0 && row < rows.length; row += 1) {
      const key = rows.get(row, column.key);
      if (
        rows.get(row, column.main) > revision &&
        rows.get(row, column.version) > 0 &&
        !inheritingKeys.has(key)
      ) {
        const print = fingerprint(key, rows.get(row, column.checksum), rows.get(row, column.lease));
        if ((firstPuts.get(print) ?? this.#storedEnd) < this.#storedEnd && !secondPuts.has(print)) {
          return true;
        }
      }
    }
    return false;
  }

  /** @returns the anchor, unless the entry has not made its put */
  #followAnchor(logged: LoggedEntry, rules: Rules, anchor: Anchor, isFirstEver: boolean): Anchor[] {
    const { revision, isRevisionExact } = this.interpreter;
    if (!this.#follow(logged, rules, { hasWritten: undefined, anchor })) {
      return [];
    }
    this.#predatesLog ||= isFirstEver && isRevisionExact && anchor.revision !== revision + 1;
    this.ledger.settle(anchor.revision);
    return [anchor];
  }

  /** Returns true if all entries up to the next anchor are needed to reach its revision, and false if none is. */
  #countOut(position: number, next: Anchor | undefined): boolean | undefined {
    const { revision, isRevisionExact } = this.interpreter;
    const { outline } = this.#evidence;
    if (next === undefined || !isRevisionExact || outline.countWriters(position, position + 1) === 0) {
      return undefined;
    }
    const needed = next.revision - 1 - revision;
    return needed === 0 ? false : needed === outline.countWriters(position, next.entry) || undefined;
  }

  /** @returns true if the entry has made the put of the witness */
  #follow(logged: LoggedEntry, rules: Rules, witness: Witness): boolean {
    const { interpreter, leases } = this;
    this.#onProgress(logged.position / this.#evidence.outline.writersBefore.length);
    this.#lastIndex = logged.entry.index;
    const request = decodeRequest(logged.entry);
    if (request.kind === 'write') {
      return interpreter.write(request.txn, rules.allowsWrite(request.caller, request.txn), logged, witness);
    }
    if (request.kind === 'grant') {
      leases.grant(request.lease, request.ttlSeconds, rules.allowsGrant());
    } else if (request.kind === 'revoke') {
      interpreter.revoke(request.lease, rules.allowsRevoke(request.caller, request.lease), witness);
    } else if (request.kind === 'compaction') {
      interpreter.noteRevision(request.revision);
    }
    return false;
  }

  /** Passes the missing entries up to an index. Each may have raised the revision. @returns their number */
  #skipTo(index: number): number {
    const count = Math.max(0, index - this.#lastIndex);
    this.interpreter.revision += count;
    this.ledger.skipEntries();
    this.leases.skipEntries();
    this.rules.areKnown = false;
    this.interpreter.isRevisionExact = false;
    return count;
  }

  /** Lists the rows of the puts at the positions `[from, to)` that no entry up to the end of the run has. */
  #listUnexplained(from: number, to: number, run: Run): number[] {
    const { firstPuts, inheritingKeys } = this.#evidence.outline;
    const { state } = this;
    const isUnexplained = (change: number) =>
      cellAt(state, change, column.version) > 0 &&
      (firstPuts.get(fingerprintAt(state, change)) ?? run.to) >= run.to &&
      !inheritingKeys.has(cellAt(state, change, column.key));
    return [...state.changes.subarray(from, to).filter((_, at) => isUnexplained(from + at))];
  }

  /** A revocation deletes the keys with their lease, so the leaf of such a key or the leaf of its lease is outdated. */
  #listRowsWithoutLease(): number[] {
    const { leases } = this.#evidence.names;
    return this.ledger
      .listLeases()
      .filter((lease) => this.leases.isLacking(leases.at(lease)))
      .flatMap((lease) =>
        this.ledger.listLeased(lease).flatMap((key) => {
          const { isCertain, lease: own, row } = this.ledger.find(key);
          return isCertain && own === lease ? (row ?? []) : [];
        }),
      );
  }
}
