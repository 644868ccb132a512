import { SimulatedDisk } from '../../../support/ports/simulated-disk.js';
import type { Agenda } from './agenda.js';
import { HostClock } from './host-clock.js';
import { Process } from './process.js';
import type { Random } from './random.js';

/** A simulated machine that runs one process at a time. Its disk keeps what was synced when the power fails. */
export class Host {
  readonly clock: HostClock;
  /** Longest time that a sync takes. */
  maxSyncMs = 5;
  readonly #agenda: Agenda;
  readonly #random: Random;
  readonly #disk: SimulatedDisk;
  #process: Process | undefined;

  constructor(agenda: Agenda, random: Random) {
    this.clock = new HostClock(agenda);
    this.#agenda = agenda;
    this.#random = random;
    this.#disk = new SimulatedDisk(random);
  }

  /** The running process. */
  get process(): Process | undefined {
    return this.#process;
  }

  start(): Process {
    this.kill();
    this.#disk.restart();
    this.#process = new Process(this.#agenda, this, this.#disk, this.#random.fork());
    return this.#process;
  }

  /** Ends the process. Its writes stay in the cache of the host. */
  kill(): void {
    this.#process?.end();
    this.#process = undefined;
  }

  /** Ends the process and loses what was not synced, in whole or in parts. */
  cutPower(): void {
    this.kill();
    this.#disk.cutPower();
  }
}
