// The text at the right end of a row. The tree draws it, and the search matches its words.

import { formatKnown, formatNumber } from '../../base/text/quantities.js';
import type { Tone } from '../../base/text/row.js';
import { type Candidate, describeCandidate } from '../../keyspace/leases/locks.js';
import type { FoundKey } from '../../keyspace/tree/discovery.js';
import type { Child } from './children.js';
import type { SortOrder } from './sort.js';

export const describeChild = (child: Child, candidate: Candidate | undefined, sortedBy: SortOrder) =>
  candidate === undefined ? rightText(child, sortedBy) : lockText(candidate);

function rightText({ leaf, directory }: Child, sortedBy: SortOrder): readonly [text: string, tone: Tone] {
  if (directory !== undefined) {
    const count = directory.count === undefined ? '…' : formatNumber(directory.count);
    return [leaf === undefined ? count : `key · ${count}`, 'plain'];
  }
  return [leaf === undefined ? '' : leafText(leaf, sortedBy), 'dim'];
}

function lockText(candidate: Candidate): readonly [text: string, tone: Tone] {
  return [describeCandidate(candidate), candidate.place === 0 && candidate.hasLease ? 'ok' : 'warning'];
}

/** The field by which the keys are sorted. */
export function leafText({ modRevision, version, lease }: FoundKey, sortedBy: SortOrder): string {
  switch (sortedBy) {
    case 'name':
    case 'revision':
      return `rev ${formatKnown(modRevision)}`;
    case 'version':
      return `version ${formatKnown(version)}`;
    case 'lease':
      return lease === 0n ? 'no lease' : `lease ${BigInt.asUintN(64, lease).toString(16)}`;
  }
}
