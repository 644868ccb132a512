import { stat, statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { findLogOptions } from '../../../actions/rescue/find-log-options.js';
import { byteSize } from '../../../base/text/quantities.js';
import { createEtcdClient } from '../../../etcd/client/client.js';
import { systemEnvironment } from '../../../etcd/client/environment.js';
import { localConnection } from '../../../etcd/connect/options.js';
import { openHost } from '../../../host/host-files.js';
import type { OpenHistory, StoppedMember } from '../../../keyspace/history/log/open-history.js';
import { startFileServer } from '../../../local/file-server.js';
import { fetcherOf } from '../backup-fetcher.js';
import type { HistoryRequest } from './open.js';
import type { LogPlace } from './sources.js';

const databaseBytesMax = 256_000_000;
/** The server makes a temporary copy, which must not take the space that etcd needs to start. */
const freeBytesMin = 8 * databaseBytesMax;
const checkedEntries = 10_000;

/**
 * Serves the data of this host's stopped member, without a lock and without backups. Nobody has asked for that, so it
 * refuses whatever would cost the host much.
 * @throws Error with a sentence
 */
export async function serveStoppedMember(
  dataDirectory: string,
  request: HistoryRequest & { readonly signal: AbortSignal },
  createOpener: (place: LogPlace) => OpenHistory,
): Promise<StoppedMember> {
  const { io, signal } = request;
  const path = await openHost(io.env).actualPath(dataDirectory);
  const [{ size }, { bavail, bsize }] = await Promise.all([
    stat(join(path, 'member', 'snap', 'db')),
    statfs(tmpdir()),
  ]);
  if (size > databaseBytesMax || bavail * bsize < freeBytesMin) {
    throw new ExpectedError(`a database of ${byteSize(size)} is not copied unasked: open it with --file`);
  }
  const ports = { environment: io.env, signal, fetcher: fetcherOf(request) };
  const { options } = await findLogOptions(path, { named: undefined, includesGuesses: false }, ports);
  const log = { ...options, salvage: undefined, checkedEntries };
  const { socketPath, contents, stop } = await startFileServer({
    path,
    log,
    signal,
    onProgress: () => undefined,
  });
  await contents;
  const client = createEtcdClient({ ...localConnection(path), socketPath }, systemEnvironment);
  return {
    client,
    openHistory: createOpener({ kind: 'file', path, contents }),
    close() {
      client.close();
      return stop();
    },
  };
}
