/** Reads what is mounted on a host, and what should be. */

import { readFile } from 'node:fs/promises';
import { posix } from 'node:path';
import { textOfFile } from '../../node-core/shared/text-file.js';
import { readEnvironment } from '../base/current-run.js';
import { tryRead } from './failed-reads.js';
import { type HostFiles, listNames } from './host-files.js';
import type { HostView } from './host-view.js';
import { isWithin } from './resolve-links.js';

export interface Mount {
  /** A path of the host. */
  readonly point: string;
  readonly device: string;
  /** `MAJOR:MINOR` */
  readonly number: string;
  readonly isReadOnly: boolean;
}

export interface PlannedMount extends Pick<Mount, 'point' | 'device'> {
  /** `FILE:LINE`, or the name of a container's volume. */
  readonly place: string;
  /** The mount unit. Undefined for a line of fstab. */
  readonly unit: string | undefined;
  /** Set if a container runtime mounts it. `options` is empty if they may hold a secret. */
  readonly volume?: { readonly type: string; readonly options: string };
}

/** Both tables write a blank as `\040`. */
const decodePath = (text: string): string =>
  posix.resolve(
    '/',
    text.replaceAll(/\\([0-7]{3})/gu, (_escape, octal: string) =>
      String.fromCodePoint(Number.parseInt(octal, 8)),
    ),
  );

/** `subtree` is the path within the file system that appears at `point`. Source: proc_pid_mountinfo(5). */
export const parseMountInfo = (text: string) =>
  text.split('\n').flatMap((line) => {
    const [own = '', shared = ''] = line.split(' - ');
    const [, , number = '', subtree = '', point, options = ''] = own.split(' ');
    const [, device = '', superOptions = ''] = shared.split(' ');
    return point === undefined
      ? []
      : { point: decodePath(point), subtree: decodePath(subtree), device, number, options, superOptions };
  });

/** Lists the mounts; a later one hides an earlier one at the same point. */
export async function listMounts(view: HostView): Promise<readonly Mount[]> {
  const ofHost =
    view.root === '/'
      ? undefined
      : await tryRead(`${view.root}/proc/1/mountinfo`, (path) => readFile(path, 'utf8'));
  const root = ofHost === undefined ? posix.resolve(view.root) : '/';
  const entries = parseMountInfo(ofHost ?? (await readFile('/proc/self/mountinfo', 'utf8')));
  const isReadOnly = (options: string) => /^ro\b/u.test(options);
  // A pod or a sandbox can have a read-only mount of a file system that the host writes to.
  const top = entries.findLast(({ point }) => isWithin(root, point));
  const isOwnView =
    ofHost !== undefined ||
    (view.hasNetwork &&
      !isReadOnly(top?.options ?? '') &&
      readEnvironment()['KUBERNETES_SERVICE_HOST'] === undefined);
  return entries
    .filter((entry) => entry === top || isWithin(entry.point, root))
    .map((entry) => ({
      point: entry === top ? '/' : posix.join('/', posix.relative(root, entry.point)),
      device: entry.device,
      number: entry.number,
      isReadOnly: isReadOnly(entry.superOptions) || (isOwnView && isReadOnly(entry.options)),
    }));
}

/** Finds the mount that has a path whose links are resolved. */
export const findMountOf = <M extends Pick<Mount, 'point'>>(
  path: string,
  mounts: readonly M[],
): M | undefined =>
  mounts
    .toSorted((one, other) => one.point.length - other.point.length)
    .findLast(({ point }) => isWithin(path, point));

const unitDirectory = '/etc/systemd/system';

const readLines = async (host: HostFiles, path: string): Promise<readonly string[]> =>
  (await host.read(path).then(textOfFile, () => '')).split('\n').map((line) => line.trim());

/** A line with `noauto` and a disabled unit count too: people mount an encrypted volume by hand after each boot. */
export async function listPlannedMounts(host: HostFiles): Promise<readonly PlannedMount[]> {
  const planned: PlannedMount[] = [];
  for (const [index, line] of (await readLines(host, '/etc/fstab')).entries()) {
    const [device = '', point = ''] = line.split(/\s+/u);
    if (!device.startsWith('#') && point.startsWith('/')) {
      planned.push({ point: decodePath(point), device, place: `/etc/fstab:${index + 1}`, unit: undefined });
    }
  }
  for (const unit of (await listNames(host, unitDirectory)).filter((name) => name.endsWith('.mount'))) {
    const path = `${unitDirectory}/${unit}`;
    const lines = await readLines(host, path);
    const find = (key: string) => lines.findLastIndex((line) => line.replace(/\s*=.*/u, '') === key);
    const [where, what] = [find('Where'), find('What')];
    const [point = '', device = ''] = [where, what].map((at) => lines[at]?.replace(/^[^=]*=\s*/u, ''));
    if (point.startsWith('/')) {
      planned.push({ point: posix.resolve(point), device, place: `${path}:${where + 1}`, unit });
    }
  }
  return planned;
}
