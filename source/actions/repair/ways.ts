/** Turns the choices that `repair` leaves to the operator into a list, and says what each choice loses. */

import type { Salvage } from '../../../node-core/offline/open/salvage.js';
import { formatList } from '../../base/text/format-list.js';
import { calendarDay, clockTime, formatCount, formatNumber, hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { selectMember } from '../../etcd/distributions/printed-steps.js';
import type { ListedSnapshot } from '../../etcd/snapshots/listed-file.js';
import { findValue } from '../../host/probe-result.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import {
  findRespondingMembers,
  findVoters,
  memberLabel,
  namesOf,
  newestRevision,
} from '../../triage/evidence/cluster/responding-members.js';
import { findDownMember, isDamaged, isListComplete } from '../../triage/evidence/host/down-member.js';
import {
  findLocal,
  findLocalOf,
  findMemberOnHost,
  hasSeveralLocal,
  listLocalViews,
} from '../../triage/evidence/host/own-member.js';
import { nameOwn } from '../../triage/evidence/host/shared-host.js';
import { findOwnChoiceFlag } from '../../triage/result/repair-advice.js';
import { describeData } from '../rescue/source-data.js';
import type { Refusal } from './remedy.js';
import type { Forecast } from './salvage-forecast.js';

/** A way decides nothing: `repair` makes its plan and its checks. */
export interface RepairWay {
  readonly title: string;
  /** The data that this way loses, as far as it was read. */
  readonly loss: string;
  /** The wall time of a backup. */
  readonly savedAtMs?: number;
  readonly flags: readonly string[];
  /** A further flag, whose value the operator types. */
  readonly field?: { readonly flag: string; readonly label: string; readonly help: string };
}

const backupsMax = 20;

function findOwnRevision(evidence: ClusterEvidence): number | undefined {
  const own = findRespondingMembers(evidence).find(({ member }) => member === findMemberOnHost(evidence));
  return own?.status.revision ?? findValue(findLocal(evidence)?.stored)?.revision;
}

/** Returns the id in the name of a backup, if it is not the id of this host's data. */
function findOtherCluster(file: ListedSnapshot, evidence: ClusterEvidence): bigint | undefined {
  const own = evidence.clusterId ?? findValue(findLocal(evidence)?.stored)?.clusterId;
  return 'clusterId' in file && own !== undefined && file.clusterId !== own ? file.clusterId : undefined;
}

/** True if the backup names none of the cluster's members. The members in a WAL may have no names. */
function hasOtherNames(file: ListedSnapshot, evidence: ClusterEvidence): boolean {
  const names = file.kind === 'snapshot' ? file.members : [];
  return (
    isListComplete(evidence) &&
    names.length > 0 &&
    !evidence.members.some(({ name }) => name === '' || names.includes(name))
  );
}

const isForeign = (file: ListedSnapshot, evidence: ClusterEvidence): boolean =>
  findOtherCluster(file, evidence) !== undefined || hasOtherNames(file, evidence);

/** Returns the backups to which a salvage may apply the WAL, newest first. The salvage tests whether they fit. */
export const listBases = (files: readonly ListedSnapshot[], evidence: ClusterEvidence): readonly string[] =>
  files
    .filter((file) => (file.kind === 'snapshot' || file.kind === 'compressed') && !isForeign(file, evidence))
    .slice(0, backupsMax)
    .map(({ path }) => path);

/** Returns sentences about the writes that only other members have. */
function describeOtherMembers(evidence: ClusterEvidence): readonly string[] {
  const others = findVoters(evidence).filter((each) => findLocalOf(evidence, each) === undefined);
  const revision = findOwnRevision(evidence);
  const newer = findRespondingMembers(evidence).filter(
    ({ status }) => revision !== undefined && status.revision > revision,
  );
  // Without a member list, the entries are endpoints, which may be this host's own.
  const lost = isListComplete(evidence)
    ? `${namesOf(others)} ${others.length === 1 ? 'is' : 'are'}`
    : 'all other members are';
  return [
    ...(others.length === 0 && isListComplete(evidence)
      ? []
      : [`Only if ${lost} lost permanently. Loses writes that this host lacks.`]),
    ...(hasSeveralLocal(evidence) ? ['The other members of this host give up their data, and join.'] : []),
    ...newer.map(
      ({ member, status }) => `${memberLabel(member)} has newer data: rev ${formatNumber(status.revision)}.`,
    ),
  ];
}

/** The way that continues with this host's data. */
interface OwnWay {
  readonly way: RepairWay;
  /** True if a restore of this backup of the cluster loses less, or may. */
  losesMoreThan(file: ListedSnapshot): boolean;
}

const findRevision = (file: ListedSnapshot): number | undefined =>
  'revision' in file ? file.revision : undefined;

const isAfter = (file: ListedSnapshot, revision: number | undefined): boolean =>
  (findRevision(file) ?? 0) > (revision ?? Infinity);

