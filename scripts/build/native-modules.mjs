/**
 * Collects lmdb's native modules. npm installs the module for this machine. A `dist/` that is shipped also needs the
 * others, which are downloaded once for each version.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { downloadPackages } from './download.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** Lists the packages `@lmdb/lmdb-PLATFORM` in the lock file. */
function platformPackages() {
  const { packages } = JSON.parse(readFileSync(path.join(root, 'package-lock.json'), 'utf8'));
  return Object.entries(packages)
    .filter(([location]) => location.startsWith('node_modules/@lmdb/'))
    .map(([location, { version, integrity }]) => ({
      name: location.replace('node_modules/', ''),
      version,
      integrity,
    }));
}

/**
 * Lists the modules for Node-API, which work with every version of Node: `node.napi.glibc.node` becomes
 * `lmdb-linux-x64-glibc.node`.
 */
function modulesIn(folder, name) {
  return readdirSync(folder)
    .filter((file) => file.startsWith('node.napi.'))
    .map((file) => {
      const libc = /^node\.napi\.(\w+)\.node$/.exec(file)?.[1];
      return {
        name: `${path.basename(name)}${libc === undefined ? '' : `-${libc}`}.node`,
        file: path.join(folder, file),
      };
    });
}

/**
 * If a platform's package cannot be downloaded, it is left out and reported on stderr.
 * @param isPortable false for only the modules of this machine, which need no network
 * @returns each module's file, and its name in the program, which `source/startup/parts.ts` looks for
 */
export function nativeModules(isPortable) {
  const installedFolder = ({ name }) => path.join(root, 'node_modules', name);
  const packages = platformPackages().filter((each) => isPortable || existsSync(installedFolder(each)));
  const downloaded = downloadPackages(packages.filter((each) => !existsSync(installedFolder(each))));
  return packages.flatMap((each) => {
    const folder = existsSync(installedFolder(each)) ? installedFolder(each) : downloaded.get(each.name);
    if (folder !== undefined) {
      return modulesIn(folder, each.name);
    }
    process.stderr.write(
      `build: cannot download ${each.name}@${each.version}: the bundled server will not run on that platform\n`,
    );
    return [];
  });
}
