/** Checks the resources that a running kubelet needs for new pods: a network configuration, and free space on its disks. */

import { statfs } from 'node:fs/promises';
import { errorCode } from '../../../../../node-core/shared/disk-error.js';
import type { HostFiles } from '../../../../host/host-files.js';
import { listEvictionThresholds } from '../../../../host/kubelet/eviction.js';
import { readKubeletSettings } from '../../../../host/kubelet/settings.js';
import { findTomlPath, listRuntimeFiles, readContainerdDirectories } from '../../../../host/runtime-files.js';
import type { DiskShortage } from '../../../evidence/kubernetes/evidence.js';
import type { NetworkConfiguration } from '../../../evidence/kubernetes/worker/evidence.js';
import { findRuntimeUnit } from '../../services/kubelet-files.js';
import { cniDirectory, cniFileName } from '../host/pod-network.js';

const ignoreMissing = (error: unknown): undefined => {
  if (errorCode(error) !== 'ENOENT') {
    throw error;
  }
};

/** The last file that has the setting decides. */
async function readRuntimePath(host: HostFiles, unit: string, key: string): Promise<string | undefined> {
  const paths = await listRuntimeFiles(host, unit);
  const texts = await Promise.all(paths.map((path) => host.read(path).catch(ignoreMissing)));
  return texts.flatMap((text) => findTomlPath(String(text ?? ''), key) ?? []).at(-1);
}

/** Undefined for a runtime whose directory is not known. Rejects if a file cannot be read. */
export async function readNetworkConfiguration(host: HostFiles): Promise<NetworkConfiguration | undefined> {
  const unit = await findRuntimeUnit(host);
  if (unit !== 'containerd' && unit !== 'crio') {
    return undefined;
  }
  const directory = (await readRuntimePath(host, unit, '(?:conf|network)_dir')) ?? cniDirectory;
  const names = (await host.list(directory).catch(ignoreMissing)) ?? [];
  return { directory, isEmpty: !names.some((name) => cniFileName.test(name)) };
}

const thresholdPattern = /^(nodefs|imagefs)\.(available|inodesFree)<([\d.]+)(%|[kKMGT]i?)?$/u;

function findUnit(suffix: string, total: number): number {
  const power = ['', 'K', 'M', 'G', 'T'].indexOf(suffix.charAt(0).toUpperCase());
  return suffix === '%' ? total / 100 : (suffix.endsWith('i') ? 1024 : 1000) ** power;
}

/** Compares the disks with the kubelet's hard eviction thresholds. Undefined if these are not known. */
export async function listDiskShortages(host: HostFiles): Promise<readonly DiskShortage[] | undefined> {
  const settings = await readKubeletSettings(host);
  const thresholds = listEvictionThresholds(settings);
  if (thresholds === undefined) {
    return undefined;
  }
  const runtime =
    (await findRuntimeUnit(host)) === 'containerd' ? await readContainerdDirectories(host) : undefined;
  const directories: Readonly<Record<string, string | undefined>> = {
    nodefs: settings.get('rootDirectory').value ?? '/var/lib/kubelet',
    imagefs: runtime?.isCertain ? runtime.root : undefined,
  };
  const shortages: DiskShortage[] = [];
  for (const threshold of thresholds) {
    const [, disk = '', signal, amount, suffix = ''] = thresholdPattern.exec(threshold) ?? [];
    const directory = directories[disk];
    const counts = directory && (await statfs(await host.actualPath(directory)).catch(ignoreMissing));
    // The kubelet takes 100% as "off".
    if (!counts || threshold.endsWith('<100%')) {
      continue;
    }
    const { bsize, bavail, blocks, ffree, files } = counts;
    const [resource, free, total] =
      signal === 'available'
        ? (['disk space', bavail * bsize, blocks * bsize] as const)
        : (['inodes', ffree, files] as const);
    if (total > 0 && free < Number(amount) * findUnit(suffix, total)) {
      shortages.push({ directory, threshold, resource, free, total });
    }
  }
  return shortages;
}
