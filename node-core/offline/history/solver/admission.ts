/** Decides whether etcd refused a request for its alarms, its users, or a compacted revision. */

import {
  AlarmRequest_AlarmAction as AlarmAction,
  AlarmRequest,
  AlarmType,
  type RequestOp,
  type TxnRequest,
} from '../../../../proto/generated/etcdserverpb.js';
import { toBytes } from '../../../formats/schema/byte-string.js';
import { unlessMalformed } from '../../../formats/unless-malformed.js';
import { AuthApplier } from '../../../server/apply/auth-applier.js';
import { Permissions } from '../../../server/apply/permissions.js';
import { isRequestFailure } from '../../../server/apply/request-failure.js';
import type { AuthKind } from '../../../server/apply/results.js';
import { decodeProposal } from '../../../server/proposals/proposal-codec.js';
import { AlarmStore } from '../../../storage/alarm/alarm-store.js';
import { AuthStore } from '../../../storage/auth/auth-store.js';
import { rootName } from '../../../storage/auth/directory.js';
import { noTokens } from '../../../storage/auth/no-tokens.js';
import type { Caller } from '../../../storage/auth/types.js';
import { FileBackend } from '../../open/file-backend.js';
import { decodeRequest } from '../../salvage/log/requests.js';
import type { Base } from './base.js';
import { ByteColumn, type Column, IntColumn } from './column.js';
import type { Dialect } from './dialects.js';
import type { Facts } from './facts.js';
import type { LiveKeys } from './live-keys.js';
import { comparedPutsMax, type LivePut } from './live-puts.js';
import { Op, type Program } from './program.js';
import { and, no, type Truth, truthOf, unknown, yes } from './truth.js';

/** Lists the keys that have a lease now, and the keys that may have it. */
export type ListLeased = (lease: number) => { readonly certain: number[]; readonly possible: number[] };

/**
 * Requests that etcd's users treat alike, whatever their keys are: root's requests, or requests that only
 * pass while authentication is off. One put that passed shows that all pass, unless an alarm refuses them.
 */
interface Gate {
  readonly firstStep: number;
  lastStep: number;
  openFrom: number;
}

/** Authentication needs the user root and its role, and each of these raises the auth revision from 1. */
const firstEnabledRevision = 3;
const withoutUsers = 0;

export class Admission {
  /** The steps that some dialects refuse and others do not. */
  readonly disputedSteps: number[] = [];
  readonly #facts: Facts;
  readonly #program: Program;
  readonly #listLeased: ListLeased;
  readonly #dialects: readonly Dialect[];
  /** By step. A verdict that is unknown is up to the gate, if the step has one. */
  readonly #verdict: Column<Truth>;
  readonly #gate: Column;
  readonly #gates: (Gate | undefined)[] = [undefined];
  /** The gates since the last change of users, by the auth revision of their callers. */
  readonly #currentGates = new Map<number, number>();
  readonly #disarmSteps: number[] = [];
  readonly #compactions: number[] = [];
  /** Before a base, only the alarms that the WAL has raised. */
  #alarms = new AlarmStore(new FileBackend({ database: undefined }));
  #gravestAlarm: AlarmType = AlarmType.NONE;
  /** The type of alarm that a release enforces which does not stack them. */
  #lastAlarm: AlarmType = AlarmType.NONE;
  #auth: AuthStore | undefined;
  /** From `fromStep` on, authentication is off and no alarm from before the WAL is left. It was seen after `seenIndex`. */
  #unrestricted: { readonly fromStep: number; readonly seenIndex: number } | undefined;
  #base: { readonly step: number; readonly compactRevision: number } | undefined;

  constructor(facts: Facts, listLeased: ListLeased, dialects: readonly Dialect[]) {
    this.#dialects = dialects;
    this.#facts = facts;
    this.#program = facts.program;
    this.#listLeased = listLeased;
    this.#verdict = new ByteColumn(facts.program.stepCount);
    this.#gate = new IntColumn(facts.program.stepCount);
  }

