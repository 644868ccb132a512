/**
 * Finds out whether members hold the same data. Every probe compares their revisions, and `compareData` compares hashes
 * of all data.
 */

import { captureResult } from '../../../etcd/client/capture-result.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import { isCompacted } from '../../../etcd/client/read-failure.js';
import type {
  ClusterEvidence,
  DataCheck,
  DataHash,
  HashedMember,
  MemberEvidence,
  MemberStatus,
} from '../../evidence/cluster/evidence.js';
import { findRespondingMembers, type RespondingMember } from '../../evidence/cluster/responding-members.js';
import { type ProbePorts, requestStatus } from '../requests.js';
import type { ProbeContext } from './probe-context.js';

/** A member's status, read twice. */
interface Reading {
  readonly member: MemberEvidence;
  readonly first: MemberStatus;
  readonly second: MemberStatus;
}

/**
 * Returns the members whose revisions cannot come from the same log. A member's revision depends only on the
 * entries that it has applied, so a member that has applied no more entries than another cannot have a higher
 * revision.
 *
 * A member does not read its status in one instant: it reads the revision first, and may apply an entry
 * before it reads the index. A suspicion therefore counts only if a second reading rules that out.
 */
export async function findRevisionConflict(
  context: ProbeContext,
  members: readonly MemberEvidence[],
): Promise<readonly bigint[]> {
  const known = members.flatMap((member) =>
    member.status.known ? [{ member, first: member.status.value, second: member.status.value }] : [],
  );
  if (findConflicts(known, isSuspicious).length === 0) {
    return [];
  }
  const readings = await Promise.all(
    known.map(async ({ member, first }) => {
      const again = await requestStatus(context, member.endpoint ?? '');
      return again.known ? [{ member, first, second: again.value }] : [];
    }),
  );
  return findConflicts(readings.flat(), isConflict);
}

type Judge = (ahead: Reading, behind: Reading) => boolean;

function findConflicts(readings: readonly Reading[], judge: Judge): readonly bigint[] {
  const pairs = readings.flatMap((ahead) =>
    readings.filter((behind) => judge(ahead, behind)).flatMap((behind) => [ahead, behind]),
  );
  return [...new Set(pairs.map(({ first }) => first.memberId))];
}

const isSuspicious: Judge = ({ first: ahead }, { first: behind }) =>
  hasAppliedAll(ahead) && ahead.appliedIndex <= behind.appliedIndex && ahead.revision > behind.revision;

/**
 * An entry raises the revision by one at most, so an entry that is being applied explains a difference of
 * one.
 */
const isConflict: Judge = (ahead, behind) => {
  const isStill = ahead.first.appliedIndex === ahead.second.appliedIndex;
  const slack = isStill && ahead.first.revision === ahead.second.revision ? 0 : 1;
  return isSuspicious(ahead, behind) && ahead.first.revision > behind.second.revision + slack;
};

/**
 * False for a member that received a Raft snapshot: it reports its old index until it applies the next
 * entry.
 */
const hasAppliedAll = ({ appliedIndex, raftIndex }: MemberStatus): boolean => appliedIndex === raftIndex;

export interface ComparisonPorts extends ProbePorts {
  /** Called before each member is asked; `index` counts from 0. */
  report(member: MemberEvidence, index: number, count: number): void;
}

/** A member hashes about 200 MB a second, and less on a busy disk. */
const hashTimeoutMs = 30 * 60_000;

/**
 * Asks every member for a hash of its whole database at one revision, one member after the other.
 * @returns undefined when it was cancelled
 */
export async function compareData(
  ports: ComparisonPorts,
  evidence: ClusterEvidence,
): Promise<DataCheck | undefined> {
  const all = findRespondingMembers(evidence);
  const revision = Math.min(...all.map(({ status }) => status.revision));
  const members: HashedMember[] = [];
  for (const [index, each] of all.entries()) {
    ports.report(each.member, index, all.length);
    const hash = await captureResult(requestHash(ports, each, revision));
    if (ports.signal?.aborted === true) {
      return undefined;
    }
    members.push({ id: each.status.memberId, version: each.status.version, hash });
  }
  return { comparedAtMs: ports.nowMs(), revision, members };
}

async function requestHash(
  { client, signal }: ComparisonPorts,
  { member, status }: RespondingMember,
  revision: number,
): Promise<DataHash> {
  const options = { endpoint: member.endpoint ?? '', timeoutMs: hashTimeoutMs, signal };
  try {
    return await client.maintenance.hashKv(revision, options);
  } catch (error) {
    if (!isCompacted(error) || status.revision !== revision) {
      throw error;
    }
  }
  // etcd 3.4 refuses the revision of the last compaction, even when it is the newest. 0 asks for the newest.
  const newest = await client.maintenance.hashKv(0, options);
  if (newest.header?.revision === revision) {
    return newest;
  }
  const message = `${options.endpoint} received writes after a compaction: compare again.`;
  throw new EtcdError('compacted', message, 'written meanwhile', options.endpoint);
}
