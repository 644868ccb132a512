/**
 * Counts the refused requests of one interval, and how many of them are normal. etcd does not count messages that
 * exceed gRPC's size limit. Older releases also omit a learner's refusals and the immediate "no leader".
 */

import { sumOf } from '../../../base/collections.js';
import type { CallCounts } from '../../../etcd/metrics/reading.js';
import type { ClientFault } from '../logs/evidence.js';

/** One member's calls in a part of the interval. */
export interface CallSample {
  readonly member: string;
  readonly seconds: number;
  /** Multiplied by `scale`, the figures are counts. */
  readonly calls: ReadonlyMap<string, CallCounts> | undefined;
  readonly scale: number;
}

export interface Refusal {
  readonly method: string;
  readonly code: string;
  /** Undefined if the cluster causes the refusal, or if a correct client can get it. */
  readonly fault: ClientFault | undefined;
  readonly members: readonly string[];
  readonly seconds: number;
  /** The requests of this method to these members. */
  readonly requests: number;
  readonly refused: number;
  /** The refusals that probes, renewed tokens and new leases do not explain. May be negative. */
  readonly unexplained: number;
}

/** etcd 3.7 has added `RangeStream`. */
export const readMethods = ['Range', 'RangeStream'];

/** Applications depend on these methods. Others fail routinely, such as the revocation of an expired lease. */
const methods = [...readMethods, 'Put', 'DeleteRange', 'Txn', 'LeaseGrant', 'Authenticate', 'MemberList'];

const faults: ReadonlyMap<string, ClientFault> = new Map([
  ['Unauthenticated', 'token'],
  ['PermissionDenied', 'permission'],
  ['InvalidArgument', 'argument'],
  ['OutOfRange', 'revision'],
  // A missing key is an invalid argument, so these methods have this code only for a missing lease.
  ['NotFound', 'lease'],
]);

function findFault(method: string, code: string): ClientFault | undefined {
  const fault = faults.get(code);
  if (method === 'Authenticate' && fault === 'argument') {
    return 'password';
  }
  return method === 'LeaseGrant' && fault === 'revision' ? 'argument' : fault;
}

/** A client may give up, and a client with a password tries to log in even if authentication is off. */
const isRoutine = (method: string, code: string): boolean =>
  code === 'Canceled' ||
  (method === 'Authenticate' && code === 'FailedPrecondition') ||
  // Newer releases list the members only after a login, which older releases of Patroni omit.
  (method === 'MemberList' && code !== 'InvalidArgument');

const sumCalls = (
  samples: readonly CallSample[],
  method: string,
  read: (counts: CallCounts) => number,
): number =>
  sumOf(samples, ({ calls, scale }) => {
    const counts = calls?.get(method);
    return counts === undefined ? 0 : Math.round(read(counts) * scale);
  });

export const countRequests = (samples: readonly CallSample[], method: string): number =>
  sumCalls(samples, method, ({ requests }) => requests);

const countServed = (samples: readonly CallSample[], method: string): number =>
  sumCalls(samples, method, ({ requests, failures }) => Math.max(0, requests - failures));

export function countRefusals(samples: readonly CallSample[]): readonly Refusal[] {
  return methods.flatMap((method) => {
    const codes = new Set(samples.flatMap(({ calls }) => [...(calls?.get(method)?.codes?.keys() ?? [])]));
    return [...codes]
      .filter((code) => !isRoutine(method, code))
      .map((code) => countCode(samples, method, code));
  });
}

function countCode(samples: readonly CallSample[], method: string, code: string): Refusal {
  const refusing = samples.filter(({ calls }) => calls?.get(method)?.codes?.has(code));
  const members = [...new Set(refusing.map(({ member }) => member))];
  const own = samples.filter(({ member }) => members.includes(member));
  const refused = sumCalls(own, method, ({ codes }) => codes?.get(code) ?? 0);
  const counted = {
    method,
    code,
    fault: findFault(method, code),
    members,
    seconds: sumOf(own, ({ seconds }) => seconds) / members.length,
    // A request is counted when it arrives, and its refusal perhaps an interval later.
    requests: Math.max(refused, countRequests(own, method)),
    refused,
  };
  return { ...counted, unexplained: refused - countNormal(samples, counted) };
}

/** The requests of one client that are under way when its token or its lease expires. */
const refusalsPerRenewal = 4;
/** On each member. A health check reads a key that its user need not be allowed to read. */
const healthChecksPerSecond = 1;
/** etcdscope makes such reads too, and searches for the oldest revision with reads that fail. */
const readsPerProbe = { denied: 2, compacted: 10 };

function countNormal(
  samples: readonly CallSample[],
  { method, fault, members, seconds }: Omit<Refusal, 'unexplained'>,
): number {
  if (fault === 'token' || fault === 'lease') {
    // A correct client logs in again or grants a new lease, and its second attempt is served.
    const renewals = countServed(samples, fault === 'token' ? 'Authenticate' : 'LeaseGrant');
    return Math.min(refusalsPerRenewal * renewals, countServed(samples, method));
  }
  if (method === 'MemberList') {
    // A probe without a login may ask each member for the list, and its read is refused too.
    return (members.length + 1) * sumCalls(samples, 'Range', ({ failures }) => failures);
  }
  if (!readMethods.includes(method) && fault !== 'revision') {
    return 0;
  }
  // Each probe of any etcdscope lists the members, which applications rarely do.
  const probes = countRequests(samples, 'MemberList');
  return (
    probes * readsPerProbe[fault === 'revision' ? 'compacted' : 'denied'] +
    Math.ceil(healthChecksPerSecond * seconds) * members.length
  );
}

/** etcd's own alert rules are critical from this share of a method's requests. */
const harmfulShare = 0.05;

export const isHarmful = ({ fault, unexplained, requests }: Refusal): boolean =>
  fault !== undefined && unexplained > 0 && unexplained >= harmfulShare * requests;

export const isSameKind = (one: Refusal, other: Refusal): boolean =>
  one.method === other.method && one.code === other.code;
