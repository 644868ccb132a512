import { parseMemberVersions } from '../../peers/member-versions.js';
import type { PeerTransport } from '../../peers/types.js';
import type { Clock } from '../../ports/clock.js';
import { errorMessage } from '../../shared/error-message.js';
import { compareVersions } from '../../shared/etcd-version.js';
import type { Cluster } from '../../storage/membership/cluster.js';
import type { Logger } from '../logger.js';
import type { OwnProposals } from './own-proposals.js';

export interface ClusterVersionParts {
  readonly cluster: Cluster;
  readonly transport: PeerTransport;
  readonly clock: Clock;
  readonly own: Pick<OwnProposals, 'setClusterVersion' | 'setDowngrade'>;
  readonly logger: Logger;
}

/** As in etcd. */
const checkEveryMs = 4_000;
/** The first version of a cluster whose members have not all responded yet. */
const leastVersion = '3.0.0';

/**
 * Sets the cluster's version to the lowest version of its members. This is a duty of the leader. The version
 * does not rise while a member does not respond. It only falls by a downgrade, which ends when all members
 * have its version.
 */
export class ClusterVersion {
  readonly #parts: ClusterVersionParts;
  #nextCheckMs = 0;
  #isUnderWay = false;

  constructor(parts: ClusterVersionParts) {
    this.#parts = parts;
  }

  /** Checks the versions when that is due. Call it often. */
  tick(): void {
    const nowMs = this.#parts.clock.monotonicMs();
    if (nowMs >= this.#nextCheckMs && !this.#isUnderWay) {
      this.#nextCheckMs = nowMs + checkEveryMs;
      this.#isUnderWay = true;
      this.#update()
        .catch((error: unknown) =>
          this.#parts.logger('warn', 'failed to update the cluster version', { error: errorMessage(error) }),
        )
        .finally(() => {
          this.#isUnderWay = false;
        });
    }
  }

  async #update(): Promise<void> {
    const { cluster, own } = this.#parts;
    const versions = await Promise.all(cluster.members().map(({ id }) => this.#versionOf(id)));
    const { version: present, downgradeTarget } = cluster;
    const next = decideVersion(versions, present, downgradeTarget);
    if (next !== present) {
      await own.setClusterVersion(next);
    } else if (versions.every((version) => version === downgradeTarget)) {
      await own.setDowngrade(undefined);
    }
  }

  /** @returns major and minor version, such as `3.6.0`; undefined when the member does not respond */
  async #versionOf(id: bigint): Promise<string | undefined> {
    const { transport } = this.#parts;
    if (id === transport.identity.memberId) {
      return withoutPatch(transport.identity.version);
    }
    try {
      const { server } = parseMemberVersions((await transport.sendRequest(id, '/version')).body);
      return server === undefined ? undefined : withoutPatch(server);
    } catch {
      return undefined;
    }
  }
}

function decideVersion(
  members: readonly (string | undefined)[],
  present: string | undefined,
  downgradeTarget: string | undefined,
): string {
  const known = members.filter((version) => version !== undefined).sort(compareVersions);
  const oldest = known.length === members.length ? known[0] : undefined;
  if (present === undefined) {
    return oldest ?? leastVersion;
  }
  if (oldest === undefined) {
    return present;
  }
  return downgradeTarget ?? (compareVersions(oldest, present) > 0 ? oldest : present);
}

function withoutPatch(version: string): string {
  return version.replace(/^(\d+\.\d+).*/, '$1.0');
}
