/** Somebody else who has an address that this host lacks. `reason` is a clause that says how that is known. */
export type AddressHolder =
  | HoldingMember
  | Twin
  /**
   * - `server`: the port is open, so this host may be a clone of the holder.
   * - `stranger`: the port is closed.
   */
  | { readonly kind: 'server' | 'stranger'; readonly reason: string };

/** Another member of the cluster, whether it runs or not. */
export interface HoldingMember {
  readonly kind: 'member';
  readonly reason: string;
  readonly name: string;
  /** The names and addresses in its URLs. */
  readonly hosts: readonly string[];
  /** True if this host's settings have its name too. */
  readonly hasItsName: boolean;
  /** The name and the address of the member that really belongs on this host. */
  readonly ownName: string | undefined;
  readonly ownAddress: string | undefined;
}

/** The member that this host's files describe. It runs on another host. */
export interface Twin {
  readonly kind: 'twin';
  readonly reason: string;
  readonly name: string;
}

export const isMember = (holder: AddressHolder | undefined): holder is HoldingMember | Twin =>
  holder?.kind === 'member' || holder?.kind === 'twin';

/** True if the holder is a member, or may be the original of this host. */
export const mayBeServed = (holder: AddressHolder | undefined): holder is AddressHolder =>
  holder !== undefined && holder.kind !== 'stranger';

/** The reason why this host has not moved from a lost address, or why its new address is unknown. */
export interface MoveObstacle {
  /**
   * - `lost-floats`, `lost-is-back`, `lost-is-configured`, `lost-is-endpoint`: the host has not moved.
   * - `lost-is-member`: the address belongs to another member, so a setting is wrong.
   * - `lost-is-served`: this host may be a clone of the host that serves the address.
   * - `ambiguous`: the host has no candidate for its new address, or several.
   * - `not-own`: the candidate belongs to the cluster.
   * - `undeclared`: the candidate seems to belong to the cluster, and no file assigns it to this host.
   * - `absent`: the host lacks the address of a planned move.
   */
  readonly kind:
    | ('lost-floats' | 'lost-is-back' | 'lost-is-configured' | 'lost-is-endpoint')
    | ('lost-is-member' | 'lost-is-served')
    | ('ambiguous' | 'not-own' | 'undeclared' | 'absent');
  readonly reason: string;
  readonly lost: string;
  readonly candidate?: string;
  /** The holder of `lost`. For `absent`, it is the holder of `candidate`. */
  readonly holder?: AddressHolder | undefined;
}

/** `doubt` says why the host may not have moved after all. */
export type MoveVerdict =
  | {
      readonly address: string;
      readonly doubt: string | undefined;
      readonly holder?: AddressHolder | undefined;
    }
  | MoveObstacle;
