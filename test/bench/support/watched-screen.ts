import { type IPty, spawn } from '@lydell/node-pty';
import xterm from '@xterm/headless';
import { plainEnvironment } from '../../support/program/terminal.js';

const columns = 120;

/** Runs a program on a screen of 120 columns, and measures when a given text appears. */
export class WatchedScreen {
  readonly #child: IPty;
  readonly #emulator: xterm.Terminal;
  readonly #ended: Promise<void>;
  #looks: ((arrivedMs: number) => void)[] = [];
  #bytes = 0;

  constructor(
    args: readonly string[],
    variables: Readonly<Record<string, string>> = {},
    rows = 40,
    program = process.execPath,
  ) {
    this.#emulator = new xterm.Terminal({ cols: columns, rows, allowProposedApi: true, scrollback: 0 });
    const env = { ...plainEnvironment(), ...variables };
    this.#child = spawn(program, [...args], { cols: columns, rows, env });
    this.#ended = new Promise((resolve) => this.#child.onExit(() => resolve()));
    this.#child.onData((data) => {
      const arrivedMs = performance.now();
      this.#bytes += Buffer.byteLength(data);
      this.#emulator.write(data, () => {
        for (const look of [...this.#looks]) {
          look(arrivedMs);
        }
      });
    });
  }

  get pid(): number {
    return this.#child.pid;
  }

  /** Number of bytes that the program has written so far. */
  get bytes(): number {
    return this.#bytes;
  }

  line(row: number): string {
    return this.#emulator.buffer.active.getLine(row)?.translateToString(true) ?? '';
  }

  text(): string {
    return Array.from({ length: this.#emulator.rows }, (_, row) => this.line(row)).join('\n');
  }

  type(keys: string): void {
    this.#child.write(keys);
  }

  /** @returns the arrival time (performance.now()) of the bytes that fulfilled the condition */
  until(what: string, holds: () => boolean, boundMs = 30_000): Promise<number> {
    return new Promise((resolve, reject) => {
      const finish = (settle: () => void): void => {
        clearTimeout(timer);
        this.#looks = this.#looks.filter((each) => each !== look);
        settle();
      };
      const look = (arrivedMs: number): void => {
        if (holds()) {
          finish(() => resolve(arrivedMs));
        }
      };
      const timer = setTimeout(
        () => finish(() => reject(new Error(`waited ${boundMs} ms ${what}:\n${this.text()}`))),
        boundMs,
      );
      this.#looks.push(look);
      look(performance.now());
    });
  }

  async close(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#ended;
    this.#emulator.dispose();
  }
}
