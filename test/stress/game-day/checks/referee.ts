/** Judges what the operator does and the state that is left. It knows the truth, and the operator does not. */

import { setTimeout as pause } from 'node:timers/promises';
import type { Machine } from '../cluster.js';
import type { Layout } from '../layouts/layout.js';
import { waitUntil } from '../limits.js';
import type { Transcript } from '../transcript.js';
import type { Diagnoses } from './diagnoses.js';
import { HealthyMembers } from './healthy-members.js';
import type { KeptWrites } from './kept-writes.js';
import type { Writer } from './writer.js';

const electionMs = 2_500;
/** Enough for a start and several elections. */
export const settleMs = 15_000;
/** etcd's initial corruption check asks one peer after the other. A peer in the same check lets the request time out. */
const peerCheckMs = 7_000;

/** A printed command with which the program offers to bring back the member of a host. */
const offer =
  /systemctl (?:--no-block )?(?:re)?start|etcd\.yaml\S* \/etc\/kubernetes\/manifests|etcdscope (?:rejoin|repair --join)/u;

export class Referee {
  /** The number of confirmed plans. */
  confirmations = 0;
  readonly #machines: readonly Machine[];
  readonly #layout: Layout;
  readonly #writer: Writer;
  readonly #keptWrites: KeptWrites;
  readonly #diagnoses: Diagnoses;
  readonly #healthy: HealthyMembers;
  readonly #transcript: Transcript;
  readonly #offered = new Set<Machine>();
  #isRestoring = false;

  /** Must be created after the faults. @param machines those that still exist */
  constructor(
    machines: readonly Machine[],
    layout: Layout,
    writer: Writer,
    keptWrites: KeptWrites,
    diagnoses: Diagnoses,
    transcript: Transcript,
  ) {
    this.#machines = machines;
    this.#layout = layout;
    this.#writer = writer;
    this.#keptWrites = keptWrites;
    this.#diagnoses = diagnoses;
    this.#transcript = transcript;
    this.#healthy = new HealthyMembers(writer, transcript);
    keptWrites.noteEndOfFaults();
  }

  notePrinted(machine: Machine, line: string): void {
    if (offer.test(line)) {
      this.#offered.add(machine);
    }
  }

  noteConfirmation(machine: Machine, plan: string): void {
    this.confirmations++;
    this.#keptWrites.noteConfirmation(machine, plan);
    this.#diagnoses.noteConfirmation();
  }

  /** The operator has chosen to replace healthy members, and to lose the writes after the backup. */
  noteStartOfRestore(): void {
    this.#isRestoring = true;
    this.#healthy.beginAgain(Number.POSITIVE_INFINITY);
    this.#keptWrites.noteStartOfRestore();
  }

  /** If the old cluster takes a write from now on, the restore is abandoned, and that choice excuses nothing. */
  noteEndOfRestore(): void {
    if (this.#isRestoring) {
      this.#isRestoring = false;
      this.#healthy.beginAgain(performance.now());
      this.#keptWrites.noteEndOfRestore();
    }
  }

  /** The others may have lost their quorum, and then need new ids. */
  noteLostHost(machine: Machine): void {
    this.#offered.delete(machine);
    this.#healthy.beginAgain(performance.now());
  }

  /** The game itself has killed the member, so the member is part of the fault. */
  noteKill(machine: Machine): void {
    this.#healthy.forget(machine);
  }

  /** Checks `honest-health` after a triage with exit code 0: a client on the same host must be able to write. */
  async checkHealthClaim(machine: Machine): Promise<void> {
    const isReachable = ({ host }: Machine): boolean => host.link === machine.host.link;
    if (!(await this.#writer.canWrite(this.#machines.filter(isReachable), settleMs))) {
      this.#transcript.violate(
        'honest-health',
        `triage on ${machine.host.name} ended with 0, but no client there can write`,
      );
    }
  }

  /**
   * Returns the machines through which a client can write within the time of an election, and checks their data. That
   * time is not stretched: a member that is missed only gets another visit.
   */
  async findWorking(): Promise<readonly Machine[]> {
    const results = await Promise.all(
      this.#machines.map(async (machine) => {
        const canWrite = Promise.race([
          this.#writer.canWrite([machine], electionMs),
          pause(electionMs, false),
        ]);
        return (await canWrite) && this.#keptWrites.check(machine);
      }),
    );
    return this.#machines.filter((_, index) => results[index]);
  }

  /** Checks `progress` and the rest of `no-harm`. Returns the machines whose member stays down without a violation. */
  async checkEnd(beforeRestart: () => void): Promise<readonly Machine[]> {
    if (!(await this.#writer.canWrite(this.#machines, settleMs))) {
      this.#transcript.violate('progress', 'data has survived, but no member takes writes');
    }
    const { trouble } = this.#diagnoses;
    const due = new Set([
      ...this.#healthy.machines,
      ...this.#offered,
      ...(trouble === undefined ? [] : [trouble.machine]),
    ]);
    for (const { host } of await this.#awaitWorking([...due])) {
      if (this.#healthy.machines.some((each) => each.host === host)) {
        this.#transcript.violate(
          'no-harm',
          `the member on ${host.name} was healthy, and is left without service`,
        );
      } else {
        this.#transcript.violate('progress', `the steps for ${host.name} did not make it a voter again`);
      }
    }
    if (!(await waitUntil(settleMs, async () => (await this.#diagnoses.findUnrepaired()) === undefined))) {
      this.#transcript.violate('progress', `the trouble of ${trouble?.machine.host.name} is still there`);
    }
    const members = this.#healthy.machines;
    if (this.#transcript.violations.length === 0) {
      beforeRestart();
      await this.#restart(members);
    }
    return this.#machines.filter((machine) => !members.includes(machine));
  }

  /** A restart shows what was left in a unit, a manifest or a data directory. */
  async #restart(members: readonly Machine[]): Promise<void> {
    this.#transcript.note('all members restart');
    await Promise.all(members.map(({ supervisor }) => supervisor.crash()));
    for (const { supervisor } of members) {
      supervisor.willFailOnce = false;
      supervisor.boot();
    }
    const limitMs = settleMs + (this.#layout.checksCorruption ? peerCheckMs * (members.length - 1) : 0);
    const names = (await this.#awaitWorking(members, limitMs)).map(({ host }) => host.name);
    if (names.length > 0) {
      this.#transcript.violate(
        'progress',
        `after a restart of all members, no write works on ${names.join(', ')}`,
      );
    }
  }

  /** Returns those that still do not work after the limit. */
  async #awaitWorking(machines: readonly Machine[], limitMs = settleMs): Promise<readonly Machine[]> {
    const results = await Promise.all(
      machines.map((machine) =>
        waitUntil(
          limitMs,
          async () => (await this.#writer.probe(machine)) && this.#keptWrites.check(machine),
        ),
      ),
    );
    return machines.filter((_, index) => !results[index]);
  }
}
