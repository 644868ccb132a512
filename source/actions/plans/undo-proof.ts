/** The flag `--proof` of `undo`: `TERM.INDEX.REVISIONS`, and `.SEAL` if the run may have made further revisions. */

import type { RevisionRange } from './revision-ranges.js';

/** The state of Raft before a run's first write. Both are 0 on a server without Raft. */
export interface RaftPosition {
  readonly term: number;
  readonly index: number;
}

/** Tells the revisions of one run from other clients' revisions. It says nothing about a value. */
export interface UndoProof {
  /** Missing for a run of an earlier release. */
  readonly raft?: RaftPosition | undefined;
  /** Revisions that the run has made, ascending. */
  readonly writes: readonly RevisionRange[];
  /** False if the run may have made further revisions. */
  readonly isComplete: boolean;
  /** Decides the order of the changes in each large transaction of the run, by which an undo recognizes it. */
  readonly seal?: string | undefined;
}

/** A command must stay short enough to copy. */
const writesLengthMax = 200;

/** A range is its distance from the range before it, and its length: `12x3,3` stands for 12, 13, 14 and 17. */
const formatWrites = (writes: readonly RevisionRange[]): string =>
  writes
    .map(([first, last], at) => {
      const distance = first - (writes[at - 1]?.[1] ?? 0);
      return first === last ? distance : `${distance}x${last - first + 1}`;
    })
    .join();

export const fitsInCommand = (writes: readonly RevisionRange[]): boolean =>
  formatWrites(writes).length <= writesLengthMax;

/** Leaves out the last revisions if there are too many. Only an incomplete proof may have that many. */
export function formatProof({ raft, writes, isComplete, seal }: UndoProof): string {
  const all = formatWrites(writes);
  const listed = fitsInCommand(writes) ? all : all.slice(0, all.lastIndexOf(',', writesLengthMax));
  return [raft?.term ?? 0, raft?.index ?? 0, listed, ...(isComplete ? [] : [seal ?? ''])].join('.');
}

/** Returns undefined for a text that is no proof. */
export function parseProof(text: string): UndoProof | undefined {
  const fields = /^(\d+)\.(\d+)\.(\d+(?:x\d+)?(?:,\d+(?:x\d+)?)*)?(?:\.([\da-f]*))?$/u.exec(text);
  if (fields === null) {
    return undefined;
  }
  const [, term, index, listed, seal] = fields;
  const writes: RevisionRange[] = [];
  for (const range of listed?.split(',') ?? []) {
    const [distance = 0, length = 1] = range.split('x').map(Number);
    const first = (writes.at(-1)?.[1] ?? 0) + distance;
    writes.push([first, first + length - 1]);
  }
  const raft = { term: Number(term), index: Number(index) };
  return { raft, writes, isComplete: seal === undefined, seal: seal || undefined };
}
