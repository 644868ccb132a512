import { join } from 'node:path';
import { locateWal } from '../../../node-core/shared/wal-location.js';
import { formatPastRevision } from '../../base/text/format-past-revision.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { type Fetching, withBackup } from '../../etcd/backup-store/backup-fetcher.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import type { Moment } from '../../keyspace/history/moment.js';
import { makeTemporaryData, removeTemporaryData } from '../../local/temporary-data.js';
import { chooseBases } from './choose-backups.js';
import { RescueError } from './errors.js';
import type { FoundBackups } from './find-backups.js';
import type { LocalMember } from './local-member.js';
import type { OwnDataReader } from './own-data.js';
import { describeOrigin, describeProof, type SavedMoment, saveMoment } from './save-moment.js';
import { type DataFacts, describeData } from './source-data.js';

/** The member's data, in the form that the search for a moment needs. */
export interface MomentData {
  /** The server of the data directory. Undefined if that cannot be read. */
  readonly client: EtcdClient | undefined;
  readonly walDirectory: string;
  readonly backups: FoundBackups;
  readonly salvage: DataFacts['salvage'];
}

export interface MomentChoice {
  /** Rejects with a sentence if the revision of the operator's moment is not known. */
  find(data: MomentData): Promise<Moment>;
}

export interface RebuiltMoment {
  readonly moment: Moment;
  readonly saved: SavedMoment;
  /** A snapshot in a private temporary directory. */
  readonly path: string;
  /** Removes the snapshot. */
  close(): Promise<void>;
}

interface MomentSources {
  readonly member: LocalMember;
  readonly own: DataFacts | undefined;
  readonly reader: OwnDataReader;
  readonly backups: FoundBackups;
}

/** @throws RescueError, ArchiveError, and the reason of the signal */
export function rebuildMoment(
  choice: MomentChoice,
  sources: MomentSources,
  task: Task & Fetching,
): Promise<RebuiltMoment> {
  const { named } = sources.backups;
  const rebuild = () => findAndRebuild(choice, sources, task);
  // The search for the moment and its replay get the same copy.
  return named === undefined ? rebuild() : withBackup(named, task, rebuild);
}

async function findAndRebuild(
  choice: MomentChoice,
  { member: { directories }, own, reader, backups }: MomentSources,
  task: Task & Fetching,
): Promise<RebuiltMoment> {
  const walDirectory = locateWal(directories.data, directories.wal);
  const { client } = reader;
  const moment = await choice.find({ client, walDirectory, backups, salvage: own?.salvage });
  const isSound = own !== undefined && own.salvage === undefined;
  if (isSound && moment.revision > own.revision) {
    throw new RescueError(
      `revision ${formatNumber(moment.revision)} is not in this member's data, which ends at ${formatNumber(own.revision)}`,
    );
  }
  const directory = await makeTemporaryData();
  const close = () => removeTemporaryData(directory);
  try {
    const path = join(directory, 'moment.db');
    const request = {
      revision: moment.revision,
      log: walDirectory,
      backups: chooseBases(backups, moment.revision, moment.time?.atMs),
      fetcher: task.fetcher,
      // A salvage may rest on the same backup, so it proves nothing.
      client: isSound ? client : undefined,
      salvage: own?.salvage,
    };
    return { moment, saved: await saveMoment(request, path, task), path, close };
  } catch (error) {
    await close();
    throw error;
  }
}

export const nameMoment = ({ moment }: RebuiltMoment): string =>
  `the data of revision ${formatNumber(moment.revision)}`;

export function describeMoment({ moment, saved }: RebuiltMoment, nowMs: number): readonly string[] {
  const data = describeData({ keys: saved.keys, revision: moment.revision });
  return [
    ...(moment.time === undefined ? [] : [`The moment is ${formatPastRevision(moment, nowMs)}.`]),
    `The cluster had ${data}. They are rebuilt from ${describeOrigin(saved)}.`,
    describeProof(saved),
  ];
}

/** Says which writes the new cluster lacks on purpose. */
export function describeDiscarded(
  { moment: { revision } }: RebuiltMoment,
  own: DataFacts | undefined,
): string {
  const later = (own?.revision ?? revision) - revision;
  const known =
    own === undefined || later <= 0
      ? ''
      : `: ${formatCount(later, 'revision')} on this member, up to ${formatNumber(own.revision)}`;
  return `Throws away every write after revision ${formatNumber(revision)}${known}. Clients were told that these writes succeeded.`;
}
