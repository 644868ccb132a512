/** Types one command and stays with it to its end. Checks `commands-end`. */

import type { Machine } from '../cluster.js';
import { waitUntil } from '../limits.js';
import { password } from '../places/login.js';
import { asUser } from '../places/user.js';
import type { Transcript } from '../transcript.js';
import { Terminal } from './terminal.js';

const commandLimitMs = 60_000;
/** The operator's wait for a member: with a start on its way, and without. */
const memberWaitMs = { expected: 15_000, unexpected: 3_000 };

/** No sentence is wrapped, so that a command and the name of its host are on one line. */
const columns = 2_000;

const quotedLogLength = 300;

const mayWait = /etcdscope member (?:add|replace|promote) /u;
/** The operator sits out a wait that says how long it takes. */
const saysItWaits = /\bwait(?:s|ing)\b(?!.* s to come back)/u;

export interface Interruption {
  readonly signal: 'ctrl+c' | 'SIGKILL';
  readonly afterMs: number;
  /** True if the time counts from the confirmation, when the command begins to change things. */
  readonly isAfterConfirmation: boolean;
}

/** An interruption for which the command waits. */
export interface Strike {
  isDue(): boolean;
  hit(terminal: Terminal): Promise<void>;
}

export interface Typing {
  readonly strike?: Strike | undefined;
  readonly interruption?: Interruption | undefined;
  /** Follows the output of a command that waits for a member. Returns true if that may have started the member. */
  readonly meanwhile?: ((output: string) => Promise<boolean>) | undefined;
  /** True for the shell of the user without root. */
  readonly isUser?: boolean;
}

export interface Outcome {
  readonly code: number | undefined;
  /** The output that `meanwhile` has not got. */
  readonly output: string;
  /** True if the operator has confirmed a prompt. */
  readonly isConfirmed: boolean;
}

/** The game's part in one typed command. */
export interface Visit {
  /** The prompt stays open until this resolves. */
  beforeConfirmation(plan: string): Promise<void>;
  /** Is not called for a command that the operator has interrupted, or next to which the operator has typed others. */
  afterEnd(outcome: Outcome): Promise<void>;
}

type BeginVisit = (machine: Machine, line: string) => Visit;

export class Typist {
  readonly #beginVisit: BeginVisit | undefined;
  readonly #transcript: Transcript;
  readonly #servers: Terminal[] = [];

  constructor(transcript: Transcript, beginVisit?: BeginVisit) {
    this.#beginVisit = beginVisit;
    this.#transcript = transcript;
  }

  async type(
    machine: Machine,
    line: string,
    { strike, interruption, meanwhile, isUser }: Typing = {},
  ): Promise<Outcome> {
    const { name } = machine.host;
    this.#transcript.note(`${name}${isUser ? '$' : '#'} ${line}`);
    const visit = this.#beginVisit?.(machine, line);
    const prompts: { readonly plan: string; readonly confirmation: string }[] = [];
    const terminal = new Terminal(
      machine.host,
      line,
      (plan, confirmation) => prompts.push({ plan, confirmation }),
      {
        columns,
        password,
        launcher: isUser ? asUser : [],
      },
    );
    if (/^(?:sudo )?etcd\s/u.test(line)) {
      return this.#leaveRunning(terminal);
    }
    const startMs = performance.now();
    let confirmedMs: number | undefined;
    const hasEnded = (): boolean => terminal.code !== undefined;
    const isWaiting = (): boolean =>
      mayWait.test(line) && saysItWaits.test(terminal.output.split('\n').at(-1) ?? '');
    const isDue = (): boolean =>
      interruption !== undefined &&
      performance.now() >
        interruption.afterMs +
          (interruption.isAfterConfirmation ? (confirmedMs ?? Number.POSITIVE_INFINITY) : startMs);
    const isStruck = (): boolean => strike?.isDue() === true;
    let followed = '';
    const awaitTurn = (): Promise<boolean> =>
      waitUntil(
        commandLimitMs,
        () =>
          hasEnded() || isStruck() || isDue() || isWaiting() || terminal.isFullScreen || prompts.length > 0,
      );
    let isInTime = await awaitTurn();
    // The time at a prompt does not count against the command.
    for (let prompt = prompts.shift(); prompt !== undefined; prompt = prompts.shift()) {
      await visit?.beforeConfirmation(prompt.plan);
      terminal.typeLine(prompt.confirmation);
      confirmedMs = performance.now();
      isInTime = await awaitTurn();
    }
    if (!hasEnded() && !isDue() && isWaiting()) {
      followed = terminal.output.replace(/.*$/u, '');
      this.#transcript.quote(followed);
      const isExpected = (await meanwhile?.(followed)) === true || line.includes(' promote ');
      await waitUntil(isExpected ? memberWaitMs.expected : memberWaitMs.unexpected, hasEnded);
    }
    const isInterrupted = !hasEnded();
    if (isStruck()) {
      await strike?.hit(terminal);
      isInTime = await waitUntil(commandLimitMs, hasEnded);
    } else if (isInTime && isInterrupted) {
      isInTime = await this.#interrupt(terminal, isDue() ? interruption?.signal : undefined);
    }
    const output = terminal.isFullScreen ? '' : terminal.output.slice(followed.length);
    this.#transcript.quote(line.includes('journalctl ') ? output.slice(-quotedLogLength) : output);
    if (isInTime) {
      this.#transcript.note(`${name}: exit code ${terminal.code}`);
    } else {
      this.#transcript.violate(
        'commands-end',
        `this does not end on ${name}: ${line.replaceAll('\\\n', '')}`,
      );
      terminal.kill();
    }
    const outcome = { code: terminal.code, output, isConfirmed: confirmedMs !== undefined };
    if (!isInterrupted && followed === '') {
      await visit?.afterEnd(outcome);
    }
    return outcome;
  }

  /** Ends each etcd that was started by hand, as a reboot would. */
  killServers(): void {
    for (const server of this.#servers.filter(({ code }) => code === undefined)) {
      server.kill();
    }
  }

  /** etcd itself is not meant to end. It keeps its terminal, and the operator opens another. */
  async #leaveRunning(terminal: Terminal): Promise<Outcome> {
    this.#servers.push(terminal);
    await waitUntil(memberWaitMs.unexpected, () => terminal.code !== undefined);
    this.#transcript.quote(terminal.output.split('\n').slice(-3).join('\n'));
    return { code: terminal.code, output: '', isConfirmed: false };
  }

  /** Returns false if the command does not end. */
  async #interrupt(terminal: Terminal, signal: Interruption['signal'] = 'ctrl+c'): Promise<boolean> {
    // A ctrl+c is lost if it comes before the shell has started.
    for (let press = 0; press < 2 && terminal.code === undefined; press++) {
      this.#transcript.note(`the operator sends ${signal}`);
      if (signal === 'SIGKILL') {
        terminal.kill();
      } else {
        terminal.pressCtrlC();
      }
      await waitUntil(commandLimitMs / 2, () => terminal.code !== undefined);
    }
    return terminal.code !== undefined;
  }
}
