import { isDefect } from '../../../../node-core/ports/expected-error.js';
import { safeText } from '../../../base/text/safe-text.js';
import { capitalize, dropPeriod } from '../../../base/text/sentence.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import type { OpenHistory } from '../../../keyspace/history/log/open-history.js';
import { ThreadedHistory } from '../../../local/history/threaded-history.js';
import type { Invocation } from '../command.js';
import { findSources, type LogPlace } from './sources.js';

export interface HistoryAttempt {
  /** Rejects only with errors of the client, and with defects. */
  readonly result: ReturnType<OpenHistory>;
  close(): Promise<void>;
}

export function openHistory(
  place: LogPlace,
  storedClient: EtcdClient,
  { flags, io }: Pick<Invocation, 'flags' | 'io'>,
): HistoryAttempt {
  const history = new ThreadedHistory(storedClient, (signal) =>
    findSources(place, storedClient, flags, { environment: io.env, signal }),
  );
  const close = (): Promise<void> => {
    io.signal.removeEventListener('abort', close);
    return history.close();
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
  return { result, close };
}
