import type { LoggedChange, LoggedRevision } from '../../../../node-core/offline/history/log-history.js';
import type { ByteString } from '../../../base/bytes/byte-string.js';
import { isSystemLease, type RegistryPlace } from './registry-places.js';

export const compactionMarkKey: ByteString = 'compact_rev_key';

/** A person or a restore writes such a key once or twice. An API server does not stop. */
const renewalsMin = 3;

/**
 * Learns the names under which API servers write, from what only they do: they keep a key with a lease in
 * `masterleases/`, pass on the renewals of Leases, and write the compaction mark. Each may have a name of its own.
 */
export class ApiServerNames {
  readonly #names: Set<string>;
  /** Counts puts by user and key. */
  readonly #renewals = new Map<string, number>();
  #isProven = false;
  #hasLeases = false;

  /** @param configured the common name of the certificate that this host's API server shows to etcd */
  constructor(configured: string | undefined) {
    this.#names = new Set(configured === undefined ? [] : [configured]);
  }

  /** An empty name stands for requests without a client name. */
  get names(): ReadonlySet<string> {
    return this.#names;
  }

  /** True once the WAL has shown an API server at work. */
  get isProven(): boolean {
    return this.#isProven;
  }

  note(
    { user }: LoggedRevision,
    change: LoggedChange,
    key: ByteString,
    place: RegistryPlace | undefined,
  ): void {
    const isMasterLease = place?.resource === 'masterleases';
    const isSign = isMasterLease || isSystemLease(place) || key === compactionMarkKey;
    this.#hasLeases ||= isSign && key !== compactionMarkKey;
    if (change.isDeletion || !isSign || (this.#isProven && this.#names.has(user))) {
      return;
    }
    const id = `${user}\0${key}`;
    const renewals = (this.#renewals.get(id) ?? 0) + 1;
    this.#renewals.set(id, renewals);
    if (renewals >= renewalsMin || (isMasterLease && change.kv.lease !== 0n)) {
      this.#names.add(user);
      this.#isProven = true;
    }
  }

  /**
   * A configured name alone does not show that the WAL has names, so it blames no request without a name. In
   * an etcd that has only Events, just one of the API servers writes the compaction mark, and the others show
   * no sign.
   */
  isBypass(user: string, resource: string): boolean {
    const canTell = this.#isProven || (user !== '' && this.#names.size > 0);
    return canTell && !this.#names.has(user) && (this.#hasLeases || resource !== 'events');
  }
}
