import type { HostFiles } from '../host-files.js';
import { listNames } from '../host-files.js';
import { parseEntry } from './entry.js';
import { readContainerJournal, readUnitJournal } from './journal.js';
import type { Log } from './log.js';
import { readLogFile } from './log-file.js';
import { readPodLog } from './pod-log.js';

/** The place of a program's log. `pod` and `links` are for etcd. */
export type LogSource =
  /** `file` is the file of `--log-outputs`. */
  | { readonly kind: 'journal'; readonly unit: string; readonly file?: string | undefined }
  | { readonly kind: 'file'; readonly path: string }
  | { readonly kind: 'container-journal'; readonly id: string }
  | { readonly kind: 'unknown'; readonly reason: string }
  | { readonly kind: 'pod'; readonly namespace: string }
  | { readonly kind: 'component'; readonly program: string }
  | { readonly kind: 'links'; readonly directory: string };

export interface HostLog {
  /** The program or unit that writes it. */
  readonly name: string;
  readonly source: LogSource;
}

export function readLogSource(host: HostFiles, source: LogSource): Promise<Log> {
  switch (source.kind) {
    case 'journal':
      return readUnitLog(host, source.unit, source.file);
    case 'file':
      return readLogFile(host, source.path);
    case 'container-journal':
      return readContainerJournal(host, source.id);
    case 'unknown':
      return Promise.resolve({ parts: [], problem: source.reason });
    case 'pod':
      return readPodLog(host, { program: 'etcd', namespace: source.namespace });
    case 'component':
      return readPodLog(host, { program: source.program, runs: 2 });
    case 'links':
      return readLinkedLogs(host, source.directory);
  }
}

async function readUnitLog(host: HostFiles, unit: string, output: string | undefined): Promise<Log> {
  const journal = await readUnitJournal(host, unit);
  // OpenRC writes a file with the name of the service.
  const path = output ?? (journal.parts.length === 0 ? `/var/log/${unit}.log` : undefined);
  const hasFile = path !== undefined && (output !== undefined || (await host.exists(path)));
  return hasFile ? mergeLogs(journal, await readLogFile(host, path)) : journal;
}

/** With `--log-outputs`, panics and errors in flags still go to the journal. Its invocations divide the file. */
function mergeLogs(journal: Log, file: Log): Log {
  const [own] = file.parts;
  if (own === undefined || journal.parts.length === 0) {
    return own === undefined && journal.parts.length > 0 ? { ...journal, problem: file.problem } : file;
  }
  const timed = own.lines.map((line) => ({ ...line, atMs: parseEntry(line).atMs }));
  const parts = journal.parts.map((part, index) => {
    const fromMs = part.lines[0]?.atMs ?? 0;
    const toMs = journal.parts[index + 1]?.lines[0]?.atMs ?? Number.POSITIVE_INFINITY;
    const added = timed.filter(({ atMs = -1 }) => atMs >= fromMs && atMs < toMs);
    const lines = [...added, ...part.lines].toSorted((one, other) => (one.atMs ?? 0) - (other.atMs ?? 0));
    const isCut = part.isCut || (own.isCut && fromMs < (timed[0]?.atMs ?? 0));
    return { source: added.length > 0 ? own.source : part.source, lines, isCut };
  });
  return { parts };
}

/** RKE links `NAME_ID.log` to Docker's log of each container. Links of removed containers stay behind. */
async function readLinkedLogs(host: HostFiles, directory: string): Promise<Log> {
  const names = await listNames(host, directory, /^etcd_\w+\.log$/u);
  const logs = await Promise.all(names.slice(0, 20).map((name) => readLogFile(host, `${directory}/${name}`)));
  const parts = logs
    .flatMap((log) => log.parts)
    .toSorted((one, other) => (one.lines.at(-1)?.atMs ?? 0) - (other.lines.at(-1)?.atMs ?? 0));
  const problem = logs[0]?.problem ?? `${directory} has no log of etcd`;
  return { parts, problem: parts.length === 0 ? problem : undefined };
}
