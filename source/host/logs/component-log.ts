import { type HostFiles, oncePerHost } from '../host-files.js';
import { readUnitJournal } from './journal.js';
import type { Log } from './log.js';
import { readPodLog } from './pod-log.js';
import { quoteLine } from './quote.js';
import { findRuns, type Run } from './runs.js';

export interface ComponentLog extends Omit<Log, 'parts'> {
  readonly runs: readonly Run[];
}

const splitIntoRuns = ({ parts, ...rest }: Log): ComponentLog => ({ runs: findRuns({ parts }), ...rest });

/**
 * Reads the last runs of a static pod of Kubernetes. More bytes are read of the API server, because it logs the most.
 */
export async function readComponentRuns(
  host: HostFiles,
  program: string,
  count: number,
): Promise<ComponentLog> {
  const bytes = (program === 'kube-apiserver' ? 256 : 64) * 1024;
  return splitIntoRuns(await readPodLog(host, { program, runs: count, bytes }));
}

/** @param unit the unit that runs the program, if it is no static pod */
export const readComponentLog = oncePerHost<[program: string, unit?: string | undefined], ComponentLog>(
  async (host, program, unit) =>
    unit === undefined
      ? readComponentRuns(host, program, 2)
      : splitIntoRuns(await readUnitJournal(host, unit)),
  (program, unit) => `${program} ${unit}`,
);

/** The line with which the last run of a program failed. Undefined when it has none. */
export async function findLastFatalLine(
  host: HostFiles,
  program: string,
  unit?: string,
): Promise<string | undefined> {
  const fatal = (await readComponentLog(host, program, unit)).runs.at(-1)?.fatal;
  return fatal && quoteLine(fatal).replace(/^command failed: /u, '');
}
