/** Finds the files that fill a disk. */

import { execFile } from 'node:child_process';
import { lstat } from 'node:fs/promises';
import { posix } from 'node:path';
import { oncePerRun, readEnvironment } from '../../../base/current-run.js';
import { formatList } from '../../../base/text/format-list.js';
import { byteSize, duration } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { HostFiles } from '../../../host/host-files.js';
import { readHostView } from '../../../host/host-view.js';
import { findMountOf, listMounts } from '../../../host/mount-tables.js';
import { addProgramPath } from '../../../host/programs.js';
import { resolveLinks } from '../../../host/resolve-links.js';
import type { DiskEvidence } from '../../evidence/cluster/evidence.js';

const searchMs = 1_500;
const shownMax = 3;
/** 10 MB in the blocks that `find` counts. */
const blocksMin = 20_000;

/** The inspector probes often, so the search is repeated only when the free space has changed by this much. */
const changeBytes = 16e6;
const memory = oncePerRun<{
  latest?: { readonly key: string; readonly search: Promise<string | undefined> };
}>(() => ({}));

/** Lists the largest files of the file system. etcd's database and WAL files are left out, because they must not be deleted. Never rejects. */
export async function addLargestFiles(host: HostFiles, disk: DiskEvidence): Promise<DiskEvidence> {
  const key = `${disk.device} ${disk.directory} ${Math.floor(disk.freeBytes / changeBytes)}`;
  const kept = memory();
  if (kept.latest?.key !== key) {
    kept.latest = { key, search: search(host, disk).catch(() => undefined) };
  }
  return { ...disk, largestFiles: await kept.latest.search };
}

async function search(host: HostFiles, { directory }: DiskEvidence): Promise<string | undefined> {
  const view = await readHostView(host, directory);
  const mount = findMountOf(await resolveLinks(host, directory), await listMounts(view));
  const { paths, isCut } = await listLargeFiles(await host.actualPath(mount?.point ?? directory));
  const files = await Promise.all(
    paths
      .filter((path) => !/\/member\/(?:snap|wal)\/|\.wal$|\/[01]\.tmp$/u.test(path))
      .map(async (path) => ({
        path,
        bytes: 512 * ((await lstat(path).catch(() => undefined))?.blocks ?? 0),
      })),
  );
  const names = files
    .filter(({ bytes }) => bytes > 512 * blocksMin)
    .toSorted((one, other) => other.bytes - one.bytes)
    .slice(0, shownMax)
    .map(({ path, bytes }) => `${posix.join('/', posix.relative(view.root, path))} (${byteSize(bytes)})`);
  const limit = isCut ? ` that a search of ${duration(searchMs)} found` : '';
  return names.length === 0 ? undefined : safeText(`the largest other files${limit}: ${formatList(names)}`);
}

/** Runs `find`. `isCut` is true if it was stopped after `searchMs`, so that the list is incomplete. */
function listLargeFiles(top: string): Promise<{ readonly paths: string[]; readonly isCut: boolean }> {
  const args = [top, '-xdev', '-type', 'f', '-size', `+${blocksMin}`];
  // `find` buffers its own output, which would be lost when it is stopped.
  const print = ['-exec', 'printf', String.raw`%s\0`, '{}', ';'];
  const options = { env: addProgramPath(readEnvironment()), timeout: searchMs };
  return new Promise((done) => {
    execFile('find', [...args, ...print], options, (error, output) =>
      done({ paths: output.split('\0').slice(0, -1), isCut: error?.killed === true }),
    );
  });
}