  /** Continues from the users and alarms of a base. */
  begin(step: number, { database, compactRevision }: Base): void {
    const backend = new FileBackend({ database });
    this.#alarms = new AlarmStore(backend);
    this.#gravestAlarm = this.#findGravestAlarm();
    this.#lastAlarm = this.#gravestAlarm;
    this.#auth = new AuthStore(backend, noTokens);
    this.#base = { step, compactRevision };
    const gate = this.#gates[this.#currentGates.get(withoutUsers) ?? 0];
    if (gate !== undefined && !this.#auth.isEnabled && this.#gravestAlarm === AlarmType.NONE) {
      this.#open(gate, step);
    }
  }

  /**
   * A member without an alarm and without authentication has been so since the last entry that could end either.
   * Must be called before the first step is added.
   */
  noteLiveRules({ isAuthOff, brackets }: LiveKeys): void {
    const program = this.#program;
    if (isAuthOff && brackets?.first.hasAlarm === false && program.lastIndex >= brackets.last.applied.index) {
      let fromStep = program.stepCount;
      while (fromStep > 0 && !this.#liftsRule(fromStep - 1)) {
        fromStep -= 1;
      }
      this.#unrestricted = { fromStep, seenIndex: brackets.first.fromIndex };
    }
  }

  /** True if a write since the last change of rules may have been refused, as far as the WAL shows. */
  get isNewestUnadmitted(): boolean {
    const program = this.#program;
    const { passes, stepCount } = this.#facts;
    for (let step = stepCount - 1; step >= 0 && !this.#liftsRule(step); step -= 1) {
      if (passes.get(step) === unknown && this.allows(step) === unknown && program.canWrite(step)) {
        return true;
      }
    }
    return false;
  }

  /** Takes the steps in their order, before their rows are added. */
  add(step: number): void {
    const kind = this.#program.kind.get(this.#program.firstOp.get(step));
    if (kind === Op.rule) {
      this.#changeRules(step);
      return;
    }
    if (kind === Op.compaction) {
      this.#compactions.push(step);
    }
    const verdict = this.#judge(step, kind);
    const isUnrestricted = this.#unrestricted !== undefined && step >= this.#unrestricted.fromStep;
    if (verdict === yes && this.#auth === undefined && !isUnrestricted) {
      this.#gate.set(step, this.#findGate(step, this.#program.callerOf(step)));
    } else {
      this.#verdict.set(step, verdict);
    }
  }

  allows(step: number): Truth {
    const gate = this.#gates[this.#gate.get(step)];
    return gate !== undefined && step >= gate.openFrom ? yes : this.#verdict.get(step);
  }

  /** A put that was carried out shows that no alarm from before the WAL was left. */
  notePassedPut(step: number): void {
    const gate = this.#gates[this.#gate.get(step)];
    if (gate !== undefined && step < gate.openFrom && this.#facts.trial?.isSupposed !== true) {
      this.#open(gate, step);
    }
  }

  /**
   * Assumes that the newest puts passed a gate if the live values are theirs. Else they would all be refused
   * copies of the requests right before the WAL. The member must have no alarm.
   */
  noteLivePuts(livePuts: readonly LivePut[]): void {
    const lastDisarm = this.#disarmSteps.at(-1) ?? -1;
    const witnesses = new Map<number, number>();
    for (const { step, earlierSteps } of livePuts) {
      const id = this.#gate.get(step);
      const steps = [step, ...earlierSteps].filter(
        (other) => other > lastDisarm && this.#gate.get(other) === id,
      );
      witnesses.set(id, (witnesses.get(id) ?? 0) + steps.length);
      if (steps.length > 0 && (witnesses.get(id) ?? 0) >= comparedPutsMax) {
        this.notePassedPut(step);
      }
    }
  }

