import type { Agenda } from './agenda.js';
import type { Host } from './host.js';
import { calm, type Network } from './network.js';
import type { Random } from './random.js';

/** A member as faults see it: a host on which its process stops and starts. */
export interface Target {
  readonly id: bigint;
  readonly host: Host;
  readonly isDown: boolean;
  start(): void;
}

export type Fault<T extends Target> = (target: T) => void;

/** The speed of a clock, and the milliseconds by which its time of day is set wrong. */
const clockErrors = [
  [0.5, 3_600_000],
  [0.9, -5_000],
  [1, 0],
  [1.1, 5_000],
  [2, -3_600_000],
] as const;

/** Makes hosts and network fail, until it is ended. */
export class Chaos<T extends Target> {
  readonly #agenda: Agenda;
  readonly #random: Random;
  readonly #network: Network;
  readonly #targets: () => readonly [T, ...T[]];
  isActive = true;
  /** Number of processes that were ended. */
  crashes = 0;

  /** @param targets returns all members that can fail */
  constructor(agenda: Agenda, random: Random, network: Network, targets: () => readonly [T, ...T[]]) {
    this.#agenda = agenda;
    this.#random = random;
    this.#network = network;
    this.#targets = targets;
  }

  /**
   * Draws a few kinds of faults, so that some runs go far in between.
   * @param own faults of the members' program
   */
  drawFaults(own: readonly Fault<T>[]): [Fault<T>, ...Fault<T>[]] {
    const faults: readonly Fault<T>[] = [
      (target) => this.takeDown(target, () => target.host.kill()),
      (target) => this.takeDown(target, () => target.host.cutPower()),
      () => this.#blackOut(),
      (target) => target.host.process?.pause(this.#random.pick([50, 1_000, 10_000])),
      () => this.#partition(),
      () => this.#changeWeather(),
      ({ host }) => {
        [host.clock.rate, host.clock.wallOffsetMs] =
          this.#random.pick<readonly [number, number]>(clockErrors);
      },
      ({ host }) => {
        host.maxSyncMs = this.#random.pick([1, 5, 50, 2_000]);
      },
      ...own,
    ];
    return [() => this.#network.heal(), ...faults.filter(() => this.#random.chance(0.4))];
  }

  /** Runs an action again and again, `meanMs` apart on average. */
  repeat(meanMs: number, action: () => void): void {
    this.#agenda.after(this.#random.between(1, 2 * meanMs), () => {
      if (this.isActive) {
        action();
        this.repeat(meanMs, action);
      }
    });
  }

  anyTarget(): T {
    return this.#random.pick(this.#targets());
  }

  /** Stops a member, and starts it again some time later. */
  takeDown(target: T, stop: () => void): void {
    if (target.isDown) {
      return;
    }
    this.crashes += 1;
    stop();
    this.#agenda.after(this.#random.pick([10, 500, 5_000]), () => {
      if (this.isActive && target.isDown) {
        target.start();
      }
    });
  }

  /** Leaves a member alone, or with one other. */
  isolate(id: bigint): void {
    this.#network.heal();
    const companion = this.#random.chance(0.5) ? id : this.anyTarget().id;
    this.#network.partition(new Set([id, companion]), this.#ids(), false);
  }

  /** Ends all faults. Members that are down stay down. */
  end(): void {
    this.isActive = false;
    this.#network.heal();
    this.#network.faults = calm;
    for (const { host } of this.#targets()) {
      host.clock.rate = 1;
      host.clock.wallOffsetMs = 0;
      host.maxSyncMs = 5;
    }
  }

  #ids(): bigint[] {
    return this.#targets().map(({ id }) => id);
  }

  #blackOut(): void {
    for (const target of this.#targets()) {
      this.takeDown(target, () => target.host.cutPower());
    }
  }

  #partition(): void {
    const ids = this.#ids();
    const left = ids.filter(() => this.#random.chance(0.5));
    this.#network.partition(new Set(left), ids, this.#random.chance(0.3));
  }

  #changeWeather(): void {
    this.#network.faults = {
      dropRate: this.#random.pick([0, 0.02, 0.2]),
      duplicateRate: this.#random.pick([0, 0.1]),
      maxDelay: this.#random.pick([3, 30, 500]),
    };
  }
}
