/** Finds the logs that processes of this host are writing, also in containers and without any configuration file. */

import { readFileSync } from 'node:fs';
import { readdir, readlink, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { findSegments } from '../../../node-core/formats/wal/segment-name.js';
import type { HostFiles } from '../../etcd/connect/discovery/host-files.js';

/** k3s has etcd built in. */
const serverPattern = /etcd|k3s/u;
/** Descriptors are reused, so those of the log may be anywhere among those of a busy server's connections. */
const descriptorsMax = 20_000;

/** Returns directories as this process sees them. Processes of other users are seen only by root. */
export async function findRunningLogs(host: HostFiles): Promise<readonly string[]> {
  const proc = await host.actualPath('/proc');
  const pids = (await readdir(proc).catch(() => [])).filter((name) => /^\d+$/u.test(name));
  const found = await Promise.all(pids.map((pid) => findLogOf(join(proc, pid)).catch(() => undefined)));
  return found.filter((directory) => directory !== undefined);
}

async function findLogOf(processDirectory: string): Promise<string | undefined> {
  // Unlike `cmdline`, these two do not wait for a process whose memory is locked.
  const program = basename(await readlink(join(processDirectory, 'exe')));
  // A master has hundreds of processes, and `readFile` takes five trips to the thread pool for each.
  const name = readFileSync(join(processDirectory, 'comm'), 'utf8');
  if (!serverPattern.test(`${name} ${program}`) && program !== basename(process.execPath)) {
    return undefined;
  }
  const descriptors = join(processDirectory, 'fd');
  for (const descriptor of (await readdir(descriptors)).slice(0, descriptorsMax)) {
    const path = await readlink(join(descriptors, descriptor)).catch(() => '');
    if (findSegments([basename(path)]).length > 0) {
      return preferOwnPath(dirname(path), join(processDirectory, 'root', dirname(path)));
    }
  }
  return undefined;
}

/** A path through the process ends with it, and says less to the operator. */
async function preferOwnPath(own: string, throughProcess: string): Promise<string> {
  const [one, other] = await Promise.all(
    [own, throughProcess].map((path) => stat(path).catch(() => undefined)),
  );
  return other === undefined || (one?.dev === other.dev && one.ino === other.ino) ? own : throughProcess;
}
