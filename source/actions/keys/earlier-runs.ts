/** Finds the runs of a change in this host's audit log. The cluster does not show which client changed a key. */

import { hexId } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { KeysStep } from '../plans/plan.js';
import {
  hasRevision,
  joinRevisions,
  parseRevisions,
  type RevisionRange,
  rangesMax,
  uniteRanges,
} from '../plans/revision-ranges.js';
import { parseProof, type UndoProof } from '../plans/undo-proof.js';

/** The audit details that all runs of one change share. */
export type ChangeIdentity<Change = KeysStep['change']> = { readonly change: Change } & Partial<
  Record<'selection' | 'target' | 'file', string>
>;

export type LoggedIdentity = ChangeIdentity<KeysStep['change'] | 'put'>;

export interface LoggedRun {
  /** The revision of its plan. */
  readonly revision: number;
  /** The revision of its last transaction. Undefined if it was killed, or lost a response. */
  readonly lastRevision: number | undefined;
  /** The changes that had an effect. Known together with `lastRevision`. */
  readonly applied: number | undefined;
  /** False if it ran to its end, or was undone. */
  readonly isOpen: boolean;
  /** Has all revisions that the audit log knows, which can be more than a command holds. */
  readonly proof: UndoProof;
  /** The proof that its undo command has. Undefined for a run of an earlier release. */
  readonly printedProof: string | undefined;
  /** For an undo, the revision of the plan that it takes back. */
  readonly undoneRevision: number | undefined;
  /** For the write of a key's earlier state, a revision of that state. */
  readonly restoredRevision: number | undefined;
}

export const hasWritten = ({ proof }: LoggedRun, revision: number): boolean =>
  hasRevision(proof.writes, revision);

type Entry = Readonly<Record<string, unknown>>;

const identityFields = ['change', 'selection', 'target', 'file'] as const;

/** A run that left keys out of its plan is logged as failed, although it made every planned change. */
const isFinished = ({ action, outcome, count, planned, left_out: leftOut }: Entry): boolean =>
  action !== 'batch' && (outcome === 'done' || (leftOut !== undefined && count === planned));

/** Returns the runs in their order. */
export function findLoggedRuns(
  log: string,
  clusterId: bigint,
  identity: LoggedIdentity,
): readonly LoggedRun[] {
  const runs = new Map<number, LoggedRun>();
  const lines = new Map<number, readonly Entry[]>();
  for (const entry of listRunEntries(log, clusterId)) {
    const revision = readNumber(entry, 'planned_revision') ?? 0;
    const undoneRevision = readNumber(entry, 'undone_revision');
    const undone = undoneRevision === undefined ? undefined : runs.get(undoneRevision);
    if (undone !== undefined && isFinished(entry)) {
      runs.set(undone.revision, { ...undone, isOpen: false });
    } else if (identityFields.every((name) => entry[name] === identity[name])) {
      lines.set(revision, [...(lines.get(revision) ?? []), entry]);
      runs.set(revision, joinRuns(revision, lines.get(revision) ?? []));
    }
  }
  return [...runs.values()];
}

/** Returns the runs of all changes of keys. */
export function listLoggedRuns(log: string, clusterId: bigint): readonly LoggedRun[] {
  const fields = [...identityFields, 'planned_revision', 'undone_revision'];
  const runs = Map.groupBy(listRunEntries(log, clusterId), (entry) =>
    JSON.stringify(fields.map((name) => entry[name])),
  );
  return Array.from(runs.values(), (lines) => joinRuns(readNumber(lines[0], 'planned_revision') ?? 0, lines));
}

function listRunEntries(log: string, clusterId: bigint): readonly Entry[] {
  const entries = log
    .split('\n')
    .filter(
      (line) =>
        line.includes(`"cluster":"${hexId(clusterId)}"`) &&
        /"(?:planned_revision|save-snapshot)"/u.test(line),
    )
    .map(parseEntry);
  return entries.filter((entry, index) => {
    const next = entries[index + 1];
    const hasEndedBeforeChange =
      next?.['action'] === 'save-snapshot' &&
      next['outcome'] !== 'done' &&
      next['pid'] === entry['pid'] &&
      entry['action'] === 'confirm';
    return 'planned_revision' in entry && !hasEndedBeforeChange;
  });
}

const readNumber = (entry: Entry | undefined, name: string): number | undefined =>
  typeof entry?.[name] === 'number' ? entry[name] : undefined;

/** The most changes that a transaction had before 0.5.0. */
const batchKeysMax = 100;

