/** Lists the places to which a wrong `mv` or a wrong `--data-dir` takes the data: below the data directory, and above it. */

import { listAncestors } from '../../base/files/real-path.js';
import { type HostFiles, listNames } from '../../host/host-files.js';
import { isKeptData } from '../files/kept-data.js';

/** `rsync -R` and `tar` repeat a path such as `var/lib/etcd`. */
const depthMax = 3;
/** A data directory can be a whole volume, with any number of other files. */
const pathsMax = 60;

/** Returns the nearest first. Most of the paths have no data. The data that a rescue has kept is left out. */
export async function listNestedPlaces(host: HostFiles, dataDirectory: string): Promise<readonly string[]> {
  const below: string[] = [];
  let level = [dataDirectory];
  for (let depth = 1; depth <= depthMax; depth++) {
    const next: string[] = [];
    for (const parent of level.filter((path) => !/\/(?:snap|wal)$/u.test(path))) {
      next.push(...(await listNames(host, parent)).map((name) => `${parent}/${name}`));
    }
    level = next.filter((path) => !isKeptData(path)).slice(0, pathsMax - below.length);
    below.push(...level);
  }
  const above = listAncestors(dataDirectory).slice(1, -1).slice(0, depthMax);
  // `mv member TARGET` renames the directory if the target does not exist yet.
  return [...above, `${dataDirectory}/snap/db`, ...below];
}
