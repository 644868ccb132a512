/** Reads the files of a member, and compares its database with its WAL. */

import { checkHash } from '../../formats/checksum/snapshot-hash.js';
import { type ClusterMember, decodeMemberJson } from '../../formats/membership/member-json.js';
import { fromBytes } from '../../formats/schema/byte-string.js';
import type { MemberState } from '../../server/state.js';
import type { SalvageSource } from '../open/salvage.js';
import { PageCensus } from './database/page-census.js';
import type { SmallBuckets } from './database/small-buckets.js';
import type { StoredState } from './database/stored-state.js';
import { findTransactions } from './database/transactions.js';
import type { SourceFile, SourceFiles } from './files.js';
import { MemberLog } from './log/member-log.js';
import { LogOutline } from './log/outline.js';
import { type RaftSnapshot, readRaftSnapshots } from './log/raft-snapshots.js';
import { createNames, type Names } from './names.js';
import type { Places } from './places.js';
import type { Progress } from './progress.js';
import { type Audit, type Evidence, Reconstruction } from './reconstruction/reconstruct.js';

/** A stored state that the WAL may continue. */
export interface Base {
  readonly kind: SalvageSource['kind'];
  readonly path: string;
  readonly state: StoredState;
  /** True for a snapshot that matches its SHA-256, and for the empty state of a new cluster. */
  readonly hasChecksum: boolean;
  /** Undefined for the empty state. */
  readonly pages: { readonly census: PageCensus; readonly rootPage: number } | undefined;
}

export interface ExaminationOptions {
  readonly places: Places;
  readonly databaseName: string;
  readonly files: SourceFiles;
  readonly progress: Progress;
  /** See `LogOptions`. */
  readonly checkedEntries: number | undefined;
  openStores(buckets: SmallBuckets): MemberState;
}

export interface Examination {
  /** The transactions of the member's database, the newest first. */
  readonly bases: readonly Base[];
  readonly census: PageCensus | undefined;
  /** The audit of the first base. */
  readonly audit: Audit | undefined;
  readonly evidence: Evidence;
  readonly snapshots: readonly RaftSnapshot[];
  /** True if older entries were left out. That suffices to find damage, but not to salvage. */
  readonly isPartial: boolean;
  readonly damage: readonly string[];
  /** The reasons why no key can be proven. */
  readonly doubts: readonly string[];
}

const phrasesMax = 5;
/** Without its first anchors, an audit can find other false anchors. */
const retriesMax = 2;
/** This many puts that are not in the WAL cannot be explained by one damaged page. */
const foreignRowsMin = 3;

export const listMembers = ({ buckets }: StoredState): ClusterMember[] =>
  (buckets.get('members')?.entries ?? []).map(({ value }) => decodeMemberJson(fromBytes(value)));

export const describeDamage = (path: string, phrases: readonly string[]): string =>
  `In ${path}, ${phrases.slice(0, phrasesMax).join(', ')}${phrases.length > phrasesMax ? `, and there are ${phrases.length - phrasesMax} more damages` : ''}.`;

export function readDatabase(file: SourceFile, kind: Base['kind'], names: Names, progress: Progress) {
  const census = new PageCensus(file, names, progress.begin());
  const { readable, hasNewest, damage } = findTransactions(census);
  const bases = readable.map(
    ({ rootPage, state }, at): Base => ({
      kind: at > 0 && kind === 'database' ? 'previous-transaction' : kind,
      path: file.path,
      state,
      hasChecksum: false,
      pages: { census, rootPage },
    }),
  );
  return { census, bases, hasNewest, damage: [...damage, ...(bases[0]?.state.damage ?? [])] };
}