/** Returns all revisions of a run, if the audit line of its end proves them. */
function readWrites(end: Entry): readonly RevisionRange[] | 'unknown' {
  const applied = readNumber(end, 'applied');
  // The run has lost a response.
  if (applied === undefined) {
    return 'unknown';
  }
  if (applied === 0) {
    return [];
  }
  // The write of a single key has `revision`, and a change of many keys has `revisions`.
  const revision = readNumber(end, 'revision');
  if (revision !== undefined) {
    return [[revision, revision]];
  }
  return parseRevisions(end['revisions']) ?? inferWrites(end, applied);
}

/** Before 0.5.0 a line had only the last revision. That is enough if the run has needed each revision since its plan. */
function inferWrites(end: Entry, applied: number): readonly RevisionRange[] | 'unknown' {
  const [planned = 0, last = 0] = [readNumber(end, 'planned_revision'), readNumber(end, 'last_revision')];
  // A later release leaves out revisions that are too many, and has larger transactions. Only its undo has no proof.
  const mayBeLater = 'proof' in end || ('undone_revision' in end && last - planned > 2 * rangesMax);
  if (!mayBeLater && last - planned === Math.ceil(applied / batchKeysMax)) {
    return [[planned + 1, last]];
  }
  return applied === 1 && end['planned'] === 1 ? [[last, last]] : 'unknown';
}

/** Two operators may plan the same change at one revision. Their runs then share an undo. */
function joinRuns(revision: number, lines: readonly Entry[]): LoggedRun {
  const {
    confirm = [],
    batch = [],
    ends = [],
  } = Object.groupBy(lines, ({ action }) => (action === 'confirm' || action === 'batch' ? action : 'ends'));
  const list = (name: string) =>
    ends.map((entry) => entry[name]).filter((value) => typeof value === 'number');
  // A run that was killed has no end, and a run that has lost a response has no count.
  const haveAllEnded = ends.length > 0 && ends.length >= confirm.length;
  const isKnown = haveAllEnded && list('applied').length === ends.length;
  const writes = ends.map(readWrites);
  const isComplete = isKnown && !writes.includes('unknown');
  const printedProof = lines.map((entry) => entry['proof']).findLast((text) => typeof text === 'string');
  const printed = parseProof(printedProof ?? '');
  const batches = joinRevisions(batch.flatMap((entry) => readNumber(entry, 'revision') ?? []));
  const known = [...writes.filter((each) => each !== 'unknown').flat(), ...(isComplete ? [] : batches)];
  return {
    revision,
    lastRevision: isKnown ? Math.max(revision, ...list('last_revision')) : undefined,
    applied: isKnown ? list('applied').reduce((sum, count) => sum + count, 0) : undefined,
    isOpen: !ends.some(isFinished),
    proof: {
      ...printed,
      writes: uniteRanges([...known, ...(printed?.writes ?? [])]),
      isComplete,
    },
    printedProof,
    undoneRevision: readNumber(lines[0], 'undone_revision'),
    restoredRevision: readNumber(lines[0], 'restored_revision'),
  };
}

/** Returns the id of a cluster on which this change was planned at the revision. */
export function findClusterOfRun(
  log: string,
  revision: number,
  identity: LoggedIdentity,
): string | undefined {
  const run = log
    .split('\n')
    .filter((line) => line.includes(`"planned_revision":${revision}`))
    .map(parseEntry)
    .find(
      (entry) =>
        entry['planned_revision'] === revision &&
        identityFields.every((name) => entry[name] === identity[name]),
    );
  return run && safeText(String(run['cluster']));
}

/** Returns the runs that a plan at this revision resumes, the newest first. */
export function listResumedRuns(runs: readonly LoggedRun[], revision: number): readonly LoggedRun[] {
  return runs
    .slice(runs.findLastIndex(({ isOpen }) => !isOpen) + 1)
    .filter((run) => run.revision < revision && run.applied !== 0)
    .toReversed();
}

/** Up to 0.5.0, each `restore-keys` was a step of its own, and its line had no revision. */
const isBatch = ({ action, revision }: Entry): boolean =>
  action === 'batch' || (action === 'restore-keys' && revision !== undefined);

/** Returns the lines of the steps that changed a cluster, or may have, oldest first. */
export function listLoggedChanges(log: string, clusterId: bigint): readonly Entry[] {
  const entries = log
    .split('\n')
    .map(parseEntry)
    .filter(({ cluster, ...entry }) => cluster === hexId(clusterId) && !isBatch(entry));
  // A run that was killed has left only its confirmation.
  return entries.filter(({ action, outcome, count, pid }, index) =>
    action === 'confirm'
      ? !entries.slice(index + 1).some((later) => later['pid'] === pid)
      : outcome !== 'failed' || Number(count) > 0,
  );
}

/** A line that was cut has no fields. */
function parseEntry(line: string): Entry {
  try {
    return { ...(JSON.parse(line) as Entry | null) };
  } catch {
    return {};
  }
}
