/** Reads the traces that earlier readings of this host's clock have left. */

import { readEnvironment } from '../../base/current-run.js';
import { calendarDay } from '../../base/text/quantities.js';
import type { MemberDirectories } from '../absent-mounts.js';
import { type HostFiles, listNames, readText, statFile } from '../host-files.js';
import { findRoot } from '../logs/pod-log.js';
import { isThisMachine, readOutput } from '../programs.js';
import { type ClockEvidence, isDiscontinuous, type Write } from './judge-clock.js';

/** systemd creates these directories at the boot, on a tmpfs. */
const bootStamps = ['/run/systemd/system', '/run/systemd/inaccessible'];
const namesMax = 12;
/** systemd-timesyncd touches its file after each poll, at most 34 minutes apart. */
const pollMaxMs = 3_600_000;
const timedatectlTimeoutMs = 3_000;

export async function readClock(
  host: HostFiles,
  members: readonly MemberDirectories[],
  nowMs: number,
): Promise<ClockEvidence> {
  const directories = (members.length > 0 ? members : [undefined]).flatMap((etcd) => {
    const member = `${etcd?.dataDirectory ?? '/var/lib/etcd'}/member`;
    return [etcd?.walDirectory ?? `${member}/wal`, `${member}/snap`];
  });
  const [stamps, uptime, ...files] = await Promise.all([
    readWrites(host, bootStamps),
    readText(host, '/proc/uptime'),
    ...directories.map((directory) => listFiles(host, directory, 1)),
    findRoot(host).then((root) => listFiles(host, root, 3, /^kube-system_(?:etcd|kube)-/u)),
    listFiles(host, '/var/log/journal', 2),
  ]);
  const evidence = {
    nowMs,
    uptimeMs: uptime === '' ? undefined : Number.parseFloat(uptime) * 1_000,
    bootStamp: stamps.toSorted((a, b) => a.atMs - b.atMs)[0],
    writes: await readWrites(host, files.flat()),
  };
  return { ...evidence, isSynchronized: isDiscontinuous(evidence) && (await isSynchronized(host, nowMs)) };
}

/** Lists the paths that are `depth` levels below the directory. The last names are usually the newest. */
async function listFiles(
  host: HostFiles,
  directory: string,
  depth: number,
  pattern = /^/u,
): Promise<string[]> {
  const names = await listNames(host, directory, pattern);
  const paths = names.slice(-namesMax).map((name) => `${directory}/${name}`);
  return depth === 1
    ? paths
    : (await Promise.all(paths.map((path) => listFiles(host, path, depth - 1)))).flat();
}

async function readWrites(host: HostFiles, paths: readonly string[]): Promise<readonly Write[]> {
  const read = async (path: string) => [{ path, atMs: (await statFile(host, path)).mtimeMs }];
  return (await Promise.all(paths.map((path) => read(path).catch(() => [])))).flat();
}

/** timedatectl reports the kernel's flag, which chrony and ntpd set too, and which setting the clock by hand clears. */
async function isSynchronized(host: HostFiles, nowMs: number): Promise<boolean> {
  const [poll] = await readWrites(host, ['/run/systemd/timesync/synchronized']);
  if (poll !== undefined && Math.abs(nowMs - poll.atMs) < pollMaxMs) {
    return true;
  }
  const command = ['timedatectl', 'show', '-p', 'NTPSynchronized', '-p', 'TimeUSec'];
  const output = (await isThisMachine(host))
    ? await readOutput(command, readEnvironment(), timedatectlTimeoutMs)
    : undefined;
  return output?.includes('NTPSynchronized=yes') === true && output.includes(calendarDay(nowMs));
}
