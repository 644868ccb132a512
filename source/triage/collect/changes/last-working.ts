/** Finds the last version of a mirror pod that was ready, and checks that no later version of the manifest has worked. */

import { minuteMs } from '../../../base/text/quantities.js';
import { parseMirrorPod, podSchema, toManifest } from '../../../host/last-run/mirror-pod.js';
import type { ComponentLog } from '../../../host/logs/component-log.js';
import type { Run } from '../../../host/logs/runs.js';
import { listDifferences } from '../../../host/yaml/differences.js';
import { findYamlValue, itemsOf, type YamlValue } from '../../../host/yaml/yaml-value.js';
import { isController } from '../../evidence/changes/evidence.js';
import { findLastRenewal } from '../../evidence/changes/parts.js';
import { type Comparison, isShortlyBefore, type PodFile, podKey } from './context.js';
import type { StoredVersion } from './object-history.js';

interface LastWorking extends StoredVersion {
  /** True if the present file has a ready mirror pod too. */
  readonly hasWorked: boolean;
  /** The reason why a later version may have worked. */
  readonly doubt: string | undefined;
  /** True if a later version is known to have served. */
  readonly isSuperseded: boolean;
}

/** NaN if the field is not set. */
const readTime = (value: YamlValue | undefined, ...path: readonly string[]): number =>
  Date.parse(String(findYamlValue(value, ...path)));

/** The time at which the kubelet read the manifest of this mirror pod. */
export const findReadTime = (mirror: YamlValue): number =>
  readTime(mirror, 'metadata', 'annotations', 'kubernetes.io/config.seen');

const isRunOf = ({ pod = '' }: Run, mirror: YamlValue): boolean =>
  pod.includes(`_${parseMirrorPod(mirror).uid}/`);

const fallBackToShortRun = (version: LastWorking | undefined): LastWorking | 'gone' =>
  version === undefined
    ? 'gone'
    : {
        ...version,
        doubt:
          version.doubt ??
          'the earlier version ran for less than a minute at a time, so it may not have worked',
      };

/** Undefined if the file is the version that worked, and `gone` if no version that was ready is recorded. */
export async function findLastWorking(
  comparison: Comparison,
  file: PodFile,
  log: ComponentLog,
): Promise<LastWorking | 'gone' | undefined> {
  const { history, node } = comparison;
  const { program, changedAtMs } = file;
  const later: YamlValue[] = [];
  let present: YamlValue | undefined;
  let shortLived: LastWorking | undefined;
  for await (const version of history.read(podKey(program, node))) {
    const { object } = version;
    const id = findYamlValue(object, 'metadata', 'uid') ?? null;
    later.push(object);
    if (!parseMirrorPod(object).isReady || id === present) {
      continue;
    }
    const ofPod = later.filter((each) => findYamlValue(each, 'metadata', 'uid') === id);
    const isPresent = isMadeFrom(comparison, file, object, log.runs);
    const untilMs = (isPresent ? undefined : changedAtMs) ?? comparison.nowMs;
    const found = isPresent
      ? undefined
      : {
          ...version,
          ...checkForLaterVersion(comparison, file, version, ofPod, log),
          hasWorked: present !== undefined,
        };
    if (isController(program) && isBetweenCrashes(object, ofPod, untilMs)) {
      shortLived ??= found;
      continue;
    }
    if (found !== undefined) {
      return found;
    }
    // A version that became ready can still break other parts, if the failure began with it.
    if (present !== undefined || !isShortlyBefore(changedAtMs ?? 0, comparison)) {
      return undefined;
    }
    present = id;
  }
  return present === undefined ? fallBackToShortRun(shortLived) : undefined;
}

/** The kubelet reads its manifests every 20 s. */
const rereadMs = 30_000;

/** True if the mirror pod comes from the present file, whatever defaults, admission and unknown keys have made of it. */
function isMadeFrom(
  { nowMs }: Comparison,
  { manifest, changedAtMs = Number.NaN }: PodFile,
  mirror: YamlValue,
  runs: readonly Run[],
): boolean {
  const [last, readAtMs] = [runs.at(-1), findReadTime(mirror)];
  // The times alone would miss a symbolic link that was pointed at an older file.
  const isLastRun = last !== undefined && isRunOf(last, mirror) && manifest.rejection === undefined;
  const isReadSince =
    (changedAtMs < readAtMs && readAtMs < nowMs) ||
    (last?.isCut === false && (last.startMs ?? 0) > changedAtMs + rereadMs);
  const recorded = toManifest(mirror, manifest.document, manifest.text);
  return (isLastRun && isReadSince) || listDifferences(manifest.document, recorded, podSchema).length === 0;
}

