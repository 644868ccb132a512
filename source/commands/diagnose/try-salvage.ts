import { findDamagedDirectory } from '../../actions/recovery/restore-source.js';
import { explainError } from '../../base/errors/explain-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { isS3Url } from '../../etcd/s3/location.js';
import { openHost } from '../../host/host-files.js';
import { findLastWrite } from '../../host/last-write.js';
import { summarizeSalvage } from '../../local/salvage/text.js';
import type { ClusterEvidence, SalvageTrial } from '../../triage/etcd/evidence.js';
import { findLastBackup } from '../../triage/etcd/rules/backups.js';
import { backupsFlag } from '../shared/salvage-flags.js';
import { type FileRequest, serveWholeFile } from '../shared/served-file.js';

/** Reads a managed member's damaged files as `snapshot save --file` would. Undefined if there is no result to rely on. */
export async function trySalvage(
  evidence: ClusterEvidence,
  io: FileRequest['io'],
): Promise<SalvageTrial | undefined> {
  const directory = findDamagedDirectory(evidence);
  if (directory === undefined) {
    return undefined;
  }
  const host = openHost(io.env);
  const readWriteTime = () => findLastWrite(host, `${directory}/member`, evidence.host?.etcd?.walDirectory);
  const writtenAtMs = await readWriteTime();
  const alone = await readDirectory(directory, io);
  const backup = findLastBackup(evidence)?.path;
  const withBase =
    alone.outcome === 'complete' || backup === undefined || isS3Url(backup)
      ? alone
      : await readDirectory(directory, io, backup);
  if (withBase.outcome === 'complete') {
    return { ...withBase, writtenAtMs };
  }
  // A start in a crash loop may have disturbed the trial.
  return (await readWriteTime()) === writtenAtMs ? { ...alone, writtenAtMs } : undefined;
}

async function readDirectory(directory: string, io: FileRequest['io'], base?: string): Promise<SalvageTrial> {
  try {
    const flags: FileRequest['flags'] = new Map(base === undefined ? [] : [[backupsFlag.name, base]]);
    const path = await openHost(io.env).actualPath(directory);
    const served = await serveWholeFile(path, { flags, io, checksWholeLog: true });
    const { salvage } = await served.contents.finally(served.stop);
    return {
      outcome: salvage?.isComplete === false ? 'partial' : 'complete',
      summary: salvage === undefined ? 'no key is damaged' : summarizeSalvage(salvage),
      base,
    };
  } catch (error) {
    io.signal.throwIfAborted();
    return { outcome: 'failed', summary: dropPeriod(safeText(explainError(error))) };
  }
}
