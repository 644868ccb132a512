import { HardState, type Message } from '../../../../proto/generated/raftpb.js';
import { emptyBytes } from '../../../../proto/wire.js';
import { bootstrapLog } from '../../../support/node-core/bootstrap-log.js';
import { Agenda } from '../host/agenda.js';
import { Chaos } from '../host/chaos.js';
import { Network } from '../host/network.js';
import { Random } from '../host/random.js';
import { require, toViolation, Violation } from '../violation.js';
import type { Summary } from '../worker.js';
import { Checker } from './checker.js';
import { Clients } from './clients.js';
import type { LeaderEvent, Member } from './member.js';
import { drawChange, drawTurnover } from './member-changes.js';
import { createFiles } from './member-files.js';
import { Seat, type SeatOptions } from './seat.js';
import { describeConfState } from './state-machine.js';

/** As in the server: etcd's defaults. */
const tickMs = 100;
/** Many times what a whole group needs to elect a leader and bring all members up to date. */
const recoveryMs = 120_000;

/**
 * Runs a group of members under faults that the seed decides, then leaves it in peace until it has recovered.
 * @throws Violation
 */
export async function simulate(seed: number, chaosMs: number): Promise<Summary> {
  const world = new World(seed);
  try {
    await world.prepare();
    await world.runChaos(chaosMs);
    await world.runRecovery();
    return world.summary;
  } catch (error) {
    const { rule, message } = toViolation(error);
    throw new Violation(rule, `${message}\n${world.describe()}`, error);
  }
}

class World {
  readonly #random: Random;
  readonly #agenda = new Agenda();
  readonly #network: Network;
  readonly #checker = new Checker();
  readonly #clients: Clients;
  readonly #founders: number;
  readonly #seats: readonly [Seat, ...Seat[]];
  readonly #chaos: Chaos<Seat>;
  /** How many new leaders are lost soon after their election. Much can only go wrong then. */
  #huntRate = 0;
  /** All changes of the members replace as many as they can. */
  #hasTurnover = false;

