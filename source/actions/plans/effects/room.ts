/** Checks that writes fit. etcd refuses all writes once its quota is full, and exits once its disk is. */

import { walSegmentBytes } from '../../../../node-core/formats/wal/segment-size.js';
import { type Group, listGroups, sumOf } from '../../../base/collections.js';
import { formatList } from '../../../base/text/format-list.js';
import { byteSize, percent } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { databaseStepBytes } from '../../../etcd/files/reserve.js';
import { message, setting, type Text } from '../../../messages/message.js';
import { placeSettings } from '../../../messages/render.js';
import { type EtcdscopeCommand, onExamined } from '../../../messages/typed-command.js';
import { nameSnapshot } from '../../../triage/evidence/cluster/default-arguments.js';
import type { ClusterEvidence, DiskEvidence } from '../../../triage/evidence/cluster/evidence.js';
import {
  findRespondingMembers,
  memberLabel,
  type RespondingMember,
} from '../../../triage/evidence/cluster/responding-members.js';
import { hasAlarm, measureQuotaUse } from '../../../triage/evidence/cluster/storage.js';
import { usableBytes } from '../../../triage/evidence/disk/disk-space.js';
import { findHostEtcd } from '../../../triage/evidence/host/own-member.js';
import { findPageBytes } from '../page-size.js';
import { failedChecks, type PlanCheck } from '../plan.js';
import { cautionCheck, failCheck, passCheck } from '../plan-checks.js';
import type { KeysEffect } from './effect.js';
import type { MemberDisks } from './member-disks.js';
import { scaleToPages, type WriteVolume } from './write-volume.js';

/** The share of the quota above which a plan warns, and which a test must not exceed. */
const muchShare = 0.8;
const quotaReserveShare = 0.05;
/** The margin is wide, because a copy needs adjacent free pages. */
const mostlyFreeShare = 0.25;
/** A smaller change is worth neither a line for a passed check, nor a search of this host's processes. */
export const notableBytes = 10_000;

/**
 * A small change needs only part of a reserve, because it may be the change that stops the client that fills
 * the cluster.
 */
const scaleReserve = (reserveBytes: number, { storedBytes }: WriteVolume): number =>
  Math.min(reserveBytes, 100 * storedBytes);

const createReclaim = (evidence: ClusterEvidence): EtcdscopeCommand =>
  onExamined('reclaim', '--snapshot', nameSnapshot(evidence));

const adviseOnQuota = (evidence: ClusterEvidence): Text =>
  message`${placeSettings(message`raise ${setting('quota-backend-bytes')}`, findHostEtcd(evidence)?.settingPlace)}, or free space with ${createReclaim(evidence)}`;

/** @param next the part of the effect's volume that the evidence does not include yet */
export function checkRoom(
  evidence: ClusterEvidence,
  disks: MemberDisks,
  effect: KeysEffect,
  next = effect.volume,
): readonly PlanCheck[] {
  const checks = [...checkWorstQuota(evidence, effect, next), ...checkDisks(evidence, disks, effect, next)];
  return effect.volume.storedBytes >= notableBytes ? checks : failedChecks(checks);
}

/** Checks the quota of each member, and returns only the worst result. */
function checkWorstQuota(
  evidence: ClusterEvidence,
  effect: KeysEffect,
  next: WriteVolume,
): readonly PlanCheck[] {
  // The quota is full already. The check of the alarm refuses puts, and deletions must pass.
  if (hasAlarm(evidence, 'NOSPACE')) {
    return [];
  }
  const checks = findRespondingMembers(evidence).flatMap((each) =>
    effect.kind === 'writes-keys'
      ? checkQuota(each, effect, next, evidence)
      : checkDeletion(each, effect, next, evidence),
  );
  const { failed = [], caution = [], passed = [] } = Object.groupBy(checks, ({ result }) => result);
  return [...failed, ...caution, ...passed].slice(0, 1);
}

/**
 * Returns the size of the database file after the writes. Each commit copies the last leaf, which has up to four records
 * and needs adjacent pages. Free pages may be too scattered for it. This counts only the records of this change.
 */
function predictFileBytes({ status }: RespondingMember, { volume }: KeysEffect, next: WriteVolume): number {
  const { dbSize, dbSizeInUse = dbSize } = status;
  const leafBytes = Math.min(volume.storedBytes, 8 * Math.max(volume.largestBytes, next.largestBytes));
  return Math.max(dbSize, dbSizeInUse + next.storedBytes) + leafBytes;
}

/**
 * Returns the size of the file if no copy of the last leaf reuses a page. bbolt splits a leaf at five records, and keeps
 * three of them in the last leaf. So later writes copy the newest record up to four times, and four earlier records are
 * written up to eight times in all, but none more than three times. In a file that is mostly free, only the copies of
 * the newest record count as growth.
 */
