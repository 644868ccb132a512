import { constants, type FileHandle, open, stat, unlink } from 'node:fs/promises';
import { join } from 'node:path';
import { errorCode } from '../shared/disk-error.js';
import { type DirectoryLock, DirectoryLockedError, type DirectoryLocker } from './lock.js';
import { claimSocket, findSocketHolder, type SocketClaim } from './lock-socket.js';

/**
 * Locks a data directory with sockets. Node has no flock, but the kernel also closes a listening socket when
 * its process is killed.
 *
 * On Linux, a lock consists of two sockets. The first is an abstract socket, named after the directory's
 * device and inode. Binding it is atomic, but only processes in the same network namespace see it. The second
 * is a socket file in the directory, which all containers that mount the directory see. A killed process
 * leaves this file behind. Removing it is not atomic, but safe within one namespace, because the remover
 * holds the first socket. One case is not covered: two processes of different namespaces that find such a
 * file in the same instant.
 *
 * On Windows, named pipes are atomic for the whole machine. BSD and macOS can lock a file when they open it.
 */
export const realLocker: DirectoryLocker = {
  acquire(directory) {
    switch (process.platform) {
      case 'linux':
        return lockOnLinux(directory);
      case 'win32':
        return lockByPipe(directory);
      default:
        return lockByOpening(directory);
    }
  },
};

/** The file that shows a lock to other containers. */
export const lockFileName = 'etcdscope.lock';

/** Looks for a process that has locked a directory, without locking it. This works only on Linux. */
export async function isDirectoryLocked(path: string): Promise<boolean> {
  if (process.platform !== 'linux') {
    return false;
  }
  const directory = await open(path, constants.O_RDONLY | constants.O_DIRECTORY);
  try {
    return (await findSocketHolder(addressIn(directory))) !== undefined;
  } finally {
    await directory.close();
  }
}

async function lockOnLinux(path: string): Promise<DirectoryLock> {
  const directory = await open(path, constants.O_RDONLY | constants.O_DIRECTORY);
  let inNamespace: SocketClaim | undefined;
  try {
    const { dev, ino } = await directory.stat({ bigint: true });
    inNamespace = await claimOrRefuse(path, `\0etcdscope/${dev}/${ino}`);
    const inDirectory = await claimInDirectory(path, directory);
    const claims = [inDirectory, inNamespace];
    return { release: () => releaseAll(claims, directory) };
  } catch (error) {
    await releaseAll([inNamespace], directory);
    throw error;
  }
}

/** The address uses the open directory's descriptor, because a socket address has at most 107 bytes. */
const addressIn = (directory: FileHandle): string => `/proc/self/fd/${directory.fd}/${lockFileName}`;

async function claimInDirectory(path: string, directory: FileHandle): Promise<SocketClaim | undefined> {
  const address = addressIn(directory);
  const holder = await findSocketHolder(address);
  if (holder !== undefined) {
    throw new DirectoryLockedError(path, holder.pid);
  }
  await removeStale(address);
  return claimOrRefuse(path, address).catch(ignoreMissingSockets);
}

async function removeStale(address: string): Promise<void> {
  try {
    await unlink(address);
  } catch (error) {
    if (errorCode(error) !== 'ENOENT') {
      throw error;
    }
  }
}

/**
 * Some shared and FUSE file systems do not support sockets. The lock then consists of the first socket only.
 */
function ignoreMissingSockets(error: unknown): undefined {
  const code = errorCode(error);
  if (code !== 'EPERM' && code !== 'ENOTSUP' && code !== 'EOPNOTSUPP') {
    throw error;
  }
}

async function releaseAll(
  claims: readonly (SocketClaim | undefined)[],
  directory: FileHandle,
): Promise<void> {
  for (const claim of claims) {
    await claim?.release();
  }
  await directory.close();
}

async function claimOrRefuse(directory: string, address: string): Promise<SocketClaim> {
  const claim = await claimSocket(address);
  if (claim === undefined) {
    throw new DirectoryLockedError(directory, (await findSocketHolder(address))?.pid);
  }
  return claim;
}

async function lockByPipe(directory: string): Promise<DirectoryLock> {
  const { dev, ino } = await stat(directory, { bigint: true });
  return claimOrRefuse(directory, `\\\\.\\pipe\\etcdscope-${dev}-${ino}`);
}

/** O_EXLOCK in BSD's `sys/fcntl.h`. Node passes open flags to the system unchanged. */
const openExclusivelyLocked = 0x20;

async function lockByOpening(directory: string): Promise<DirectoryLock> {
  const flags = constants.O_RDWR | constants.O_CREAT | constants.O_NONBLOCK | openExclusivelyLocked;
  try {
    const handle = await open(join(directory, lockFileName), flags, 0o600);
    return { release: () => handle.close() };
  } catch (error) {
    throw errorCode(error) === 'EAGAIN' ? new DirectoryLockedError(directory, undefined) : error;
  }
}
