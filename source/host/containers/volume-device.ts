/**
 * Reads named volumes that have a `device` option. Docker and Podman mount the device on the volume's `_data` only while
 * a container uses it. Sources: volume/local of moby, and volume_internal.go of libpod.
 */

import { posix } from 'node:path';
import { mayBeCredential } from '../../base/credentials/mask-text.js';
import { type HostFiles, oncePerHost } from '../host-files.js';
import type { PlannedMount } from '../mount-tables.js';
import { readPodmanVolume } from './podman.js';
import { readJson, textAt } from './records.js';

/** Finds the mount that a runtime plans for a path of the host, even if no container has the volume now. */
export async function findVolumeDevice(host: HostFiles, path: string): Promise<PlannedMount | undefined> {
  const [point] = /^\/.+?\/_data(?=\/|$)/u.exec(path) ?? [];
  return point === undefined ? undefined : readDevice(host, point);
}

const readDevice = oncePerHost(async (host, point: string): Promise<PlannedMount | undefined> => {
  const directory = posix.dirname(point);
  const docker = await readJson(host, `${directory}/opts.json`);
  const podman = docker === undefined ? await readPodmanVolume(host, point) : undefined;
  const read = (ofDocker: string, ofPodman: string) =>
    textAt(docker, ofDocker) || textAt(podman, 'volumeOptions', ofPodman);
  const device = read('MountDevice', 'device');
  const type = read('MountType', 'type');
  const options = read('MountOpts', 'o');
  if (device === '') {
    return undefined;
  }
  return {
    point,
    device,
    place: `${docker === undefined ? 'Podman' : 'Docker'}’s volume ${posix.basename(directory)}`,
    unit: undefined,
    volume: {
      type: options.split(',').some((option) => /^r?bind$/u.test(option)) ? 'bind' : type,
      options: options.split(',').some(mayHoldCredential) ? '' : options,
    },
  };
});

/** An escape can hide a name, and Ceph's option `key` is a credential. */
function mayHoldCredential(option: string): boolean {
  const [name = '', ...value] = option.split('=');
  return option.includes('%') || name === 'key' || mayBeCredential(name, value.join('='));
}

/** Returns the path at which the host has a file of a volume without the runtime's mount. Undefined if there is none. */
export const locateOnDevice = ({ point, device, volume }: PlannedMount, path: string): string | undefined =>
  volume?.type === 'bind' ? posix.resolve('/', device, posix.relative(point, path)) : undefined;
