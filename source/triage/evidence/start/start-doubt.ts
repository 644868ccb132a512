/** Says whether a stopped member may start, or might start on the wrong data. Findings and the checks of plans share this. */

import { formatList } from '../../../base/text/format-list.js';
import { formatAge, formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { OlderData } from '../../../etcd/snapshots/older-data.js';
import type { Difference } from '../../../host/last-run/compare-pod.js';
import type { ManifestProof } from '../../../host/last-run/last-run.js';
import type { PlannedMount } from '../../../host/mount-tables.js';
import { findFailure, findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence, NewerData } from '../cluster/evidence.js';
import { describeAbsentMounts, describeObsoleteMounts, isOfContainer } from '../disk/mounts.js';
import { formatFacts } from '../facts.js';
import type { DownMember } from '../host/down-member.js';
import { findLocal } from '../host/own-member.js';
import { isMisdirected } from './cause.js';
import { isSetToJoin } from './member-list.js';

export const describeDirectory = ({ path, revision, writtenAtMs }: OlderData, nowMs: number): string =>
  `${safeText(path)} (revision ${formatNumber(revision)}, last write ${formatAge(nowMs - writtenAtMs)} ago)`;

const signs = {
  restored: 'was restored from a snapshot, and has not been started',
  'later-revision': 'has a later revision than the member’s data',
  'later-write': 'was created or written after the member’s last write',
  copy: 'is a copy of the member’s present data',
} as const;

export function explainNewerData(newer: readonly NewerData[], nowMs: number): string {
  const found = newer.map((data) => `${describeDirectory(data, nowMs)} ${signs[data.sign]}`);
  return `${found.join('; ')}. Somebody may be restoring or moving the data: first find out which directory is right`;
}

/** Names the data on this host that a member with an empty directory may have lost sight of. It beats any backup. */
export function describeDataElsewhere(
  evidence: ClusterEvidence,
  down: DownMember | undefined,
): readonly string[] {
  const found = (findValue(findLocal(evidence)?.newerData) ?? []).map((data) =>
    describeDirectory(data, evidence.probedAtMs),
  );
  return down?.data !== 'empty' || found.length === 0
    ? []
    : [
        `the member’s directory ${safeText(down.etcd.dataDirectory ?? '')} is empty, but this host has data in ${formatList(found)}. If that is the member’s data, correct its data directory and start it, and restore nothing`,
      ];
}

export const explainMountDoubt = (absent: readonly PlannedMount[]): string =>
  absent.every(isOfContainer)
    ? `${formatFacts(describeAbsentMounts(absent))}, so etcd does not start on the files that are there now`
    : `${formatFacts(describeAbsentMounts(absent))}, so the member’s real data may be on that volume: mount it before etcd starts. ${describeObsoleteMounts(absent)}`;

export const explainUnreadData = (directory: string): string =>
  `${safeText(directory)} and the directories next to it were not read in time: check their disks`;

/** Lists what the operator must check before starting a stopped member. */
export function listStartDoubts(evidence: ClusterEvidence, down: DownMember | undefined): readonly string[] {
  const local = findLocal(evidence);
  if (down?.data !== 'intact' || down.isRunning || down.causes.some(isMisdirected)) {
    return [];
  }
  const [absentMounts = [], newerData = []] = [findValue(local?.absentMounts), findValue(local?.newerData)];
  const directory = local?.etcd?.dataDirectory;
  const isUnread =
    directory !== undefined && findFailure(local?.absentMounts, local?.newerData) !== undefined;
  return [
    ...(absentMounts.length === 0 ? [] : [explainMountDoubt(absentMounts)]),
    ...(newerData.length === 0 ? [] : [explainNewerData(newerData, evidence.probedAtMs)]),
    ...(isUnread ? [explainUnreadData(directory)] : []),
  ];
}

/** True if the finding about this host's member has all the advice, so that no recovery is offered. */
export const awaitsFirstStart = (down: DownMember | undefined): boolean =>
  (down?.past === 'never-started' || down?.past === 'added') && down.causes.length > 0;

/** With other settings, a start could bootstrap a second cluster. */
export const canJoinByStart = ({ past, etcd, isRunning, manifestProof }: DownMember): boolean =>
  past === 'added' &&
  !isRunning &&
  isSetToJoin(etcd) &&
  etcd.forceNewClusterIn === undefined &&
  mayAdviseMove(manifestProof);

const shownMax = 6;

const describeDifference = ({ field, inManifest = 'not set', inMirror = 'not set' }: Difference): string =>
  inManifest === inMirror ? `${field} is different` : `${field} is ${inManifest}, and was ${inMirror}`;

/**
 * True if advice may print the command that moves a parked manifest back. Without a record of the last run (`unknown`),
 * the advice prints the command and says that nothing proves the manifest.
 */
export const mayAdviseMove = (proof: ManifestProof | undefined): boolean =>
  proof === undefined || proof.kind === 'proven' || proof.kind === 'unknown';

/** Says why a file may not be the manifest that ran last. Undefined if it is proven. */
export function describeManifestDoubt(
  path: string,
  program: string,
  proof: ManifestProof,
): string | undefined {
  switch (proof.kind) {
    case 'proven':
      return undefined;
    case 'differs': {
      const { differences } = proof;
      const more = differences.length > shownMax ? `; and ${differences.length - shownMax} more` : '';
      return safeText(
        `${path} differs from the last run of ${program}: ${differences.slice(0, shownMax).map(describeDifference).join('; ')}${more}`,
      );
    }
    case 'superseded':
      return safeText(
        `${path} may be an old copy: the last run of ${program} on this host is not recorded in ${program === 'etcd' ? 'the data directory that this file names, so it may have used another directory' : 'the data of etcd'}`,
      );
    case 'unknown':
    case 'unread':
      return safeText(
        `nothing proves that ${path} is the manifest with which ${program} ran last: ${proof.reason}`,
      );
  }
}
