/** Lists the backups that an operator may want to restore on this host. */

import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { explainError } from '../../base/errors/explain-error.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { compareListed, listSnapshots } from '../../etcd/snapshots/list-snapshots.js';
import { inspectFile, isBackup, type ListedSnapshot } from '../../etcd/snapshots/listed-file.js';
import { openHost } from '../../host/host-files.js';
import { observe } from '../../host/observe.js';
import { findValue } from '../../host/probe-result.js';
import { findNewestStored } from '../../triage/evidence/backups/stores.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { LocalEvidence, type LocalEvidenceOptions } from '../../triage/probe-backups.js';

export interface KnownBackups {
  /** Newest first. They may belong to another cluster. */
  readonly files: readonly ListedSnapshot[];
  /** Sentences about the places that could not be read. */
  readonly problems: readonly string[];
}

/** Many guides save their snapshot here. No job need name it, so triage does not monitor it. */
const usualDirectory = '/var/backups';
const listingMs = 10_000;

async function listPlace(path: string, signal: AbortSignal): Promise<readonly ListedSnapshot[]> {
  const stats = await stat(path).catch(() => undefined);
  if (stats?.isDirectory()) {
    return listSnapshots(path, signal);
  }
  const file = await inspectFile(path, basename(path));
  return file === undefined ? [] : [file];
}

/** Reads the places that triage knows, the saved snapshots and /var/backups. Of a store, it has the newest backup that triage has seen. */
export async function listKnownBackups(
  evidence: ClusterEvidence,
  { environment, backups }: Pick<LocalEvidenceOptions, 'environment' | 'backups'>,
  signal: AbortSignal,
): Promise<KnownBackups> {
  const known = await new LocalEvidence({ environment, backups, endpoints: [] }).listBackupsToRestore(
    evidence,
    listingMs,
  );
  const problems = known.flatMap(({ problem }) => problem ?? []);
  const places = known.filter(({ problem }) => problem === undefined).map(({ path }) => path);
  const usual = await openHost(environment)
    .actualPath(usualDirectory)
    .catch(() => usualDirectory);
  const files = new Map<string, ListedSnapshot>();
  // In sequence, because each file system that hangs blocks one of Node's few threads.
  for (const place of new Set([...places, usual])) {
    const listing = listPlace(place, signal).catch(explainError);
    const listed =
      findValue(await observe(`listing ${place}`, listing, listingMs)) ?? `${place} does not respond`;
    if (typeof listed === 'string') {
      problems.push(listed);
      continue;
    }
    for (const file of listed.filter(isBackup)) {
      files.set(file.path, file);
    }
  }
  const stored = findNewestStored(evidence.stores ?? []);
  if (stored !== undefined) {
    files.set(stored.path, {
      ...stored,
      kind: 'unread',
      bytes: 0,
      revision: undefined,
      clusterId: undefined,
    });
  }
  return {
    files: [...files.values()].toSorted(compareListed),
    problems: problems.map((problem) => `Backups may be missing here: ${safeText(dropPeriod(problem))}.`),
  };
}
