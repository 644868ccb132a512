/** Reads sockets and processes from Linux's `/proc`. */

import { readdir, readFile, readlink } from 'node:fs/promises';
import { endianness } from 'node:os';
import { noteFailedRead, tryRead } from '../failed-reads.js';
import { findCounter, listPids, readKernelFile } from '../kernel-files.js';
import { findInconclusiveCode } from '../probe-budget.js';
import { canonicalHost, isWildcard } from './address-syntax.js';

export interface ListeningSocket {
  readonly host: string;
  readonly port: number;
  /** As the link of a file descriptor shows it: `socket:[INODE]`. */
  readonly link: string;
  /** True while connections wait for its process to accept them. */
  readonly hasBacklog: boolean;
}

export interface HostProcess {
  readonly pid: number;
  readonly name: string;
  readonly args: readonly string[];
  /** The kernel removes the command line of a process before it closes its sockets and locks. */
  readonly isExiting: boolean;
  readonly cgroup: string;
  /** The targets of its file descriptors. Empty when this user may not see them. */
  readonly openFiles: readonly string[];
}

const establishedState = '01';
const listenState = '0A';

/** Lists the TCP sockets of this network namespace, with addresses in hex. Rejects on a system without `/proc`. */
async function listSockets(proc = '/proc') {
  const read = (path: string) => noteFailedRead(path, readFile(path, 'latin1'));
  // A kernel without IPv6 has no such table. Half of the sockets would show a listener as missing.
  const ignoreAbsent = (error: unknown) => (findInconclusiveCode(error) ? Promise.reject(error) : '');
  const tables = [await read(`${proc}/net/tcp`), await read(`${proc}/net/tcp6`).catch(ignoreAbsent)];
  const sockets = tables
    .flatMap((table) => table.split('\n'))
    .map((line) => {
      const [, local = '', port = '', remote = '', remotePort, state, , queue, , , , , , inode] = line
        .trim()
        .split(/[\s:]+/u);
      // Listeners with SO_REUSEPORT share their address, and a connection gets its inode only when it is accepted.
      const id = [local, port, remote, remotePort, state === listenState && inode].join();
      return [id, { local, port: Number.parseInt(port, 16), remote, state, queue, inode }] as const;
    });
  // The kernel repeats rows if sockets are added while the table is read.
  return [...new Map(sockets).values()];
}

export async function listListeningSockets(proc?: string): Promise<readonly ListeningSocket[]> {
  return (await listSockets(proc))
    .filter(({ state }) => state === listenState)
    .map(({ local, port, queue = '0', inode }) => ({
      host: parseAddress(local),
      port,
      link: `socket:[${inode}]`,
      hasBacklog: Number.parseInt(queue, 16) > 0,
    }));
}

/** Lists the addresses at both ends of the connections to a local port, including connections that have just closed. */
export async function listHostsAtPort(wanted: number): Promise<readonly string[]> {
  const addresses = (await listSockets())
    .filter(({ port, state }) => port === wanted && state !== listenState)
    .flatMap(({ local, remote }) => [local, remote])
    .map(unmapAddress);
  return [...new Set(addresses)].map(parseAddress);
}

/** A wildcard listener shows IPv4 clients as ::ffff:ADDRESS. */
const unmapAddress = (hex: string): string => hex.replace(/^0{16}(?:FFFF0000|0000FFFF)/u, '');

/** The connections from one address to a listener. */
export interface ClientConnections {
  readonly host: string;
  /** Includes the connections that wait in the backlog. */
  readonly count: number;
  readonly accepted: number;
}

/** Counts the connections of a listener by the client's address, the largest count first. */
export async function countConnections(
  listener: ListeningSocket,
  proc?: string,
): Promise<readonly ClientConnections[]> {
  // A socket has an inode only while a process has it open.
  const isAccepted = ({ inode }: { readonly inode: string | undefined }): boolean => inode !== '0';
  const atPort = (await listSockets(proc))
    .filter(({ port, state }) => port === listener.port && state !== listenState)
    .filter((socket) => socket.state === establishedState || isAccepted(socket));
  const own = [...Map.groupBy(atPort, ({ local }) => local)].flatMap(([local, sockets]) =>
    isWildcard(listener.host) || parseAddress(local) === listener.host ? sockets : [],
  );
  return [...Map.groupBy(own, ({ remote }) => unmapAddress(remote))]
    .map(([remote, all]) => ({
      host: parseAddress(remote),
      count: all.length,
      accepted: all.filter(isAccepted).length,
    }))
    .toSorted((one, other) => other.count - one.count);
}

/** The kernel prints an address as words of 32 bits, in the byte order of the CPU. */
function parseAddress(hex: string): string {
  const words = Buffer.from(hex, 'hex');
  const bytes = endianness() === 'LE' ? words.swap32() : words;
  return bytes.length === 4
    ? bytes.join('.')
    : canonicalHost(bytes.toString('hex').replaceAll(/.{4}(?!$)/gu, '$&:'));
}

/** Finds a process for each socket. Processes of other users and other pid namespaces stay unknown. */
export async function findSocketHolders(links: readonly string[]): Promise<ReadonlyMap<string, HostProcess>> {
  const holders = new Map<string, HostProcess>();
  const pids = links.length === 0 ? [] : await listPids('/proc');
  for (const pid of pids) {
    const open = new Set(await readOpenFiles(pid));
    for (const link of links.filter((each) => open.has(each) && !holders.has(each))) {
      holders.set(link, await readProcess(pid));
    }
    if (links.every((link) => holders.has(link))) {
      break;
    }
  }
  return holders;
}

export async function readProcess(pid: number): Promise<HostProcess> {
  const name = (await readKernelFile(`/proc/${pid}/comm`)).trim();
  const cgroup = await readKernelFile(`/proc/${pid}/cgroup`);
  const openFiles = await readOpenFiles(pid);
  // Read last, so that the other fields are complete if the process is not exiting.
  const line = await readKernelFile(`/proc/${pid}/cmdline`);
  return { pid, name, args: line.split('\0').slice(1, -1), isExiting: line === '', cgroup, openFiles };
}

/** Counts the open files of a process, and reads its soft limit on them. Undefined if either cannot be read. */
export async function readFileUse(
  pid: number,
): Promise<{ readonly open: number; readonly limit: number } | undefined> {
  const limit = findCounter(await readKernelFile(`/proc/${pid}/limits`), 'Max open files');
  const names = await tryRead(`/proc/${pid}/fd`, (path) => readdir(path));
  return limit === 0 || names === undefined ? undefined : { open: names.length, limit };
}

/** A server opens its listeners and its database early, so they have low numbers. */
const descriptorsMax = 512;

/** `path` leads to the open file wherever it is now. `target` is its name in the mount namespace of the process. */
export async function listDescriptors(
  pid: number,
): Promise<readonly { readonly path: string; readonly target: string }[]> {
  const names = (await tryRead(`/proc/${pid}/fd`, (path) => readdir(path))) ?? [];
  const lowest = names.toSorted((one, other) => Number(one) - Number(other)).slice(0, descriptorsMax);
  const paths = lowest.map((name) => `/proc/${pid}/fd/${name}`);
  return Promise.all(paths.map(async (path) => ({ path, target: await readlink(path).catch(() => '') })));
}

const readOpenFiles = async (pid: number): Promise<readonly string[]> =>
  (await listDescriptors(pid)).map(({ target }) => target);