function predictWorstFileBytes(
  { status }: RespondingMember,
  { storedBytes, largestBytes }: WriteVolume,
): number {
  const { dbSize, dbSizeInUse = dbSize } = status;
  const earlierBytes = Math.max(0, dbSizeInUse + storedBytes - largestBytes);
  const earlierCopiesBytes = Math.min(8 * largestBytes, 3 * earlierBytes);
  const isMostlyFree = dbSizeInUse + storedBytes + earlierCopiesBytes <= mostlyFreeShare * dbSize;
  const copiedBytes = 4 * largestBytes + (isMostlyFree ? 0 : earlierCopiesBytes);
  return Math.max(dbSize + largestBytes, dbSizeInUse + storedBytes) + copiedBytes;
}

/** The quota never prevents a deletion, because that is the first step to free it. */
function checkDeletion(
  responding: RespondingMember,
  effect: KeysEffect,
  next: WriteVolume,
  evidence: ClusterEvidence,
): readonly PlanCheck[] {
  const quota = measureQuotaUse(responding);
  if (quota === undefined || predictFileBytes(responding, effect, next) < quota.bytes) {
    return [];
  }
  const text = message`deletions take space, too, and these may fill the quota of ${memberLabel(responding.member)}: run ${createReclaim(evidence)} right afterwards`;
  return [cautionCheck(text)];
}

function checkQuota(
  responding: RespondingMember,
  effect: KeysEffect,
  next: WriteVolume,
  evidence: ClusterEvidence,
): PlanCheck {
  const name = memberLabel(responding.member);
  const use = measureQuotaUse(responding);
  if (use === undefined) {
    return responding.status.quota.kind === 'none'
      ? passCheck(`${name} has no quota`)
      : cautionCheck(`the quota of ${name} is not known, so this may fill it`);
  }
  const share = predictFileBytes(responding, effect, next) / use.bytes;
  const text = `${name} will use about ${percent(share)} of its quota${use.assumed ? `, if that is ${byteSize(use.bytes)}` : ''}`;
  if (effect.isTestLoad === true && share > muchShare) {
    return failCheck(`${text}: choose a smaller load or a shorter duration, or free space first`);
  }
  const reserveShare = scaleReserve(quotaReserveShare * use.bytes, effect.volume) / use.bytes;
  if (share > 1 - reserveShare) {
    return failCheck(message`${text}: ${adviseOnQuota(evidence)}`);
  }
  // The leaf may also hold earlier values of this size, and larger pages may waste more. The sizes that are measured
  // between two batches include these copies already.
  const worstBytes = predictWorstFileBytes(responding, scaleToPages(next, findPageBytes(evidence)));
  const isBeforeFirstBatch = next === effect.volume;
  if (isBeforeFirstBatch && worstBytes >= use.bytes) {
    return failCheck(
      message`${text}, but etcd's copies of values this large may fill it: ${adviseOnQuota(evidence)}`,
    );
  }
  return use.assumed || share > muchShare ? cautionCheck(text) : passCheck(text);
}

function checkDisks(
  evidence: ClusterEvidence,
  disks: MemberDisks,
  effect: KeysEffect,
  next: WriteVolume,
): readonly PlanCheck[] {
  const needs = findRespondingMembers(evidence).flatMap((each) =>
    (disks.get(each.member.id) ?? []).map((disk) => measureNeed(each, disk, effect, next)),
  );
  const checks = listGroups(needs, ({ disk }) => disk.device).map(checkDisk);
  const unread = evidence.members.filter(({ id }) => !disks.has(id));
  const bytes = next.storedBytes + next.requestBytes;
  return unread.length === 0 || bytes < databaseStepBytes
    ? checks
    : [
        ...checks,
        cautionCheck(
          `this writes about ${byteSize(bytes)} to each member's disk, and the free space of ${formatList(unread.map(memberLabel))} cannot be read from here`,
        ),
      ];
}

interface DiskNeed {
  readonly name: string;
  readonly disk: DiskEvidence;
  readonly bytes: number;
}

function measureNeed(
  own: RespondingMember,
  disk: DiskEvidence,
  effect: KeysEffect,
  next: WriteVolume,
): DiskNeed {
  const onThisDisk = (databaseBytes: number, walBytes: number): number =>
    (disk.holds === 'log' ? 0 : databaseBytes) + (disk.holds === 'database' ? 0 : walBytes);
  const bytes =
    onThisDisk(predictFileBytes(own, effect, next) - own.status.dbSize, next.requestBytes) +
    scaleReserve(onThisDisk(databaseStepBytes, walSegmentBytes), effect.volume);
  return { name: memberLabel(own.member), disk, bytes };
}

/** @param needs of the members that share one file system */
function checkDisk(needs: Group<DiskNeed>): PlanCheck {
  const [{ disk }] = needs;
  const name = formatList(needs.map((each) => each.name));
  const [verb, their] = needs.length === 1 ? ['needs', 'its'] : ['need', 'their'];
  const neededBytes = sumOf(needs, ({ bytes }) => bytes);
  return usableBytes(disk) >= neededBytes
    ? passCheck(`space on the ${disk.holds === 'log' ? 'WAL disk' : 'disk'} of ${name}`)
    : failCheck(
        `${name} ${verb} ${byteSize(neededBytes)} for this change and ${their} next writes, and ${safeText(disk.directory)} has ${byteSize(usableBytes(disk))} free: free some space there`,
      );
}
