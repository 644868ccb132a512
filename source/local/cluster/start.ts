import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { readBoundedFile, smallFileBytesMax } from '../../../node-core/shared/bounded-read.js';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { errorMessage } from '../../../node-core/shared/error-message.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { describeTemporary, WriteError } from '../../etcd/files/write-guard.js';
import { findFreePorts } from '../free-port.js';
import { makeTemporaryData } from '../temporary-data.js';
import { LocalCluster, type MemberPorts, placesFile, singleName } from './cluster.js';
import { MemberStartError } from './member-process.js';

export interface LocalClusterOptions {
  readonly count: number;
  /** Undefined for data that is deleted at the end. */
  readonly directory: string | undefined;
}

/** A port that was free can be taken by another program before the member listens on it. */
const startAttempts = 3;

/** Starts one member, or a cluster of several. A directory that holds a cluster gets all its members. */
export async function startLocalCluster({ count, directory }: LocalClusterOptions): Promise<LocalCluster> {
  const known = directory === undefined ? undefined : await readPlaces(directory);
  if (known !== undefined) {
    return startAll(known, directory);
  }
  if (directory !== undefined && count > 1 && (await readdir(directory)).includes('member')) {
    throw new ExpectedError(
      `${directory} has the data of one member: leave out --members, or choose another --data-dir`,
    );
  }
  for (let attempt = 1; ; attempt++) {
    const places = await choosePlaces(count);
    try {
      const cluster = await startAll(places, directory);
      await cluster.savePlaces();
      return cluster;
    } catch (error) {
      const mayBePort = error instanceof MemberStartError && error.isListenFailure;
      // A cluster that was founded keeps its ports forever, so only a temporary cluster can try other ports.
      const canRetry = count === 1 || directory === undefined;
      if (!mayBePort || !canRetry || attempt === startAttempts) {
        throw error;
      }
    }
  }
}

async function choosePlaces(count: number): Promise<MemberPorts[]> {
  const ports = await findFreePorts(2 * count);
  return Array.from({ length: count }, (_, position) => ({
    name: count === 1 ? singleName : `local${position + 1}`,
    clientPort: ports[2 * position] ?? 0,
    peerPort: ports[2 * position + 1] ?? 0,
  }));
}

/** @returns undefined for a directory that holds no cluster of several members */
async function readPlaces(directory: string): Promise<readonly MemberPorts[] | undefined> {
  const file = path.join(directory, placesFile);
  let text: string;
  try {
    text = String(await readBoundedFile(file, smallFileBytesMax));
  } catch (error) {
    if (errorCode(error) === 'ENOENT') {
      return undefined;
    }
    throw new ExpectedError(
      `Cannot read ${file} (${errorCode(error) ?? errorMessage(error)}): make it readable, or choose another --data-dir`,
      { cause: error },
    );
  }
  try {
    const places: readonly MemberPorts[] = JSON.parse(text);
    return places.map(({ name, clientPort, peerPort }) => ({ name, clientPort, peerPort }));
  } catch (error) {
    throw new ExpectedError(`${file} does not name the members of this cluster: remove ${directory}`, {
      cause: error,
    });
  }
}

async function startAll(places: readonly MemberPorts[], kept: string | undefined): Promise<LocalCluster> {
  const directory = kept ?? (await makeTemporaryData());
  const cluster = new LocalCluster(places, directory, kept === undefined);
  try {
    await cluster.startAll();
    return cluster;
  } catch (error) {
    await cluster.close();
    // A member reports the system's error only in its log.
    const isFull = kept === undefined && /ENOSPC|EDQUOT|no space left/iu.test(errorMessage(error));
    const { subject, advice } = describeTemporary('the data of the local cluster');
    throw isFull ? new WriteError(subject, 'the disk is full', advice) : error;
  }
}
