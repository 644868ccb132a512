/** Finds what a member's old data has besides its keys, and what new data may lack: authentication and v2 keys. */

import { dirname, join } from 'node:path';
import { openDatabase } from '../../../node-core/formats/bbolt/reader.js';
import { findSegments } from '../../../node-core/formats/wal/segment-name.js';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { listDirectory } from '../../../node-core/shared/list-directory.js';
import { explainError } from '../../base/errors/explain-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { sharesUrl } from '../../etcd/connect/members/member-urls.js';
import {
  type DataDirectory,
  expandPlaces,
  locateMemberDirectory,
  readDataDirectory,
} from '../../etcd/snapshots/older-data.js';
import { type HostFiles, hasAny, hungDiskCode } from '../../host/host-files.js';
import type { DataPaths } from '../../host/last-run/stored-values.js';
import { readAuthEnabled } from '../../host/member-data/membership.js';
import { readV2Keys } from '../../host/member-data/v2-keys.js';
import { withFile } from '../../host/read-file.js';

export interface OldData {
  readonly files: HostFiles;
  readonly path: string;
  /** Undefined if the WAL is in the data directory. */
  readonly walDirectory?: string | undefined;
  /** Undefined if the database cannot be read. */
  readonly facts?: DataDirectory;
}

/**
 * Lists the data directories at the places, also those whose database cannot be read.
 * @param home a directory next to it whose name begins like it counts even if this user may not look into it
 */
export async function listOldData(
  files: HostFiles,
  places: readonly string[],
  home: string | undefined,
): Promise<readonly OldData[]> {
  const found: OldData[] = [];
  for (const path of await expandPlaces(files, places)) {
    try {
      found.push({ files, path, facts: await readDataDirectory(files, path) });
    } catch (error) {
      const isNamedLikeHome = home !== undefined && dirname(path) === dirname(home) && path.startsWith(home);
      const isHidden =
        errorCode(error) === hungDiskCode || (errorCode(error) === 'EACCES' && isNamedLikeHome);
      if (isHidden || (await hasEtcdFiles(files, locateMemberDirectory(path)))) {
        found.push({ files, path });
      }
    }
  }
  return found;
}

/** The bundled server has a WAL too, but keeps its keys in another format. */
const hasEtcdFiles = async (files: HostFiles, member: string): Promise<boolean> =>
  (await hasAny(files, [`${member}/snap/db`, `${member}/wal`])) && !(await files.exists(`${member}/format`));

/** Only the database says whose data a directory has. */
export const mayBelongTo = ({ facts }: OldData, peerUrls: readonly string[]): boolean =>
  facts === undefined || sharesUrl(facts.peerUrls, peerUrls);

/** `text` is a clause that names the directory, and the reason of an unknown. */
export type Trace =
  { readonly kind: 'absent' } | { readonly kind: 'found' | 'unknown'; readonly text: string };

export const findAuthentication = (directories: readonly OldData[]): Promise<Trace> =>
  findTrace(directories, describeAuthentication, (path) => `authentication is unknown in ${path}`);

/** Rejects only with the reason of the signal. */
export async function findV2Keys(directories: readonly OldData[], signal: AbortSignal): Promise<Trace> {
  const trace = await findTrace(
    directories,
    (path, paths) => describeV2Keys(path, paths, signal),
    (path) => `it is unknown whether ${path} has keys of the v2 API`,
  );
  signal.throwIfAborted();
  return trace;
}

/**
 * A directory that has the thing counts more than a directory that cannot be read.
 * @param describe returns undefined if the thing is absent, and rejects if that is unknown
 */
async function findTrace(
  directories: readonly OldData[],
  describe: (path: string, paths: DataPaths) => Promise<string | undefined>,
  describeUnknown: (path: string) => string,
): Promise<Trace> {
  let unknown: string | undefined;
  for (const data of directories) {
    try {
      const text = await describe(data.path, await locate(data));
      if (text !== undefined) {
        return { kind: 'found', text: safeText(text) };
      }
    } catch (error) {
      unknown ??= `${describeUnknown(data.path)} (${dropPeriod(explainError(error))})`;
    }
  }
  return unknown === undefined ? { kind: 'absent' } : { kind: 'unknown', text: safeText(unknown) };
}

async function locate({ files, path, walDirectory }: OldData): Promise<DataPaths> {
  const member = locateMemberDirectory(path);
  return {
    snap: await files.actualPath(`${member}/snap`),
    wal: await files.actualPath(walDirectory ?? `${member}/wal`),
  };
}

async function describeAuthentication(path: string, { snap, wal }: DataPaths): Promise<string | undefined> {
  const read = () => withFile(join(snap, 'db'), (file) => openDatabase(file).then(readAuthEnabled));
  try {
    // A running etcd may reuse a page while it is read.
    return (await read().catch(read)) ? `authentication is on in ${path}` : undefined;
  } catch (error) {
    if (errorCode(error) !== 'ENOENT') {
      throw error;
    }
    if (findSegments(await listDirectory(wal)).length > 0) {
      throw new ExpectedError('it has a WAL, but no database');
    }
    return undefined;
  }
}

async function describeV2Keys(
  path: string,
  paths: DataPaths,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { keys, failure } = await readV2Keys(paths, signal);
  const [key] = keys;
  if (key === undefined && failure !== undefined) {
    throw failure;
  }
  return key && `${path} has keys of the v2 API, such as ${key.slice(0, 60)}`;
}