/**
 * True if the controller was ready only between two crashes. A controller is ready as soon as it listens, even if it
 * crashes once it leads.
 * @param ofPod this version of the mirror pod, and its later versions
 */
function isBetweenCrashes(mirror: YamlValue, ofPod: readonly YamlValue[], untilMs: number): boolean {
  const findStatus = (pod: YamlValue) => itemsOf(findYamlValue(pod, 'status', 'containerStatuses'))[0];
  const startMs = readTime(findStatus(mirror), 'state', 'running', 'startedAt');
  const ends = ofPod.flatMap((pod) =>
    ['state', 'lastState'].flatMap((key) => findYamlValue(findStatus(pod), key, 'terminated') ?? []),
  );
  const isEarly = (end: YamlValue | undefined): boolean =>
    readTime(end, 'finishedAt') - readTime(end, 'startedAt') < minuteMs;
  // After a reboot, containerd reports the containers that were running with exit code 255 and this reason.
  const isInterrupted = (end: YamlValue | undefined): boolean => findYamlValue(end, 'reason') === 'Unknown';
  const isEarlyCrash = (end: YamlValue | undefined): boolean =>
    Number(findYamlValue(end, 'exitCode')) > 0 && !isInterrupted(end) && isEarly(end);
  const followsCrash = isEarlyCrash(findYamlValue(findStatus(mirror), 'lastState', 'terminated'));
  const own = ends.find((end) => readTime(end, 'startedAt') === startMs);
  if (own === undefined) {
    return followsCrash && untilMs - startMs < minuteMs;
  }
  return isInterrupted(own) ? followsCrash && isEarly(own) : isEarlyCrash(own);
}

/** A version that has served for this long has worked. An API server without etcd ends after 20 s. */
const servedMinMs = 30_000;

/**
 * A working version may have no mirror pod: Pod Security can refuse the pod, and a restore brings back an older pod. So
 * this looks in the logs and the leases for a later version that has served.
 */
function checkForLaterVersion(
  { dataDirectories, kubernetes, failedAtMs }: Comparison,
  { program, changedAtMs = Infinity }: PodFile,
  { backup, object }: StoredVersion,
  ofPod: readonly YamlValue[],
  { runs, hasUnread }: ComponentLog,
): Pick<LastWorking, 'doubt' | 'isSuperseded'> {
  const renewedAtMs = findLastRenewal(program, kubernetes) ?? failedAtMs;
  const untilMs = Math.min(changedAtMs, renewedAtMs ?? Infinity);
  const own = runs.findLast((run) => isRunOf(run, object));
  const recordedAtMs = Math.max(findReadTime(object) || 0, own?.endMs ?? 0);
  const hasOtherRun = runs.some(
    (run) =>
      !isRunOf(run, object) &&
      run.fatal === undefined &&
      Math.min(run.endMs ?? 0, untilMs) - Math.max(recordedAtMs, run.isCut ? 0 : (run.startMs ?? 0)) >
        servedMinMs,
  );
  // The kubelet deletes a mirror pod when it replaces the static pod, and removes that pod's logs a minute later.
  const deletedAtMs = ofPod.map((each) => readTime(each, 'metadata', 'deletionTimestamp')).find(Boolean);
  const isSuperseded =
    hasOtherRun ||
    (renewedAtMs !== undefined && untilMs - Math.max(deletedAtMs ?? Infinity, recordedAtMs) > servedMinMs);
  const restoredAtMs = dataDirectories[0]?.createdAtMs ?? 0;
  // The deletion of a pod raises its generation too.
  const generationMax = findYamlValue(object, 'metadata', 'deletionTimestamp') ? 2 : 1;
  const doubts = [
    isSuperseded &&
      'a later version than the recorded one has served, and going back would undo that version too',
    backup !== undefined &&
      `the earlier version comes from the backup ${backup}, so a later version may have worked too`,
    restoredAtMs > changedAtMs &&
      'the data of etcd was replaced after the file was changed, so its mirror pod may be outdated',
    own === undefined &&
      restoredAtMs > Math.max(recordedAtMs, renewedAtMs ?? Infinity) &&
      'the data of etcd was replaced, and no API server has run since, so its mirror pod may be outdated',
    Number(findYamlValue(object, 'metadata', 'generation')) > generationMax &&
      'somebody has edited the mirror pod itself, so it may differ from the manifest that worked',
    hasUnread === true &&
      `a log of ${program} cannot be read, so it is unknown whether a later version has served`,
  ];
  return { isSuperseded, doubt: doubts.find((each) => each !== false) };
}
