import { isDeepStrictEqual } from 'node:util';
import { methods } from '../../support/wire/methods.js';
import type { CallStep, Step } from '../../support/wire/random-program.js';
import type { SubjectName } from '../../support/wire/subjects.js';
import { compactedBefore } from './watch-session.js';

interface Difference {
  readonly version: SubjectName;
  readonly reason: string;
  /** Returns true if it explains these two different responses. */
  applies(step: Step, ours: unknown, theirs: unknown): boolean;
  /** True if the servers are in different states afterwards, so that nothing more can be compared. */
  readonly lasts?: boolean;
}

/**
 * Known differences between other versions of etcd and 3.6.18. node-core responds like 3.6.18. All other
 * responses must be equal.
 */
const differences: readonly Difference[] = [
  {
    version: '3.7',
    reason: 'has a storage version of its own',
    applies: (step, ours, theirs) =>
      isCall(step, 'status') && areEqualWithout(['storageVersion'], ours, theirs),
  },
  {
    version: '3.7',
    reason: 'checks the leases of a transaction before its keys: another of two errors comes first',
    applies: (step, ours, theirs) => isCall(step, 'txn') && isError(ours) && isError(theirs),
  },
  {
    version: '3.7',
    reason: 'leaves the leases out of ranges without values',
    applies: (step, ours, theirs) =>
      JSON.stringify(step).includes('"keysOnly":true') &&
      isDeepStrictEqual(withoutLeases(ours), withoutLeases(theirs)),
  },
  {
    version: '3.7',
    reason: 'tells everybody whether authentication is enabled, and not only root',
    applies: (step, ours, theirs) => isCall(step, 'authStatus') && isRefused(ours) && !isError(theirs),
  },
  {
    version: '3.4',
    reason: 'has no storage version and downgrade in its status',
    applies: (step, ours, theirs) =>
      isCall(step, 'status') && areEqualWithout(['storageVersion', 'downgradeInfo'], ours, theirs),
  },
  {
    version: '3.4',
    reason: 'says no hash_revision, and hashes deletions at the compacted revision (3.4.34 no longer does)',
    applies: (step, ours, theirs) =>
      isCall(step, 'hashKV') && areEqualWithout(['hash', 'hashRevision'], ours, theirs),
  },
  {
    version: '3.4',
    reason: 'keeps no hash of a compaction, and refuses one at the compacted revision',
    applies: (step, ours, theirs) => isCall(step, 'hashKV') && !isError(ours) && isCompacted(theirs),
  },
  ...(['3.4', '3.6', '3.7'] as const).map((version) => ({
    version,
    reason:
      'dies, and dies again when started, of a transaction in which a put wants to keep what a change before it ' +
      'took away; node-core puts it without',
    applies: (step: Step, _ours: unknown, theirs: unknown) => isCall(step, 'txn') && isDead(theirs),
    lasts: true,
  })),
  ...(['3.4', '3.6', '3.7'] as const).map((version) => ({
    version,
    reason: 'draws ids of other lengths, by which a request is too large or just not',
    applies: (step: Step, ours: unknown, theirs: unknown) =>
      'call' in step && isTooLarge(ours) !== isTooLarge(theirs) && isAboutTheLargest(step),
    lasts: true,
  })),
  {
    version: '3.4',
    reason: 'refuses tokens of before authentication was disabled, when it is',
    applies: (_step, ours, theirs) =>
      fieldOf(theirs, 'code') === unauthenticated && fieldOf(ours, 'code') !== unauthenticated,
    lasts: true,
  },
  {
    version: '3.4',
    reason: 'lets a user without a password log in with an empty one',
    applies: (step, ours, theirs) =>
      'login' in step && step.password === '' && isError(ours) && theirs === 'logged in',
    lasts: true,
  },
  {
    version: '3.4',
    reason: 'shows no permission of the role root, which has all',
    applies: (step, ours, theirs) =>
      isCall(step, 'roleGet') &&
      'request' in step &&
      step.request['role'] === 'root' &&
      areEqualWithout(['perm'], ours, theirs),
  },
  {
    version: '3.4',
    reason: 'cannot report whether a watch has caught up, so a compaction may end it before it is cancelled',
    applies: (step, ours, theirs) =>
      'cancel' in step &&
      theirs === compactedBefore &&
      (ours === 'silence' || fieldOf(ours, 'canceled') === 1),
  },
  {
    version: '3.4',
    reason: 'has no AuthStatus',
    applies: (step, _ours, theirs) => isCall(step, 'authStatus') && fieldOf(theirs, 'code') === unimplemented,
  },
  {
    version: '3.4',
    reason: 'lets everybody use leases, and checks no permission for nested transactions',
    applies: (step, ours, theirs) =>
      'call' in step &&
      step.as !== undefined &&
      /^(lease|txn)/.test(step.call) &&
      isRefused(ours) &&
      !isRefused(theirs),
    lasts: true,
  },
  {
    version: '3.4',
    reason: 'sends no header with a list of alarms',
    applies: (step, ours, theirs) => isCall(step, 'alarm') && areEqualWithout(['header'], ours, theirs),
  },
  {
    version: '3.4',
    reason: 'checks all puts of a transaction before its ranges: another of two errors comes first',
    applies: (step, ours, theirs) => isCall(step, 'txn') && isError(ours) && isError(theirs),
  },
];

