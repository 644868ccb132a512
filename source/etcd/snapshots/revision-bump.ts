import { formatNumber } from '../../base/text/quantities.js';

/** Above every revision that a client can have seen, as etcd's manual recommends. */
export const usualBump = 1_000_000_000;

interface Revisions {
  /** The revision of the data that the new cluster gets. Undefined if the data was not read. */
  readonly source: number | undefined;
  /** The highest revision that this host knows of the old cluster. */
  readonly seen: number;
  /** True if clients may have seen a later revision, although this host has no record of it. */
  readonly mayLackWrites: boolean;
  /** True if a salvage has only estimated the revisions. */
  readonly isRenumbered?: boolean | undefined;
}

/**
 * Returns by how much a rescue raises the revision. etcd accepts a watch from a future revision, so a client that
 * resumes its watch after the revision went back would get neither events nor an error.
 */
export function chooseBump({ source, seen, mayLackWrites, isRenumbered }: Revisions): number {
  // An earlier restore may have raised the revision since the snapshot was saved.
  const behind = Math.max(0, seen - (source ?? seen));
  return mayLackWrites || isRenumbered || behind > 0 ? usualBump + behind : 0;
}

/** Returns a bump for all members of a restore by hand. It is rounded, so that their hosts suggest the same number. */
export const suggestCommonBump = (source: number, seen: number): number =>
  usualBump * (1 + Math.round(Math.max(0, seen - source) / usualBump));

/** Returns the flags of `snapshot restore` for a bump. */
export const listBumpFlags = (bump: number): readonly string[] => [
  '--bump-revision',
  `${bump}`,
  ...(bump > 0 ? ['--mark-compacted'] : []),
];

/**
 * Returns the warning for a restore whose revision goes back, or may. Undefined if it does not.
 * @param bump by how much the restore raises the revision
 */
export function warnOfEarlierRevision(
  { source, seen, mayLackWrites, isRenumbered }: Revisions,
  bump: number,
): string | undefined {
  const effects =
    'restart every client that watches keys afterwards, or it misses writes without an error. Old leader keys and locks return, although their holders may be gone';
  if (source !== undefined && seen > source + bump) {
    return `the revision goes back from ${formatNumber(seen)} to ${formatNumber(source + bump)}: ${effects}`;
  }
  return bump === 0 && (mayLackWrites || isRenumbered)
    ? `if the cluster had later writes, the revision goes back. In that case, ${effects}`
    : undefined;
}