function describeIntactData(evidence: ClusterEvidence): OwnWay {
  const revision = findOwnRevision(evidence);
  const at = revision === undefined ? '' : `, at rev ${formatNumber(revision)}`;
  return {
    way: {
      title: `Continue ${hasSeveralLocal(evidence) ? '' : 'alone '}with ${nameOwn(evidence, 'this host')}’s data${at}`,
      loss: describeOtherMembers(evidence).join(' ') || 'The last writes may be missing.',
      flags: ['--new-cluster'],
    },
    losesMoreThan: (file) => isAfter(file, revision),
  };
}

function describeSalvage(
  evidence: ClusterEvidence,
  files: readonly ListedSnapshot[],
  forecast: Forecast,
): OwnWay {
  const bases = listBases(files, evidence);
  const ofOthers = describeOtherMembers(evidence);
  const createWay = (loss: string, base: string | undefined): RepairWay => ({
    title: `Salvage ${nameOwn(evidence, 'this host')}’s data${base === undefined ? '' : ` with ${safeText(base)}`}`,
    loss: [loss, ...ofOthers].join(' '),
    flags: ['--new-cluster', ...(base === undefined ? [] : [`--backups=${base}`])],
  });
  // A salvage has what its base has, so only a newer backup can lose less.
  const isNewerThan = (base: string | undefined) => (file: ListedSnapshot) =>
    file.savedAtMs > (files.find(({ path }) => path === base)?.savedAtMs ?? -Infinity);
  if (forecast === 'unreadable') {
    const loss = 'A trial could not read the damaged files. The plan says why.';
    return { way: createWay(loss, undefined), losesMoreThan: () => true };
  }
  if (forecast === undefined) {
    const [base] = bases;
    const sources = base === undefined ? 'the database and the WAL' : 'the database, the WAL and this backup';
    const loss = `Loses keys that ${sources} all lack. The plan counts them.`;
    return { way: createWay(loss, base), losesMoreThan: isNewerThan(base) };
  }
  const { salvage, revision, seenRevision } = forecast;
  const base = salvage?.sources.find(({ path }) => bases.includes(path))?.path;
  if (salvage?.isComplete === false) {
    const loss = `${explainPartial(salvage, base)}. ${describePartial(forecast.keys, salvage.counts)}.`;
    return { way: createWay(loss, base), losesMoreThan: isNewerThan(base) };
  }
  const isAlone = ofOthers.length === 0;
  const newest = Math.max(
    seenRevision,
    ...files.map((file) => (isForeign(file, evidence) ? 0 : (findRevision(file) ?? 0))),
  );
  const result = `${base === undefined ? 'The files still give' : 'The WAL reaches back to this backup. Both give'} ${describeData(forecast)}`;
  const loss =
    newest > revision
      ? `${result}, but the cluster once had rev ${formatNumber(newest)}.`
      : `${isAlone ? 'Loses nothing. ' : ''}${result}.`;
  // A backup that is ahead of the only member has writes that an earlier restore has given up.
  return { way: createWay(loss, base), losesMoreThan: (file) => !isAlone && isAfter(file, revision) };
}

function explainPartial({ isRenumbered }: Salvage, base: string | undefined): string {
  if (!isRenumbered) {
    return 'The last writes may be missing from the WAL';
  }
  return base === undefined ? 'The WAL reaches back to no backup' : 'The WAL lacks writes after this backup';
}

function describePartial(keys: number, { lost, stale }: Salvage['counts']): string {
  const outdated = stale === 0 ? '' : `, of which ${formatNumber(stale)} may be outdated`;
  const missing = lost === 0 ? 'Other keys may be lost' : `Loses ${formatCount(lost, 'key')} or more`;
  return `Gives ${formatCount(keys, 'key')}${outdated}. ${missing}`;
}

const identityField = {
  flag: '--identity',
  label: 'Identity file:',
  help: 'The backup is encrypted with age. Type the path of the file that has its private key.',
};

/** The revisions of a partial salvage are estimates. */
function findLastRevision(forecast: Forecast): number {
  if (typeof forecast !== 'object') {
    return 0;
  }
  return Math.max(forecast.seenRevision, forecast.salvage?.isComplete === false ? 0 : forecast.revision);
}

function describeBackup(file: ListedSnapshot, evidence: ClusterEvidence, forecast: Forecast): RepairWay {
  const { path, savedAtMs, kind } = file;
  const revision = findRevision(file);
  const otherId = findOtherCluster(file, evidence);
  const newest = Math.max(
    newestRevision(evidence),
    findOwnRevision(evidence) ?? 0,
    findLastRevision(forecast),
  );
  // The WAL and the other members may have later revisions.
  const lost =
    revision === undefined || newest <= revision ? '' : `: ${formatNumber(newest - revision)} or more`;
  const after = `${calendarDay(savedAtMs)} ${clockTime(savedAtMs).slice(0, 5)}${revision === undefined ? '' : `, rev ${formatNumber(revision)}`}`;
  const names = kind === 'snapshot' ? file.members : [];
  const sentences = [
    `Loses all writes after ${after}${isForeign(file, evidence) ? '' : lost}.`,
    ...(otherId === undefined ? [] : [`It has another cluster id, ${hexId(otherId)}.`]),
    ...(hasOtherNames(file, evidence)
      ? [`It has other members: ${safeText(formatList(names.slice(0, 3)))}.`]
      : []),
    ...(kind === 'encrypted' ? ['It is encrypted.'] : []),
  ];
  return {
    title: `Restore ${safeText(path)}`,
    loss: sentences.join(' '),
    savedAtMs,
    flags: [`--from=${path}`],
    ...(kind === 'encrypted' && { field: identityField }),
  };
}

