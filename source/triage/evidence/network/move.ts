/** The reason why this host has not moved from a lost address, or why its new address is unknown. */
export interface MoveObstacle {
  /**
   * - `lost-floats`, `lost-is-back`, `lost-is-configured`, `lost-is-endpoint`: the host has not moved.
   * - `ambiguous`: the host has no candidate for its new address, or several.
   * - `not-own`: the candidate belongs to the cluster.
   * - `undeclared`: the candidate seems to belong to the cluster, and no file assigns it to this host.
   * - `absent`: the host lacks the address of a planned move.
   */
  readonly kind:
    | ('lost-floats' | 'lost-is-back' | 'lost-is-configured' | 'lost-is-endpoint')
    | ('ambiguous' | 'not-own' | 'undeclared' | 'absent');
  readonly reason: string;
  readonly lost: string;
  readonly candidate?: string;
}

/** `doubt` says why the host may not have moved after all. */
export type MoveVerdict = { readonly address: string; readonly doubt: string | undefined } | MoveObstacle;
