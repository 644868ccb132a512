import { type IPty, spawn } from '@lydell/node-pty';
import xterm from '@xterm/headless';
import { afterTimeout, longTimeoutVariables } from '../timeouts.js';
import { bundle } from './bundle.js';
import { followWholeFrames } from './whole-frames.js';

/** A program in a real pseudo-terminal, with the screen that a user would see. */
export interface Terminal {
  readonly pid: number;
  /** The terminal emulator, for details that the text does not show. */
  readonly emulator: xterm.Terminal;
  /** The whole screen as text, without spaces at the line ends, as its last complete frame shows it. */
  screen(): string;
  /** Sends key presses as a terminal does. */
  type(keys: string): void;
  resize(columns: number, rows: number): void;
  /** Waits until the screen has this text. If it does not appear, the error shows the screen. */
  see(text: string | RegExp): Promise<string>;
  /** Waits until the condition is true for the screen. */
  until(what: string, holds: (screen: string) => boolean): Promise<void>;
  /** Waits until the screen no longer has this text. */
  unsee(text: string | RegExp): Promise<void>;
  /** Resolves with the exit code when the program ends. */
  readonly exited: Promise<number>;
  /** Returns everything that the program has written. */
  written(): string;
  kill(signal?: string): void;
  /** Simulates a closed window, or a lost connection to the host. */
  closeWindow(): void;
}

export interface TerminalOptions {
  readonly columns?: number;
  readonly rows?: number;
  readonly env?: Readonly<Record<string, string>>;
}

/** Runs the built program with these arguments. */
export function openTerminal(args: readonly string[], options: TerminalOptions = {}): Terminal {
  return openCommand(process.execPath, [bundle, ...args], options);
}

export function openCommand(
  command: string,
  args: readonly string[],
  { columns = 120, rows = 40, env = {} }: TerminalOptions = {},
): Terminal {
  const screen = new xterm.Terminal({ cols: columns, rows, allowProposedApi: true, scrollback: 0 });
  const child = spawn(command, [...args], { cols: columns, rows, env: { ...plainEnvironment(), ...env } });
  const watchers = new Set<() => void>();
  const frames = followWholeFrames(screen, () => {
    for (const watcher of watchers) {
      watcher();
    }
  });
  let written = '';
  child.onData((data) => {
    written += data;
    screen.write(data, frames.update);
  });
  const exited = new Promise<number>((resolve) => child.onExit(({ exitCode }) => resolve(exitCode)));
  const until: Terminal['until'] = (what, holds) =>
    waitFor(watchers, what, () => holds(frames.text()), frames.text);
  return {
    pid: child.pid,
    emulator: screen,
    screen: frames.text,
    type: (keys) => child.write(keys),
    resize(nextColumns, nextRows) {
      screen.resize(nextColumns, nextRows);
      child.resize(nextColumns, nextRows);
      frames.update();
    },
    async see(wanted) {
      await until(`to see ${String(wanted)}`, (shown) => contains(shown, wanted));
      return frames.text();
    },
    until,
    unsee: (unwanted) => until(`not to see ${String(unwanted)}`, (shown) => !contains(shown, unwanted)),
    exited,
    written: () => written,
    kill: (signal) => child.kill(signal),
    closeWindow: () => hangUp(child),
  };
}

/** Closes our side of the pseudo-terminal. node-pty can do this, but its types do not have the function. */
function hangUp(child: IPty): void {
  if (!('destroy' in child) || typeof child.destroy !== 'function') {
    throw new Error('this node-pty cannot close a pseudo-terminal');
  }
  child.destroy();
}

/** Returns a minimal environment, so that the user's own variables do not affect the program under test. */
export function plainEnvironment(): Record<string, string> {
  return {
    PATH: process.env['PATH'] ?? '',
    HOME: process.env['HOME'] ?? '',
    TERM: 'xterm-256color',
    LANG: 'C.UTF-8',
    TZ: 'UTC',
    // Most tests begin in the tree. Those of the first screen set this to ''.
    ETCDSCOPE_FIRST_PANE: 'keys',
    ...longTimeoutVariables,
  };
}

function contains(text: string, wanted: string | RegExp): boolean {
  return typeof wanted === 'string' ? text.includes(wanted) : wanted.test(text);
}

function waitFor(
  watchers: Set<() => void>,
  what: string,
  holds: () => boolean,
  screen: () => string,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const check = (): void => {
      if (holds()) {
        done();
        watchers.delete(check);
        resolve();
      }
    };
    const done = afterTimeout((waited) => {
      watchers.delete(check);
      reject(new Error(`waited ${waited} ${what}; the screen is:\n${screen()}`));
    });
    watchers.add(check);
    check();
  });
}