function describeOtherFile(backupCount: number): RepairWay {
  const unlisted = backupCount - backupsMax;
  const note = backupCount === 0 ? ' No backup was found on this host.' : '';
  return {
    title: `Restore ${backupCount === 0 ? 'a' : 'another'} file or URL …`,
    loss: `Loses all writes after that backup.${unlisted > 0 ? ` Not listed: ${formatCount(unlisted, 'older backup')}.` : note}`,
    flags: [],
    field: {
      flag: '--from',
      label: 'Backup:',
      help: 'Type the path of a snapshot on this host, or s3://BUCKET/KEY.',
    },
  };
}

function describeJoin(evidence: ClusterEvidence, peerUrl?: string): RepairWay {
  const revision = findOwnRevision(evidence);
  const loss = `Loses writes that only ${nameOwn(evidence, 'this host')} has${revision === undefined ? '' : `; its data is at rev ${formatNumber(revision)}`}.`;
  const help = 'Type the peer URL of a member of the cluster that continues, such as https://10.0.0.1:2380.';
  return peerUrl === undefined || peerUrl === 'PEER_URL'
    ? {
        title: 'Join the cluster of another host …',
        loss,
        flags: [],
        field: { flag: '--join', label: 'Peer URL:', help },
      }
    : { title: `Join the cluster at ${safeText(peerUrl)}`, loss, flags: [`--join=${peerUrl}`] };
}

const offers = (options: Refusal['options'], flag: string): boolean =>
  options.some((option) => findOwnChoiceFlag(option) === flag);

/** Returns the view of the local member that an option names with `--data-dir`. */
function findNamedView(
  { commands }: Refusal['options'][number],
  evidence: ClusterEvidence,
): ClusterEvidence | undefined {
  const words = commands.flatMap((command) => command.words);
  return listLocalViews(evidence).find((each) => words.includes(findLocal(each)?.etcd?.dataDirectory ?? ''));
}

const listNewClusters = (options: Refusal['options']): Refusal['options'] =>
  options.filter((option) => findOwnChoiceFlag(option) === '--new-cluster');

/** Finds the local member whose data a new cluster would get. The other ways are compared with that data. */
export const findSourceView = (
  options: Refusal['options'],
  evidence: ClusterEvidence,
): ClusterEvidence | undefined =>
  listNewClusters(options).flatMap((option) => findNamedView(option, evidence) ?? [])[0];

export const offersSalvage = (options: Refusal['options'], evidence: ClusterEvidence): boolean =>
  offers(options, '--new-cluster') && isDamaged(findDownMember(evidence));

/**
 * The way that loses least comes first, and ways whose loss is unknown come last.
 * @param files the known backups, newest first
 */
export function listWays(
  options: Refusal['options'],
  evidence: ClusterEvidence,
  files: readonly ListedSnapshot[],
  forecast?: Forecast,
): readonly RepairWay[] {
  const own = offersSalvage(options, evidence)
    ? describeSalvage(evidence, files, forecast)
    : describeIntactData(evidence);
  const ownWays = listNewClusters(options).map((option) => {
    const view = findNamedView(option, evidence);
    const { way } =
      view === undefined || findLocal(view) === findLocal(evidence) ? own : describeIntactData(view);
    return view === undefined
      ? way
      : { ...way, flags: [...way.flags, ...selectMember(findLocal(view)?.etcd ?? {})] };
  });
  const joins = options
    .filter((option) => findOwnChoiceFlag(option) === '--join')
    .map(({ commands }) => describeJoin(evidence, commands[0]?.words.at(-1)));
  if (!offers(options, '--from')) {
    return [...ownWays, ...joins];
  }
  const backups = files
    .toSorted((one, other) => Number(isForeign(one, evidence)) - Number(isForeign(other, evidence)))
    .slice(0, backupsMax);
  const better = backups.filter((file) => !isForeign(file, evidence) && own.losesMoreThan(file));
  const describe = (file: ListedSnapshot) => describeBackup(file, evidence, forecast);
  return [
    ...better.map(describe),
    ...ownWays,
    ...backups.filter((file) => !better.includes(file)).map(describe),
    describeOtherFile(files.length),
    // Another host may have been restored already, which this host cannot always see.
    describeJoin(evidence),
    ...joins,
  ];
}
