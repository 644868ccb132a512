import { findDamagedDirectory } from '../../actions/recovery/restore-source.js';
import { explainError } from '../../base/errors/explain-error.js';
import { byteSize } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { isS3Url } from '../../etcd/s3/location.js';
import { type HostFiles, listNames, openHost, statFile } from '../../host/host-files.js';
import { findLastWrite } from '../../host/last-write.js';
import { summarizeSalvage } from '../../local/salvage/text.js';
import { findLastBackup } from '../../triage/evidence/backups/backups.js';
import type { ClusterEvidence, SalvageTrial } from '../../triage/evidence/cluster/evidence.js';
import { findLocal } from '../../triage/evidence/host/own-member.js';
import { writeHint } from '../shared/output/hint.js';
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
  const wal = findLocal(evidence)?.etcd?.walDirectory ?? `${directory}/member/wal`;
  const readWriteTime = () => findLastWrite(host, `${directory}/member`, wal);
  const writtenAtMs = await readWriteTime();
  const backup = findLastBackup(evidence)?.path;
  const base = backup === undefined || isS3Url(backup) ? undefined : backup;
  await writeHint(io, `${await describeCost(host, directory, wal, base)}\n`);
  const alone = await readDirectory(directory, io);
  const withBase =
    alone.outcome === 'complete' || base === undefined ? alone : await readDirectory(directory, io, base);
  if (withBase.outcome === 'complete') {
    return { ...withBase, writtenAtMs };
  }
  // A start in a crash loop may have disturbed the trial.
  return (await readWriteTime()) === writtenAtMs ? { ...alone, writtenAtMs } : undefined;
}

async function describeCost(host: HostFiles, directory: string, wal: string, base?: string): Promise<string> {
  const segments = (await listNames(host, wal, /\.wal$/u)).map((name) => `${wal}/${name}`);
  const stats = await Promise.allSettled(
    [`${directory}/member/snap/db`, ...segments].map((path) => statFile(host, path)),
  );
  const bytes = stats.reduce((sum, each) => sum + (each.status === 'fulfilled' ? each.value.size : 0), 0);
  const again = base === undefined ? '' : ` If keys are missing, a second trial also reads ${base}.`;
  return safeText(
    `A trial salvage reads up to ${byteSize(bytes)} of ${directory}, and changes nothing there.${again}`,
  );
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
