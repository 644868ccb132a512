import { dirname, resolve } from 'node:path';
import { formatAge, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { type RestoreTarget, requireFreeTarget } from '../../etcd/snapshots/restore-snapshot.js';
import { chooseBump, warnOfEarlierRevision } from '../../etcd/snapshots/revision-bump.js';
import { machineHostFiles, openHost } from '../../host/host-files.js';
import type { OlderData } from '../../triage/etcd/evidence.js';
import { requireYes } from '../shared/ask-line.js';
import type { Invocation } from '../shared/command.js';
import { writeHint } from '../shared/output/hint.js';
import { linesText } from '../shared/output/write.js';

/**
 * Says so when this host has data with later revisions than the snapshot, because the new cluster will lack
 * them. On a terminal, it asks whether to continue. Scripts continue. Also warns if the revision may go back.
 * @param revision the snapshot's revision
 * @returns true if it has asked
 * @throws Error when the response is no
 */
export async function confirmOverLaterData(
  revision: number,
  target: RestoreTarget,
  { io, flags }: Invocation,
): Promise<boolean> {
  const path = resolve(target.dataDirectory);
  // A restore refuses a directory that is not empty, so there is nothing to ask.
  const isFree = await requireFreeTarget(target).then(
    () => true,
    () => false,
  );
  if (!isFree) {
    return false;
  }
  const later = await findLaterData(path, revision, io.env);
  const warnings = describeRevision(revision, later[0]?.revision ?? 0, target.bumpRevision);
  if (later.length === 0) {
    await writeHint(io, linesText(warnings));
    return false;
  }
  const lines = [
    `This makes a new cluster with the data up to revision ${formatNumber(revision)}, in ${safeText(path)}.`,
    'This host has later data, which the new cluster will lack:',
    ...later.map(
      ({ path: found, revision: latest, writtenAtMs }) =>
        `  ${safeText(found)}: up to revision ${formatNumber(latest)}, written ${formatAge(io.now() - writtenAtMs)} ago`,
    ),
    'It stays as it is.',
    ...warnings,
  ];
  await writeHint(io, linesText(lines));
  if (flags.has('yes') || io.stdin.isTTY !== true) {
    return false;
  }
  await requireYes(
    { question: 'Continue?', declined: 'not confirmed; nothing was restored', hasNoDefault: true },
    io,
  );
  return true;
}

function describeRevision(source: number, seen: number, bump: number): readonly string[] {
  const revisions = { source, seen, mayLackWrites: true };
  const warning = warnOfEarlierRevision(revisions, bump);
  const advice = `To make watchers reload by themselves, restore with --bump-revision ${chooseBump(revisions)} --mark-compacted`;
  return warning === undefined ? [] : [`warning: ${warning}. ${advice}`];
}

/** Looks next to the new directory, and where tools put the data of an earlier cluster. */
async function findLaterData(
  path: string,
  revision: number,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<readonly OlderData[]> {
  const { findOlderData } = await import('../../triage/host-probes/data-directories/older-data.js');
  const found = [
    ...(await findOlderData(machineHostFiles('/'), revision, { places: [`${dirname(path)}/*`] })),
    ...(await findOlderData(openHost(environment), revision)),
  ];
  return [...new Map(found.map((data) => [data.path, data])).values()].toSorted(
    (one, other) => other.revision - one.revision,
  );
}