export function examine(options: ExaminationOptions): Examination {
  const { places, databaseName, files, progress, openStores } = options;
  const names = createNames();
  const file = places.hasDatabase ? files.open(places.database, databaseName) : undefined;
  const database = file && readDatabase(file, 'database', names, progress);
  const damage = describeDatabase(databaseName, file, database?.damage ?? []);
  const doubts: string[] = [];
  const bases = database?.bases ?? [];
  const stored = bases[0]?.state;
  const firstIndex = findFirstChecked(options, stored, damage);
  const { log, snapshots } = readLog(options, stored, firstIndex);
  const outline = LogOutline.read(log, names, progress.begin());
  database?.census.rows.addChecksums(database.census.read, outline.putKeys);
  let evidence: Evidence = {
    log,
    outline,
    names,
    hasBeginning: log?.hasBeginning === true,
    anchorsFrom: 0,
    openStores,
    progress,
  };
  let audit: Audit | undefined;
  if (stored !== undefined) {
    ({ audit, evidence } = auditDatabase(stored, evidence));
  }
  if (log !== undefined && stored !== undefined && audit !== undefined && isForeign(log, stored, audit)) {
    damage.push(`The WAL in ${log.directory} and ${databaseName} are not from the same cluster.`);
    doubts.push(
      'The WAL was not used, so the writes after the last transaction of the database are unknown.',
    );
    const empty = LogOutline.read(undefined, names, () => undefined);
    evidence = { ...evidence, log: undefined, outline: empty, hasBeginning: false };
    audit = new Reconstruction(stored, evidence).audit();
  }
  if (audit?.isContradicted === true) {
    const witness = evidence.log === undefined ? 'its own leases' : 'the WAL';
    damage.push(`${databaseName} contradicts ${witness}: some of its pages are outdated or changed.`);
  }
  if (places.member === undefined && file !== undefined) {
    if (checkHash(file) === 'wrong') {
      damage.push(`${databaseName} does not match the SHA-256 at its end.`);
      doubts.push('The checksum does not say where the damage is, so any value may have changed.');
    } else if (database?.hasNewest !== true) {
      doubts.push('The last transaction of the database may be lost.');
    }
  }
  return {
    bases,
    census: database?.census,
    audit,
    evidence,
    snapshots,
    isPartial: firstIndex > 0,
    damage: [...damage, ...(log?.damage ?? [])],
    doubts,
  };
}

/** Audits the member's database, and corrects the assumptions that writes from before the WAL disprove. */
function auditDatabase(stored: StoredState, assumed: Evidence) {
  const run = (evidence: Evidence) => ({ evidence, audit: new Reconstruction(stored, evidence).audit() });
  const first = run(assumed);
  const strict = first.audit.predatesLog ? run({ ...assumed, hasBeginning: false }) : first;
  // After a restore, a refused write can match a restored record. All later records then seem to lack their entries.
  let lenient = strict;
  for (
    let retry = 0;
    retry < retriesMax && lenient.audit.isContradicted && lenient.audit.repeatsEnd > 0;
    retry += 1
  ) {
    lenient = run({ ...strict.evidence, anchorsFrom: lenient.audit.repeatsEnd });
  }
  return lenient.audit.isContradicted ? strict : lenient;
}

/** Returns the index of the first entry to read. A damaged database needs all of them. */
function findFirstChecked(
  { checkedEntries }: ExaminationOptions,
  stored: StoredState | undefined,
  damage: readonly string[],
): number {
  const needsAll = checkedEntries === undefined || stored === undefined || damage.length > 0;
  return needsAll ? 0 : Math.max(0, stored.index - checkedEntries);
}

function describeDatabase(path: string, file: SourceFile | undefined, phrases: readonly string[]): string[] {
  if (file === undefined || file.sizeBytes === 0) {
    return [`${path} is ${file === undefined ? 'missing' : 'empty'}.`];
  }
  return phrases.length === 0 ? [] : [describeDamage(path, phrases)];
}

function readLog(
  { places: { member }, files, progress }: ExaminationOptions,
  stored: StoredState | undefined,
  firstIndex: number,
) {
  if (member === undefined) {
    return { log: undefined, snapshots: [] };
  }
  const snapshots = readRaftSnapshots(files, member.snapshots.directory, member.snapshots.names);
  const log = new MemberLog({
    ...member.log,
    files,
    snapshots,
    stored: { index: stored?.index ?? 0, members: stored === undefined ? [] : listMembers(stored) },
    firstIndex,
    onProgress: progress.begin(),
  });
  return { log, snapshots };
}

/**
 * A restored cluster can have the ids of the old cluster, and etcd 3.4 stores no term. So the keys must
 * disagree, too.
 */
function isForeign(log: MemberLog, state: StoredState, audit: Audit): boolean {
  const isStranger = !knowsMember(state, log) && listMembers(state).length > 0;
  const isUnlike = isStranger || !hasTermOf(log, state) || audit.wrongRows.length >= foreignRowsMin;
  return log.entries.length > 0 && audit.anchors === 0 && audit.isContradicted && isUnlike;
}

export const knowsMember = (state: StoredState, { identity }: MemberLog): boolean =>
  listMembers(state).some(({ id }) => id === identity?.memberId);

export const hasTermOf = (log: MemberLog, { index, term }: StoredState): boolean =>
  term === 0 || (log.entries.termOf(index) ?? term) === term;
