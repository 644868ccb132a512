/** Compares a snapshot with the data directories of this host, which the restored data may replace. */

import { dirname, resolve } from 'node:path';
import { openDatabase } from '../../../node-core/formats/bbolt/reader.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import {
  findAuthentication,
  findV2Keys,
  listOldData,
  mayBelongTo,
  type OldData,
  type Trace,
} from '../../actions/rescue/old-data.js';
import { recallCluster } from '../../actions/rescue/remember-cluster.js';
import { formatAge, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { type DataDirectory, listPlacesAround } from '../../etcd/snapshots/older-data.js';
import { type RestoreTarget, requireFreeTarget } from '../../etcd/snapshots/restore-snapshot.js';
import {
  listBumpFlags,
  suggestCommonBump,
  usualBump,
  warnOfEarlierRevision,
} from '../../etcd/snapshots/revision-bump.js';
import { readSnapshotFacts } from '../../etcd/snapshots/snapshot-facts.js';
import type { SnapshotFile } from '../../etcd/snapshots/snapshot-file.js';
import { machineHostFiles } from '../../host/host-files.js';
import { readAuthEnabled } from '../../host/member-data/membership.js';
import { renderForCaller } from '../../messages/caller.js';
import { onExamined, onThisHost } from '../../messages/typed-command.js';
import { requireYes } from '../shared/ask-line.js';
import type { Invocation } from '../shared/command.js';
import { writeHint } from '../shared/output/hint.js';
import { linesText } from '../shared/output/write.js';
import { dropAuthFlag, dropV2Flag } from '../shared/salvage-flags.js';
import type { RestoreHost } from './host-settings.js';

export interface Restore {
  readonly file: SnapshotFile;
  readonly target: RestoreTarget;
  readonly host: RestoreHost;
  /** The arguments that run the same command again. */
  readonly again: readonly string[];
}

/** A reason against the restore, and the flags with which it continues. */
interface Objection {
  readonly text: string;
  readonly flags: readonly string[];
}

/** An unknown loss only warns, because the old data stays and most clusters have neither authentication nor v2 keys. */
type Loss = Objection & { readonly kind: Trace['kind'] };

const shownMax = 3;

/**
 * Names the data with later revisions than the snapshot, because the new cluster will lack them. On a terminal, it asks
 * whether to continue.
 * @returns true if it has asked
 * @throws ExpectedError if the restore has an effect that no flag accepts, or when the response is no
 */
export async function confirmOverLaterData(restore: Restore, { io, flags }: Invocation): Promise<boolean> {
  const { file, target, again } = restore;
  // A restore refuses a directory that is not empty, so there is nothing to ask.
  const isFree = await requireFreeTarget(target).then(
    () => true,
    () => false,
  );
  if (!isFree) {
    return false;
  }
  const { revision, peerUrls } = await readSnapshotFacts(file);
  const found = await findData(restore);
  const later = found
    .flatMap(({ facts }) => facts ?? [])
    .filter((facts) => facts.revision > revision)
    .toSorted((one, other) => other.revision - one.revision)
    .slice(0, shownMax);
  const ownUrls = [...peerUrls, ...target.member.peerUrls.values()].flat();
  const own = found.filter((data) => mayBelongTo(data, ownUrls));
  // The later data may be removed by now.
  const recalled = await recallCluster(ownUrls, { environment: io.env });
  const seen = Math.max(later[0]?.revision ?? 0, recalled?.revision ?? 0);
  const losses = [
    flags.has(dropAuthFlag.name) ? undefined : await findAuthLoss(own, file, revision),
    flags.has(dropV2Flag.name) ? undefined : await findV2Loss(own, io.signal),
  ].filter((each) => each !== undefined);
  const revisions = { revision, seen, later: later[0] };
  const bump = flags.has('bump-revision') ? target.bumpRevision : undefined;
  const hasPeers = target.member.peerUrls.size > 1;
  if (hasPeers) {
    requireEnoughBump(revisions, bump ?? usualBump);
  }
  const objections = [
    bump === undefined ? objectToMissingBump(revisions, hasPeers) : undefined,
    ...losses.filter(({ kind }) => kind === 'found'),
  ].filter((each) => each !== undefined);
  const unknowns = losses.filter(({ kind }) => kind === 'unknown').map(({ text }) => `warning: ${text}`);
  if (objections.length > 0) {
    const command = onExamined(...again, ...objections.flatMap((each) => each.flags));
    const reasons = objections.map(({ text }) => text).join('; ');
    throw new ExpectedError(`nothing was restored: ${reasons}. To continue: ${renderForCaller(command)}`);
  }
  const warnings = [...describeRevision(revision, seen, target.bumpRevision), ...unknowns];
  if (later.length === 0) {
    await writeHint(io, linesText(warnings));
    return false;
  }
  const lines = [
    `This makes a new cluster with the data up to revision ${formatNumber(revision)}, in ${safeText(resolve(target.dataDirectory))}.`,
    'This host has later data, which the new cluster will lack:',
    ...later.map(
      ({ path, revision: latest, writtenAtMs }) =>
        `  ${safeText(path)}: up to revision ${formatNumber(latest)}, written ${formatAge(io.now() - writtenAtMs)} ago`,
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

interface Revisions {
  /** The snapshot's revision. */
  readonly revision: number;
  /** The highest revision that this host knows of the old cluster. */
  readonly seen: number;
  readonly later: DataDirectory | undefined;
}

const describeLaterData = ({ later }: Revisions): string =>
  later === undefined ? 'this host has seen later data' : `${safeText(later.path)} has later data`;

/**
 * Members with different revisions decide a comparison differently, and each host finds other data. So with several
 * members, neither the objection nor its flags depend on this host.
 */
function objectToMissingBump(revisions: Revisions, hasPeers: boolean): Objection | undefined {
  const { revision, seen } = revisions;
  if (hasPeers) {
    return {
      text: 'every member needs the same --bump-revision, or their data differs (0 keeps the revision, but watchers then miss writes until you restart them)',
      flags: listBumpFlags(usualBump),
    };
  }
  if (seen <= revision) {
    return undefined;
  }
  return {
    text: `${describeLaterData(revisions)}, so the revision would go back from ${formatNumber(seen)} to ${formatNumber(revision)}, and watchers would miss writes without an error (give --bump-revision 0 if you restart all clients)`,
    flags: listBumpFlags(suggestCommonBump(revision, seen)),
  };
}

/** Prints no whole command, because a larger bump on this host alone would split the members. */
function requireEnoughBump(revisions: Revisions, bump: number): void {
  const { revision, seen } = revisions;
  if (bump === 0 || seen <= revision + bump) {
    return;
  }
  const flags = listBumpFlags(suggestCommonBump(revision, seen)).join(' ');
  throw new ExpectedError(
    `nothing was restored: ${describeLaterData(revisions)}, up to revision ${formatNumber(seen)}, and a bump of ${formatNumber(bump)} reaches only ${formatNumber(revision + bump)}. ` +
      `Restore every member again with ${flags}, also the members that are already restored: move their new directories away first. ` +
      `If the restored members already take writes, have this member join them instead: ${renderForCaller(onThisHost('rejoin'))}`,
  );
}

/** Enabling authentication makes no revision, so data at the snapshot's revision may be later, too. */
async function findAuthLoss(
  own: readonly OldData[],
  file: SnapshotFile,
  revision: number,
): Promise<Loss | undefined> {
  if (await openDatabase(file.database).then(readAuthEnabled)) {
    return undefined;
  }
  const trace = await findAuthentication(
    own.filter(({ facts }) => facts === undefined || facts.revision >= revision),
  );
  if (trace.kind === 'absent') {
    return undefined;
  }
  return {
    kind: trace.kind,
    text: `${trace.text} and off in the snapshot, so every client would get full access`,
    flags: [`--${dropAuthFlag.name}`],
  };
}

async function findV2Loss(own: readonly OldData[], signal: AbortSignal): Promise<Loss | undefined> {
  const trace = await findV2Keys(own, signal);
  if (trace.kind === 'absent') {
    return undefined;
  }
  return {
    kind: trace.kind,
    text: `${trace.text}, which no snapshot has (to keep them, copy them while etcd runs on that data)`,
    flags: [`--${dropV2Flag.name}`],
  };
}

function describeRevision(source: number, seen: number, bump: number): readonly string[] {
  const warning = warnOfEarlierRevision({ source, seen, mayLackWrites: true }, bump);
  const advice = `To make watchers reload by themselves, restore every member with ${listBumpFlags(suggestCommonBump(source, seen)).join(' ')}`;
  return warning === undefined ? [] : [`warning: ${warning}. ${advice}`];
}

/**
 * Looks next to the new directory, next to the directory of this host's member, and where tools put the data of an
 * earlier cluster.
 */
async function findData({ target, host: { host, hostEtcd } }: Restore): Promise<readonly OldData[]> {
  const directory = resolve(target.dataDirectory);
  const home = hostEtcd?.dataDirectory;
  const nextToTarget = await listOldData(machineHostFiles('/'), [`${dirname(directory)}/*`], directory);
  const ofHost = await listOldData(host, await listPlacesAround(host, home ?? '/var/lib/etcd'), home);
  const found = new Map<string, OldData>();
  for (const data of [...nextToTarget, ...ofHost]) {
    const walDirectory = data.path === home ? hostEtcd?.walDirectory : undefined;
    found.set(data.facts?.fileId ?? data.path, { ...data, walDirectory });
  }
  return [...found.values()];
}
