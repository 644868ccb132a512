import { errorCode } from '../../../node-core/shared/disk-error.js';
import { explainError } from '../../base/errors/explain-error.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { readApiServerName } from '../../etcd/connect/discovery/api-server-name.js';
import { listKeptData } from '../../etcd/files/kept-data.js';
import { listNames, openHost, statFile } from '../../host/host-files.js';
import { findWal, type WalSearch } from '../../host/member-data/find-wal.js';
import { describeProgress } from '../../keyspace/history/log/past.js';
import {
  readTimeline,
  type Since,
  type TimelinePorts,
} from '../../keyspace/history/timeline/read-timeline.js';
import type { EarlierData } from '../../keyspace/history/timeline/rescue-marks.js';
import type { Timeline, WritersCheck } from '../../keyspace/history/timeline/timeline.js';
import { createPacedReads } from '../../keyspace/paced-reads.js';
import type { CommandIo } from './command.js';
import type { ConnectionTarget } from './connection.js';
import { ProgressLine } from './progress.js';

export const readCommandTimeline = (
  since: Since | undefined,
  client: EtcdClient,
  target: ConnectionTarget,
  io: CommandIo,
): Promise<Timeline> => withTimelinePorts(client, target, io, (ports) => readTimeline(since, ports));

/** Reads the history of a command's cluster or file, with progress. `client` delivers values as they are stored. */
export async function withTimelinePorts<Result>(
  client: EtcdClient,
  { file, openHistory, openKeyring, registryRoot, dataDirectory, walDirectory }: ConnectionTarget,
  io: CommandIo,
  read: (ports: TimelinePorts) => Promise<Result>,
): Promise<Result> {
  const line = new ProgressLine(io);
  const isFile = file !== undefined;
  return read({
    client,
    openHistory,
    reads: createPacedReads(client, io),
    openKeyring,
    registryRoot,
    apiServerName: isFile ? undefined : await readApiServerName(openHost(io.env)),
    isFile,
    earlierData:
      isFile || dataDirectory === undefined
        ? []
        : await listEarlierData({ dataDirectory, walDirectory }, io).catch(() => []),
    signal: io.signal,
    onProgress: (progress) => line.show(describeProgress(progress)),
  }).finally(() => line.end());
}

/** A rejoin may replace data that has lost both its database and its WAL. Either of them is enough for a timeline. */
async function listEarlierData(directories: WalSearch, io: CommandIo): Promise<readonly EarlierData[]> {
  const host = openHost(io.env);
  const kept = await listKeptData(host, directories.dataDirectory);
  return Promise.all(
    kept.map(async (each) => {
      const path = `${directories.dataDirectory}/${each.name}`;
      const wal = await findWal((listed) => listNames(host, listed), { ...directories, keptName: each.name });
      const lacksDatabase = await statFile(host, `${path}/member/snap/db`).then(
        () => false,
        (error: unknown) => errorCode(error) === 'ENOENT',
      );
      return { ...each, path: wal === undefined && lacksDatabase ? undefined : await host.actualPath(path) };
    }),
  );
}

/** Finds out who has written to the registry. A WAL that cannot be read leaves that unknown. */
export async function checkWriters(
  since: Since,
  client: EtcdClient,
  target: ConnectionTarget,
  io: CommandIo,
): Promise<WritersCheck | undefined> {
  try {
    return (await readCommandTimeline(since, client, target, io)).writers;
  } catch (error) {
    io.signal.throwIfAborted();
    return { kind: 'unknown', reason: safeText(explainError(error)) };
  }
}
