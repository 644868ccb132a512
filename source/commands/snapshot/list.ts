import { tmpdir } from 'node:os';
import { basename, relative } from 'node:path';
import type { Json } from '../../base/text/json-output.js';
import {
  byteSize,
  formatAge,
  formatCount,
  formatNumber,
  formatProgress,
  hexId,
  unknownText,
} from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { readRescues } from '../../etcd/identity/rescue-record.js';
import { isS3Url } from '../../etcd/s3/location.js';
import { compareListed, listSnapshots } from '../../etcd/snapshots/list-snapshots.js';
import {
  type CompressedFile,
  type ListedSnapshot,
  readCompressed,
} from '../../etcd/snapshots/listed-file.js';
import { findSuccessors, type Successor } from '../../etcd/snapshots/rescued-backups.js';
import { isFutureDated } from '../../etcd/snapshots/retention.js';
import { refuseForeignFile } from '../../etcd/snapshots/snapshot-file.js';
import { renderForCaller } from '../../messages/caller.js';
import { message } from '../../messages/message.js';
import { withoutCluster } from '../../messages/typed-command.js';
import type { CommandIo, Invocation } from '../shared/command.js';
import { createPrinter } from '../shared/output/printer.js';
import { rightAligned, type Table } from '../shared/output/table.js';
import { linesText, write } from '../shared/output/write.js';
import { withProgress } from '../shared/progress.js';

/** `snapshot list DIR`: the backups in a directory, the newest first. */
export async function runList({ io, flags }: Invocation, directory: string): Promise<number> {
  const { files, directories } = await (isS3Url(directory) ? listStore : listDirectory)(directory, io);
  const successors = await findSuccessors(files, await readRescues(io.env));
  const findSuccessor: FindSuccessor = (file) =>
    'clusterId' in file ? successors.get(file.clusterId ?? 0n) : undefined;
  const printer = createPrinter({ flags, io }, 'table');
  await printer.print({
    json: () => ({ files: files.map((file) => describeFile(file, io.now(), findSuccessor(file))) }),
    ...(files.length === 0
      ? { notes: () => `there are no files in ${safeText(directory)}\n` }
      : { table: () => listTable(files, directory, io.now(), findSuccessor) }),
  });
  const refusals = new Set(files.flatMap((file) => (file.kind === 'unread' ? (file.reason ?? []) : [])));
  await write(io.stderr, linesText([...refusals].map((reason) => `etcdscope: ${safeText(reason)}`)));
  const unchecked = files.find(isUnchecked);
  if (unchecked !== undefined) {
    const identity = unchecked.kind === 'encrypted' ? ['--identity', 'FILE'] : [];
    await printer.hint(
      message`to read all of a file that was not checked: ${withoutCluster('snapshot', 'verify', unchecked.path, ...identity)}\n`,
    );
  }
  await printer.hint(linesText(describeDirectories(directories)));
  return 0;
}

type FindSuccessor = (file: ListedSnapshot) => Successor | undefined;

interface Listed {
  readonly files: readonly ListedSnapshot[];
  /** The URLs of the directories below. A bucket has no `ls`. */
  readonly directories: readonly string[];
}

async function listDirectory(directory: string, io: CommandIo): Promise<Listed> {
  await refuseForeignFile(directory);
  const listed = await withProgress(io, ({ signal, onProgress }) =>
    listSnapshots(directory, signal, (done, all) => onProgress(`reading file ${done + 1} of ${all}`)),
  );
  return { files: (await readCompressedFiles(listed, io)).toSorted(compareListed), directories: [] };
}

async function listStore(url: string, io: CommandIo): Promise<Listed> {
  const { listStoredSnapshots } = await import('../../etcd/backup-store/inspect-stored.js');
  return withProgress(io, (task) => listStoredSnapshots(url, { ...task, environment: io.env }));
}

const shownDirectoriesMax = 20;

function describeDirectories(urls: readonly string[]): readonly string[] {
  const lines = urls
    .slice(0, shownDirectoriesMax)
    .map((url) => `  ${renderForCaller(withoutCluster('snapshot', 'list', url))}`);
  const rest = urls.length > lines.length ? [`  and ${formatNumber(urls.length - lines.length)} more`] : [];
  return urls.length === 0 ? [] : ['to list the directories in it:', ...lines, ...rest];
}

const isUnchecked = (file: ListedSnapshot): boolean =>
  file.kind === 'snapshot'
    ? !file.isChecked && file.hasHash
    : file.kind === 'encrypted' ||
      file.kind === 'chain' ||
      (file.kind === 'compressed' && isS3Url(file.path));

/** Compressed files are read whole. Older files are left unread once this many bytes have been read. */
const compressedBytesMax = 1e9;
/** Less is read before the operator could react. */
const announcedBytesMin = 50e6;

const isReadable = (file: ListedSnapshot): file is CompressedFile =>
  file.kind === 'compressed' && file.unpack === undefined;

