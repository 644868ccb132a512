/** Finds the CronJobs that back up the cluster's etcd, and their last runs. */

import type { HostFiles } from '../../../host/host-files.js';
import { parseCronSchedule } from '../../../host/jobs/calendar.js';
import { type RunOutput, summarizeOutput } from '../../../host/jobs/last-run.js';
import { readLogFile } from '../../../host/logs/log-file.js';
import { findFiles, findPodDirectory, findRoot } from '../../../host/logs/pod-log.js';
import { observe } from '../../../host/observe.js';
import { ignoreGaps } from '../../../host/probe-budget.js';
import { findValue } from '../../../host/probe-result.js';
import { messageAt } from '../../../kubernetes/codec/message.js';
import { type KubeMap, listAt, mapAt, textAt, textsAt, valueAt } from '../../../kubernetes/codec/tree.js';
import type { StoredObject } from '../../../kubernetes/objects/object-source.js';
import { numberAt } from '../../../kubernetes/objects/tables/read-fields.js';
import type { BackupCronJob } from '../../evidence/backups/runs.js';
import { readConditions, timeAt } from './parse-objects.js';
import { type RangeReader, rangeOf } from './read-objects.js';

const readMax = { objects: 2_000, backupCronJobs: 10, logBytes: 64 * 1024, outputs: 100 } as const;

const cronJobFields = ['metadata.creationTimestamp', 'metadata.uid', 'spec', 'status'];
const runFields = ['metadata.creationTimestamp', 'metadata.uid', 'metadata.ownerReferences', 'status'];

/** @param text the names, images, arguments and variables of the CronJob */
function savesSnapshots(name: string, text: string): boolean {
  if (/\bsnapshot\s+save\b/u.test(text)) {
    return /etcd/iu.test(text) && !/\b(?:consul|vault|bao|nomad)\b.*\bsnapshot\s+save/u.test(text);
  }
  // The script is in an image or a ConfigMap.
  return (
    /etcd.*(?:backup|snapshot)|(?:backup|snapshot).*etcd/u.test(name) &&
    !/clean|prune|rotat|verif|check|test|restore|drill|sync|upload|copy/u.test(name)
  );
}

function readCronJob(object: KubeMap, { namespace, name }: StoredObject) {
  const [spec, status] = [mapAt(object, 'spec'), mapAt(object, 'status')];
  const pod = mapAt(spec, 'jobTemplate', 'spec', 'template', 'spec');
  const containers = [...listAt(pod, 'initContainers'), ...listAt(pod, 'containers')];
  const text = containers
    .flatMap((each) => [
      textAt(each, 'image'),
      ...textsAt(each, 'command'),
      ...textsAt(each, 'args'),
      ...listAt(each, 'env').map((variable) => textAt(variable, 'value')),
    ])
    .join(' ');
  const volumes = listAt(pod, 'volumes');
  // An application's own etcd is reached through a Service, and its backups are left to its owner.
  const isOfControlPlane =
    namespace === 'kube-system' ||
    valueAt(pod, 'hostNetwork') === true ||
    volumes.some((volume) => textAt(volume, 'hostPath', 'path') !== '') ||
    /\d\.\d+:2379\b/u.test(text);
  if (valueAt(spec, 'suspend') === true || !isOfControlPlane || !savesSnapshots(name, text)) {
    return [];
  }
  const lasting = volumes.filter((each) => valueAt(each, 'emptyDir') === undefined);
  return {
    namespace,
    name,
    uid: textAt(object, 'metadata', 'uid'),
    usesEtcdscope: text.includes('etcdscope'),
    // The controller manager's container has no time zone.
    schedule: parseCronSchedule(textAt(spec, 'schedule'), textAt(spec, 'timeZone') || 'UTC'),
    lastingPaths: containers
      .flatMap((each) => listAt(each, 'volumeMounts'))
      .filter((mount) => lasting.some((volume) => textAt(volume, 'name') === textAt(mount, 'name')))
      .map((mount) => textAt(mount, 'mountPath').replace(/\/$/u, '')),
    createdMs: timeAt(object, 'metadata', 'creationTimestamp'),
    scheduledMs: timeAt(status, 'lastScheduleTime') || 0,
    succeededMs: timeAt(status, 'lastSuccessfulTime') || 0,
    isActive: listAt(status, 'active').length > 0,
    // Kubernetes before 1.21 records no success, and the controller may not see a Job that is deleted at once.
    recordsSuccess:
      textAt(object, 'apiVersion') === 'batch/v1' &&
      valueAt(spec, 'jobTemplate', 'spec', 'ttlSecondsAfterFinished') !== 0,
  };
}

type StoredCronJob = Exclude<ReturnType<typeof readCronJob>, readonly never[]>;

const readOwned = (object: KubeMap, { namespace, name }: StoredObject) => ({
  namespace,
  name,
  uid: textAt(object, 'metadata', 'uid'),
  ownerUid: textAt(listAt(object, 'metadata', 'ownerReferences')[0], 'uid'),
  createdMs: timeAt(object, 'metadata', 'creationTimestamp'),
});

