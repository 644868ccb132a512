import { byteSize } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { openDraft } from '../../etcd/destination/draft.js';
import { writeUserFile } from '../../etcd/files/user-file.js';
import { isS3Url } from '../../etcd/s3/location.js';
import { receiveChunks, type SnapshotChunk } from '../../etcd/snapshots/save-snapshot.js';
import { rememberSnapshot } from '../../triage/probe-backups.js';
import type { Invocation } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { confirmSnapshot } from '../shared/consistency.js';
import { ProgressLine, withProgress } from '../shared/progress.js';
import { findOlderFile, protectOlder, requireOwnObject } from './older-snapshot.js';
import { openSaveTarget, printSaved, receiveDraft } from './save-steps.js';

/** `snapshot save FILE`: saves a snapshot of a member that a quorum confirms, or else of the first member that responds. */
export async function runSave(invocation: Invocation, path: string): Promise<number> {
  const { flags, io } = invocation;
  const moment =
    flags.has('at') || flags.has('rev')
      ? (await import('../shared/moment-flags.js')).parseMomentFlags(flags, io.now())
      : undefined;
  if (moment !== undefined) {
    return (await import('./save-past.js')).runSavePast(invocation, path, moment);
  }
  if (isS3Url(path) || flags.has('encrypt-to') || (await findOlderFile(path)) !== undefined) {
    return saveVerified(invocation, path);
  }
  return saveToFile(invocation, path);
}

/** Reads the whole snapshot before it leaves this host, is encrypted, or replaces an older snapshot. */
async function saveVerified(invocation: Invocation, requested: string): Promise<number> {
  const { io } = invocation;
  const source = new Source();
  const { path, bytes, doubt, problems } = await withProgress(io, async (task) => {
    const target = await openSaveTarget(requested, invocation, task);
    return withClient(
      { ...invocation, checksWholeLog: true, canReadFile: true },
      async (client, connection) => {
        const readStatus = () => client.maintenance.status({ signal: io.signal });
        const { header, dbSize } = await readStatus();
        await target.destination.requireRoom(dbSize);
        await requireOwnObject(requested, target);
        const unconfirmed = await confirmSnapshot(client, connection, invocation);
        const saved = await target.save(async (file) => {
          const draft = await receiveDraft(source.readChunks(client, io.signal), file, invocation, task);
          task.onProgress('comparing with the older snapshot');
          const readRevision = () =>
            readStatus().then(
              (status) => status.header?.revision ?? 0,
              () => 0,
            );
          const fresh = { ...draft, snapshot: openDraft(file, draft), readRevision };
          return { ...draft, ...(await protectOlder(requested, target, fresh)) };
        });
        if (connection.file === undefined && header !== undefined && !isS3Url(requested)) {
          await rememberSnapshot(io.env, header.clusterId, saved.path);
        }
        return {
          ...saved,
          path: saved.draft.name === undefined ? requested : saved.path,
          problems: [...unconfirmed, ...saved.draft.problems, ...saved.problems],
        };
      },
    );
  });
  const checked = doubt === undefined;
  return printSaved(invocation, problems, {
    json: { path, bytes, version: source.version || undefined, checked },
    text: `Snapshot saved at ${safeText(path)}: ${byteSize(bytes)}, ${checked ? 'SHA-256 checked' : 'not checked'}\n`,
  });
}

function saveToFile(invocation: Invocation, path: string): Promise<number> {
  const { io } = invocation;
  return withClient(
    { ...invocation, checksWholeLog: true, canReadFile: true },
    async (client, connection) => {
      // The member responds while the guard of the file looks for this host's members.
      const status = client.maintenance.status({ signal: io.signal });
      status.catch(() => undefined);
      const source = new Source();
      const { bytes, unconfirmed } = await writeUserFile(path, 'replace', async (file) => {
        file.requireRoom((await status).dbSize);
        const unconfirmed = await confirmSnapshot(client, connection, invocation);
        const progress = new ProgressLine(io);
        const bytes = await receiveChunks(
          source.readChunks(client, io.signal),
          file,
          ({ receivedBytes, remainingBytes }) =>
            progress.showBytes('saving', receivedBytes, receivedBytes + remainingBytes),
        ).finally(() => progress.end());
        return { bytes, unconfirmed };
      });
      const { header } = await status;
      if (connection.file === undefined && header !== undefined) {
        await rememberSnapshot(io.env, header.clusterId, path);
      }
      return printSaved(invocation, unconfirmed, {
        json: { path, bytes, version: source.version || undefined, checked: true },
        text: `Snapshot saved at ${safeText(path)}: ${byteSize(bytes)}, SHA-256 checked\n`,
      });
    },
  );
}

/** Reads the chunks of a snapshot, and remembers the storage version that they name. */
class Source {
  /** The version of the member's storage; empty before etcd 3.6. */
  version = '';

  async *readChunks(client: EtcdClient, signal: AbortSignal): AsyncGenerator<SnapshotChunk, void, void> {
    for await (const chunk of client.maintenance.snapshot({ signal })) {
      this.version = chunk.version === '' ? this.version : chunk.version;
      yield chunk;
    }
  }
}
