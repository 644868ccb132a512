/** Finds what happened to the cluster in the entries that change no key. */

import {
  AlarmRequest_AlarmAction as AlarmAction,
  AlarmRequest,
  AlarmType,
} from '../../../../proto/generated/etcdserverpb.js';
import { ClusterMemberAttrSetRequest } from '../../../../proto/generated/membershippb.js';
import { type Entry, EntryType } from '../../../../proto/generated/raftpb.js';
import { unlessMalformed } from '../../../formats/unless-malformed.js';
import { decodeProposal, type LoggedRequest } from '../../../server/proposals/proposal-codec.js';
import type { CommittedLog } from '../committed-log.js';
import type { LogMark } from '../log-history.js';
import { MembershipChanges } from './membership-changes.js';

/** A member that repeats its announcement has used a few ids since. No process ends and starts within this time. */
const sameStartMs = 20;
const alarmNames: ReadonlyMap<number, string> = new Map([
  [AlarmType.NOSPACE, 'NOSPACE'],
  [AlarmType.CORRUPT, 'CORRUPT'],
]);

/**
 * Returns the marks from `fromIndex` to `toIndex`, ascending. It reads only the rare entries, but all of
 * them, because earlier entries decide whether a request has changed anything.
 * @throws LogChangedError
 */
export function findMarks(log: CommittedLog, fromIndex: number, toIndex: number): LogMark[] {
  const finder = new MarkFinder(log);
  for (const index of log.listRareEntries()) {
    for (const entry of log.read(index, index)) {
      finder.add(entry);
    }
  }
  const fileEnds = log.fileEnds.map((end): LogMark => ({ kind: 'file-end', ...end }));
  return [...finder.list(), ...fileEnds]
    .filter(({ index }) => fromIndex <= index && index <= toIndex)
    .sort((one, other) => one.index - other.index);
}

class MarkFinder {
  readonly #log: CommittedLog;
  readonly #marks: LogMark[] = [];
  readonly #membership: MembershipChanges;
  readonly #starts = new Map<bigint, number>();
  /** By member and alarm, whether it is raised. */
  readonly #alarms = new Map<string, boolean>();

  constructor(log: CommittedLog) {
    this.#log = log;
    this.#membership = new MembershipChanges(log);
  }

  list(): LogMark[] {
    return [...this.#marks, ...this.#membership.list()];
  }

  add(entry: Entry): void {
    if (entry.type === EntryType.EntryConfChange) {
      unlessMalformed(() => this.#membership.add(entry));
    } else if (entry.type === EntryType.EntryNormal && entry.data.length === 0) {
      this.#addElection(entry);
    } else if (entry.type === EntryType.EntryNormal) {
      unlessMalformed(() => this.#addRequest(entry.index, decodeProposal(entry.data)));
    }
  }

  /** A leader also writes an empty entry in place of a change of membership that it drops. */
  #addElection({ index, term }: Entry): void {
    const [previous] = index > this.#log.firstIndex ? this.#log.read(index - 1, index - 1) : [];
    if (previous !== undefined && previous.term < term) {
      this.#marks.push({ kind: 'election', index, term });
    }
  }

  #addRequest(index: number, { id, kind, body }: LoggedRequest): void {
    if (kind === 'clusterMemberAttrSet') {
      this.#addStart(index, id, ClusterMemberAttrSetRequest.decode(body));
    } else if (kind === 'alarm') {
      this.#addAlarm(index, AlarmRequest.decode(body));
    }
  }

  /**
   * A member announces its name once after each start. A jump of its ids alone proves no start, because reads use up
   * ids, too.
   */
  #addStart(index: number, id: bigint, { memberID, memberAttributes }: ClusterMemberAttrSetRequest): void {
    this.#membership.noteStart(index, memberID);
    const memberBits = Number(id >> 48n);
    const startedMs = Number(BigInt.asUintN(40, id >> 8n)) + 2 ** 40;
    const isRepeated = Math.abs(startedMs - (this.#starts.get(memberID) ?? 0)) < sameStartMs;
    if (id !== 0n && BigInt(memberBits) === BigInt.asUintN(16, memberID) && !isRepeated) {
      this.#starts.set(memberID, startedMs);
      const name = memberAttributes?.name || undefined;
      this.#marks.push({ kind: 'start', index, memberBits, name, startedMs });
    }
  }

  /** Each write that finds the database full asks for the alarm again. */
  #addAlarm(index: number, { action, alarm: type, memberID: memberId }: AlarmRequest): void {
    const alarm = alarmNames.get(type);
    const isRaised = action === AlarmAction.ACTIVATE;
    if (alarm === undefined || (!isRaised && action !== AlarmAction.DEACTIVATE)) {
      return;
    }
    const key = `${memberId} ${alarm}`;
    if (isRaised !== (this.#alarms.get(key) ?? (this.#log.hasBeginning ? false : undefined))) {
      this.#marks.push({ kind: 'alarm', index, alarm, memberId, isRaised });
    }
    this.#alarms.set(key, isRaised);
  }
}
