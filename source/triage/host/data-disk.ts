import { readFreeSpace } from '../../base/files/free-space.js';
import type { HostFiles } from '../../etcd/connect/discovery/host-files.js';
import { waitAtMost } from './wait-at-most.js';

const readTimeoutMs = 2_000;

/** Reads the free bytes on the file system of a data directory. Undefined when it is missing or does not respond. */
export function readDiskFree(host: HostFiles, dataDirectory: string): Promise<number | undefined> {
  const reading = host
    .actualPath(dataDirectory)
    .then(readFreeSpace)
    .then(
      ({ freeBytes }) => freeBytes,
      () => undefined,
    );
  return waitAtMost(reading, undefined, readTimeoutMs);
}
