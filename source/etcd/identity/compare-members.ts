import { findUrlHost, isLoopback, isWildcard } from '../../host/network/address-syntax.js';

export interface MemberIdentity {
  /** Undefined in a configuration file. */
  readonly id?: bigint | undefined;
  readonly name: string;
  readonly peerUrls: readonly string[];
}

export interface Membership {
  readonly members?: readonly MemberIdentity[] | undefined;
  /** A database keeps these until it is restored. */
  readonly removedMemberIds?: readonly bigint[] | undefined;
}

export interface MemberOverlap {
  /** False unless both sides list members. */
  readonly isKnown: boolean;
  readonly sharesId: boolean;
  readonly sharesName: boolean;
  readonly sharesPeerUrl: boolean;
  /**
   * True if a side has only loopback peer URLs, or if neither lists members. Any host can have these URLs, and the
   * ids that etcd derives from them.
   */
  readonly isGeneric: boolean;
  /** True if both have the same default peer URL, such as `localhost:2380`. */
  readonly hasDefaultUrl: boolean;
}

export function compareMembers(one: Membership, other: Membership): MemberOverlap {
  const shares = <T>(list: (side: Membership) => readonly T[]): boolean =>
    list(one).some((each) => list(other).includes(each));
  const known = [one, other].filter(({ members = [] }) => members.length > 0);
  return {
    isKnown: known.length === 2,
    sharesId: shares(listIds),
    sharesName: shares(listNames),
    sharesPeerUrl: shares(listAddresses),
    hasDefaultUrl: shares((side) =>
      listAddresses(side).filter((each) => /^(localhost|127\.0\.0\.1):2380$/u.test(each)),
    ),
    isGeneric: known.length === 0 || known.some((side) => listAddresses(side).every(fitsAnyHost)),
  };
}

const listIds = ({ members = [], removedMemberIds = [] }: Membership): readonly bigint[] => [
  ...members.flatMap(({ id }) => id ?? []),
  ...removedMemberIds,
];

const listNames = ({ members = [] }: Membership): readonly string[] =>
  members.map(({ name }) => name).filter((name) => name !== '' && name !== 'default');

/** Leaves out the scheme, because a member stays the same when it turns on TLS. */
const listAddresses = ({ members = [] }: Membership): readonly string[] =>
  members.flatMap(({ peerUrls }) =>
    peerUrls.map((url) => url.toLowerCase().replaceAll(/^\w+:\/\/|\/$/gu, '')),
  );

function fitsAnyHost(address: string): boolean {
  const host = findUrlHost(`//${address}`);
  return isLoopback(host) || isWildcard(host);
}
