/**
 * Finds the traces of an upgrade on a master of kubeadm. kubeadm writes the new manifests into a staging directory, and
 * moves each old manifest into a backup directory when it installs the new one. A rollback moves them back. It removes the
 * staging directory only when it succeeds. On a host without an unfinished run, only files are examined.
 */

import { minuteMs } from '../../../../base/text/quantities.js';
import { readFileTimes } from '../../../../host/file-times.js';
import { type HostFiles, listNames, readText, statFile } from '../../../../host/host-files.js';
import { readKernelFile } from '../../../../host/kernel-files.js';
import { listOperatorProcesses } from '../../../../host/operator-processes.js';
import { readKubeadmVersion } from '../../../../host/programs.js';
import { readUnitActivity } from '../../../../host/units.js';
import {
  controlPlane,
  findNewest,
  type HostUpgrade,
  type KubeadmRun,
  parseImageVersion,
  parseVersion,
  restartMaxMs,
  upgradedPrograms,
  type Version,
} from '../../../evidence/kubernetes/upgrade/evidence.js';
import type { HostProbeOptions, KubernetesHost } from '../host/read-host.js';

type Ports = Pick<HostProbeOptions, 'nowMs' | 'environment'>;

const temporary = '/etc/kubernetes/tmp';
const backupName = /^kubeadm-backup-manifests-/u;

/** One move changes the times of the file and of both directories. */
const slackMs = 2_000;

export async function readHostUpgrade(own: KubernetesHost, ports: Ports): Promise<HostUpgrade> {
  const { files, programs, evidence } = own;
  const manifests = Object.fromEntries(
    upgradedPrograms.map((each) => [each, parseImageVersion(each, programs.get(each)?.launch.image ?? '')]),
  );
  const times = await Promise.all(evidence.staticPods.map(({ path }) => readFileTimes(files, path)));
  // A manifest that is missing may have been removed just now.
  const changedAtMs = Math.max(0, ...times.map((each) => each?.changedAtMs ?? ports.nowMs));
  const [kubeadm, newKubelet, backup] = await Promise.all([
    findKubeadmRun(files, changedAtMs, manifests['kube-apiserver'], ports),
    findNewKubelet(files, changedAtMs, ports),
    findLastDirectory(files, backupName),
  ]);
  return { manifests, kubeadm, upgradedAtMs: backup?.changedAtMs, newKubelet };
}

/** @param changedAtMs the last change of any manifest */
async function findKubeadmRun(
  files: HostFiles,
  changedAtMs: number,
  apiServer: Version | undefined,
  { nowMs, environment }: Ports,
): Promise<KubeadmRun | undefined> {
  const [staging, backup] = await Promise.all([
    findLastDirectory(files, /^kubeadm-upgraded-manifests/u),
    findLastDirectory(files, backupName),
  ]);
  if (backup === undefined) {
    return undefined;
  }
  const movedAtMs = backup.changedAtMs;
  const isRecent = Math.abs(changedAtMs - movedAtMs) < slackMs && isJustBefore(movedAtMs, nowMs);
  // The staging directory of a killed or failed run stays after later runs.
  const isStaged = staging !== undefined && staging.changedAtMs > movedAtMs - slackMs;
  const pid = staging && (isStaged || isRecent) ? await findUpgradeProcess(files) : undefined;
  // kubeadm may have ended while its process was looked for.
  const isLeft = isStaged && (await statFile(files, staging.path).then(Boolean, () => false));
  const isTouched = changedAtMs > movedAtMs - slackMs;
  const isInterrupted = isLeft && !(isTouched && (await wasMovedBack(files, staging.path, backup.path)));
  if (staging !== undefined && (isInterrupted || pid !== undefined)) {
    const state = pid === undefined ? 'interrupted' : 'running';
    return { state, target: await readTarget(files, staging.path), pid, movedAtMs, isRecent };
  }
  // A run that finds nothing to change leaves no backup either, but it touches no manifest.
  const mayBeUndone = isTouched && (await lacksBackup(files, backup.path, movedAtMs));
  const target = mayBeUndone ? parseVersion(await readKubeadmVersion(files, environment)) : undefined;
  if (target !== undefined && target.minor > (apiServer ?? target).minor) {
    return { state: 'rolled-back', target, movedAtMs, isRecent };
  }
  return isRecent ? { state: 'ended', target: apiServer, movedAtMs, isRecent } : undefined;
}

