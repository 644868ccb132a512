import { readlink } from 'node:fs/promises';
import { posix } from 'node:path';
import { type HostFiles, listNames, resolveBelow } from '../host-files.js';
import { findMountOf } from '../mount-tables.js';
import type { Container } from './container.js';
import { findVolumeDevice, locateOnDevice } from './volume-device.js';

/** Replaces the mount points that have the files of a volume only while the container runs. */
export async function resolveVolumes(
  host: HostFiles,
  container: Container,
  isRunning: boolean,
): Promise<Container> {
  const ofPlugins = isRunning ? [] : await container.listPluginMounts?.();
  const locate = async (inside: string, outside: string): Promise<string | undefined> => {
    if (ofPlugins?.includes(inside)) {
      return (await listNames(host, outside)).length > 0 ? outside : undefined;
    }
    const device = await findVolumeDevice(host, outside);
    const isGone = device?.volume?.type === 'tmpfs' && !isRunning;
    return isGone ? undefined : ((device && locateOnDevice(device, outside)) ?? outside);
  };
  const mounts = container.mounts.map(async ({ inside, outside }) => ({
    inside,
    outside: outside && (await locate(inside, outside)),
  }));
  return { ...container, mounts: await Promise.all(mounts) };
}

/**
 * Finds the host's path of a file in a container's volume; the file need not exist. Symbolic links are followed as in
 * the container, so that they cannot lead to other files of the host.
 */
export async function locateInVolume(
  host: HostFiles,
  container: Container,
  path: string,
): Promise<string | undefined> {
  const toHost = (inside: string) => guessInVolume(container, inside);
  const linkAt = async (inside: string) => {
    // The runtime has resolved the source of a mount on the host.
    const directory = container.mounts.some((mount) => posix.resolve('/', mount.inside) === inside)
      ? undefined
      : toHost(posix.dirname(inside));
    return (
      directory &&
      readlink(`${await host.actualPath(directory)}/${posix.basename(inside)}`).catch(() => undefined)
    );
  };
  const absolute = path.startsWith('/') ? path : `${container.workingDirectory}/${path}`;
  return resolveBelow('/', absolute, linkAt).then(toHost, () => undefined);
}

/** Finds the host's path of a data directory in the container's writable layer. Undefined unless it has a member's data. */
export async function locateInLayer(
  host: HostFiles,
  container: Container,
  dataDirectory: string,
): Promise<string | undefined> {
  const layer = await container.findLayer?.();
  const mounts = [{ inside: '/', outside: layer }, ...container.mounts];
  const path = await locateInVolume(host, { ...container, mounts }, dataDirectory);
  return path !== undefined && (await host.exists(`${path}/member`)) ? path : undefined;
}

/** Like `locateInVolume`, but reads no file. A symbolic link can make the result wrong. */
export function guessInVolume({ mounts, workingDirectory }: Container, path: string): string | undefined {
  const absolute = posix.resolve('/', workingDirectory, path);
  const mount = findMountOf(
    absolute,
    mounts.map(({ inside, outside }) => ({ point: posix.resolve('/', inside), outside })),
  );
  return mount?.outside?.startsWith('/')
    ? posix.resolve(mount.outside, posix.relative(mount.point, absolute))
    : undefined;
}
