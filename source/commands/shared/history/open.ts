import { isDefect } from '../../../../node-core/shared/expected-error.js';
import { safeText } from '../../../base/text/safe-text.js';
import { capitalize, dropPeriod } from '../../../base/text/sentence.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import type { OpenHistory } from '../../../keyspace/history/log/open-history.js';
import { ThreadedHistory } from '../../../local/history/threaded-history.js';
import { fetcherOf } from '../backup-fetcher.js';
import type { Invocation } from '../command.js';
import { LogBackups } from './log-backups.js';
import { findSources, type LogPlace } from './sources.js';

export interface HistoryRequest extends Pick<Invocation, 'flags' | 'io'> {
  /** True if the command rebuilds a moment from one backup of `--backups`, so that its history downloads no others. */
  readonly choosesBase?: boolean;
  /** True to use no backup. */
  readonly skipsBackups?: boolean;
  /** Reads only this many bytes at the end of the WAL. */
  readonly bytesMax?: number | undefined;
  /** True if a command waits for that limited read. */
  readonly isAwaited?: boolean | undefined;
}

export interface HistoryAttempt {
  /** Rejects only with errors of the client, and with defects. */
  readonly result: ReturnType<OpenHistory>;
  /** Drops all that was read of the WAL. */
  reset(): void;
  close(): Promise<void>;
}

export function openHistory(
  place: LogPlace,
  storedClient: EtcdClient,
  { flags, io, choosesBase, skipsBackups = false, bytesMax, isAwaited }: HistoryRequest,
  onWarning: (sentence: string) => void,
): HistoryAttempt {
  const fetcher = fetcherOf({ flags, io });
  const backups = new LogBackups(fetcher, choosesBase === true, (sentence) => {
    fetcher.ports.announce(`▲ ${sentence}`);
    onWarning(sentence);
  });
  const history = new ThreadedHistory(
    storedClient,
    async (signal) => {
      const ports = { environment: io.env, signal, fetcher, skipsBackups };
      const found = { ...(await findSources(place, storedClient, flags, ports)), bytesMax };
      return backups.fetch(skipsBackups ? { ...found, backups: undefined } : found, signal);
    },
    {
      onBackupFault: (backup) => backups.reportFault(backup),
      isBackground: Number.isFinite(bytesMax),
      isAwaited,
    },
  );
  const close = (): Promise<void> => {
    io.signal.removeEventListener('abort', close);
    return history.close().then(() => backups.close());
  };
  io.signal.addEventListener('abort', close, { once: true });
  const result = history.open().then(
    () => history,
    async (error: unknown) => {
      await close();
      if (!(error instanceof Error) || error instanceof EtcdError || isDefect(error)) {
        throw error;
      }
      return { reason: `${capitalize(dropPeriod(safeText(error.message)))}.` };
    },
  );
  return { result, reset: () => history.endThread(), close };
}
