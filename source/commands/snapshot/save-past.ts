import { lstat } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import { findClusterBackups } from '../../actions/rescue/find-backups.js';
import {
  describeOrigin,
  describeProof,
  type MomentRequest,
  saveMoment,
} from '../../actions/rescue/save-moment.js';
import { byteSize, formatCount, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { findProbeKey } from '../../etcd/client/probe-key.js';
import { parseBackupName } from '../../etcd/snapshots/backup-name.js';
import { ArchiveError } from '../../etcd/snapshots/errors.js';
import { type Invocation, UsageError } from '../shared/command.js';
import { type ConnectionTarget, withClient } from '../shared/connection.js';
import { findRevision, type PastMoment } from '../shared/moment-flags.js';
import { createPrinter } from '../shared/output/printer.js';
import { linesText, write } from '../shared/output/write.js';
import { withProgress } from '../shared/progress.js';
import { backupsFlag } from '../shared/salvage-flags.js';
import { parseTextFlag } from '../shared/text-flag.js';
import { requireSpace } from './require-space.js';

/** `snapshot save FILE --at TIME`: saves the data that the cluster had then. */
export async function runSavePast(invocation: Invocation, path: string, wanted: PastMoment): Promise<number> {
  const { flags, io } = invocation;
  await requireNewName(path);
  return withClient(invocation, async (client, target) => {
    const revision = await findRevision(wanted, client, io, target);
    const { revision: newest } = await findProbeKey(client, io.signal);
    if (revision > newest) {
      throw new ArchiveError(
        `revision ${formatNumber(revision)} does not exist yet: the newest is ${formatNumber(newest)}.`,
      );
    }
    const ports = { environment: io.env, signal: io.signal };
    const backups = await findClusterBackups(client, parseTextFlag(flags, backupsFlag.name), ports);
    await write(io.stderr, linesText(backups.problems.map((problem) => `etcdscope: ${problem}`)));
    const request = {
      revision,
      log: await findLog(client, target),
      backups: backups.paths,
      client: target.file?.salvage === undefined ? client : undefined,
      requireRoom: (directory: string, bytes: number) => requireSpace('snapshot', directory, bytes, io),
    };
    const saved = await withProgress(io, (task) => saveMoment(request, resolve(path), task));
    const { bytes, keys, origin, isCompared } = saved;
    await createPrinter(invocation).print({
      json: () => ({
        path,
        bytes,
        keys,
        revision,
        source: origin.kind,
        base: origin.kind === 'backup' ? origin.path : undefined,
        compared: isCompared,
      }),
      text: () =>
        linesText([
          `Snapshot of revision ${formatNumber(revision)} saved at ${safeText(path)}: ${byteSize(bytes)}, ${formatCount(keys, 'key')}, from ${describeOrigin(saved)}`,
          describeProof(saved),
        ]),
    });
    return 0;
  });
}

/** The history has found the log, and has checked that it is this cluster's. */
async function findLog(client: EtcdClient, { openHistory }: ConnectionTarget): Promise<MomentRequest['log']> {
  const history = await openHistory?.(client);
  const log = history === undefined || 'reason' in history ? history : history.walDirectory;
  await openHistory?.close?.();
  return log ?? { reason: 'no write-ahead log is known for this connection' };
}

/** Old data must neither replace a backup, nor look like one to `--keep`. */
async function requireNewName(path: string): Promise<void> {
  if (parseBackupName(basename(path)) !== undefined) {
    throw new UsageError(`${safeText(path)} has the name of a backup of --dir: choose another one`);
  }
  if ((await lstat(path).catch(() => undefined)) !== undefined) {
    throw new ArchiveError(
      `${safeText(path)} exists, and a snapshot of a past moment replaces no file: name a new one.`,
    );
  }
}
