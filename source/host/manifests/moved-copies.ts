/** Searches the places where operators and scripts put a manifest to stop its pod. */

import type { Stats } from 'node:fs';
import { lstat, readlink, stat } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { collectFailedReads, ignoreFailedReads, reportFailedReads } from '../failed-reads.js';
import { fileBytesMax, type HostFiles, listNames, resolveBelow, statFile } from '../host-files.js';
import { type Gap, noteGap } from '../probe-budget.js';
import { findYamlValue } from '../yaml/yaml-value.js';
import { findManifestDirectory, parking } from './directory.js';
import { isValid, type Manifest, readManifest } from './manifest.js';
import { findProgram } from './pod.js';

export interface MovedManifest extends Manifest {
  /** The ctime of the file, or of its renamed directory if that is later. */
  readonly movedAtMs: number;
  /** True for a backup of `kubeadm upgrade`, which is of an older version, and for a `.copy`, which was a stray copy. */
  readonly isOutdated: boolean;
}

type Copy = Pick<MovedManifest, 'path' | 'movedAtMs' | 'isOutdated'> & { readonly realPath: string };

const upgradeBackups = '/etc/kubernetes/tmp';
const outdated = /\/etc\/kubernetes\/tmp\/|\/kubeadm-backup-|\.copy(?:\.~\d+~)?$/u;
const suggestsCopies = /manifest|backup|bak|old|stop|disabled|parked/iu;
/** This program's temporary directories have `etcd` in their names. */
const ownTemporary = /^etcdscope-[a-z-]+-\w{6}$/u;
/** The limit for the homes, for the directories in one place, and for the result. */
const countMax = 50;

/** Lists the valid pods that run the program: outdated copies last, and otherwise the most recently moved first. */
export async function listMovedManifests(
  host: HostFiles,
  program: string,
): Promise<readonly MovedManifest[]> {
  const { copies, unread } = await searchMovedManifests(host, program);
  // An unreadable home directory says nothing against a copy that was found. Without a copy, it may hide the manifest.
  if (copies.some(({ isOutdated }) => !isOutdated)) {
    reportFailedReads(unread.filter(({ probe }) => probe.startsWith(parking.directory)));
  } else if (program === 'etcd') {
    reportFailedReads(unread);
  } else {
    for (const gap of unread) {
      noteGap({ ...gap, hides: 'api-server' });
    }
  }
  return copies;
}

/** Like `listMovedManifests`, but returns the failed reads of the search in place of leaving gaps. */
export async function searchMovedManifests(
  host: HostFiles,
  program: string,
): Promise<{ readonly copies: readonly MovedManifest[]; readonly unread: readonly Gap[] }> {
  const directory = await findManifestDirectory(host);
  const { value, failed } = await ignoreFailedReads(() =>
    collectFailedReads(() => readCopies(host, directory, program)),
  );
  return { copies: value, unread: failed };
}

async function readCopies(
  host: HostFiles,
  directory: string,
  program: string,
): Promise<readonly MovedManifest[]> {
  const found = await Promise.all(
    (await listPlaces(host, directory)).map(async (place) => {
      // A crowded directory is not listed to its end.
      const names = new Set([`${program}.yaml`, ...(await listNames(host, place))]);
      return [...names]
        .filter(
          (name) => name.includes(program) || (place === parking.directory && name.endsWith(parking.suffix)),
        )
        .filter((name) => !ownTemporary.test(name))
        .filter((name) => place !== directory || name.startsWith('.'))
        .map((name) => `${place}/${name}`);
    }),
  );
  const examined = await Promise.all(
    found.flat().map((path) => examineCopy(host, path).catch(() => undefined)),
  );
  const copies = examined
    .filter((copy) => copy !== undefined)
    .filter(({ realPath }, index, all) => all.findIndex((each) => each.realPath === realPath) === index)
    .toSorted(
      (one, other) => Number(one.isOutdated) - Number(other.isOutdated) || other.movedAtMs - one.movedAtMs,
    );
  const moved: MovedManifest[] = [];
  for (const { path, movedAtMs, isOutdated } of copies) {
    const manifest = await readManifest(host, path, 'containers');
    if (isManifestOf(manifest, program) && moved.push({ ...manifest, movedAtMs, isOutdated }) === countMax) {
      break;
    }
  }
  return moved;
}

async function listPlaces(host: HostFiles, directory: string): Promise<readonly string[]> {
  const listBelow = async (parent: string, pattern = /./u) =>
    (await listNames(host, parent, pattern)).slice(-countMax).map((name) => `${parent}/${name}`);
  const places = [parking.directory, directory, '/root', '/tmp', '/var/tmp', ...(await listBelow('/home'))];
  const below = await Promise.all(places.map((place) => listBelow(place, suggestsCopies)));
  const ofOpenShift = '/home/core/assets/manifests-stopped';
  return [
    ...new Set([...places, ...below.flat(), ofOpenShift, ...(await listBelow(upgradeBackups)).toReversed()]),
  ];
}

const hasTrustedOwner = ({ uid }: Stats): boolean => uid === 0 || uid === process.geteuid?.();

/** Undefined if another user controls the content, because every user can write to /tmp and a static pod runs as root. */
async function examineCopy(host: HostFiles, path: string): Promise<Copy | undefined> {
  const file = await statFile(host, path);
  if (!file.isFile() || file.size > fileBytesMax || (file.mode & 0o022) !== 0) {
    return undefined;
  }
  const links: string[] = [];
  const realPath = await resolveBelow(await host.actualPath('/'), path, async (each) => {
    const target = await readlink(each).catch(() => undefined);
    links.push(...(target === undefined ? [] : [each]));
    return target;
  });
  const owned = [file, ...(await Promise.all(links.map((link) => lstat(link))))];
  if (!owned.every(hasTrustedOwner)) {
    return undefined;
  }
  const place = await host.actualPath(dirname(path));
  const entry = await lstat(`${place}/${basename(path)}`);
  // A relative link would lead somewhere else after a move.
  if (entry.isSymbolicLink() && !(await readlink(`${place}/${basename(path)}`)).startsWith('/')) {
    return undefined;
  }
  // A rename sets only the ctime of a directory. A new file in it sets the mtime too.
  const { ctimeMs, mtimeMs } = await stat(place);
  const isRenamed = suggestsCopies.test(basename(dirname(path))) && ctimeMs > mtimeMs;
  const movedAtMs = Math.max(entry.ctimeMs, isRenamed ? ctimeMs : 0);
  return { path, realPath, movedAtMs, isOutdated: outdated.test(path) || outdated.test(realPath) };
}

/** OpenShift's wrappers hide the program, so the container's name counts too. The output of `kubectl get pod` does not. */
const isManifestOf = (manifest: Manifest, program: string): boolean =>
  isValid(manifest) &&
  findYamlValue(manifest.document, 'metadata', 'annotations', 'kubernetes.io/config.mirror') === undefined &&
  (findProgram(manifest, program) !== undefined ||
    manifest.containers.some(({ spec }) => findYamlValue(spec, 'name') === program));
