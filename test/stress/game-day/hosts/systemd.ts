/** A stand-in for systemd with one unit, etcd.service. */

import { setTimeout as pause } from 'node:timers/promises';
import { waitUntil } from '../limits.js';
import type { Host } from './host.js';
import { Journal } from './journal.js';
import { failingProgram, ServerProcess } from './server-process.js';
import { type Supervisor, succeed, type ToolResult } from './supervisor.js';
import { buildCommand, findSetting, readUnit, type Unit } from './unit-file.js';

/** `TimeoutStartSec`, unless the unit sets it. It is shorter than systemd's while the operator waits for it. */
const startLimitMs = { unattended: 90_000, attended: 6_000 };
/** `RestartSec`, unless the unit sets it. */
const restartMs = 100;

export class Systemd implements Supervisor {
  process: ServerProcess | undefined;
  output = '';
  readonly retriesForever = false;
  readonly isRestarting = false;
  willFailOnce = false;
  readonly #host: Host;
  readonly #journal: Journal;
  readonly #variables = new Map<string, string>();
  #unit: Unit;
  #isWanted = false;
  #timedOut: ServerProcess | undefined;
  #stopped: ServerProcess | undefined;
  /** The last run that the unit's `Restart=` applies to. */
  #restartable: ServerProcess | undefined;
  #restarts = 0;
  #stop = Promise.resolve();

  constructor(host: Host) {
    this.#host = host;
    this.#unit = readUnit(host);
    this.#journal = new Journal(host);
  }

  boot(): void {
    this.#isWanted = true;
    if (this.process?.hasExited !== false) {
      this.#launch();
    }
  }

  async start(): Promise<void> {
    await this.#stop;
    this.boot();
  }

  endBackOff(): boolean {
    const isDue = this.#isRestartDue;
    if (isDue) {
      this.#journal.noteRestart(++this.#restarts);
      this.#launch();
    }
    return isDue;
  }

  stop(): Promise<void> {
    this.#isWanted = false;
    this.#stopped = this.process;
    this.#stop = this.process?.stop() ?? Promise.resolve();
    // systemd sends SIGCONT with the SIGTERM.
    this.process?.thaw();
    return this.#stop;
  }

  /** The unit is left as after `start-limit-hit`. */
  async crash(): Promise<void> {
    this.#isWanted = false;
    await this.process?.kill();
  }

  #launch(): void {
    const { program, variables } = buildCommand(this.#host, this.#unit, this.#variables);
    this.#journal.beginRun();
    const process = new ServerProcess(this.#host, {
      program: this.willFailOnce ? failingProgram : program,
      variables,
      onLine: (line) => {
        this.output += `${line}\n`;
        this.#journal.addOutput(line);
      },
    });
    this.willFailOnce = false;
    this.process = process;
    void this.#awaitStart(process, this.#startLimitMs);
    void this.#supervise(process);
  }

  get #startLimitMs(): number {
    const seconds = findSetting(this.#unit, 'TimeoutStartSec');
    return seconds === undefined
      ? startLimitMs.unattended
      : Number(seconds) * 1_000 || Number.POSITIVE_INFINITY;
  }

  /** True if systemd waits for a notification that etcd cannot send. */
  get #missesNotification(): boolean {
    return (
      findSetting(this.#unit, 'Type') === 'notify' &&
      findSetting(this.#unit, 'UnsetEnvironment') === 'NOTIFY_SOCKET'
    );
  }

  get #isRestartDue(): boolean {
    return this.#isWanted && this.process !== undefined && this.process === this.#restartable;
  }

  get #state(): 'active' | 'activating' | 'inactive' {
    if (this.#isRestartDue) {
      return 'activating';
    }
    if (this.process?.hasExited !== false) {
      return 'inactive';
    }
    return this.process.isReady && !this.#missesNotification ? 'active' : 'activating';
  }

  /** Returns true if etcd has become ready. Otherwise the start has failed, and the process has ended. */
  async #awaitStart(process: ServerProcess, limitMs: number): Promise<boolean> {
    const isNotify = findSetting(this.#unit, 'Type') === 'notify';
    const hasStarted = (): boolean => !isNotify || (process.isReady && !this.#missesNotification);
    if (!(await waitUntil(limitMs, () => hasStarted() || process.hasExited))) {
      // Other starts time out only because the game's limit is short, which triage must not blame.
      if (this.#missesNotification) {
        this.#journal.noteStartTimeout();
      }
      this.#timedOut = process;
      await process.stop();
    }
    return !process.hasExited;
  }

  async #supervise(process: ServerProcess): Promise<void> {
    const code = await process.exit;
    this.#journal.endRun(code, this.#stopped === process);
    const isAbnormal = this.#timedOut === process || code === undefined;
    const policies = [
      'always',
      ...(isAbnormal || code !== 0 ? ['on-failure'] : []),
      ...(isAbnormal ? ['on-abnormal'] : []),
    ];
    if (policies.includes(findSetting(this.#unit, 'Restart') ?? 'no')) {
      this.#restartable = process;
      await pause(Number(findSetting(this.#unit, 'RestartSec')) * 1_000 || restartMs);
      if (this.process === process) {
        this.endBackOff();
      }
    }
  }

  async runTool(tool: string, args: readonly string[]): Promise<ToolResult | undefined> {
    if (tool === 'journalctl') {
      return succeed(this.#journal.query(args));
    }
    const [verb = '', ...operands] = args.filter((arg) => !arg.startsWith('-'));
    switch (verb) {
      case 'daemon-reload':
        this.#unit = readUnit(this.#host);
        return succeed();
      case 'set-environment':
      case 'unset-environment':
        for (const [name = '', ...value] of operands.map((operand) => operand.split('='))) {
          this.#variables.delete(name);
          if (verb === 'set-environment') {
            this.#variables.set(name, value.join('='));
          }
        }
        return succeed();
      default: {
        if (!/^etcd(?:\.service)?$/u.test(operands.join(' '))) {
          return { code: 5, output: `Unit ${operands.join(' ')} not found.\n` };
        }
        const job = this.#runJob(
          verb,
          args.includes('--no-block') ? this.#startLimitMs : startLimitMs.attended,
        );
        return args.includes('--no-block') ? succeed() : job;
      }
    }
  }

  async #runJob(verb: string, limitMs: number): Promise<ToolResult | undefined> {
    switch (verb) {
      case 'stop':
        await this.stop();
        return succeed();
      case 'start':
      case 'restart':
        await (verb === 'restart' ? this.stop() : this.#stop);
        this.boot();
        return this.process !== undefined && (await this.#awaitStart(this.process, limitMs))
          ? succeed()
          : { code: 1, output: 'Job for etcd.service failed.\n' };
      case 'reset-failed':
        return succeed();
      case 'status':
      case 'is-active': {
        const state = this.#state;
        const output = verb === 'status' ? `etcd.service\n     Active: ${state}\n` : `${state}\n`;
        return { code: state === 'active' ? 0 : 3, output };
      }
      case 'show':
        return succeed(this.#formatProperties());
      default:
        return undefined;
    }
  }

  #formatProperties(): string {
    const limitMs = this.#startLimitMs;
    const subState = { active: 'running', activating: 'start', inactive: 'dead' }[this.#state];
    return [
      'LoadState=loaded',
      `SubState=${this.#isRestartDue ? 'auto-restart' : subState}`,
      `Type=${findSetting(this.#unit, 'Type')}`,
      `TimeoutStartUSec=${Number.isFinite(limitMs) ? `${limitMs / 1_000}s` : 'infinity'}\n`,
    ].join('\n');
  }
}