  /** Returns whether a transaction can read at a revision: it must be neither compacted nor in the future. */
  canRead(step: number, revision: number): Truth {
    const { low, high } = this.#facts;
    const base = this.#base !== undefined && this.#base.step <= step ? this.#base : undefined;
    let canRead = and(
      revision <= low.get(step) ? yes : revision > high.get(step) ? no : unknown,
      base === undefined
        ? revision >= high.get(0)
          ? yes
          : unknown
        : truthOf(revision >= base.compactRevision),
    );
    for (const other of this.#compactions) {
      const compacted = this.#program.number.get(this.#program.firstOp.get(other));
      if (
        other < step &&
        other >= (base?.step ?? 0) &&
        compacted > revision &&
        compacted <= high.get(other)
      ) {
        const isDone = and(this.allows(other), compacted <= low.get(other) ? yes : unknown);
        canRead = and(canRead, isDone === unknown ? unknown : truthOf(isDone === no));
      }
    }
    return canRead;
  }

  #liftsRule(step: number): boolean {
    const program = this.#program;
    if (program.kind.get(program.firstOp.get(step)) !== Op.rule) {
      return false;
    }
    const { kind, body } = decodeProposal(program.readEntry(step).data);
    return kind === 'alarm'
      ? AlarmRequest.decode(body).action === AlarmAction.DEACTIVATE
      : kind === 'authDisable';
  }

  #open(gate: Gate, step: number): void {
    gate.openFrom = Math.min(gate.openFrom, this.#disarmSteps.findLast((other) => other < step) ?? 0);
    for (let other = Math.max(gate.firstStep, gate.openFrom); other <= gate.lastStep; other += 1) {
      if (this.#facts.passes.get(other) === unknown) {
        this.#facts.wakeStep(other);
      }
    }
  }

  #findGate(step: number, { username, authRevision }: Caller): number {
    if (authRevision >= firstEnabledRevision && username !== rootName) {
      return 0;
    }
    const kind = authRevision < firstEnabledRevision ? withoutUsers : authRevision;
    let id = this.#currentGates.get(kind);
    if (id === undefined) {
      id = this.#gates.push({ firstStep: step, lastStep: step, openFrom: Number.POSITIVE_INFINITY }) - 1;
      this.#currentGates.set(kind, id);
    }
    const gate = this.#gates[id];
    if (gate !== undefined) {
      gate.lastStep = step;
    }
    return id;
  }

  #changeRules(step: number): void {
    const { data } = this.#program.readEntry(step);
    const { kind, body } = decodeProposal(data);
    if (kind === 'alarm') {
      this.#changeAlarms(step, AlarmRequest.decode(body));
      return;
    }
    if (kind === 'authEnable' && this.#program.index.get(step) > (this.#unrestricted?.seenIndex ?? 0)) {
      this.#unrestricted = undefined;
    }
    this.#currentGates.clear();
    if (this.#auth !== undefined) {
      replayAuthEntry(this.#auth, data);
    }
  }

  #changeAlarms(step: number, { action, memberID, alarm }: AlarmRequest): void {
    const alarms = this.#alarms;
    const wasActive = alarms.isActive(alarm);
    if (action === AlarmAction.ACTIVATE && alarm !== AlarmType.NONE) {
      alarms.activate({ memberID, alarm });
      this.#lastAlarm = wasActive ? this.#lastAlarm : alarm;
    } else if (action === AlarmAction.DEACTIVATE) {
      this.#disarmSteps.push(step);
      alarms.deactivate({ memberID, alarm });
      const isCleared = (wasActive || this.#auth === undefined) && !alarms.isActive(alarm);
      this.#lastAlarm = isCleared ? AlarmType.NONE : this.#lastAlarm;
    }
    this.#gravestAlarm = this.#findGravestAlarm();
  }

  #findGravestAlarm(): AlarmType {
    return (
      [AlarmType.CORRUPT, AlarmType.NOSPACE].find((type) => this.#alarms.isActive(type)) ?? AlarmType.NONE
    );
  }

  /** Returns the verdict that all dialects agree on. */
  #judge(step: number, kind: Op): Truth {
    const auth = this.#auth;
    const isChecked = auth?.isEnabled === true && (kind === Op.txn || kind === Op.revoke);
    if (this.#gravestAlarm === AlarmType.NONE && !isChecked) {
      return yes;
    }
    const byUsers = isChecked ? this.#askUsers(step, auth) : ({ deeply: yes, shallowly: yes } as const);
    const [first = unknown, ...others] = this.#dialects.map(
      ({ stacksAlarms, countsNestedPuts, checksDeeply }) => {
        const alarm = stacksAlarms ? this.#gravestAlarm : this.#lastAlarm;
        const isFull = alarm === AlarmType.NOSPACE;
        if (
          alarm === AlarmType.CORRUPT ||
          (isFull && (kind === Op.grant || this.#hasPut(step, countsNestedPuts)))
        ) {
          return no;
        }
        return isFull && !stacksAlarms ? yes : checksDeeply ? byUsers.deeply : byUsers.shallowly;
      },
    );
    if (others.every((verdict) => verdict === first)) {
      return first;
    }
    this.disputedSteps.push(step);
    return unknown;
  }

  /** NOSPACE refuses a put in either branch. */
  #hasPut(step: number, countsNested: boolean): boolean {
    const { firstOp, kind, parent } = this.#program;
    for (let op = firstOp.get(step); op < firstOp.get(step + 1); op += 1) {
      if (kind.get(op) === Op.put && (countsNested || parent.get(op) === firstOp.get(step))) {
        return true;
      }
    }
    return false;
  }

  #askUsers(step: number, auth: AuthStore): { readonly deeply: Truth; readonly shallowly: Truth } {
    const { names } = this.#program;
    const caller = this.#program.callerOf(step);
    const entry = this.#program.readEntry(step);
    const request = decodeRequest(entry);
    const isTxn = decodeProposal(entry.data).kind === 'txn';
    const ask = (keys: 'certain' | 'possible', isShallow: boolean): boolean => {
      const keysOf = (lease: bigint) =>
        this.#listLeased(names.leases.idOf(lease))[keys].map((key) => toBytes(names.keys.at(key)));
      const permissions = new Permissions(auth, { keysOf });
      return isAllowed(() => {
        if (request.kind === 'write') {
          permissions.checkTxn(caller, isShallow ? toShallowChecks(request.txn) : request.txn);
        } else if (request.kind === 'revoke') {
          permissions.checkLeaseKeys(caller, 'write', request.lease);
        }
      });
    };
    const judge = (isShallow: boolean) =>
      ask('possible', isShallow) ? yes : ask('certain', isShallow) ? unknown : no;
    const deeply = judge(false);
    return { deeply, shallowly: isTxn && deeply !== yes ? judge(true) : deeply };
  }
}

/** A request that etcd refuses changes nothing. */
export function replayAuthEntry(auth: AuthStore, data: Uint8Array): void {
  // The store keeps views of the request.
  const { kind, body, caller } = decodeProposal(new Uint8Array(data));
  const entry = { index: 0, revision: 0 };
  unlessMalformed(() => isAllowed(() => new AuthApplier(auth).apply(kind as AuthKind, body, caller, entry)));
}

function isAllowed(check: () => void): boolean {
  try {
    check();
    return true;
  } catch (error) {
    if (isRequestFailure(error)) {
      return false;
    }
    throw error;
  }
}

/** Leaves what a dialect checks that does not check deeply. */
function toShallowChecks({ compare, success, failure }: TxnRequest): TxnRequest {
  const strip = ({ requestPut: put, ...operation }: RequestOp): RequestOp => ({
    ...operation,
    requestTxn: undefined,
    requestPut: put && { ...put, lease: 0n, prevKv: false },
  });
  return { compare, success: success.map(strip), failure: failure.map(strip) };
}
