/** Opens the inspector on a file. The screen does not wait until all of the file is read. */

import type { EtcdClient } from '../../etcd/client/api.js';
import { createLazyClient } from '../../etcd/client/lazy-client.js';
import { openSnapshotFile } from '../../etcd/snapshots/snapshot-file.js';
import { toFoundKey } from '../../keyspace/tree/discovery.js';
import { loadInspector, runOnTerminal } from '../run-on-terminal.js';
import type { CommandIo, Invocation } from '../shared/command.js';
import { type ConnectionTarget, fileTarget, openClient } from '../shared/connection.js';
import { readKeyringFlags } from '../shared/keyring.js';
import { ProgressLine } from '../shared/progress.js';
import { type ServedFile, serveFile } from '../shared/served-file.js';
import { FileReading } from './file-reading.js';

/** A smaller file is read so soon that a part of its keys would only flicker. */
const earlyKeysBytesMin = 50e6;

/**
 * Needs a terminal that can draw.
 * @returns the exit code
 * @throws Error with a sentence that says why the file cannot be read
 */
export async function inspectFile(path: string, invocation: Invocation): Promise<number> {
  const { io } = invocation;
  await readKeyringFlags(invocation);
  const file = new FileReading(io.now);
  const begun = Promise.withResolvers<void>();
  const served = await serveFile(path, invocation, (step, share) => {
    file.setProgress(step, share);
    begun.resolve();
  });
  const target = fileTarget(served, invocation);
  const opened = connectWhenRead(served, target, file, io);
  opened.catch((error: unknown) => file.fail(error));
  const client = createLazyClient(target.options, () => opened, io.now);
  const line = new ProgressLine(io);
  try {
    line.show(`reading ${served.name}`);
    // The screen opens at the first sign that this is etcd's data. Other files are refused without it.
    const isData = readOutline(served.file.path, file).catch(() => Promise.race([begun.promise, opened]));
    await Promise.all([isData, loadInspector()]).finally(() => line.end());
    io.signal.throwIfAborted();
    // The file's server reports what is wrong with a file.
    findNewestKeys(served.file.path, file).catch(() => undefined);
    return await runOnTerminal(client, invocation, { ...target, file });
  } finally {
    client.close();
    await served.stop();
  }
}

async function connectWhenRead(
  served: ServedFile,
  { options, openKeyring }: ConnectionTarget,
  file: FileReading,
  io: CommandIo,
): Promise<EtcdClient> {
  const [contents, { readNewestMoment }, { createDecryptingClient }] = await Promise.all([
    served.contents,
    import('../../keyspace/history/find-moment.js'),
    import('../../kubernetes/encryption/decrypting-client.js'),
    import('../../etcd/client/client.js'),
  ]);
  const client = await openClient(options);
  try {
    const { salvage } = contents;
    const salvaged = salvage && (await import('../../local/salvage/findings.js')).judgeSalvage(salvage);
    const newest = await readNewestMoment(createDecryptingClient(client, openKeyring), io.now());
    file.finish(contents, newest, salvaged, served.file.merge);
    return client;
  } catch (error) {
    client.close();
    throw error;
  }
}

/**
 * Reads the few pages that show whether this is the right backup. Rejects for a directory, and for a file that is
 * compressed or damaged there: the file's server finds out more.
 */
async function readOutline(path: string, file: FileReading): Promise<void> {
  const { readSnapshotFacts } = await import('../../etcd/snapshots/snapshot-facts.js');
  const snapshot = await openSnapshotFile(path);
  const { revision, members } = await readSnapshotFacts(snapshot).finally(() => snapshot.close());
  file.setFacts({ revision, members: members.map((name) => ({ name, peerUrls: [] })) });
}

/**
 * Lets the tree show keys before all are read. Rejects for the same files as `readOutline`. Only the newest keys are
 * shown: a later page can undo any other change, so counts and searches of a part would be wrong.
 */
async function findNewestKeys(path: string, file: FileReading): Promise<void> {
  const snapshot = await openSnapshotFile(path);
  try {
    if (snapshot.fileBytes >= earlyKeysBytesMin) {
      const { readNewestKeys } = await import('../../etcd/snapshots/newest-keys.js');
      file.setFacts({ newestKeys: (await readNewestKeys(snapshot)).map(toFoundKey) });
    }
  } finally {
    await snapshot.close();
  }
}
