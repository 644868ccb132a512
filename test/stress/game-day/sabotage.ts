/** The acts that faults are made of. Each is noted in the transcript. */

import type { KeptWrites } from './checks/kept-writes.js';
import type { Writer } from './checks/writer.js';
import type { Machine } from './cluster.js';
import { cutOff, reconnect, unplug } from './hosts/network.js';
import type { Layout } from './layouts/layout.js';
import { waitUntil } from './limits.js';
import type { Transcript } from './transcript.js';

const burstWrites = 20;

interface Game {
  readonly layout: Layout;
  readonly writer: Writer;
  readonly keptWrites: KeptWrites;
  readonly transcript: Transcript;
}

export class Sabotage {
  /** The host where the operator begins. */
  operatorMachine: Machine;
  readonly #game: Game;
  readonly #repairs: (() => Promise<void>)[] = [];

  constructor(game: Game, operatorMachine: Machine) {
    this.#game = game;
    this.operatorMachine = operatorMachine;
  }

  sendOperator(machine: Machine): void {
    this.operatorMachine = machine;
  }

  /** Has a burst of writes acknowledged. */
  write(...machines: readonly Machine[]): Promise<void> {
    return this.#apply('takes writes', machines, async (machine) => {
      for (let count = 0; count < burstWrites; count++) {
        if (!(await waitUntil(60_000, () => this.#game.writer.probe(machine)))) {
          throw new Error(`the fault could not be set up: ${machine.host.name} takes no writes`);
        }
      }
    });
  }

  stop(...machines: readonly Machine[]): Promise<void> {
    return this.#apply('is stopped', machines, ({ supervisor }) => supervisor.stop());
  }

  kill(...machines: readonly Machine[]): Promise<void> {
    for (const { host, supervisor } of machines.filter((each) => each.supervisor.retriesForever)) {
      this.#repairs.push(async () => {
        this.#game.transcript.note(`the back-off on ${host.name} is over`);
        supervisor.boot();
      });
    }
    return this.#apply('is killed, and stays down', machines, ({ supervisor }) => supervisor.crash());
  }

  freeze(...machines: readonly Machine[]): Promise<void> {
    return this.#apply('is frozen', machines, async ({ supervisor }) =>
      supervisor.process?.signal('SIGSTOP'),
    );
  }

  cutOff(...machines: readonly Machine[]): Promise<void> {
    for (const { host } of machines) {
      this.#repairs.push(() => {
        this.#game.transcript.note(`${host.name} is connected again`);
        return reconnect(host);
      });
    }
    return this.#apply('is cut off', machines, ({ host }) => cutOff(host));
  }

  destroy(...machines: readonly Machine[]): Promise<void> {
    return this.#apply('is gone permanently', machines, async ({ host, supervisor }) => {
      await unplug(host);
      await supervisor.crash();
    });
  }

  /** The host stays up. Its etcd stays down, or the fault itself would begin a second cluster. */
  wipe(...machines: readonly Machine[]): Promise<void> {
    const { dataDirectory, walDirectory = '' } = this.#game.layout;
    return this.#apply('has lost its disk', machines, async (machine) => {
      await machine.supervisor.crash();
      await machine.host.run(`rm -rf ${dataDirectory}/member ${walDirectory}`);
      this.#game.keptWrites.noteWipe(machine);
    });
  }

  boot(...machines: readonly Machine[]): void {
    for (const { host, supervisor } of machines) {
      this.#game.transcript.note(`fault: ${host.name} starts again`);
      supervisor.boot();
    }
  }

  /** Ends the faults that pass by themselves: a cut in the network, and the kubelet's back-off. */
  async letTimePass(): Promise<void> {
    for (const repair of this.#repairs.splice(0)) {
      await repair();
    }
  }

  /** Reads each member first, to know how much data it has. */
  async #apply(
    what: string,
    machines: readonly Machine[],
    act: (machine: Machine) => Promise<void>,
  ): Promise<void> {
    await Promise.all(machines.map((machine) => this.#game.writer.read(machine)));
    await Promise.all(machines.map(act));
    for (const { host } of machines) {
      this.#game.transcript.note(`fault: ${host.name} ${what}`);
    }
  }
}