async function readCompressedFiles(
  files: readonly ListedSnapshot[],
  io: CommandIo,
): Promise<readonly ListedSnapshot[]> {
  const chosen: CompressedFile[] = [];
  let bytes = 0;
  for (const file of files.filter(isReadable)) {
    if (bytes < compressedBytesMax) {
      chosen.push(file);
      bytes += file.bytes;
    }
  }
  if (bytes >= announcedBytesMin) {
    const what = `${formatCount(chosen.length, 'compressed file')} of ${byteSize(bytes)}`;
    await write(io.stderr, `unpacking ${what} into ${safeText(tmpdir())}, one at a time\n`);
  }
  const read = new Map<ListedSnapshot, ListedSnapshot>();
  await withProgress(io, async ({ onProgress }) => {
    for (const file of chosen) {
      const show = (share: number): void =>
        onProgress(`unpacking file ${read.size + 1} of ${chosen.length}, ${formatProgress(share)}`);
      read.set(file, await readCompressed(file, io.signal, show));
    }
  });
  return files.map((file) => read.get(file) ?? file);
}

function describeFile(file: ListedSnapshot, nowMs: number, successor: Successor | undefined): Json {
  const { path, bytes, savedAtMs, kind } = file;
  const facts = {
    path,
    kind,
    bytes,
    savedAt: new Date(savedAtMs).toISOString(),
    ageSeconds: Math.max(0, Math.floor((nowMs - savedAtMs) / 1000)),
    ...(isFutureDated(savedAtMs, nowMs) ? { futureDated: true } : {}),
    pastMoment: file.isPastMoment,
    rescuedAs: successor && hexId(successor.clusterId),
    rescuedRevision: successor?.revision,
  };
  switch (file.kind) {
    case 'snapshot': {
      const { revision, members, isChecked, hasHash, clusterId } = file;
      const cluster = clusterId === undefined ? null : hexId(clusterId);
      const compression = file.packer === undefined ? {} : { compression: file.packer };
      return { ...facts, revision, cluster, members, checked: isChecked, hasSha256: hasHash, ...compression };
    }
    case 'compressed':
      return { ...facts, compression: file.packer };
    case 'encrypted':
    case 'unread':
      return {
        ...facts,
        revision: file.revision,
        cluster: file.clusterId === undefined ? undefined : hexId(file.clusterId),
      };
    case 'chain':
      return {
        ...facts,
        revision: file.revision,
        full: file.full.path,
        deltas: file.deltas,
        reason: file.reason,
      };
    case 'broken':
    case 'foreign':
      return { ...facts, reason: file.reason };
  }
}

function listTable(
  files: readonly ListedSnapshot[],
  directory: string,
  nowMs: number,
  findSuccessor: FindSuccessor,
): Table {
  return {
    columns: [...['AGE', 'REVISION', 'SIZE'].map(rightAligned), 'MEMBERS', 'FILE', 'STATE'],
    rows: files.map((file) => [
      isFutureDated(file.savedAtMs, nowMs) ? unknownText : formatAge(nowMs - file.savedAtMs),
      'revision' in file && file.revision !== undefined ? formatNumber(file.revision) : unknownText,
      byteSize(file.bytes),
      file.kind === 'snapshot'
        ? file.members.map((name) => safeText(name)).join(',') || unknownText
        : unknownText,
      safeText(nameBelow(directory, file.path)),
      safeText(describeState(file)) +
        describeFlaw(file) +
        describeMoment(file) +
        describeDate(file, nowMs) +
        describeRescue(file, findSuccessor(file)),
    ]),
  };
}

const nameBelow = (directory: string, path: string): string =>
  (isS3Url(directory) ? path.slice(directory.length).replace(/^\//u, '') : relative(directory, path)) ||
  basename(path);

function describeFlaw(file: ListedSnapshot): string {
  const isInState =
    file.kind === 'snapshot' ? !file.hasHash : file.kind === 'broken' || file.kind === 'foreign';
  return file.flaw === undefined || isInState ? '' : `; ${file.flaw.reason}`;
}

const describeMoment = ({ isPastMoment }: ListedSnapshot): string =>
  isPastMoment === true ? '; a past moment, older than the file' : '';

const describeDate = ({ savedAtMs }: ListedSnapshot, nowMs: number): string =>
  isFutureDated(savedAtMs, nowMs) ? `; dated ${formatAge(savedAtMs - nowMs)} in the future` : '';

function describeRescue(file: ListedSnapshot, successor: Successor | undefined): string {
  if (successor === undefined || !('revision' in file)) {
    return '';
  }
  return (file.revision ?? 0) > successor.revision
    ? '; has writes that a rescue dropped'
    : '; from before a rescue';
}

function describeState(file: ListedSnapshot): string {
  switch (file.kind) {
    case 'snapshot':
      return file.isChecked
        ? `checked${isS3Url(file.path) ? ' before its upload' : ''}`
        : file.hasHash
          ? 'not checked'
          : 'no SHA-256: a copied database, or cut off';
    case 'compressed':
      return file.unpack === undefined ? 'compressed, not read' : `compressed: ${file.unpack}`;
    case 'encrypted':
      return 'encrypted';
    case 'unread':
      return 'not read';
    case 'chain':
      return `full snapshot and ${formatCount(file.deltas, 'delta')}, not read${file.reason === undefined ? '' : `; then broken: ${file.reason}`}`;
    case 'broken':
      return `broken: ${file.reason}`;
    case 'foreign':
      return file.reason === undefined ? 'not a snapshot' : `not a snapshot: ${file.reason}`;
  }
}
