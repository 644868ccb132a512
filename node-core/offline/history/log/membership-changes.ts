/** Tells changes of membership from the requests that etcd refused, which are in the log as well. */

import { ConfChange, ConfChangeType, type Entry } from '../../../../proto/generated/raftpb.js';
import { decodeMemberJson, isPromotion } from '../../../formats/membership/member-json.js';
import type { CommittedLog } from '../committed-log.js';
import type { LogMark } from '../log-history.js';

type MembershipMark = Extract<LogMark, { kind: 'membership' }>;
type Change = MembershipMark['change'];
/** `member`: a voter or a learner. */
type Role = 'voter' | 'learner' | 'member' | 'absent';

interface Request {
  readonly index: number;
  readonly isFounding: boolean;
  readonly memberId: bigint;
  readonly change: Change;
  readonly peerUrls: readonly string[];
}

/** The members whose changes were accepted. */
type Members = Map<bigint, { readonly role: Role; readonly peerUrls: readonly string[] }>;

/** The term of the entries that add the first members. */
const foundingTerm = 1;
const rolesAfter = {
  added: 'voter',
  'learner-added': 'learner',
  promoted: 'voter',
  removed: 'absent',
} as const;

export class MembershipChanges {
  readonly #log: CommittedLog;
  readonly #requests: Request[] = [];
  readonly #starts: { readonly index: number; readonly memberId: bigint }[] = [];

  constructor(log: CommittedLog) {
    this.#log = log;
  }

  /** @throws MalformedMessageError, MalformedMemberError */
  add({ index, term, data }: Entry): void {
    const { type, nodeId: memberId, context } = ConfChange.decode(data);
    const text = Buffer.from(context).toString();
    const change = nameChange(type, text);
    if (change !== undefined) {
      const peerUrls = change === 'removed' ? [] : decodeMemberJson(text).peerUrls;
      this.#requests.push({ index, isFounding: term <= foundingTerm, memberId, change, peerUrls });
    }
  }

  noteStart(index: number, memberId: bigint): void {
    this.#starts.push({ index, memberId });
  }

  /** Leaves out the requests that are known to have been refused. */
  list(): MembershipMark[] {
    const marks: MembershipMark[] = [];
    const members: Members = new Map();
    let isComplete = this.#log.firstIndex === 1;
    for (const request of this.#requests) {
      const { index, memberId, change } = request;
      const before = members.get(memberId)?.role ?? (isComplete ? 'absent' : this.#findRoleBefore(request));
      const isAccepted: boolean | undefined =
        isPossible(change, before) &&
        !takesPeerUrl(request, members) &&
        this.#judge(request, before, isComplete && !mayExceedLearners(request, members));
      isComplete &&= isAccepted !== undefined;
      if (isAccepted === true) {
        applyChange(members, request, before);
      }
      if (isAccepted !== false && !request.isFounding) {
        marks.push({ kind: 'membership', index, change, memberId, isRequestOnly: isAccepted === undefined });
      }
    }
    return marks;
  }

  /** Returns undefined if the log does not show whether etcd accepted a request that was possible. */
  #judge(request: Request, before: Role | undefined, isAllKnown: boolean): boolean | undefined {
    const { index, memberId, change } = request;
    if (isAllKnown || (change === 'removed' && before !== undefined)) {
      return true;
    }
    if (change === 'promoted' && before === 'learner') {
      return true;
    }
    if (change !== 'added' && change !== 'learner-added') {
      return undefined;
    }
    // A new member's id holds the time of the request, so no other request has added it.
    const removal = this.#requests.find((other) => other.memberId === memberId && other.change === 'removed');
    const roles = this.#listRoles(memberId).filter((seen) => seen.index >= index);
    if (roles.some(({ role }) => role !== 'absent')) {
      return true;
    }
    return roles.some((seen) => seen.index < (removal?.index ?? Number.POSITIVE_INFINITY))
      ? false
      : undefined;
  }

  /** Returns undefined if the role is not known, or an earlier request may have changed it. */
  #findRoleBefore({ index, memberId }: Request): Role | undefined {
    const earlier = this.#requests.findLast((other) => other.memberId === memberId && other.index < index);
    const since = earlier?.index ?? this.#log.firstIndex - 1;
    const roles = this.#listRoles(memberId).filter((seen) => since <= seen.index && seen.index < index);
    return (roles.findLast(({ role }) => role !== 'member') ?? roles.at(-1))?.role;
  }

  /** Lists what starts and snapshots show of a member. Snapshots name the members from etcd 3.5 on. */
  #listRoles(memberId: bigint): { readonly index: number; readonly role: Role }[] {
    const starts = this.#starts.filter((start) => start.memberId === memberId);
    const listed = this.#log.snapshots.flatMap(({ index, confState }) => {
      if (confState === undefined || confState.voters.length === 0) {
        return [];
      }
      const other: Role = confState.learners.includes(memberId) ? 'learner' : 'absent';
      return { index, role: confState.voters.includes(memberId) ? ('voter' as const) : other };
    });
    return [...starts.map(({ index }) => ({ index, role: 'member' as const })), ...listed];
  }
}

function nameChange(type: ConfChangeType, context: string): Change | undefined {
  switch (type) {
    case ConfChangeType.ConfChangeAddNode:
      return isPromotion(context) ? 'promoted' : 'added';
    case ConfChangeType.ConfChangeAddLearnerNode:
      return 'learner-added';
    case ConfChangeType.ConfChangeRemoveNode:
      return 'removed';
    case ConfChangeType.ConfChangeUpdateNode:
      return 'updated';
    default:
      return undefined;
  }
}

function isPossible(change: Change, before: Role | undefined): boolean {
  if (change === 'added' || change === 'learner-added') {
    return before === undefined || before === 'absent';
  }
  return before !== 'absent' && !(change === 'promoted' && before === 'voter');
}

const takesPeerUrl = ({ memberId, peerUrls }: Request, members: Members): boolean =>
  [...members].some(([id, other]) => id !== memberId && other.peerUrls.some((url) => peerUrls.includes(url)));

/** The number of learners has a limit, which the log does not show. */
const mayExceedLearners = ({ change }: Request, members: Members): boolean =>
  change === 'learner-added' && [...members.values()].some(({ role }) => role === 'learner');

function applyChange(
  members: Members,
  { memberId, change, peerUrls }: Request,
  before: Role | undefined,
): void {
  members.set(memberId, {
    role: change === 'updated' ? (before ?? 'member') : rolesAfter[change],
    peerUrls: change === 'promoted' ? (members.get(memberId)?.peerUrls ?? []) : peerUrls,
  });
}
