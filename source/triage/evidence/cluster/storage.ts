/** Questions about the members' databases: their quota, their free pages and their alarms. */

import { defaultQuotaBytes } from '../../../etcd/distributions/installation.js';
import type { AlarmEvidence, ClusterEvidence, MemberEvidence, MemberStatus } from './evidence.js';
import { findRespondingMembers, type RespondingMember } from './responding-members.js';

export const quotaWarning = 0.8;
/** A member that uses this share of its quota counts as full. */
export const fullRatio = 0.95;

/** A member's quota in bytes, and the share of it that is used. */
export interface QuotaUse {
  readonly bytes: number;
  readonly ratio: number;
  /**
   * True when the member's own quota is not known. `bytes` is then the quota of the member on this host, or
   * else etcd's default.
   */
  readonly assumed: boolean;
}

/**
 * Returns undefined when there is no quota to compare with: it is turned off, or it is unknown and the size
 * of the file contradicts the quota that would be assumed.
 */
export function measureQuotaUse({ status }: RespondingMember): QuotaUse | undefined {
  const { quota, dbSize } = status;
  switch (quota.kind) {
    case 'none':
      return undefined;
    case 'reported':
    case 'configured':
      return quota.kind === 'reported' || quota.isOwn
        ? { bytes: quota.bytes, ratio: dbSize / quota.bytes, assumed: false }
        : assumeQuotaUse(status, quota.bytes);
    case 'not-reported':
      return assumeQuotaUse(status, defaultQuotaBytes);
  }
}

/** Undefined also if the quota is only assumed. */
export function measureKnownUse(responding: RespondingMember): QuotaUse | undefined {
  const use = measureQuotaUse(responding);
  return use?.assumed === false ? use : undefined;
}

/** The quota in bytes, if the member itself or its own files state it. */
export function findOwnQuota({ quota }: MemberStatus): number | 'none' | undefined {
  if (quota.kind === 'none') {
    return 'none';
  }
  return quota.kind === 'reported' || (quota.kind === 'configured' && quota.isOwn) ? quota.bytes : undefined;
}

/** Members whose quota is smaller than `bytes`, the quota of `model`. */
export interface SmallerQuota {
  readonly members: readonly MemberEvidence[];
  readonly model: readonly MemberEvidence[];
  readonly bytes: number;
}

/**
 * Each member checks its own quota, and the alarm of any member stops all writes. Undefined if the quotas are about
 * equal, or if the largest quota has too little room as well.
 */
export function findSmallerQuota(evidence: ClusterEvidence): SmallerQuota | undefined {
  const quotas = findRespondingMembers(evidence).flatMap(({ member, status }) => {
    const bytes = findOwnQuota(status);
    return typeof bytes === 'number' ? [{ member, bytes, dbSize: status.dbSize }] : [];
  });
  const bytes = Math.max(0, ...quotas.map((each) => each.bytes));
  const smaller = quotas.filter((each) => each.bytes < bytes * quotaWarning);
  if (smaller.length === 0 || quotas.some(({ dbSize }) => dbSize >= bytes * fullRatio)) {
    return undefined;
  }
  const model = quotas.filter((each) => each.bytes === bytes).map(({ member }) => member);
  return { members: smaller.map(({ member }) => member), model, bytes };
}

/** Free pages at the end can make a full file a little larger than its quota. */
const fullMax = 1.1;

/**
 * Checks an assumed quota. A NOSPACE alarm confirms it if the file is about as large, and contradicts it
 * otherwise. A file that is larger than the quota also contradicts it.
 */
function assumeQuotaUse(status: MemberStatus, bytes: number): QuotaUse | undefined {
  const { memberId, alarms, dbSize } = status;
  const ratio = dbSize / bytes;
  const isFull = alarms.some((each) => each.memberId === memberId && each.alarm === 'NOSPACE');
  if (isFull) {
    return ratio >= fullRatio && ratio < fullMax ? { bytes, ratio, assumed: false } : undefined;
  }
  return ratio > 1 ? undefined : { bytes, ratio, assumed: true };
}

/** The bytes that a defragmentation frees. Undefined when the server does not report how much is in use. */
export function reclaimableBytes({ status }: RespondingMember): number | undefined {
  return status.dbSizeInUse === undefined ? undefined : Math.max(0, status.dbSize - status.dbSizeInUse);
}

/**
 * Returns each alarm once, in a fixed order. Alarms are replicated, so every member reports all of them, in
 * another order each time (etcd walks over a map).
 */
export function alarmsOf(evidence: ClusterEvidence): readonly AlarmEvidence[] {
  const all = findRespondingMembers(evidence).flatMap(({ status }) => status.alarms);
  const once = new Map(
    all.map((alarm) => [`${alarm.alarm} ${alarm.memberId.toString(16).padStart(16)}`, alarm]),
  );
  return [...once].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, alarm]) => alarm);
}

/** True when the alarm names this member, or no member at all. */
export function isAboutMember(alarm: AlarmEvidence, memberId: bigint): boolean {
  return alarm.memberId === memberId || alarm.memberId === 0n;
}

export function hasAlarm(evidence: ClusterEvidence, kind: string): boolean {
  return alarmsOf(evidence).some(({ alarm }) => alarm === kind);
}
