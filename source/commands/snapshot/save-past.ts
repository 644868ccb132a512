import { shellWord } from '../../../node-core/shared/shell-word.js';
import { chooseBases } from '../../actions/rescue/choose-backups.js';
import { findClusterBackups } from '../../actions/rescue/find-backups.js';
import {
  describeOrigin,
  describeProof,
  type MomentRequest,
  writeMoment,
} from '../../actions/rescue/save-moment.js';
import { byteSize, formatCount, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { fetchBackup } from '../../etcd/backup-store/backup-fetcher.js';
import type { LocalBackup } from '../../etcd/backup-store/local-backup.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { findProbeKey } from '../../etcd/client/probe-key.js';
import { parseBackupName } from '../../etcd/snapshots/backup-name.js';
import { ArchiveError } from '../../etcd/snapshots/errors.js';
import { isDeltaPath } from '../../etcd/snapshots/gardener/part-name.js';
import { findLogWithoutBase } from '../../local/salvage/groups.js';
import { fetcherOf } from '../shared/backup-fetcher.js';
import { type Invocation, parseTextFlag, UsageError } from '../shared/command.js';
import { type ConnectionTarget, withClient } from '../shared/connection.js';
import { confirmSnapshot } from '../shared/consistency.js';
import { findRevision, type PastMoment } from '../shared/moment-flags.js';
import { linesText, write } from '../shared/output/write.js';
import { ProgressLine } from '../shared/progress.js';
import { backupsFlag } from '../shared/salvage-flags.js';
import { openSaveTarget, printSaved, type SaveTarget } from './save-steps.js';

/** `snapshot save FILE --at TIME`: saves the data that the cluster had then. */
export async function runSavePast(invocation: Invocation, path: string, wanted: PastMoment): Promise<number> {
  const { flags, io } = invocation;
  const progress = new ProgressLine(io);
  const task = { signal: io.signal, onProgress: (text: string) => progress.show(text) };
  const output = await openSaveTarget(path, invocation, task);
  await requireNewName(path, output);
  const ports = { environment: io.env, signal: io.signal, fetcher: fetcherOf(invocation) };
  let named: LocalBackup | undefined;
  return withClient({ ...invocation, choosesBase: true, canReadFile: true }, async (client, target) => {
    const backups = await findClusterBackups(client, parseTextFlag(flags, backupsFlag.name), ports);
    // The search for the moment and its replay get the same copy.
    named = backups.named === undefined ? undefined : await fetchBackup(backups.named, ports);
    // A member that is cut off has the right data for a revision, but not for a time.
    const unconfirmed = wanted.kind === 'time' ? await confirmSnapshot(client, target, invocation) : [];
    const revision = await findRevision(wanted, client, io, target);
    const { revision: newest } = await findProbeKey(client, io.signal);
    if (revision > newest) {
      throw new ArchiveError(
        `revision ${formatNumber(revision)} does not exist yet: the newest is ${formatNumber(newest)}.`,
      );
    }
    await write(io.stderr, linesText(backups.problems.map((problem) => `etcdscope: ${problem}`)));
    if (isDeltaPath(backups.newest ?? '')) {
      const source = safeText(shellWord(backups.newest ?? ''));
      await write(
        io.stderr,
        `--backups uses no deltas of Gardener; for a moment in them, give --file ${source} in its place\n`,
      );
    }
    const request = {
      revision,
      // The history refuses such a WAL, but a backup may still lead to a moment before its damage.
      log: findLogWithoutBase(target.file?.salvage) ?? (await findLog(client, target)),
      backups: chooseBases(backups, revision, wanted.kind === 'time' ? wanted.atMs : undefined),
      fetcher: ports.fetcher,
      client: target.file?.salvage === undefined ? client : undefined,
      salvage: target.file?.salvage,
    };
    const {
      draft: saved,
      bytes,
      doubt,
      problems,
    } = await output
      .save(async (file) => ({ ...(await writeMoment(request, file, task)), revision }))
      .finally(() => progress.end());
    const { keys, origin, isCompared } = saved;
    return printSaved(invocation, [...unconfirmed, ...problems], {
      json: {
        path,
        bytes,
        keys,
        revision,
        source: origin.kind,
        base: origin.kind === 'backup' ? origin.path : undefined,
        compared: isCompared,
        checked: doubt === undefined,
      },
      text: linesText([
        `Snapshot of revision ${formatNumber(revision)} saved at ${safeText(path)}: ${byteSize(bytes)}, ${formatCount(keys, 'key')}, from ${describeOrigin(saved)}`,
        describeProof(saved),
      ]),
    });
  }).finally(() => named?.close());
}

/** The history has found the WAL, and has checked that it is this cluster's. */
async function findLog(client: EtcdClient, { openHistory }: ConnectionTarget): Promise<MomentRequest['log']> {
  const history = await openHistory?.(client);
  const log = history === undefined || 'reason' in history ? history : history.walDirectory;
  await openHistory?.close?.();
  return log ?? { reason: 'no write-ahead log is known for this connection' };
}

/** Old data must neither replace a backup, nor look like one to `--keep`. */
async function requireNewName(path: string, { destination, name }: SaveTarget): Promise<void> {
  if (parseBackupName(name) !== undefined) {
    throw new UsageError(`${safeText(path)} has the name of a backup of --dir: choose another one`);
  }
  if ((await destination.find(name)) !== undefined) {
    throw new ArchiveError(
      `${safeText(path)} exists, and a snapshot of a past moment replaces no file: name a new one.`,
    );
  }
}
