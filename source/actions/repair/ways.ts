/** Turns the choices that `repair` leaves to the operator into a list, and says what each choice loses. */

import { formatList } from '../../base/text/format-list.js';
import { calendarDay, clockTime, formatCount, formatNumber, hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { ListedSnapshot } from '../../etcd/snapshots/listed-file.js';
import { findDownMember, isDamaged, isListComplete } from '../../triage/etcd/down-member.js';
import type { ClusterEvidence } from '../../triage/etcd/evidence.js';
import { findMemberOnHost } from '../../triage/etcd/host.js';
import { findValue } from '../../triage/etcd/probe-result.js';
import {
  findRespondingMembers,
  findVoters,
  memberLabel,
  namesOf,
  newestRevision,
} from '../../triage/etcd/responding-members.js';
import { findOwnChoiceFlag } from '../../triage/repair-advice.js';
import type { Refusal } from './remedy.js';

/** All text but `flags` is safe for a terminal. A way decides nothing: `repair` makes its plan and its checks. */
export interface RepairWay {
  readonly title: string;
  /** What it loses, as far as that was read. */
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
  return own?.status.revision ?? findValue(evidence.host?.stored)?.revision;
}

/** Returns the id in the name of a backup, if it is not the id of this host's data. */
function findOtherCluster(file: ListedSnapshot, evidence: ClusterEvidence): bigint | undefined {
  const own = evidence.clusterId ?? findValue(evidence.host?.stored)?.clusterId;
  return 'clusterId' in file && own !== undefined && file.clusterId !== own ? file.clusterId : undefined;
}

function describeOwnData(evidence: ClusterEvidence, files: readonly ListedSnapshot[]): RepairWay {
  const others = findVoters(evidence).filter((each) => each !== findMemberOnHost(evidence));
  const revision = findOwnRevision(evidence);
  const newer = findRespondingMembers(evidence).filter(
    ({ status }) => revision !== undefined && status.revision > revision,
  );
  // Without a member list, the entries are endpoints, which may be this host's own.
  const lost = isListComplete(evidence)
    ? `${namesOf(others)} ${others.length === 1 ? 'is' : 'are'}`
    : 'all other members are';
  const ofOthers = [
    ...(others.length === 0 && isListComplete(evidence)
      ? []
      : [`Only if ${lost} lost permanently. Loses writes that this host lacks.`]),
    ...newer.map(
      ({ member, status }) => `${memberLabel(member)} has newer data: rev ${formatNumber(status.revision)}.`,
    ),
  ];
  if (!isDamaged(findDownMember(evidence))) {
    const at = revision === undefined ? '' : `, at rev ${formatNumber(revision)}`;
    return {
      title: `Continue alone with this host’s data${at}`,
      loss: ofOthers.join(' ') || 'The last writes may be missing.',
      flags: ['--new-cluster'],
    };
  }
  // The salvage tests whether the WAL reaches back to this backup.
  const base = files.find(
    (file) => file.kind === 'snapshot' && findOtherCluster(file, evidence) === undefined,
  );
  const sources = `the database${base === undefined ? ' and the WAL' : ', the WAL and the newest backup'}`;
  return {
    title: 'Salvage this host’s data',
    loss: [`Loses keys that ${sources} all lack. The plan counts them.`, ...ofOthers].join(' '),
    flags: ['--new-cluster', ...(base === undefined ? [] : [`--backups=${base.path}`])],
  };
}

const identityField = {
  flag: '--identity',
  label: 'Identity file:',
  help: 'The backup is encrypted with age. Type the path of the file that has its private key.',
};

function describeBackup(file: ListedSnapshot, evidence: ClusterEvidence): RepairWay {
  const { path, savedAtMs, kind } = file;
  const revision = 'revision' in file ? file.revision : undefined;
  const otherId = findOtherCluster(file, evidence);
  const newest = Math.max(newestRevision(evidence), findOwnRevision(evidence) ?? 0);
  // The WAL and the other members may have later revisions.
  const lost =
    revision === undefined || newest <= revision ? '' : `: ${formatNumber(newest - revision)} or more`;
  const after = `${calendarDay(savedAtMs)} ${clockTime(savedAtMs).slice(0, 5)}${revision === undefined ? '' : `, rev ${formatNumber(revision)}`}`;
  const names = kind === 'snapshot' ? file.members : [];
  const hasOtherNames =
    isListComplete(evidence) &&
    names.length > 0 &&
    !evidence.members.some(({ name }) => names.includes(name));
  const sentences = [
    `Loses all writes after ${after}${otherId === undefined && !hasOtherNames ? lost : ''}.`,
    ...(otherId === undefined ? [] : [`It has another cluster id, ${hexId(otherId)}.`]),
    ...(hasOtherNames ? [`It has other members: ${safeText(formatList(names.slice(0, 3)))}.`] : []),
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
  const loss = `Loses writes that only this host has${revision === undefined ? '' : `; its data is at rev ${formatNumber(revision)}`}.`;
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

/** @param files the known backups, newest first */
export function listWays(
  options: Refusal['options'],
  evidence: ClusterEvidence,
  files: readonly ListedSnapshot[],
): readonly RepairWay[] {
  return options.flatMap((option) => {
    switch (findOwnChoiceFlag(option)) {
      case '--new-cluster':
        return describeOwnData(evidence, files);
      case '--from':
        // Another host may have been restored already, which this host cannot always see.
        return [
          ...files.slice(0, backupsMax).map((file) => describeBackup(file, evidence)),
          describeOtherFile(files.length),
          describeJoin(evidence),
        ];
      case '--join':
        return describeJoin(evidence, option.commands[0]?.words.at(-1));
      default:
        return [];
    }
  });
}
