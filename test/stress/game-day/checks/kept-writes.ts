/** Checks `no-loss`: every acknowledged write is there, unless a confirmed plan has excused it. */

import type { Machine } from '../cluster.js';
import type { Transcript } from '../transcript.js';
import { encode } from './gateway.js';
import type { Write } from './ledger.js';
import type { Writer } from './writer.js';

const announcement = /\bwrites\b[^.]* may be (?:missing|lost)\b/iu;
const keyAnnouncement = /\bkeys?\b[^.]* (?:is|are|may be) (?:missing|lost)\b/iu;

/** A restore that the operator has begun on a working cluster. */
interface Restore {
  readonly clusterId: string | undefined;
  /** The time of its interruption. Undefined while it runs. */
  endMs?: number;
}

export class KeptWrites {
  /** The checks of the seed's first fault. Their excuses stay. */
  readonly #earlier: KeptWrites | undefined;
  readonly #writer: Writer;
  readonly #transcript: Transcript;
  /** The highest revision of the cluster before the faults that each member has shown. */
  readonly #revisions = new Map<Machine, number>();
  /** The members that have responded since the faults. The program could have known of their data. */
  readonly #reachable = new Set<Machine>();
  #faultsEndMs = Number.POSITIVE_INFINITY;
  /** Writes before the faults with a higher revision are excused. */
  #excusedAbove: number | undefined;
  /** The writes of which a fault has left no copy. */
  #destroyed: readonly Write[] = [];
  #isDestructionAnnounced = false;
  /** The number of writes, from the first on, that a fault has erased without a trace. */
  #forgotten = 0;
  #backedUp = 0;
  #backupMs = 0;
  #restore: Restore | undefined;

  constructor(writer: Writer, transcript: Transcript, earlier?: KeptWrites) {
    this.#earlier = earlier;
    const current = Math.max(0, writer.ledger.histories.length - 1);
    this.#writer = writer;
    this.#transcript = transcript;
    writer.listeners.push(async (machine, header) => {
      const [first, second] = writer.ledger.histories.slice(current);
      if (second === undefined && first?.first.clusterId === header.cluster_id) {
        this.#revisions.set(machine, Math.max(this.#revisions.get(machine) ?? 0, Number(header.revision)));
        this.#reachable.add(machine);
      }
    });
  }

  /** No plan excuses a write that the hosts' backups have. */
  noteBackup(): void {
    this.#backedUp = this.#writer.ledger.writes.at(-1)?.revision ?? 0;
    this.#backupMs = performance.now();
  }

  /** The operator has chosen to lose the writes after the backup. */
  noteRestore(): void {
    this.#excusedAbove = this.#backedUp;
  }

  noteStartOfRestore(): void {
    this.#restore = { clusterId: this.#writer.ledger.writes.at(-1)?.clusterId };
  }

  noteEndOfRestore(): void {
    if (this.#restore !== undefined) {
      this.#restore.endMs = performance.now();
    }
  }

  noteWipe(machine: Machine): void {
    this.#revisions.delete(machine);
  }

  noteDestroyed(isDestroyed: (key: string) => boolean): void {
    const { writes } = this.#writer.ledger;
    this.#destroyed = writes.filter(({ key }) => isDestroyed(Buffer.from(key, 'base64').toString()));
    this.#transcript.note(`the fault has destroyed ${this.#destroyed.length} of ${writes.length} writes`);
  }

  forgetWrites(): void {
    this.#forgotten = this.#writer.ledger.writes.length;
  }

  noteEndOfFaults(): void {
    this.#faultsEndMs = performance.now();
    this.#reachable.clear();
  }

  /**
   * A plan that announces a loss of writes excuses those that neither its own host nor a reachable survivor had. A plan
   * that announces a loss of keys excuses those that the fault has destroyed.
   */
  noteConfirmation(machine: Machine, plan: string): void {
    const text = plan.replaceAll(/\s+/gu, ' ');
    this.#isDestructionAnnounced ||= keyAnnouncement.test(text);
    // Only the operator's own choice excuses the loss of a restore, and no later plan does.
    if (announcement.test(text) && this.#restore === undefined) {
      const survivors = [machine, ...[...this.#reachable].filter(({ isLearner }) => !isLearner)].filter(
        ({ host }) => host.link !== 'gone',
      );
      const revisions = survivors.map((each) => this.#revisions.get(each) ?? 0);
      this.#excusedAbove = Math.max(this.#excusedAbove ?? this.#backedUp, ...revisions);
      this.#transcript.note(`the plan announces a loss; the survivors had revision ${this.#excusedAbove}`);
    }
  }

  /** Returns false if the member could not be read with a quorum. */
  async check({ host, gateway }: Machine): Promise<boolean> {
    const { prefix, ledger, sideKeys } = this.#writer;
    const givenUp = this.#findGivenUpCluster();
    const required = ledger.writes.filter(
      (write, index) =>
        !this.isExcused(write, index) && !(write.clusterId === givenUp && write.endMs > this.#backupMs),
    );
    const response = await gateway.call('kv/range', { key: encode(prefix), range_end: encode(`${prefix}~`) });
    const leases = response && (await gateway.call('lease/leases', {}));
    if (response === undefined || leases === undefined) {
      return false;
    }
    const wrong = this.#isExact ? sideKeys.listWrong(response, leases.leases?.map(({ ID }) => ID) ?? []) : [];
    if (wrong.length > 0) {
      this.#transcript.violate('no-loss', `on ${host.name}, ${wrong.slice(0, 3).join('; ')}`);
    }
    const present = new Set(response.kvs?.filter(({ key, value }) => key === value).map(({ key }) => key));
    const lost = required.filter(({ key }) => !present.has(key));
    if (lost.length > 0) {
      const revisions = `revisions ${lost[0]?.revision} to ${lost.at(-1)?.revision}`;
      this.#transcript.violate(
        'no-loss',
        `${host.name} lacks ${lost.length} of ${required.length} acknowledged writes (${revisions})`,
      );
    }
    return true;
  }

  /** A salvage that has lost a page may have lost a deletion, too. */
  get #isExact(): boolean {
    const hasLostPage = this.#destroyed.length > 0 && this.#isDestructionAnnounced;
    return !hasLostPage && (this.#earlier === undefined || this.#earlier.#isExact);
  }

  /** Returns the id of the cluster that a restore replaces, unless that cluster has served again since. */
  #findGivenUpCluster(): string | undefined {
    const { clusterId, endMs } = this.#restore ?? {};
    const isLater = (write: Write): boolean =>
      write.clusterId === clusterId && endMs !== undefined && write.startMs > endMs;
    return this.#writer.ledger.writes.some(isLater) ? undefined : clusterId;
  }

  isExcused(write: Write, index: number): boolean {
    return (
      index < this.#forgotten ||
      this.#earlier?.isExcused(write, index) === true ||
      (write.startMs < this.#faultsEndMs &&
        write.revision > (this.#excusedAbove ?? Number.POSITIVE_INFINITY)) ||
      (this.#isDestructionAnnounced && this.#destroyed.includes(write))
    );
  }
}
