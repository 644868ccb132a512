import type { EtcdClient } from '../../../etcd/client/api.js';
import type { Discontinuity } from '../../../etcd/client/continuity/discontinuity.js';
import type { OpenHistory } from '../../../keyspace/history/log/open-history.js';
import type { HistoryAttempt, HistoryRequest } from './open.js';
import type { LogPlace } from './sources.js';

/** Loads no code before the first call. A call that finds no WAL is not remembered: its member may start again. */
export function createHistoryOpener(place: LogPlace, invocation: HistoryRequest): OpenHistory {
  let current: Promise<HistoryAttempt> | undefined;
  let listener: ((sentence: string) => void) | undefined;
  let discontinuity: Discontinuity | undefined;
  let stopListening: (() => void) | undefined;
  const open = async (storedClient: EtcdClient) => {
    // A restored member has another WAL, in which the same revisions are other changes.
    stopListening ??= storedClient.onDiscontinuity((found) => {
      discontinuity = found;
      void current?.then(
        ({ reset }) => reset(),
        () => undefined,
      );
    });
    const attempt =
      current ??
      import('./open.js').then(({ openHistory }) =>
        openHistory(place, storedClient, invocation, (sentence) => listener?.(sentence)),
      );
    current = attempt;
    let isOpen = false;
    try {
      const result = await (await attempt).result;
      isOpen = !('reason' in result);
      return result;
    } finally {
      current = isOpen || current !== attempt ? current : undefined;
    }
  };
  const close = async (): Promise<void> => {
    stopListening?.();
    stopListening = undefined;
    const closing = current;
    current = undefined;
    await (await closing?.catch(() => undefined))?.close();
  };
  const prepare = (): void => {
    // The first call meets the same failure, and reports it.
    import('../../../local/history/history-thread.js')
      .then(({ startSpareThread }) => current === undefined && startSpareThread())
      .catch(() => undefined);
  };
  const onWarning: OpenHistory['onWarning'] = (next) => {
    listener = next;
  };
  const fork: OpenHistory['fork'] = (bytesMax, isAwaited) =>
    createHistoryOpener(place, { ...invocation, skipsBackups: true, bytesMax, isAwaited });
  const serveStopped: OpenHistory['serveStopped'] = async (dataDirectory, signal) => {
    const { serveStoppedMember } = await import('./stopped-member.js');
    return serveStoppedMember(dataDirectory, { ...invocation, signal }, (served) =>
      createHistoryOpener(served, invocation),
    );
  };
  return Object.assign(open, {
    fork,
    serveStopped,
    prepare,
    onWarning,
    close,
    getDiscontinuity: () => discontinuity,
  });
}
