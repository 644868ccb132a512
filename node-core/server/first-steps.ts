/** Brings a member from its open files to its first response. */

import { pause } from '../ports/pause.js';
import { noNode } from '../raft/types.js';
import { errorMessage } from '../shared/error-message.js';
import { formatId } from '../storage/membership/member-id.js';
import type { PeerCoordinator } from './cluster/peer-coordinator.js';
import { DataDirectoryError } from './errors.js';
import { requireOwnData } from './own-data.js';
import type { RaftDriver } from './proposals/raft-driver.js';
import type { StartOptions } from './start-options.js';
import type { MemberState } from './state.js';
import type { MemberStorage } from './storage.js';
import type { OwnProposals } from './upkeep/own-proposals.js';
import { etcdClusterVersion } from './version.js';

interface Parts {
  readonly options: StartOptions;
  readonly storage: MemberStorage;
  readonly state: MemberState;
  readonly driver: RaftDriver;
  readonly own: OwnProposals;
  readonly others: PeerCoordinator | undefined;
  /** Resolves when this member leads for the first time. */
  readonly elected: Promise<void>;
}

/** etcd 3.5 refuses to start on data of a later cluster version. This one stays, so that it can go back there. */
const keptClusterVersion = '3.5.0';

/** A member that has served before and finds no leader serves after this time, so that its data can be read. */
const longestWaitForLeaderMs = 5_000;

/** The steps of an assembled member before it serves: it replays its log, finds a leader, and publishes its name. */
export class FirstSteps {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Logs what the member has found, does the work that needs no Raft, and opens the peer ports. */
  async prepare(): Promise<void> {
    const { logger } = this.#parts.options;
    const { identity, torn, leaving } = this.#parts.storage.log;
    logger('info', 'starting etcd server', {
      'local-member-id': formatId(identity.memberId),
      'cluster-id': formatId(identity.clusterId),
      revision: this.#parts.state.store.revision,
      'applied-index': this.#parts.state.store.applied.index,
    });
    if (torn !== undefined) {
      logger('warn', 'repaired the end of the WAL', { file: torn.file, offset: torn.offset });
    }
    if (leaving.length > 0) {
      logger('warn', 'forcing a new cluster: all other members leave it', {
        'removed-members': leaving.map(formatId),
      });
    }
    await this.#defragmentFirst();
    await this.#parts.others?.open();
  }

  /** Defragments before serving, as etcd does, if that is configured and frees enough space. */
  async #defragmentFirst(): Promise<void> {
    const { bootstrapDefragBytes = 0, logger } = this.#parts.options;
    const { backend } = this.#parts.storage;
    if (bootstrapDefragBytes <= 0) {
      return;
    }
    const freeBytes = backend.sizeBytes - backend.sizeInUseBytes;
    const fields = { 'free-bytes': freeBytes, 'threshold-bytes': bootstrapDefragBytes };
    if (freeBytes < bootstrapDefragBytes) {
      logger('info', 'Skipping defragmentation', fields);
      return;
    }
    logger('info', 'defragmenting before serving', fields);
    await backend.defragment();
  }

  /** Starts Raft. Resolves when the member can serve. @throws DataDirectoryError, MemberRemovedError */
  async begin(): Promise<void> {
    const { options, storage, state, others, driver, own, elected } = this.#parts;
    await driver.start();
    // The members of a restored snapshot are only known once its log is applied.
    requireOwnData(options, storage.log, state.cluster);
    if (others !== undefined && !this.#isOnlyVoter()) {
      await this.#waitForCluster();
      return;
    }
    if (!this.#isOnlyVoter()) {
      throw new DataDirectoryError(
        `${options.dataDirectory} belongs to a cluster of several members: start it with its --initial-cluster, or with --experimental-cluster. ` +
          'If the others are stopped permanently, copy the directory, and then remove them with --force-new-cluster',
      );
    }
    driver.runOnNode((node) => node.campaign());
    await elected;
    await this.#publish();
    if (state.cluster.version !== keptClusterVersion) {
      await this.#insist('failed to update the cluster version', () =>
        own.setClusterVersion(etcdClusterVersion),
      );
    }
  }

  /**
   * Starts Raft after a snapshot has replaced the data. Resolves when the leader is heard again, or after an election
   * timeout. Otherwise clients that require a leader would be refused meanwhile.
   */
  async resume(): Promise<void> {
    const { options, driver } = this.#parts;
    await driver.start();
    const confirmed = driver.linearizableRead().catch(() => undefined);
    await Promise.race([confirmed, pause(options.clock, options.electionMs)]);
  }

  /**
   * Waits until this member has applied its own publication, and so all that the cluster committed before this start.
   * Until then its state may lack the users, and say that auth is disabled.
   */
  async #waitForCluster(): Promise<void> {
    const { options, storage, state, driver } = this.#parts;
    const published = this.#publish().then(() => true);
    while (!(await Promise.race([published, pause(options.clock, longestWaitForLeaderMs)]))) {
      const hasServed = (state.cluster.member(storage.log.identity.memberId)?.clientUrls.length ?? 0) > 0;
      if (hasServed && driver.leader === noNode) {
        options.logger('warn', 'found no leader: serving only what needs no quorum');
        return;
      }
    }
  }

  #isOnlyVoter(): boolean {
    const voters = this.#parts.state.cluster.confState?.voters ?? [];
    return voters.length === 1 && voters[0] === this.#parts.storage.log.identity.memberId;
  }

  #publish(): Promise<void> {
    return this.#insist('failed to publish local member to cluster through raft', () =>
      this.#parts.own.publishMember(),
    );
  }

  /** Proposes until it succeeds, however long that takes without a leader or on a slow disk. */
  async #insist(complaint: string, propose: () => Promise<void>): Promise<void> {
    while (!this.#parts.driver.isStopped) {
      try {
        await propose();
        return;
      } catch (error) {
        this.#parts.options.logger('warn', complaint, { error: errorMessage(error) });
        await pause(this.#parts.options.clock, this.#parts.options.electionMs);
      }
    }
  }
}
