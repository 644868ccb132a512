import { basename } from 'node:path';
import type { FileContents, LogOptions } from '../../../node-core/offline/open/file-contents.js';
import { isDirectory } from '../../../node-core/shared/make-directory.js';
import { formatCount, formatProgress } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { resolveBackup } from '../../etcd/backup-store/backup-fetcher.js';
import { isS3Url } from '../../etcd/s3/location.js';
import { isChainPath } from '../../etcd/snapshots/gardener/is-chain.js';
import { openSnapshotFile } from '../../etcd/snapshots/snapshot-file.js';
import { canUnpack } from '../../etcd/snapshots/unpacker.js';
import { type FileServer, type FileServerOptions, startFileServer } from '../../local/file-server.js';
import { fetcherOf } from './backup-fetcher.js';
import { type Invocation, parseTextFlag } from './command.js';
import { ProgressLine } from './progress.js';
import { backupsFlag, guessesFlag } from './salvage-flags.js';

/** A file with the server that shows it. */
export interface ServedFile extends FileServer {
  /** Absolute, or a URL. */
  readonly path: string;
  /** The name without directories. */
  readonly name: string;
}

/**
 * A power cut damages what was written last. This many entries are about 15 minutes of a cluster with 100 nodes.
 * A command that only reads checks the whole WAL only after it has found damage, so it can miss older damage.
 */
const checkedEntries = 10_000;

const nameOf = (file: string): string => safeText(basename(resolveBackup(file)));

export interface FileRequest extends Pick<Invocation, 'flags' | 'io'> {
  /** True if the command saves or restores what the file has, and so checks a data directory against all of its WAL. */
  readonly checksWholeLog?: boolean;
}

/**
 * Starts a server on a snapshot or a data directory. Damaged files are salvaged.
 * @throws Error with a sentence that says why the file cannot be read
 */
export async function serveFile(
  file: string,
  { flags, io, checksWholeLog }: FileRequest,
  onProgress: FileServerOptions['onProgress'],
): Promise<ServedFile> {
  const path = resolveBackup(file);
  const { signal } = io;
  const fetcher = fetcherOf({ flags, io });
  const includesGuesses = flags.has(guessesFlag.name);
  let log: LogOptions = { salvage: { backups: [], includesGuesses, isFallback: true } };
  const isChain = await isChainPath(path);
  if (!isChain && (await isDirectory(path))) {
    const { findLogOptions } = await import('../../actions/rescue/find-log-options.js');
    const named = parseTextFlag(flags, backupsFlag.name);
    log = (await findLogOptions(path, { named, includesGuesses }, { environment: io.env, signal, fetcher }))
      .options;
    const expectsDamage = named !== undefined || includesGuesses;
    log = checksWholeLog || expectsDamage ? log : { ...log, checkedEntries };
  } else if (!isChain && !isS3Url(path) && !(await canUnpack(path))) {
    // Refuses a missing file at once, and a file that only another program can unpack.
    await (await openSnapshotFile(path)).close();
  }
  return { ...(await startFileServer({ path, log, signal, fetcher, onProgress })), path, name: nameOf(file) };
}

/** Like `serveFile`, but shows the progress until the server has read all of the file. */
export async function serveWholeFile(file: string, invocation: FileRequest): Promise<ServedFile> {
  const name = nameOf(file);
  const progress = new ProgressLine(invocation.io);
  try {
    progress.show(`reading ${name}`);
    const served = await serveFile(file, invocation, (step, share) =>
      progress.show(`${step} ${name}: ${formatProgress(share)}`),
    );
    await served.contents;
    return served;
  } finally {
    progress.end();
  }
}

/** Returns sentences about what is shown in addition to the database, or left out. */
export function describeContents({ replayed, uncertain, salvage }: FileContents): readonly string[] {
  const entries = (count: number): string => formatCount(count, 'entry', 'entries');
  return [
    ...(uncertain === 0
      ? []
      : [`left out: ${entries(uncertain)} at the end of the WAL, which the cluster may not have accepted`]),
    ...(replayed === 0 || salvage !== undefined
      ? []
      : [`included: ${entries(replayed)} of the WAL that the database lacked`]),
  ];
}
