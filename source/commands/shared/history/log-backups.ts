import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { BackupFault } from '../../../../node-core/offline/history/log-history.js';
import type { LogSources } from '../../../../node-core/offline/history/thread/messages.js';
import { chooseAround, chooseForHistory } from '../../../actions/rescue/choose-backups.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { formatProgress } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { BackupFetcher } from '../../../etcd/backup-store/backup-fetcher.js';
import type { LocalBackup } from '../../../etcd/backup-store/local-backup.js';
import { unpackPrivately } from '../../../etcd/snapshots/unpack.js';
import { renderForCaller } from '../../../messages/caller.js';
import { withoutCluster } from '../../../messages/typed-command.js';
import type { FoundSources } from './sources.js';

const reasons: Readonly<Record<BackupFault['reason'], string>> = {
  unreadable: 'it cannot be read as a snapshot',
  foreign: 'it belongs to another cluster, is from before a restore, or is damaged',
  damaged: 'it is cut off, or does not match the SHA-256 at its end; use another copy',
  unchecked: 'it has no SHA-256, so a damaged value in it would not be noticed',
  changed: 'it has changed since it was opened; start etcdscope again',
};

/** Keeps the backups of a history as local files, because its thread reads them at any time. */
export class LogBackups {
  readonly #fetcher: BackupFetcher;
  readonly #isFrugal: boolean;
  readonly #warn: (sentence: string) => void;
  readonly #copies: Promise<LocalBackup>[] = [];
  /** By the path of the local file. A backup is removed when it is reported. */
  readonly #unreported = new Map<string, { readonly name: string; readonly isGiven: boolean }>();

  /** @param isFrugal true to fetch no backup of a directory */
  constructor(fetcher: BackupFetcher, isFrugal: boolean, warn: (sentence: string) => void) {
    this.#fetcher = fetcher;
    this.#isFrugal = isFrugal;
    this.#warn = warn;
  }

  /** Rejects if the one backup that the operator has named cannot be fetched. */
  async fetch({ backups, ...sources }: FoundSources, signal: AbortSignal): Promise<LogSources> {
    const paths: string[] = [];
    if (backups === undefined || sources.walDirectories.length === 0) {
      return { ...sources, backups: paths };
    }
    const { costly, packed = [], given } = backups;
    const isNeeded = costly.length + packed.length > 0 && !this.#isFrugal;
    const reachMs = isNeeded ? await findReach(sources.walDirectories) : undefined;
    const unpacked = chooseAround(packed, reachMs);
    for (const name of new Set([...chooseForHistory(backups, reachMs), ...unpacked])) {
      signal.throwIfAborted();
      const copy = this.#fetch(name, name === backups.named || unpacked.includes(name), signal);
      this.#copies.push(copy);
      try {
        const { path } = await copy;
        const isLeftPacked = path === name && packed.some((each) => each.path === name);
        paths.push(path);
        this.#unreported.set(path, {
          name,
          isGiven: given !== undefined && name.startsWith(given) && !isLeftPacked,
        });
      } catch (error) {
        if (name === backups.named || signal.aborted) {
          throw error;
        }
        this.#warn(`A backup was not used: ${safeText(explainError(error))}`);
      }
    }
    return { ...sources, backups: paths };
  }

  /** A backup that the operator did not name is often compressed or older than a restore, so that gets no warning. */
  reportFault({ path, reason }: BackupFault): void {
    const backup = this.#unreported.get(path);
    if (backup !== undefined && (backup.isGiven || (reason !== 'foreign' && reason !== 'unreadable'))) {
      this.#unreported.delete(path);
      const verify = renderForCaller(withoutCluster('snapshot', 'verify', backup.name));
      this.#warn(
        `The history ${reason === 'unchecked' ? 'cannot check' : 'does not use'} ${safeText(backup.name)}: ${reasons[reason]}${reason === 'unreadable' ? `; ${verify} says why` : ''}.`,
      );
    }
  }

  /** The history skips compressed files. */
  async #fetch(name: string, unpacks: boolean, signal: AbortSignal): Promise<LocalBackup> {
    const backup = await this.#fetcher.fetch(name, signal);
    const copy =
      unpacks && backup.path === name
        ? await this.#fetcher.ports.withProgress(({ onProgress }) =>
            unpackPrivately(backup, signal, (share) =>
              onProgress(`unpacking a backup, ${formatProgress(share)}`),
            ),
          )
        : undefined;
    return { ...backup, ...copy };
  }

  /** The signals of all calls of `fetch` must have fired. */
  async close(): Promise<void> {
    await Promise.allSettled(this.#copies.splice(0).map(async (copy) => (await copy).close()));
  }
}

/** Returns when the oldest file of the first WAL that exists was last written. */
async function findReach(walDirectories: readonly string[]): Promise<number | undefined> {
  for (const directory of walDirectories) {
    const [oldest] = (await readdir(directory).catch(() => []))
      .filter((name) => name.endsWith('.wal'))
      .sort();
    const stats =
      oldest === undefined ? undefined : await stat(join(directory, oldest)).catch(() => undefined);
    if (stats !== undefined) {
      return stats.mtimeMs;
    }
  }
  return undefined;
}
