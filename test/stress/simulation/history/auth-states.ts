import type { RunningMember } from '../../../../node-core/server/running-member.js';
import { AuthRecords } from '../../../../node-core/storage/auth/auth-records.js';
import type { AuthFailure } from '../../../../node-core/storage/auth/errors.js';
import { Permission_Type, type Role, type User } from '../../../../proto/generated/authpb.js';
import { require } from '../violation.js';
import { type Keys, textOf } from './revisions.js';

/** Access to keys that a request needs. */
export interface Need {
  readonly access: 'read' | 'write';
  readonly keys: Keys;
}

/** Users and roles after a change. */
export interface AuthState {
  readonly revision: number;
  readonly isEnabled: boolean;
  readonly users: ReadonlyMap<string, User>;
  readonly roles: ReadonlyMap<string, Role>;
}

interface Followed {
  place: number;
  readonly servingSince: number;
}

/**
 * The users and roles of a cluster after each change, as the first member that applied it reported them. All members must
 * report the same. Each state has a place in their order. Responses are judged by the states that the cluster had
 * between request and answer.
 */
export class AuthStates {
  readonly #states = new Map<number, AuthState>();
  /** Users and roles by auth revision. Only they must be equal there: authentication is enabled within a revision. */
  readonly #contents = new Map<number, string>();
  readonly #members = new WeakMap<object, Followed>();
  /** The place of the newest state that a member has reported. */
  last = 0;

  /** Takes the state of a member that begins to serve, and all that follow. */
  follow(name: string, member: Pick<RunningMember, 'backend' | 'appliedIndex'>): void {
    const { backend } = member;
    const records = new AuthRecords(backend);
    const followed: Followed = { place: 0, servingSince: member.appliedIndex() };
    this.#members.set(member, followed);
    const look = () => {
      const state = readState(records);
      const place = 2 * state.revision + Number(state.isEnabled);
      // To disable authentication takes two writes.
      if (place > followed.place) {
        followed.place = place;
        this.#report(name, place, state);
      }
    };
    look();
    // The last write of each change is in this bucket.
    const put = backend.put.bind(backend);
    backend.put = (bucket, key, value) => {
      put(bucket, key, value);
      if (bucket === 'auth') {
        look();
      }
    };
  }

  #report(member: string, place: number, state: AuthState): void {
    const content = describeContent(state);
    const known = this.#contents.get(state.revision) ?? content;
    require(content === known, 'state machine safety', () => {
      return `${member} has other users or roles at auth revision ${state.revision}: ${content}, not ${known}`;
    });
    this.#contents.set(state.revision, known);
    this.#states.set(place, state);
    this.last = Math.max(this.last, place);
  }

  /** Returns the place of a member's present state. */
  placeOf(member: object): number {
    return this.#members.get(member)?.place ?? 0;
  }

  /** Returns the last log entry that a member had applied when it began to serve. */
  servingSince(member: object): number {
    return this.#members.get(member)?.servingSince ?? 0;
  }

  /** Returns the states from one place to another, which is included. */
  between(from: number, to: number): readonly AuthState[] {
    const places = Array.from({ length: Math.max(0, to - from + 1) }, (_, step) => from + step);
    return places.flatMap((place) => this.#states.get(place) ?? []);
  }
}

function readState(records: AuthRecords): AuthState {
  return {
    revision: records.readRevision(),
    isEnabled: records.readEnabled(),
    users: new Map(records.readUsers().map((user) => [textOf(user.name), user])),
    roles: new Map(records.readRoles().map((role) => [textOf(role.name), role])),
  };
}

function describeContent({ users, roles }: AuthState): string {
  const describeUser = ([name, { password, roles: held }]: readonly [string, User]) =>
    `user ${name} (${textOf(password)}; ${held})`;
  const describeRole = ([name, { keyPermission }]: readonly [string, Role]) => {
    const permissions = keyPermission.map(
      ({ permType, key, rangeEnd }) => `${permType} [${textOf(key)}, ${textOf(rangeEnd)})`,
    );
    return `role ${name} (${permissions})`;
  };
  return [...[...users].map(describeUser), ...[...roles].map(describeRole)].join(', ');
}

/**
 * Returns how etcd's rules decide a request in a state. Undefined means that it is allowed.
 * @param revision the auth revision at which the user was identified; 0 if that was not done
 */
export function decide(
  state: AuthState,
  user: string,
  revision: number,
  needs: readonly Need[],
): AuthFailure | undefined {
  if (!state.isEnabled) {
    return undefined;
  }
  if (revision === 0) {
    return 'user-empty';
  }
  if (revision < state.revision) {
    return 'old-auth-revision';
  }
  if (!needs.every((need) => isPermitted(state, user, need))) {
    return 'permission-denied';
  }
  return revision === state.revision ? undefined : 'old-auth-revision';
}

function isPermitted({ users, roles }: AuthState, user: string, { access, keys }: Need): boolean {
  const held = users.get(user)?.roles ?? [];
  const wanted = access === 'read' ? Permission_Type.READ : Permission_Type.WRITE;
  const ranges = held
    .flatMap((role) => roles.get(role)?.keyPermission ?? [])
    .filter(({ permType }) => permType === wanted || permType === Permission_Type.READWRITE)
    .map(({ key, rangeEnd }): Keys => ({ start: textOf(key), end: textOf(rangeEnd) }));
  let reached = keys.start;
  for (const { start, end } of ranges.sort((a, b) => (a.start < b.start ? -1 : 1))) {
    if (start <= reached && end > reached) {
      reached = end;
    }
  }
  return held.includes('root') || reached >= keys.end;
}