  constructor(seed: number) {
    const random = new Random(seed);
    this.#random = random;
    this.#network = new Network(this.#agenda, random.fork(), {
      deliver: (message) => this.#reach(message.to, (member) => member.receive(message)),
      report: (message, delivered) =>
        this.#reach(message.from, (member) => member.report(message, delivered)),
    });
    this.#founders = random.pick([1, 3, 3, 3, 5]);
    const options = this.#drawOptions();
    const newSeat = (id: number) => new Seat(BigInt(id), this.#agenda, random.fork(), options);
    const others = Array.from({ length: this.#founders - 1 + random.pick([0, 1, 2]) }, (_, i) =>
      newSeat(i + 2),
    );
    this.#seats = [newSeat(1), ...others];
    this.#chaos = new Chaos(this.#agenda, random, this.#network, () => this.#seats);
    this.#clients = new Clients(this.#agenda, random.fork(), () => this.#drawServer());
  }

  get summary(): Summary {
    const { maxCommit, seen } = this.#checker;
    return { commits: maxCommit, answers: this.#clients.answered, crashes: this.#chaos.crashes, ...seen };
  }

  /** Creates the files of all members, before anything can go wrong. */
  async prepare(): Promise<void> {
    const founders = this.#seats.slice(0, this.#founders);
    const { hardState, entries } = bootstrapLog(founders.map(({ id }) => ({ id, context: emptyBytes })));
    for (const seat of this.#seats) {
      const isFounder = founders.includes(seat);
      const { disk } = seat.host.start();
      createFiles(disk, isFounder ? hardState : HardState.create(), isFounder ? entries : []).catch((error) =>
        this.#agenda.fail(error),
      );
    }
    await this.#agenda.runUntil(1_000);
    for (const seat of this.#seats) {
      seat.start();
    }
  }

  async runChaos(durationMs: number): Promise<void> {
    const faults = this.#chaos.drawFaults([
      (seat) => seat.member?.transferLeadership(this.#chaos.anyTarget().id),
      (seat) => seat.member?.campaign(),
    ]);
    const calmness = this.#random.pick([300, 1_000, 3_000]);
    this.#chaos.repeat(calmness, () => this.#random.pick(faults)(this.#chaos.anyTarget()));
    this.#chaos.repeat(this.#random.pick([500, 3_000, 1_000_000]), () => this.#changeMembers());
    this.#huntRate = this.#random.pick([0, 0, 0.5, 0.8]);
    this.#hasTurnover = this.#random.chance(0.2);
    this.#clients.start(this.#random.pick([1, 3, 6]), this.#random.pick([200, 1_000]));
    await this.#agenda.runUntil(this.#agenda.now + durationMs);
  }

  /** In peace, the group must elect a leader, bring all its members up to date, and serve clients. */
  async runRecovery(): Promise<void> {
    this.#chaos.end();
    const commits = this.#checker.maxCommit + 5;
    const answers = this.#clients.answered + 20;
    await this.#runInPeace(() => this.#hasRecovered(commits) && this.#clients.answered >= answers);
    this.#clients.isActive = false;
    await this.#runInPeace(() => this.#hasRecovered(this.#checker.maxCommit));
    for (const { member } of this.#currentSeats()) {
      this.#clients.check((write) => member?.machine.has(write) ?? false);
    }
  }

  async #runInPeace(isReached: () => boolean): Promise<void> {
    const end = this.#agenda.now + recoveryMs;
    while (!isReached()) {
      require(this.#agenda.now < end, 'recovery', () => `${recoveryMs} ms without a fault are not enough`);
      this.#runCurrentMembers();
      await this.#agenda.runUntil(this.#agenda.now + 5 * tickMs);
    }
  }

  describe(): string {
    const lines = this.#seats.map(({ id, member }) => {
      if (member === undefined) {
        return `${id} is down`;
      }
      const { role, term, leader, commit, applied, lastIndex } = member.status;
      const members = describeConfState(member.machine.confState);
      return `${id} is ${role} in term ${term}, leader ${leader}, commit ${commit}, applied ${applied}, last ${lastIndex}, members ${members}`;
    });
    return [`after ${Math.round(this.#agenda.now)} ms`, ...lines].join('\n');
  }

  #drawOptions(): SeatOptions {
    const random = this.#random;
    return {
      checker: this.#checker,
      onLeading: (id, event) => this.#hunt(id, event),
      settings: {
        electionTicks: 10,
        heartbeatTicks: random.pick([1, 1, 3]),
        preVote: random.chance(0.8),
        checkQuorum: random.chance(0.8),
        maxMessageBytes: random.pick([0, 300, 1_000_000]),
        maxInflightMessages: random.pick([1, 3, 64]),
        maxInflightBytes: random.pick([1_000, 1_000_000]),
        maxUncommittedBytes: random.pick([500, 1_000_000]),
      },
      tickMs,
      maxApplyMs: random.pick([0, 0, 20, 500]),
      snapshotEvery: random.pick([10, 50, 500]),
      send: (message: Message) => this.#network.send(message),
      onFailure: (error: unknown) => this.#agenda.fail(error),
    };
  }

  /**
   * Loses a leader at one of the moments that matter: before anybody has its first entry, on the way, or right
   * after a commit.
   */
  #hunt(id: bigint, event: LeaderEvent): void {
    const seat = this.#seats[Number(id) - 1];
    const rate = event === 'committed' ? this.#huntRate / 5 : this.#huntRate;
    if (!this.#chaos.isActive || seat === undefined || !this.#random.chance(rate)) {
      return;
    }
    if (event === 'joint') {
      this.#separateOldVoters(id);
      return;
    }
    if (this.#random.chance(0.5)) {
      this.#chaos.isolate(id);
      return;
    }
    this.#agenda.after(this.#random.pick([0, 2, 5, 40]), () => {
      this.#chaos.takeDown(seat, () => seat.host.cutPower());
    });
  }

  /**
   * Separates the old voters from the leader, before they learn that others vote, too. They may elect another leader,
   * and the new voters may follow this one.
   */
  #separateOldVoters(leader: bigint): void {
    const { votersOutgoing } = this.#checker.newestConfState.confState;
    const ids = this.#seats.map(({ id }) => id);
    this.#network.heal();
    this.#network.partition(new Set(votersOutgoing.filter((id) => id !== leader)), ids, false);
  }

  #changeMembers(): void {
    const [first, ...others] = this.#seats.map(({ id }) => id);
    const { confState } = this.#checker.newestConfState;
    const draw = this.#hasTurnover ? drawTurnover : drawChange;
    const change = first && draw(this.#random, [first, ...others], confState);
    if (change) {
      this.#chaos.anyTarget().member?.changeMembers(change);
    }
  }

  /** Returns a member that knows a leader, as clients soon find one. The leader may be lost already. */
  #drawServer(): Member | undefined {
    const members = this.#seats.flatMap(({ member }) => (member?.knowsLeader ? [member] : []));
    return members[this.#random.drawBelow(Math.max(1, members.length))];
  }

  #reach(id: bigint, action: (member: Member) => void): void {
    const seat = this.#seats[Number(id) - 1];
    seat?.host.process?.run(() => seat.member && action(seat.member));
  }

  #currentSeats(): Seat[] {
    const { voters, votersOutgoing, learners } = this.#checker.newestConfState.confState;
    const ids = new Set([...voters, ...votersOutgoing, ...learners]);
    return this.#seats.filter(({ id }) => ids.has(id));
  }

  /**
   * Starts all members of the newest configuration. A removed member that missed its removal may campaign
   * forever; etcd ends its process. It stays until all others have applied the removal, because they may need its
   * vote.
   */
  #runCurrentMembers(): void {
    const current = this.#currentSeats();
    for (const seat of current.filter(({ isDown }) => isDown)) {
      seat.start();
    }
    const newest = describeConfState(this.#checker.newestConfState.confState);
    if (current.every(({ member }) => member && describeConfState(member.machine.confState) === newest)) {
      for (const seat of this.#seats.filter((candidate) => !current.includes(candidate))) {
        seat.host.kill();
      }
    }
  }

  #hasRecovered(commits: number): boolean {
    const statuses = this.#currentSeats().map(({ member }) => member?.status);
    const leader = statuses.find((status) => status?.role === 'leader');
    return (
      leader !== undefined &&
      !this.#checker.newestConfState.confState.autoLeave &&
      statuses.every((status) => status?.leader === leader.id && status.applied >= commits)
    );
  }
}
