import { once } from 'node:events';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';
import type { LogOptions } from '../../../node-core/offline/open/file-contents.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { explainError } from '../../base/errors/explain-error.js';
import { safeText } from '../../base/text/safe-text.js';
import {
  type FetchResponse,
  type FileServerReport,
  logVariable,
  nameVariable,
  socketVariable,
} from '../../local/file-server.js';
import { removeTemporaryData } from '../../local/temporary-data.js';
import { inspectPath } from '../inspect.js';
import type { Command, CommandIo, Invocation } from '../shared/command.js';
import { identityFlag } from '../shared/file-flag.js';
import { keyringFlags } from '../shared/keyring-flags.js';
import { formatFlag } from '../shared/output/format.js';
import { writeExact } from '../shared/output/write.js';
import { backupsFlag, guessesFlag } from '../shared/salvage-flags.js';

export const openCommand: Command = {
  name: 'open',
  isOpenEnded: () => true,
  summary: "inspect a snapshot or a stopped member's data directory",
  description: 'The files are only read.',
  operands: 'FILE...',
  connects: false,
  flags: [
    { ...formatFlag, description: `with several directories: ${formatFlag.description}` },
    backupsFlag,
    identityFlag,
    ...keyringFlags,
    guessesFlag,
  ],
  examples: {
    'etcdscope open backup.db': 'browse a backup like a live cluster',
    'etcdscope open /var/lib/etcd':
      "see a dead member's data, with its WAL replayed; damaged files are salvaged",
    'etcdscope open m1.etcd m2.etcd m3.etcd': 'find which of several dead members has the newest data',
    'etcdscope tree --file backup.db /registry/':
      'read a backup without the inspector; most commands that read accept --file',
  },
  run: runOpen,
};

async function runOpen(invocation: Invocation): Promise<number> {
  const { operands, io } = invocation;
  if (operands.length > 1) {
    const { showNewest } = await import('./newest-directory.js');
    return showNewest(invocation);
  }
  const path = operands[0] ?? '';
  const socket = io.env[socketVariable];
  if (socket !== undefined) {
    return serveForParent(path, socket, io);
  }
  return inspectPath(path, invocation);
}

/** Serves the file to the program that started this one, until that program ends. */
async function serveForParent(path: string, socket: string, io: CommandIo): Promise<number> {
  const { unpackInto } = await import('../../etcd/snapshots/unpack.js');
  const { serveOffline } = await import('../../../node-core/offline/open/serve.js');
  const { guardDisk } = await import('../../etcd/files/guarded-file.js');
  const { guardTemporary } = await import('../../etcd/files/write-guard.js');
  const name = io.env[nameVariable] ?? path;
  const loadGuard = () => guardTemporary('a copy');
  // The readers of damaged files know only the path of a copy.
  const rename = (_: string, value: unknown) =>
    typeof value === 'string' && name !== path ? value.replaceAll(path, () => name) : value;
  const report = (message: FileServerReport) => writeExact(io.stdout, `${JSON.stringify(message, rename)}\n`);
  const stop = new AbortController();
  io.signal.addEventListener('abort', () => stop.abort(), { once: true });
  io.stdin.once('close', () => stop.abort());
  const requests = createInterface({ input: io.stdin }).once('close', () => stop.abort());
  const createProgress = (step: 'unpacking' | 'reading') => {
    let shownPercent = -1;
    return (progress: number): void => {
      const percent = Math.floor(progress * 100);
      if (percent > shownPercent) {
        shownPercent = percent;
        void report({ step, progress });
      }
    };
  };
  const fetchBase = async (directory: string, wanted: string): Promise<string> => {
    const [[line]] = await Promise.all([once(requests, 'line', { signal: stop.signal }), report({ wanted })]);
    const response: FetchResponse = JSON.parse(line);
    if ('failure' in response) {
      throw new ExpectedError(response.failure.replace(`${wanted} `, 'it '));
    }
    return unpackInto(directory, response.path, stop.signal, () => undefined);
  };
  try {
    const log: LogOptions = JSON.parse(io.env[logVariable] ?? '{}');
    if (log.salvage !== undefined && log.salvage.isFallback !== true) {
      (await import('../../base/heap-bounds.js')).boundBusyHeap();
    }
    const data = await unpackInto(dirname(socket), path, stop.signal, createProgress('unpacking'));
    await serveOffline(
      {
        path: data,
        name,
        socket,
        onProgress: createProgress('reading'),
        log,
        unpack: fetchBase,
        disk: guardDisk(loadGuard),
        loadGrowthCheck: async () => (await loadGuard()).requireGrowth,
        signal: stop.signal,
      },
      (contents, readChecksum) => {
        requests.on('line', (line) => {
          void readChecksum(JSON.parse(line), (doneBytes) => void report({ doneBytes }))
            .then(
              (checksum) => report({ checksum }),
              (error: unknown) => report({ failure: safeText(explainError(error)) }),
            )
            .catch(() => stop.abort());
        });
        void report({ contents });
      },
    );
    return 0;
  } catch (error) {
    const message = explainError(error);
    // Messages about damage name the page, and the other messages name the file.
    await report({
      failure: safeText(message.includes(path) || message.includes(name) ? message : `${path}: ${message}`),
    });
    return 1;
  } finally {
    await removeTemporaryData(dirname(socket));
  }
}
