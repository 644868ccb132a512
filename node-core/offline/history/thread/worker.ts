/** The program of the thread or child process that reads a WAL. It asks the program for all that needs etcd's client. */

import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort } from 'node:worker_threads';
import { lowerThreadPriority } from '../../../shared/thread-priority.js';
import { createLogHistory } from '../history.js';
import type { ReadLive, ReadOptions, ReadStatus } from '../log-history.js';
import { HistoryKeeper, type OpenedLog } from './history-keeper.js';
import type { FromThread, HistoryCall, ProgramCall, ToThread } from './messages.js';
import { awaitOutcome, rebuildError } from './outcome.js';

const pauseMs = 100;
/** At a lower priority, the first screen would wait for V8's own threads, which compile this code. */
const firstScreenMs = 1_000;
const send = (message: FromThread): void =>
  void (parentPort === null ? process.send?.(message) : parentPort.postMessage(message));
const asked = new Map<number, PromiseWithResolvers<unknown>>();
const running = new Map<number, AbortController>();
let lastId = 0;

function ask<Result>(call: ProgramCall): Promise<Result> {
  const response = Promise.withResolvers<unknown>();
  lastId += 1;
  asked.set(lastId, response);
  send({ type: 'call', id: lastId, call });
  return response.promise as Promise<Result>;
}

const readLive: ReadLive = (request) => ask({ method: 'range', request });
const readStatus: ReadStatus = () => ask({ method: 'status' });
const keeper = new HistoryKeeper({
  readLive,
  readStatus,
  pause: () => sleep(pauseMs),
  nowMs: Date.now,
  findSources: () => ask({ method: 'sources' }),
  createHistory: (log, { backups, bytesMax }) =>
    createLogHistory(
      log,
      {
        readLive,
        readStatus,
        isAuthOff: () => ask({ method: 'isAuthOff' }),
        onBackupFault: (backup) => void ask({ method: 'backupFault', backup }),
      },
      backups,
      { bytesMax },
    ),
});

async function run(
  call: HistoryCall,
  { history, directory }: OpenedLog,
  options: ReadOptions,
): Promise<unknown> {
  switch (call.method) {
    case 'open':
      return directory;
    case 'reach':
    case 'marks':
      return history[call.method](call.revision, options);
    case 'range':
      return history.range(call.request, options);
    case 'changes':
      return history.changes(call.request, options);
  }
}

async function serve(id: number, call: HistoryCall): Promise<void> {
  const stop = new AbortController();
  running.set(id, stop);
  const options: ReadOptions = {
    signal: stop.signal,
    onProgress: (progress) => send({ type: 'progress', id, progress }),
  };
  send(
    await awaitOutcome(
      id,
      keeper.use((opened) => run(call, opened, options), stop.signal),
    ),
  );
  running.delete(id);
}

parentPort?.once('message', () => setTimeout(lowerThreadPriority, firstScreenMs));
(parentPort ?? process).on('message', (message: ToThread) => {
  if (message.type === 'call') {
    void serve(message.id, message.call);
  } else if (message.type === 'abort') {
    running.get(message.id)?.abort();
  } else {
    const response = asked.get(message.id);
    asked.delete(message.id);
    if (message.type === 'result') {
      response?.resolve(message.value);
    } else {
      response?.reject(rebuildError(message.failure));
    }
  }
});