function readEndedJob(object: KubeMap, stored: StoredObject) {
  const end = readConditions(object).find(
    ({ type, status }) => status === 'True' && (type === 'Failed' || type === 'Complete'),
  );
  return end === undefined ? [] : { ...readOwned(object, stored), end };
}

/** Keeps the container that has failed, or else the last container. */
function readEndedPod(object: KubeMap, stored: StoredObject) {
  const ended = ['initContainerStatuses', 'containerStatuses']
    .flatMap((list) => listAt(object, 'status', list))
    .filter((each) => valueAt(each, 'state', 'terminated') !== undefined)
    .map((each) => ({
      container: textAt(each, 'name'),
      exitCode: numberAt(mapAt(each, 'state', 'terminated'), 'exitCode'),
      message: messageAt(each, 'state', 'terminated'),
    }));
  const last = ended.find(({ exitCode }) => exitCode !== 0) ?? ended.at(-1);
  return last === undefined ? [] : { ...readOwned(object, stored), ...last };
}

type EndedPod = Exclude<ReturnType<typeof readEndedPod>, readonly never[]>;
export type OutputReader = (pod: EndedPod) => Promise<RunOutput | undefined>;

/** Reads the log of each pod once, because the inspector judges the same run every few seconds. */
export function createOutputReader(openFiles: () => HostFiles | undefined): OutputReader {
  const outputs = new Map<string, Promise<RunOutput | undefined>>();
  return (pod) => {
    if (outputs.size > readMax.outputs) {
      outputs.clear();
    }
    const output = outputs.get(pod.uid) ?? readOutput(openFiles(), pod);
    outputs.set(pod.uid, output);
    return output;
  };
}

/** The log of a pod on another node is unknown, but its termination message may have the end of that log. */
async function readOutput(host: HostFiles | undefined, pod: EndedPod): Promise<RunOutput | undefined> {
  const readLines = async (files: HostFiles) => {
    const directory = await findPodDirectory(files, await findRoot(files), pod);
    // The name comes from the cluster, so it must not leave the pod's directory.
    const isNamed = directory !== undefined && /^[\w-]+$/u.test(pod.container);
    const file = isNamed ? (await findFiles(files, `${directory}/${pod.container}`)).files.at(-1) : undefined;
    return file && (await readLogFile(files, file.source, readMax.logBytes)).parts[0]?.lines;
  };
  const lines = host && findValue(await ignoreGaps(() => observe('reading the log', readLines(host))));
  return (
    summarizeOutput(lines ?? []) ??
    summarizeOutput(pod.message.split('\n').map((text) => ({ text, atMs: undefined })))
  );
}

const findNewest = <T extends ReturnType<typeof readOwned>>(all: readonly T[], ownerUid: string) =>
  all.filter((each) => each.ownerUid === ownerUid).toSorted((a, b) => b.createdMs - a.createdMs)[0];

async function addLastRun(
  reader: RangeReader,
  cronJob: StoredCronJob,
  readPodOutput: OutputReader,
): Promise<BackupCronJob> {
  const { uid, createdMs, scheduledMs, succeededMs, isActive, recordsSuccess, ...facts } = cronJob;
  const { namespace, name } = cronJob;
  const jobs = await reader.read(rangeOf('jobs', runFields, readMax.objects, namespace), readEndedJob);
  const job = findNewest(jobs.items, uid);
  const endedMs = Math.max(succeededMs, job?.end.sinceMs || 0);
  const idleSinceMs = Math.max(createdMs, endedMs, isActive && recordsSuccess ? 0 : scheduledMs);
  if (recordsSuccess && !isActive && scheduledMs > endedMs) {
    const run = { startedAtMs: scheduledMs, hasFailed: true, exitCode: undefined, output: undefined };
    return { ...facts, idleSinceMs, lastRun: { ...run, job: undefined, message: '' } };
  }
  // The Job of a later success may be deleted already.
  if (job === undefined || succeededMs > job.end.sinceMs) {
    return { ...facts, idleSinceMs, lastRun: undefined };
  }
  // All scheduled Jobs share one range, which the inspector keeps up to date.
  const namePrefix = job.name.startsWith(`${name}-`) ? name : job.name.slice(0, podPrefixLengthMax);
  const range = { ...rangeOf('pods', runFields, readMax.objects, namespace), namePrefix };
  const pod = findNewest((await reader.read(range, readEndedPod)).items, job.uid);
  const lastRun = {
    job: job.name,
    message: job.end.message,
    startedAtMs: job.createdMs,
    hasFailed: job.end.type === 'Failed',
    exitCode: pod?.exitCode,
    output: pod && (await readPodOutput(pod)),
  };
  return { ...facts, idleSinceMs, lastRun };
}

/** Kubernetes cuts a Job's name to this length before it adds the random end of a pod's name. */
const podPrefixLengthMax = 58;

export async function readBackupCronJobs(
  reader: RangeReader,
  readPodOutput: OutputReader,
): Promise<readonly BackupCronJob[]> {
  const { items } = await reader.read(rangeOf('cronjobs', cronJobFields, readMax.objects), readCronJob);
  return Promise.all(
    items.slice(0, readMax.backupCronJobs).map((cronJob) => addLastRun(reader, cronJob, readPodOutput)),
  );
}
