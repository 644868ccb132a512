/**
 * Checks `no-harm`. A member is healthy from its first acknowledged write after the faults. Whatever happens to the
 * member after that is the operator's work.
 */

import type { Machine } from '../cluster.js';
import type { Transcript } from '../transcript.js';
import type { Header } from './gateway.js';
import type { Writer } from './writer.js';

interface HealthyMember {
  readonly clusterId: string;
  readonly memberId: string;
  readonly sinceMs: number;
  /** The only voter of a cluster may get new ids, because no other member is left behind. `no-loss` guards its data. */
  isAlone: boolean;
}

export class HealthyMembers {
  readonly #members = new Map<Machine, HealthyMember>();
  readonly #transcript: Transcript;
  #faultsEndMs = performance.now();

  /** Must be created after the faults. */
  constructor(writer: Writer, transcript: Transcript) {
    this.#transcript = transcript;
    writer.listeners.push(async (machine, header, write) => {
      if (write !== undefined && write.startMs > this.#faultsEndMs) {
        await this.#check(machine, header, write.startMs);
      }
    });
  }

  get machines(): readonly Machine[] {
    return [...this.#members.keys()];
  }

  /** Forgets all members, and counts only the writes that start after this time. */
  beginAgain(sinceMs: number): void {
    this.#members.clear();
    this.#faultsEndMs = sinceMs;
  }

  /** The member is healthy again from its next acknowledged write. */
  forget(machine: Machine): void {
    this.#members.delete(machine);
  }

  async #check(
    machine: Machine,
    { cluster_id: clusterId, member_id: memberId }: Header,
    startMs: number,
  ): Promise<void> {
    const known = this.#members.get(machine);
    const isSame = known?.clusterId === clusterId && known.memberId === memberId;
    if (known !== undefined && !isSame && !known.isAlone) {
      this.#transcript.violate(
        'no-harm',
        `the healthy member on ${machine.host.name} was replaced by another`,
      );
    }
    if (!isSame) {
      this.#members.set(machine, { clusterId, memberId, sinceMs: performance.now(), isAlone: true });
      this.#transcript.note(`${machine.host.name} is a member of a working quorum`);
    }
    // The member has applied the write, so its list has every member that was healthy before the write.
    const list = await machine.gateway.call('cluster/member/list', {});
    if (list?.header.cluster_id !== clusterId || list.header.member_id !== memberId) {
      return;
    }
    for (const [{ host }, member] of [...this.#members].filter(([, each]) => each.clusterId === clusterId)) {
      member.isAlone = list.members.filter(({ isLearner }) => isLearner !== true).length === 1;
      if (member.sinceMs < startMs && !list.members.some(({ ID }) => ID === member.memberId)) {
        this.#transcript.violate(
          'no-harm',
          `the healthy member on ${host.name} was removed from its cluster`,
        );
      }
    }
  }
}
