/** Distinguishes accepted membership changes from the requests that etcd refused, which are also in the WAL. */

import { ConfChange, type Entry } from '../../../../proto/generated/raftpb.js';
import {
  decodeMemberChange,
  isAddition,
  type MemberChange,
  usualMaxLearners,
  validateMemberChange,
} from '../../../formats/membership/member-change.js';
import type { CommittedLog } from '../committed-log.js';
import type { LogMark } from '../log-history.js';

type MembershipMark = Extract<LogMark, { kind: 'membership' }>;
/** `member` means a voter or a learner, when it is not known which. */
type Role = 'voter' | 'learner' | 'member' | 'absent';

interface Request extends MemberChange {
  readonly index: number;
  readonly isFounding: boolean;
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
    this.#requests.push({
      ...decodeMemberChange(ConfChange.decode(data)),
      index,
      isFounding: term <= foundingTerm,
    });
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
      const { index, kind: change } = request;
      const memberId = request.member.id;
      const before = members.get(memberId)?.role ?? (isComplete ? 'absent' : this.#findRoleBefore(request));
      const failure = validate(request, before, members);
      // The WAL does not show --max-learners, so etcd may have accepted a learner beyond the default limit.
      const isAccepted: boolean | undefined =
        (failure === undefined || failure === 'too-many-learners') &&
        this.#judge(request, before, isComplete && failure === undefined);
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

  /** Returns undefined if the WAL does not show whether etcd accepted a request that was possible. */
  #judge(request: Request, before: Role | undefined, isAllKnown: boolean): boolean | undefined {
    const { index, kind: change } = request;
    const memberId = request.member.id;
    if (isAllKnown || (change === 'removed' && before !== undefined)) {
      return true;
    }
    if (change === 'promoted' && before === 'learner') {
      return true;
    }
    if (!isAddition(request)) {
      return undefined;
    }
    // A new member's id holds the time of the request, so no other request has added it.
    const removal = this.#requests.find(({ kind, member }) => member.id === memberId && kind === 'removed');
    const roles = this.#listRoles(memberId).filter((seen) => seen.index >= index);
    if (roles.some(({ role }) => role !== 'absent')) {
      return true;
    }
    return roles.some((seen) => seen.index < (removal?.index ?? Number.POSITIVE_INFINITY))
      ? false
      : undefined;
  }

  /** Returns undefined if the role is not known, or an earlier request may have changed it. */
  #findRoleBefore({ index, member: { id } }: Request): Role | undefined {
    const earlier = this.#requests.findLast((other) => other.member.id === id && other.index < index);
    const since = earlier?.index ?? this.#log.firstIndex - 1;
    const roles = this.#listRoles(id).filter((seen) => since <= seen.index && seen.index < index);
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

/** Assumes the role that the request needs, if the WAL does not show the member's role. */
function validate(request: Request, before: Role | undefined, members: Members) {
  const { id } = request.member;
  const isPresent = before === undefined ? !isAddition(request) : before !== 'absent';
  const known = [...members]
    .filter(([otherId, { role }]) => otherId !== id && role !== 'absent')
    .map(([otherId, { role, peerUrls }]) => ({ id: otherId, peerUrls, isLearner: role === 'learner' }));
  const subject = isPresent ? [{ id, peerUrls: [], isLearner: before !== 'voter' }] : [];
  const wasRemoved = members.get(id)?.role === 'absent';
  return validateMemberChange(request, [...known, ...subject], { wasRemoved, maxLearners: usualMaxLearners });
}

function applyChange(members: Members, { kind, member }: Request, before: Role | undefined): void {
  members.set(member.id, {
    role: kind === 'updated' ? (before ?? 'member') : rolesAfter[kind],
    peerUrls: kind === 'promoted' ? (members.get(member.id)?.peerUrls ?? []) : member.peerUrls,
  });
}
