/** Reads how a running program was started, from the host's `/proc`. Any user can start a program with any name. */

import { readlink } from 'node:fs/promises';
import { posix } from 'node:path';
import { identify } from '../../base/files/real-path.js';
import { tryRead } from '../failed-reads.js';
import { type HostFiles, machineHostFiles, readText } from '../host-files.js';
import { findProcesses, readKernelFile } from '../kernel-files.js';
import { findMountOf, parseMountInfo } from '../mount-tables.js';
import { isWithin } from '../resolve-links.js';
import { type Settings, settingsFromArguments, settingsFromVariables } from '../settings.js';
import { parseVariables, type Variables } from '../shell-words.js';

/** Its texts can hold secrets. */
export interface RunningProgram {
  readonly pid: number;
  readonly parentPid: number;
  /** The real user id, which a setuid program does not change. */
  readonly uid: number;
  readonly cgroup: string;
  readonly args: readonly string[];
  /** Undefined if this user may not inspect the process. Its files and its network are then unknown too. */
  readonly variables: Variables | undefined;
  /** The flags, and the `ETCD_*` variables. */
  readonly settings: Settings;
  readonly hasHostNetwork: boolean;
  /** The files as the process sees them, such as its own `/etc/hosts`. No symbolic link leads out of its root. */
  readonly files: HostFiles;
  /** Finds the host's path of a file that the process sees. Undefined if the file is missing, or out of reach. */
  locate(path: string): Promise<string | undefined>;
  /** Like `locate`, but reads only the mount tables. A symbolic link can make the result wrong. */
  guessPath(path: string): Promise<string | undefined>;
}

/** Lists the processes with this name. Below `ETCDSCOPE_ROOT`, only the `/proc` of that tree counts. */
export async function listRunningPrograms(host: HostFiles, name: string): Promise<readonly RunningProgram[]> {
  const proc = await host.actualPath('/proc');
  const programs: RunningProgram[] = [];
  for (const { pid, parentPid } of await findProcesses(proc, [name])) {
    const read = (file: string) => readText(host, `/proc/${pid}/${file}`);
    const [line, status, cgroup] = await Promise.all([read('cmdline'), read('status'), read('cgroup')]);
    const uid = /^Uid:\s+(\d+)/mu.exec(status)?.[1];
    // A process that has ended has no command line.
    if (line === '' || uid === undefined) {
      continue;
    }
    const args = line.split('\0').slice(1, -1);
    const variables = await host.read(`/proc/${pid}/environ`).then(
      (bytes) => parseVariables(String(bytes).split('\0')),
      () => undefined,
    );
    const network = await readLink(`${proc}/${pid}/ns/net`);
    const files = machineHostFiles(`${proc}/${pid}/root`);
    programs.push({
      pid,
      parentPid,
      uid: Number(uid),
      cgroup,
      args,
      variables,
      settings: new Map([...settingsFromVariables(variables ?? new Map()), ...settingsFromArguments(args)]),
      hasHostNetwork:
        network !== undefined && network === (await readLink(`${locateHostEntry(proc)}/ns/net`)),
      files,
      locate: (path) => locateOnHost(host, `${proc}/${pid}`, files, path).catch(() => undefined),
      guessPath: (path) => guessOnHost(`${proc}/${pid}`, path).catch(() => undefined),
    });
  }
  return programs;
}

const readLink = (path: string): Promise<string | undefined> => tryRead(path, () => readlink(path));

/** The entry of a process that has the namespaces of the inspected host. */
const locateHostEntry = (proc: string): string => (proc === '/proc' ? '/proc/self' : `${proc}/1`);

const toAbsolute = async (entry: string, path: string): Promise<string> =>
  path.startsWith('/') ? path : `${await readlink(`${entry}/cwd`)}/${path}`;

async function guessOnHost(entry: string, path: string): Promise<string | undefined> {
  const inside = posix.resolve(await toAbsolute(entry, path));
  const mounted = await listMountedPaths(inside, entry);
  return mounted.includes(inside) ? inside : mounted[0];
}

async function locateOnHost(
  host: HostFiles,
  entry: string,
  files: HostFiles,
  path: string,
): Promise<string | undefined> {
  const throughProcess = await files.actualPath(await toAbsolute(entry, path));
  const identity = await identify(throughProcess);
  if (identity === undefined) {
    return undefined;
  }
  const inside = posix.join('/', posix.relative(`${entry}/root`, throughProcess));
  for (const outside of [inside, ...(await listMountedPaths(inside, entry))]) {
    if ((await identify(await host.actualPath(outside))) === identity) {
      return outside;
    }
  }
  // Below `ETCDSCOPE_ROOT`, the link `root` would be resolved to the root of the host.
  return posix.dirname(entry) === '/proc' ? throughProcess : undefined;
}

/** Lists the paths at which the host has mounted the same part of the same file system. */
async function listMountedPaths(inside: string, entry: string): Promise<readonly string[]> {
  const readMounts = async (at: string) => parseMountInfo(await readKernelFile(`${at}/mountinfo`));
  const mount = findMountOf(inside, await readMounts(entry));
  if (mount === undefined) {
    return [];
  }
  const path = posix.join(mount.subtree, posix.relative(mount.point, inside));
  return (await readMounts(locateHostEntry(posix.dirname(entry))))
    .filter(({ number, subtree }) => number === mount.number && isWithin(path, subtree))
    .map(({ point, subtree }) => posix.join(point, posix.relative(subtree, path)));
}
