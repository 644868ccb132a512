import type { SalvageOptions } from '../../../node-core/offline/open/salvage.js';
import { explainError } from '../../base/errors/explain-error.js';
import { safeText } from '../../base/text/safe-text.js';
import type { Fetching } from '../../etcd/backup-store/backup-fetcher.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { readLiveIdentity } from '../../etcd/client/live-identity.js';
import type { ClusterIdentity } from '../../etcd/identity/compare-clusters.js';
import type { Task } from '../../etcd/snapshots/restore-snapshot.js';
import { type ServedData, serveData } from '../../local/served-data.js';
import { fingerprintData, isDatabaseLocked } from './data-in-use.js';
import type { LocalMember } from './local-member.js';
import type { Situation } from './situation.js';
import { type DataFacts, describeServed, wholeLogOf } from './source-data.js';

/** The state of the data of this host's member. */
export type OwnData =
  | { readonly kind: 'none' }
  /**
   * An etcd had the files open, or changed them while they were read. An etcd that fails at each start does
   * that, too.
   */
  | { readonly kind: 'in-use' }
  | { readonly kind: 'unreadable'; readonly reason: string }
  /** The files are damaged if the facts have a salvage. */
  | { readonly kind: 'read'; readonly facts: DataFacts };

export const isDamaged = (data: OwnData): boolean =>
  data.kind === 'unreadable' || (data.kind === 'read' && data.facts.salvage !== undefined);

export const factsOf = (data: OwnData): DataFacts | undefined =>
  data.kind === 'read' ? data.facts : undefined;

/** A probe misses an etcd that fails at each start, because it runs for moments only. */
export const markInUse = (situation: Situation, data: OwnData): Situation => ({
  ...situation,
  isInUse: situation.isInUse || data.kind === 'in-use',
});

/** Reads the member's data for a plan. Its server stays until `close`, so that the plan's step need not read it again. */
export class OwnDataReader {
  /** The files as they were before they were read. */
  readonly fingerprint: string;
  readonly #member: LocalMember;
  readonly #salvage: SalvageOptions;
  #served: ServedData | undefined;

  constructor(member: LocalMember, salvage: SalvageOptions) {
    this.#member = member;
    this.#salvage = salvage;
    this.fingerprint = fingerprintData(member.directories);
  }

  /** The client of the data that was read. */
  get client(): EtcdClient | undefined {
    return this.#served?.client;
  }

  /** Rejects only with the reason of the signal. */
  async read(task: Task & Fetching): Promise<OwnData> {
    const { directories, stored, damage } = this.#member;
    if (stored === undefined && damage === undefined) {
      return { kind: 'none' };
    }
    if (await isDatabaseLocked(directories)) {
      return { kind: 'in-use' };
    }
    const data = await this.#readFacts(task).catch(
      (error: unknown): OwnData => ({ kind: 'unreadable', reason: safeText(explainError(error)) }),
    );
    task.signal.throwIfAborted();
    const isInUse =
      fingerprintData(directories) !== this.fingerprint || (await isDatabaseLocked(directories));
    return isInUse ? { kind: 'in-use' } : data;
  }

  /** Undefined unless the data was read. A salvage whose revisions may be estimates has none. */
  async readIdentity(
    against: ClusterIdentity | undefined,
    signal: AbortSignal,
  ): Promise<ClusterIdentity | undefined> {
    const served = this.#served;
    return served === undefined || served.contents.salvage?.isRenumbered === true
      ? undefined
      : readLiveIdentity(served.client, { against, signal });
  }

  /** Hands the server to a caller that holds the lock of the data directory, and that closes the server. */
  async take(task: Task & Fetching): Promise<ServedData> {
    const served = this.#served ?? (await this.#serve(task, true));
    this.#served = undefined;
    return served;
  }

  async close(): Promise<void> {
    await this.#served?.close();
    this.#served = undefined;
  }

  async #readFacts(task: Task & Fetching): Promise<OwnData> {
    this.#served = await this.#serve(task, false);
    return {
      kind: 'read',
      facts: await describeServed(this.#served.client, this.#served.contents, task.signal),
    };
  }

  #serve(task: Task & Fetching, isLockedByCaller: boolean): Promise<ServedData> {
    const { directories } = this.#member;
    return serveData(
      directories.data,
      { ...wholeLogOf(directories), salvage: this.#salvage, isLockedByCaller },
      task,
    );
  }
}