/**
 * Checks for two known differences in watches on 3.4. Before 3.4.34, it loses a deletion at the compacted
 * revision, which is the first event of the history. Also, it cannot report whether a watch has caught up, so
 * a compaction may remove events before they are sent.
 */
export function isKnownOfWatch(version: SubjectName, ours: unknown, theirs: unknown): boolean {
  const [our, their] = [listOf(ours, 'events'), listOf(theirs, 'events')];
  const losesDeletion = fieldOf(our[0], 'type') === 1 && isDeepStrictEqual(our.slice(1), their);
  const isOvertaken = their.length === 0 && listOf(theirs, 'ends').length > listOf(ours, 'ends').length;
  return version === '3.4' && (losesDeletion || isOvertaken);
}

function listOf(watch: unknown, name: string): readonly unknown[] {
  const list: unknown = typeof watch === 'object' && watch !== null ? Reflect.get(watch, name) : [];
  return Array.isArray(list) ? list : [];
}

function withoutLeases(answer: unknown): unknown {
  if (Array.isArray(answer)) {
    return answer.map(withoutLeases);
  }
  if (typeof answer !== 'object' || answer === null || answer instanceof Uint8Array) {
    return answer;
  }
  const entries = Object.entries(answer).filter(([name]) => name !== 'lease');
  return Object.fromEntries(entries.map(([name, value]) => [name, withoutLeases(value)]));
}

function isCall(step: Step, name: string): boolean {
  return 'call' in step && step.call === name;
}

/** True if the server has ended. */
export function isDead(answer: unknown): boolean {
  return fieldOf(answer, 'code') === unavailable;
}

const permissionDenied = 7;
const outOfRange = 11;
const unimplemented = 12;
const unavailable = 14;
const unauthenticated = 16;

const largestRequestBytes = 1.5 * 1024 * 1024;
/** Size of an id and of other fields that a log entry has in addition to the request. */
const aroundRequestBytes = 32;

function isTooLarge(answer: unknown): boolean {
  return isError(answer) && JSON.stringify(answer).includes('request is too large');
}

function isAboutTheLargest({ call, request }: CallStep): boolean {
  const bytes = methods[call]?.encode(request, 0).length ?? 0;
  return Math.abs(bytes - largestRequestBytes) < aroundRequestBytes;
}

function isCompacted(answer: unknown): boolean {
  return fieldOf(answer, 'code') === outOfRange;
}

/** True if the response reports a missing permission or an invalid token. */
function isRefused(answer: unknown): boolean {
  return (
    [permissionDenied, unauthenticated].includes(fieldOf(answer, 'code')) ||
    (isError(answer) && /user name is empty|revision of auth store is old/.test(JSON.stringify(answer)))
  );
}

function areEqualWithout(names: readonly string[], ours: unknown, theirs: unknown): boolean {
  return isDeepStrictEqual(without(names, ours), without(names, theirs));
}

function without(names: readonly string[], answer: unknown): unknown {
  return typeof answer === 'object' && answer !== null
    ? Object.fromEntries(Object.entries(answer).filter(([name]) => !names.includes(name)))
    : answer;
}

function fieldOf(answer: unknown, name: string): number {
  return typeof answer === 'object' && answer !== null ? Number(Reflect.get(answer, name)) : Number.NaN;
}

function isError(answer: unknown): boolean {
  return typeof answer === 'object' && answer !== null && 'code' in answer;
}

/**
 * @returns `here` if a known difference explains these responses, `from here on` if it affects all later
 * responses, too, and undefined if the responses must be equal
 */
export function knownDifference(
  version: SubjectName,
  step: Step,
  ours: unknown,
  theirs: unknown,
): 'here' | 'from here on' | undefined {
  const known = differences.find(
    (difference) => difference.version === version && difference.applies(step, ours, theirs),
  );
  if (known === undefined) {
    return undefined;
  }
  return known.lasts === true ? 'from here on' : 'here';
}
