import { parseVersion } from '../../../shared/etcd-version.js';

/** The ways in which releases of etcd refuse different requests. */
export interface Dialect {
  /** From 3.6 on, both alarm types and the checks of users apply together. Before, a new alarm replaces the others. */
  readonly stacksAlarms: boolean;
  /** NOSPACE also refuses a transaction whose only puts are in a nested one. */
  readonly countsNestedPuts: boolean;
  /** A transaction also needs the permissions for nested ones, and for the leases and `prev_kv` of its puts. */
  readonly checksDeeply: boolean;
}

const both = [true, false];

export const allDialects: readonly Dialect[] = both.flatMap((stacksAlarms) =>
  both.flatMap((countsNestedPuts) =>
    both.map((checksDeeply) => ({ stacksAlarms, countsNestedPuts, checksDeeply })),
  ),
);

/** By minor version of etcd 3: the patch releases whose source is known to lack, or to have, the nested checks. */
const lastShallowPatches = new Map([
  [4, 23],
  [5, 21],
]);
const firstDeepPatches = new Map([
  [6, 16],
  [7, 4],
]);

/** Lists the dialects that a release may have. */
export function listDialects(version: string): readonly Dialect[] {
  const release = parseVersion(version);
  const { minor, patch } = release?.major === 3 ? release : { minor: Number.NaN, patch: 0 };
  const isShallow = patch <= (lastShallowPatches.get(minor) ?? -1);
  const isDeep = patch >= (firstDeepPatches.get(minor) ?? Number.POSITIVE_INFINITY);
  return allDialects.filter(
    ({ stacksAlarms, countsNestedPuts, checksDeeply }) =>
      (Number.isNaN(minor) || stacksAlarms === minor >= 6) &&
      [countsNestedPuts, checksDeeply].every((looksInside) => (looksInside ? !isShallow : !isDeep)),
  );
}
