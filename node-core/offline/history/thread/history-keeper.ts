/** Keeps the history of a cluster open while its WAL is purged, replaced, or left behind by its member. */

import { errorCode } from '../../../shared/disk-error.js';
import { errorMessage } from '../../../shared/error-message.js';
import { ExpectedError, isDefect } from '../../../shared/expected-error.js';
import type { CommittedLog } from '../committed-log.js';
import { LogChangedError } from '../log/errors.js';
import { openCommittedLog } from '../log/open-committed-log.js';
import type { LogHistory } from '../log-history.js';
import {
  type ClusterPorts,
  haveDiverged,
  readHeader,
  readStatusIfAllowed,
  requireCurrent,
  StaleLogError,
} from './current-log.js';
import type { LogSources } from './messages.js';

export interface KeeperPorts extends ClusterPorts {
  findSources(): Promise<LogSources>;
  createHistory(log: CommittedLog, sources: LogSources): LogHistory;
}

export interface OpenedLog {
  readonly directory: string;
  readonly log: CommittedLog;
  readonly history: LogHistory;
  readonly isServed: boolean;
}

const attemptsMax = 3;
/** About 15 minutes of the WAL of a cluster with 100 nodes. */
const tailBytes = 8 << 20;
/** A search makes hundreds of calls in a row, and they share one check. */
const checkedMs = 1_000;

export class HistoryKeeper {
  readonly #ports: KeeperPorts;
  #opened: OpenedLog | undefined;
  #checkedAtMs = 0;
  #refreshing: Promise<OpenedLog> | undefined;

  constructor(ports: KeeperPorts) {
    this.#ports = ports;
  }

  /** Repeats `work` on a new history if the files change under it. */
  async use<T>(work: (opened: OpenedLog) => Promise<T>, signal: AbortSignal): Promise<T> {
    for (let attempt = 1; ; attempt += 1) {
      this.#refreshing ??= this.#refresh().finally(() => {
        this.#refreshing = undefined;
      });
      const opened = await this.#refreshing;
      signal.throwIfAborted();
      try {
        return await work(opened);
      } catch (error) {
        const isReplaced =
          opened !== this.#opened || error instanceof LogChangedError || !opened.log.follow();
        if (!isReplaced || signal.aborted || attempt === attemptsMax) {
          throw error;
        }
        await this.#drop(opened);
      }
    }
  }

  async #refresh(): Promise<OpenedLog> {
    const opened = this.#opened;
    if (opened !== undefined && (await this.#isUsable(opened))) {
      return opened;
    }
    await this.#drop(opened);
    this.#opened = await this.#open();
    this.#checkedAtMs = this.#ports.nowMs();
    return this.#opened;
  }

  async #isUsable({ log, directory, isServed }: OpenedLog): Promise<boolean> {
    if (isServed || Math.abs(this.#ports.nowMs() - this.#checkedAtMs) < checkedMs) {
      return true;
    }
    const isCurrent = await this.#isCurrent(log, directory);
    if (isCurrent) {
      this.#checkedAtMs = this.#ports.nowMs();
    }
    return isCurrent;
  }

  async #isCurrent(log: CommittedLog, directory: string): Promise<boolean> {
    try {
      await requireCurrent(log, directory, this.#ports);
    } catch (error) {
      if (error instanceof StaleLogError || error instanceof LogChangedError) {
        return false;
      }
      throw error;
    }
    return true;
  }

  async #drop(opened: OpenedLog | undefined): Promise<void> {
    if (opened !== undefined && opened === this.#opened) {
      this.#opened = undefined;
      await opened.history.close();
      opened.log.close();
    }
  }

  async #open(): Promise<OpenedLog> {
    const ports = this.#ports;
    const [sources, status] = await Promise.all([ports.findSources(), readStatusIfAllowed(ports)]);
    const { walDirectories, isServed, absence } = sources;
    const clusterId = (status?.header ?? (await readHeader(ports)))?.clusterId;
    const obstacles: ExpectedError[] = [];
    for (const [at, directory] of walDirectories.entries()) {
      const found = await this.#openLog(directory, clusterId, isServed);
      if (found instanceof ExpectedError) {
        obstacles.push(found);
      } else if (found !== undefined) {
        await this.#refuseTwins(found, directory, walDirectories.slice(at + 1)).catch((error: unknown) => {
          found.close();
          throw error;
        });
        return { directory, log: found, isServed, history: ports.createHistory(found, sources) };
      }
    }
    throw (
      obstacles.find((each) => each instanceof StaleLogError) ?? obstacles[0] ?? new ExpectedError(absence)
    );
  }

  /** Clones, and clusters with etcd's default URLs, share their id. They may be at the same entry, too. */
  async #refuseTwins(log: CommittedLog, directory: string, others: readonly string[]): Promise<void> {
    for (const other of others) {
      if (await this.#isTwin(log, other)) {
        throw new ExpectedError(
          `the WALs in ${directory} and ${other} belong to two clusters with the same id, and both fit the endpoint: try again after a write to one of them, or give --file with a copy of the right data directory`,
        );
      }
    }
  }

  async #isTwin(log: CommittedLog, directory: string): Promise<boolean> {
    const other = tryToOpen(directory, log.identity.clusterId, false);
    if (other === undefined || other instanceof ExpectedError) {
      return false;
    }
    try {
      return haveDiverged(log, other) && (await this.#isCurrent(other, directory));
    } finally {
      other.close();
    }
  }

  /** Returns undefined if the directory has no WAL of this cluster, and an error if it may have such a WAL. */
  async #openLog(
    directory: string,
    clusterId: bigint | undefined,
    isServed: boolean,
  ): Promise<CommittedLog | ExpectedError | undefined> {
    for (let attempt = 1; ; attempt += 1) {
      const log = tryToOpen(directory, clusterId, isServed);
      if (log === undefined || log instanceof ExpectedError || isServed) {
        return log;
      }
      try {
        await requireCurrent(log, directory, this.#ports);
        return log;
      } catch (error) {
        log.close();
        if (error instanceof StaleLogError) {
          return error;
        }
        if (!(error instanceof LogChangedError) || attempt === attemptsMax) {
          throw error;
        }
      }
    }
  }
}

function tryToOpen(
  directory: string,
  clusterId: bigint | undefined,
  isServed: boolean,
): CommittedLog | ExpectedError | undefined {
  try {
    return openCommittedLog(directory, clusterId, isServed ? undefined : tailBytes);
  } catch (error) {
    const code = errorCode(error);
    if (isDefect(error)) {
      throw error;
    }
    if (code === 'EACCES' || code === 'EPERM') {
      return new ExpectedError(`this user may not read the WAL in ${directory}: run etcdscope with sudo`);
    }
    const isAbsent = code === undefined || code === 'ENOENT' || code === 'ENOTDIR';
    return isAbsent
      ? undefined
      : new ExpectedError(`the WAL in ${directory} cannot be read: ${errorMessage(error)}`);
  }
}
