import type { Finding } from './finding.js';
import type { LinkId } from './links.js';

export interface Proof {
  readonly state: 'proven' | 'unchecked' | 'not-applicable';
  /** The observations that prove the link, or why it was not checked. */
  readonly detail: string;
  /**
   * Set if this host can never check the link: there is `nothing` to check here, or the check needs an `other-host`.
   * The state is still `unchecked`, because the JSON output must not get a new state.
   */
  readonly scope?: 'nothing' | 'other-host';
}

export interface Link {
  readonly id: LinkId;
  readonly label: string;
  readonly state: Proof['state'] | 'broken';
  readonly scope?: NonNullable<Proof['scope']>;
  /** For a broken link, the title of its finding. */
  readonly detail: string;
  /** The finding that breaks the link, or that says why it was not checked. */
  readonly finding?: Finding;
}

export type Chain = readonly Link[];

export const isCritical = ({ finding }: Link): boolean => finding?.severity === 'critical';
