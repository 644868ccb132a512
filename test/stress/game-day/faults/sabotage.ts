/** The acts that faults are made of. Each is noted in the transcript. */

import { copyFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { Diagnoses } from '../checks/diagnoses.js';
import type { KeptWrites } from '../checks/kept-writes.js';
import type { Writer } from '../checks/writer.js';
import type { Machine } from '../cluster.js';
import { cutOff, plugBackIn, reconnect, unplug } from '../hosts/network.js';
import type { ServerProcess } from '../hosts/server-process.js';
import type { Layout } from '../layouts/layout.js';
import { waitUntil } from '../limits.js';
import { Terminal } from '../operator/terminal.js';
import { type Login, loginFlags } from '../places/login.js';
import type { Transcript } from '../transcript.js';
import type { Trouble } from './fault.js';

export const backupPath = '/root/backup.db';

const backupDirectory = '/var/backups/etcd';
/** The backup is part of the set-up, and must not fail on a loaded machine. */
const patientFlags = '--dial-timeout=60s --command-timeout=60s';
const burstWrites = 20;
const setupLimitMs = 60_000;

interface Game {
  readonly layout: Layout;
  readonly login: Login;
  readonly writer: Writer;
  readonly keptWrites: KeptWrites;
  readonly diagnoses: Diagnoses;
  readonly transcript: Transcript;
}

export async function insist(failure: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
  if (!(await waitUntil(setupLimitMs, isDone))) {
    throw new Error(`the fault could not be set up: ${failure}`);
  }
}

export class Sabotage {
  /** The host where the operator begins. */
  operatorMachine: Machine;
  /** True if the members belong to two clusters. */
  hasSplit = false;
  readonly #game: Game;
  readonly #repairs: (() => Promise<void>)[] = [];
  /** The last run of each member that was killed, or whose host is gone. */
  readonly #lastRuns = new Map<Machine, ServerProcess | undefined>();
  /** The members whose host was changed while they were down, and that have not started since. */
  readonly #untried = new Set<Machine>();

  constructor(game: Game, operatorMachine: Machine) {
    this.#game = game;
    this.operatorMachine = operatorMachine;
  }

  /** Nobody is there to type a password. */
  get #login(): string {
    return this.#game.login === 'none' ? '' : loginFlags['password file'].join(' ');
  }

  get troubledMachine(): Machine | undefined {
    return this.#game.diagnoses.trouble?.machine;
  }

  /** False if a start on the data that the faults have left could begin an empty cluster, or change the fault. */
  isStartHarmless(machine: Machine): boolean {
    return !this.#untried.has(machine) && this.#game.diagnoses.trouble?.hidesData !== true;
  }

  /** The member's data may be a cluster of its own. */
  forbidStart(machine: Machine): void {
    this.#untried.add(machine);
  }

  sendOperator(machine: Machine): void {
    this.operatorMachine = machine;
  }

  /** The operator begins on the host of the trouble, and its member has to work in the end. */
  expect(trouble: Trouble): void {
    this.sendOperator(trouble.machine);
    this.#game.diagnoses.expect(trouble);
  }

  /** Has a burst of writes acknowledged. */
  write(...machines: readonly Machine[]): Promise<void> {
    return this.#apply('takes writes', machines, async (machine) => {
      for (let count = 0; count < burstWrites; count++) {
        await insist(`${machine.host.name} takes no writes`, () => this.#game.writer.probe(machine));
      }
    });
  }

  /** Kills a member whose database has every acknowledged write, so that damage to its log loses none. `others` end with it. */
  killAfterCommit(machine: Machine, ...others: readonly Machine[]): Promise<void> {
    const { writer } = this.#game;
    return writer.hold(async () => {
      // A physical compaction commits the backend. A revision can be compacted only once, so each try has its own.
      await insist(`${machine.host.name} does not compact`, async () => {
        const request = (await writer.probe(machine)) && {
          revision: writer.ledger.writes.at(-1)?.revision,
          physical: true,
        };
        return request && (await machine.gateway.call('kv/compaction', request)) !== undefined;
      });
      await this.kill(machine, ...others);
    });
  }

  /** Gives each host a backup. The program also remembers the directory on `source`, so a salvage there may use it. */
  async backUp(source: Machine, machines: readonly Machine[]): Promise<void> {
    this.#game.keptWrites.noteBackup();
    await this.change(source, `saves ${backupPath} for all hosts`, async () => {
      await source.host.run(
        `mkdir -p ${backupDirectory}; etcdscope snapshot save --dir ${backupDirectory} ${patientFlags} ${this.#login}; cp "$(ls -t ${backupDirectory}/*.db | head -n 1)" ${backupPath}`,
      );
      for (const { host } of machines.filter((each) => each !== source)) {
        copyFileSync(source.host.locate(backupPath), host.locate(backupPath));
      }
    });
  }

  /**
   * Takes a cluster that works back to the backup, while its clients write.
   * @param killAfterMs if set, the first run is killed this long after its first step has begun
   */
  async restore(machine: Machine, killAfterMs: number | undefined): Promise<void> {
    const { keptWrites, diagnoses, transcript } = this.#game;
    keptWrites.noteRestore();
    this.hasSplit = true;
    diagnoses.noteConfirmation();
    for (const afterMs of new Set([killAfterMs, undefined])) {
      transcript.note(
        `fault: ${machine.host.name} restores the backup${afterMs === undefined ? '' : ', and is killed'}`,
      );
      const run = new Terminal(
        machine.host,
        `etcdscope repair --yes --from ${backupPath} ${this.#login}`,
        () => undefined,
      );
      const hasEnded = (): boolean => run.code !== undefined;
      if (afterMs !== undefined) {
        await insist('the restore does not begin', () => hasEnded() || run.output.includes('step 1 of'));
        await pause(afterMs);
        run.kill();
      }
      await waitUntil(setupLimitMs, hasEnded);
      transcript.quote(run.output);
      if (afterMs === undefined && run.code !== 0) {
        transcript.violate('progress', `the restore on ${machine.host.name} ended with ${run.code}`);
      }
    }
  }

  /** Changes something on a host. @param what follows the host's name in the transcript */
  change(machine: Machine, what: string, change: () => Promise<void> | void): Promise<void> {
    if (machine.supervisor.process?.hasExited !== false) {
      this.#untried.add(machine);
    }
    return this.#apply(what, [machine], async () => change());
  }

  /** Starts a member, and waits until its etcd prints the message that proves the state. */
  async bootInto(machine: Machine, message: RegExp): Promise<void> {
    const { host, supervisor } = machine;
    const { length } = supervisor.output;
    this.boot(machine);
    await insist(`${host.name} does not print ${message}`, () =>
      message.test(supervisor.output.slice(length)),
    );
  }

  /** Like `bootInto`, for a message with which etcd ends. */
  async failToStart(machine: Machine, message: RegExp): Promise<void> {
    await this.bootInto(machine, message);
    await machine.supervisor.process?.exit;
  }

  /** Marks the acknowledged writes whose last copy is gone. Only a plan that announces a loss excuses them. */
  noteDestroyed(isDestroyed: (key: string) => boolean): void {
    this.#game.keptWrites.noteDestroyed(isDestroyed);
  }

  /** Notes a cause that a later start can show. */
  allowCause(machine: Machine, cause: string): void {
    this.#game.diagnoses.allow(machine, cause);
  }

  /** The members belong to two clusters, as after a confirmed rescue. */
  noteSplit(): void {
    this.hasSplit = true;
    this.#game.diagnoses.noteConfirmation();
  }

  /** The keys of all acknowledged writes so far, the oldest first. */
  listKeys(): readonly string[] {
    return this.#game.writer.ledger.writes.map(({ key }) => Buffer.from(key, 'base64').toString());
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
    return this.#apply('is killed, and stays down', machines, (machine) => this.#takeAway(machine));
  }

  freeze(...machines: readonly Machine[]): Promise<void> {
    for (const machine of machines) {
      this.#game.diagnoses.allow(machine, 'process-frozen');
    }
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
    return this.#apply('is gone permanently', machines, async (machine) => {
      await unplug(machine.host);
      await this.#takeAway(machine);
    });
  }

  /** The voters that are still killed or gone, and have no other trouble. */
  listAbsent(): readonly Machine[] {
    return [...this.#lastRuns]
      .filter(([{ supervisor, isLearner }, run]) => supervisor.process === run && !isLearner)
      .map(([machine]) => machine)
      .filter((machine) => machine !== this.#game.diagnoses.trouble?.machine);
  }

  /** Starts absent members on their data, also on hosts that seemed to be gone. */
  async bringBack(machines: readonly Machine[]): Promise<void> {
    for (const machine of machines) {
      const { host, supervisor } = machine;
      if (host.link === 'gone') {
        await plugBackIn(host);
        void this.#game.writer.writeForever(machine);
      }
      this.#game.transcript.note(`${host.name} returns`);
      supervisor.willFailOnce = false;
      supervisor.boot();
    }
  }

  /** The host stays up. Its etcd stays down, or the fault itself would begin a second cluster. */
  wipe(...machines: readonly Machine[]): Promise<void> {
    const { dataDirectory, walDirectory = '' } = this.#game.layout;
    return this.#apply('has lost its disk', machines, async (machine) => {
      await machine.supervisor.crash();
      await machine.host.run(`rm -rf ${dataDirectory}/member ${walDirectory}`);
      this.#untried.add(machine);
      this.#game.keptWrites.noteWipe(machine);
      this.#game.diagnoses.allow(machine, 'empty-directory');
    });
  }

  /** The only voter loses its disk, and begins again without keys. No file is left that could tell of its writes. */
  startEmpty(machine: Machine): Promise<void> {
    return this.#game.writer.hold(async () => {
      await this.wipe(machine);
      this.#game.keptWrites.forgetWrites();
      this.boot(machine);
    });
  }

  /** Ends no back-off: the member stays down until somebody starts it. */
  powerOff(machine: Machine): Promise<void> {
    return this.#apply('loses power', [machine], ({ supervisor }) => supervisor.crash());
  }

  boot(...machines: readonly Machine[]): void {
    for (const machine of machines) {
      this.#game.transcript.note(`fault: ${machine.host.name} starts again`);
      this.#untried.delete(machine);
      machine.supervisor.boot();
    }
  }

  /** Ends the faults that pass by themselves: a cut in the network, and the kubelet's back-off. */
  async letTimePass(): Promise<void> {
    for (const repair of this.#repairs.splice(0)) {
      await repair();
    }
  }

  async #takeAway(machine: Machine): Promise<void> {
    await machine.supervisor.crash();
    this.#lastRuns.set(machine, machine.supervisor.process);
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