/** True if the kubeadm that is installed now has made the directory, and has left no API server in it. */
const lacksBackup = async (files: HostFiles, backup: string, movedAtMs: number): Promise<boolean> =>
  !(await files.exists(`${backup}/kube-apiserver.yaml`)) &&
  ((await findProgram(files, 'kubeadm'))?.changedAtMs ?? movedAtMs) < movedAtMs;

/**
 * True if a manifest has left the staging directory, and its predecessor is no longer among the backups. kubeadm stages
 * and installs etcd first. It then stages the other three manifests, and begins with the API server.
 */
async function wasMovedBack(files: HostFiles, staging: string, backup: string): Promise<boolean> {
  const names = (
    await Promise.all([staging, backup].map((path) => listNames(files, path, /\.yaml$/u)))
  ).flat();
  return (
    names.length === 0 || (names.includes('kube-scheduler.yaml') && !names.includes('kube-apiserver.yaml'))
  );
}

/** A time in the future comes from a wrong clock. */
const isJustBefore = (atMs: number, nowMs: number): boolean => Math.abs(nowMs - atMs) < restartMaxMs;

async function findLastDirectory(files: HostFiles, pattern: RegExp) {
  const found = await Promise.all(
    (await listNames(files, temporary, pattern)).map(async (name) => {
      const path = `${temporary}/${name}`;
      const stats = await statFile(files, path).catch(() => undefined);
      return stats === undefined ? [] : [{ path, changedAtMs: stats.mtimeMs }];
    }),
  );
  return found
    .flat()
    .toSorted((one, other) => one.changedAtMs - other.changedAtMs)
    .at(-1);
}

/** `kubeadm upgrade plan` and `diff` change nothing. */
async function findUpgradeProcess(files: HostFiles): Promise<number | undefined> {
  const proc = await files.actualPath('/proc');
  for (const { pid, command } of await listOperatorProcesses(files)) {
    const args = command === 'kubeadm upgrade' ? await readKernelFile(`${proc}/${pid}/cmdline`) : '';
    if (/\0(?:apply|node)\0/u.test(args)) {
      return pid;
    }
  }
  return undefined;
}

/** Undefined once all manifests are installed. */
async function readTarget(files: HostFiles, staging: string): Promise<Version | undefined> {
  const versions = controlPlane.map(async (program) => {
    const text = await readText(files, `${staging}/${program}.yaml`);
    return parseImageVersion(program, /^ +image: (\S+)$/mu.exec(text)?.[1] ?? '');
  });
  return findNewest(await Promise.all(versions));
}

/** Looks where packages, Kubespray and Flatcar put the programs of Kubernetes. */
async function findProgram(files: HostFiles, name: string) {
  const found = ['/usr/bin', '/usr/local/bin', '/opt/bin'].map(async (directory) => {
    const path = `${directory}/${name}`;
    const times = await readFileTimes(files, path);
    return times && { path, ...times };
  });
  return (await Promise.all(found)).find((each) => each !== undefined);
}

/** The kubelet is restarted right after its upgrade. A much later start has another reason. */
const restartDelayMaxMs = 15 * minuteMs;

/** A new version computes other hashes of the manifests, and then replaces all static pods. */
async function findNewKubelet(
  files: HostFiles,
  changedAtMs: number,
  { nowMs }: Ports,
): Promise<HostUpgrade['newKubelet']> {
  const { startedAtMs = 0 } = (await readUnitActivity(files, 'kubelet')) ?? {};
  const program = isJustBefore(startedAtMs, nowMs) ? await findProgram(files, 'kubelet') : undefined;
  const delayMs = startedAtMs - (program?.changedAtMs ?? 0);
  return program && program.changedAtMs > changedAtMs && delayMs >= 0 && delayMs < restartDelayMaxMs
    ? { path: program.path, startedAtMs }
    : undefined;
}
