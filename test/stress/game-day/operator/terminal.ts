/** One typed command in a pseudo-terminal on a host. */

import { stripVTControlCharacters } from 'node:util';
import { type IPty, spawn } from '@lydell/node-pty';
import { findChild, type Host } from '../hosts/host.js';

const alternateScreen = '\u001B[?1049h';

/** Returns the confirmation for a prompt at the end of the output. */
function findConfirmation(output: string): string | undefined {
  const word = /Type (.+) to confirm: $/u.exec(output)?.[1];
  return word ?? (/(?:Type yes or no:|\[y\/N\]) $/u.test(output) ? 'yes' : undefined);
}

interface Session {
  readonly columns?: number;
  /** The program that starts the shell. */
  readonly launcher?: readonly string[];
  /** Is typed whenever a command asks for it. */
  readonly password?: string;
}

export class Terminal {
  /** Undefined while the command runs. */
  code: number | undefined;
  readonly #pty: IPty;
  #raw = '';
  #confirmedLength = 0;

  /** @param onPrompt gets the text above a prompt, and the answer that confirms it */
  constructor(
    host: Host,
    line: string,
    onPrompt: (plan: string, confirmation: string) => void,
    { columns = 200, launcher = [], password }: Session = {},
  ) {
    // nsenter leads the session. If ctrl+c ended it, the command would get SIGHUP in the middle of its clean-up.
    // It also outlives a hangup, so that its exit is the command's exit.
    const nsenter = [
      '--ignore-signal=INT,HUP',
      'nsenter',
      ...host.enter([...launcher, 'bash', '-c', line], ['TERM=xterm-256color']),
    ];
    this.#pty = spawn('env', nsenter, { cols: columns, rows: 50 });
    this.#pty.onExit(({ exitCode, signal }) => {
      this.code = signal ? 128 + signal : exitCode;
    });
    this.#pty.onData((data) => {
      this.#raw += data;
      const unconfirmed = stripVTControlCharacters(this.#raw.slice(this.#confirmedLength));
      const confirmation = findConfirmation(unconfirmed);
      if (confirmation !== undefined) {
        this.#confirmedLength = this.#raw.length;
        onPrompt(unconfirmed, confirmation);
      } else if (password !== undefined && /Password(?: of \w+)?: $/u.test(unconfirmed)) {
        this.#confirmedLength = this.#raw.length;
        this.typeLine(password);
      }
    });
  }

  /** The text on the screen. A line that was drawn again has its last state. */
  get output(): string {
    const lines = stripVTControlCharacters(this.#raw).split(/\r*\n/u);
    return lines.map((line) => line.slice(line.lastIndexOf('\r') + 1)).join('\n');
  }

  /** True if the command has opened the inspector. */
  get isFullScreen(): boolean {
    return this.#raw.includes(alternateScreen);
  }

  typeLine(text: string): void {
    this.#pty.write(`${text}\r`);
  }

  /** Signals only the command's own process. Does nothing after its end. */
  signal(name: NodeJS.Signals): void {
    const pid = findChild(this.#pty.pid);
    try {
      if (pid !== undefined) {
        process.kill(pid, name);
      }
    } catch {
      // The command has just ended.
    }
  }

  pressCtrlC(): void {
    this.#pty.write('\u0003');
  }

  /** Drops the connection: the terminal is gone, and the shell sends SIGHUP to its job. */
  hangUp(): void {
    // The types of node-pty lack this method, which closes the master side.
    (this.#pty as IPty & { destroy(): void }).destroy();
    process.kill(-this.#pty.pid, 'SIGHUP');
  }

  /** Sends SIGKILL to the command's process group. */
  kill(): void {
    try {
      process.kill(-this.#pty.pid, 'SIGKILL');
    } catch {
      // The command has ended, or has not made its group yet.
      this.#pty.kill('SIGKILL');
    }
  }
}
