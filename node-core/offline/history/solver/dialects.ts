/** The ways in which releases of etcd refuse different requests. Patch releases differ, too, so no version names them. */
export interface Dialect {
  /** Up to 3.5, a new alarm replaces the other type and the checks of users, and clearing one type ends both. */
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
