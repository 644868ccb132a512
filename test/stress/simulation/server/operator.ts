import type { RunningMember } from '../../../../node-core/server/running-member.js';
import {
  AlarmRequest,
  AlarmRequest_AlarmAction,
  AlarmType,
  CompactionRequest,
} from '../../../../proto/generated/etcdserverpb.js';
import type { Agenda } from '../host/agenda.js';
import type { Random } from '../host/random.js';
import { requireExpected } from './expected-errors.js';
import { peerUrlOf, type Seat } from './seat.js';

export interface OperatorOptions {
  readonly agenda: Agenda;
  readonly random: Random;
  /** Returns a member that serves. */
  readonly findSeat: () => Seat | undefined;
  /** Returns the name of a member that the cluster has not had yet. */
  readonly newName: () => string;
}

/** A member that stops does not respond. A replacement consists of two requests. */
const patienceMs = 20_000;

/** Does what operators do to a running cluster: changes members, hands leadership over, compacts and defragments. */
export class Operator {
  readonly #options: OperatorOptions;
  /** Members whose removal was asked for. It may still be on its way. */
  readonly #removals = new Set<bigint>();
  #changingUntilMs = 0;
  /** Numbers of what was done. */
  readonly done = { memberChanges: 0, compactions: 0 };

  constructor(options: OperatorOptions) {
    this.#options = options;
  }

  /** Changes one member, unless a change is still under way. */
  async changeMembers(): Promise<void> {
    const { agenda, random } = this.#options;
    if (!this.isChanging) {
      this.#changingUntilMs = agenda.now + patienceMs;
      const change = random.pick([this.#add, this.#add, this.#promote, this.#remove, this.#replace]);
      await this.#try((member) => change.call(this, member));
      this.#changingUntilMs = agenda.now;
    }
  }

  /** True while a change of the members may still be on its way. */
  get isChanging(): boolean {
    return this.#options.agenda.now < this.#changingUntilMs;
  }

  async compact(): Promise<void> {
    const { random } = this.#options;
    await this.#try(async (member) => {
      const revision = Math.max(1, member.store.revision - random.drawBelow(30));
      await member.compact(CompactionRequest.create({ revision, physical: random.chance(0.3) }));
      this.done.compactions += 1;
    });
  }

  async moveLeader(): Promise<void> {
    await this.#try(async (member) => {
      await member.moveLeader(this.#options.random.pick(idsOf(member)));
    });
  }

  async defragment(): Promise<void> {
    await this.#try((member) => member.defragment());
  }

  /** Raises or ends the alarm that stops all writes. */
  async setAlarm(): Promise<void> {
    const { random } = this.#options;
    const { ACTIVATE, DEACTIVATE } = AlarmRequest_AlarmAction;
    await this.#try(async (member) => {
      const action = random.pick([ACTIVATE, DEACTIVATE, DEACTIVATE]);
      const memberID = random.pick(idsOf(member));
      await member.alarm(AlarmRequest.create({ action, alarm: AlarmType.NOSPACE, memberID }));
    });
  }

  async endAlarms(): Promise<void> {
    await this.#try(async (member) => {
      for (const { memberID, alarm } of member.alarms()) {
        const action = AlarmRequest_AlarmAction.DEACTIVATE;
        await member.alarm(AlarmRequest.create({ action, alarm, memberID }));
      }
    });
  }

  async #add(member: RunningMember): Promise<void> {
    if (member.members().length < 6) {
      await member.changes?.add([peerUrlOf(this.#options.newName())], this.#options.random.chance(0.5));
      this.done.memberChanges += 1;
    }
  }

  async #promote(member: RunningMember): Promise<void> {
    const learner = member.members().find(({ isLearner }) => isLearner);
    if (learner !== undefined) {
      await member.promoteMember(learner.id);
      this.done.memberChanges += 1;
    }
  }

  /**
   * Removes a member, but never one of two voters. If the other one then loses power, it does not know that the removal
   * is committed, and needs a vote that no longer exists.
   */
  async #remove(member: RunningMember): Promise<void> {
    await member.linearizableRead();
    const left = member.members().filter(({ id }) => !this.#removals.has(id));
    const removed = this.#options.random.pick(idsOf(member));
    const voters = left.filter(({ isLearner }) => !isLearner);
    if (voters.length >= 3 || left.some(({ id, isLearner }) => id === removed && isLearner)) {
      this.#removals.add(removed);
      await member.changes?.remove(removed);
      this.done.memberChanges += 1;
    }
  }

  async #replace(member: RunningMember): Promise<void> {
    await this.#remove(member);
    await this.#add(member);
  }

  async #try(action: (member: RunningMember) => Promise<unknown>): Promise<void> {
    const member = this.#options.findSeat()?.member;
    try {
      await (member && action(member));
    } catch (error) {
      requireExpected(error);
    }
  }
}

function idsOf(member: RunningMember): [bigint, ...bigint[]] {
  const others = member.members().map(({ id }) => id);
  return [member.identity.memberId, ...others];
}
