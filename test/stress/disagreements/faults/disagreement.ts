import type { Host } from '../../game-day/hosts/host.js';
import type { Layout } from '../../game-day/layouts/layout.js';
import type { Stage } from '../stage.js';

/** The odd member is about to found the cluster with the others, is about to join it as a learner, or has served. */
export type Moment = 'founding' | 'join' | 'later';

export interface Disagreement {
  readonly name: string;
  fits?(layout: Layout): boolean;
  /** Flags that all members have from the beginning. */
  readonly flags?: Readonly<Record<string, string>>;
  /** The common name of all peer certificates. By default, each has its member's name. */
  readonly commonName?: string;
  /** True if the peer URLs have host names in place of addresses. */
  readonly usesNames?: true;
  /** The stage records how to take back each change. */
  cause(stage: Stage): void | Promise<void>;
  /** True if `cause` ends the open connections itself. Otherwise a running odd member is restarted. */
  readonly needsNoRestart?: true;
  /** The moments at which etcd ignores the change. The members must confirm that. */
  readonly ignoredAt?: readonly Moment[];
  /** The called host sees only that calls are missing. It must name the pair, and lead to the caller's host. */
  readonly isHiddenFromCallee?: true;
  /** No packet comes from the odd host, so the others may offer its replacement in case it is gone. */
  readonly looksLost?: true;
  /** True if a founder gets another cluster id, so that its data must go. No seed plays it at a join. */
  readonly foundsOtherCluster?: true;
  /** The kind of fault, which the title or the evidence of the first finding must have. */
  readonly kind: RegExp;
  /** The setting, file or thing to correct, which the steps must name. */
  readonly correction: RegExp;
}

export const hasTls = ({ scheme }: Layout): boolean => scheme === 'https';

/** No host has this address. */
export const vacantAddress = '10.77.0.99';

export const formatCluster = (hosts: readonly Host[], formatUrl: (host: Host) => string): string =>
  hosts.map((host) => `${host.name}=${formatUrl(host)}`).join();
