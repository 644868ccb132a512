import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { eventually } from '../eventually.js';
import { bundle } from './bundle.js';
import { openCommand, type Terminal, type TerminalOptions } from './terminal.js';

/** The built program as an operator runs it: in a shell, which continues afterwards. */
export interface Shell extends Terminal {
  /** Returns the process id of the program, as soon as it runs. */
  programPid(): Promise<number>;
  /**
   * Waits until the program has ended, and asserts that it has restored the terminal.
   * @returns the exit code
   */
  backInShell(): Promise<number>;
  /** The directory for the program's settings, state and temporary files. */
  readonly directory: string;
}

/** The shell runs the program, and then prints the exit code and the terminal's settings. */
const tellHowItEnded = '"$0" "$@"; echo "exit code $?."; stty -a; echo "that was all."';

/** Opens a shell that ends with the test. The files that the program wrote are removed. */
export async function openShell(
  t: TestContext,
  args: readonly string[],
  options: TerminalOptions = {},
): Promise<Shell> {
  const directory = await mkdtemp(path.join(tmpdir(), 'etcdscope-shell-'));
  const env = { TMPDIR: directory, XDG_STATE_HOME: directory, ...options.env };
  const shell = openCommand('/bin/sh', ['-c', tellHowItEnded, process.execPath, bundle, ...args], {
    ...options,
    env,
  });
  const programPid = (): Promise<number> => eventually('the program runs', () => childrenOf(shell.pid)[0]);
  t.after(async () => {
    for (const pid of childrenOf(shell.pid)) {
      process.kill(pid, 'SIGKILL');
    }
    shell.kill('SIGKILL');
    await rm(directory, { recursive: true, force: true, maxRetries: 3 });
  });
  return {
    ...shell,
    directory,
    programPid,
    async backInShell() {
      await shell.see('that was all.');
      assertRestored(shell);
      return Number(/exit code (\d+)\./u.exec(shell.screen())?.[1]);
    },
  };
}

/**
 * Asserts that the main screen is active, the cursor is visible, bracketed paste and mouse are off, and the
 * line settings are those of a shell.
 */
function assertRestored(shell: Terminal): void {
  const { buffer, modes } = shell.emulator;
  const written = shell.written();
  assert.equal(buffer.active.type, 'normal');
  assert.equal(modes.bracketedPasteMode, false);
  assert.equal(modes.mouseTrackingMode, 'none');
  assert.ok(written.lastIndexOf('\x1b[?25h') >= written.lastIndexOf('\x1b[?25l'), 'the cursor is shown');
  const settings = written.slice(written.lastIndexOf('exit code'));
  for (const setting of ['icanon', 'echo', 'isig', 'icrnl', 'opost']) {
    assert.match(settings, new RegExp(`[\\s;]${setting}\\b`, 'u'));
  }
}

/** Returns the running child processes of a process (Linux). */
export function childrenOf(pid: number): readonly number[] {
  try {
    return readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean).map(Number);
  } catch {
    return [];
  }
}

/** Returns the children that are local members. Other children come and go, such as the reader of a WAL. */
export function membersOf(pid: number): readonly number[] {
  return childrenOf(pid).filter((child) => readVariables(child).includes('ETCDSCOPE_NODE_LIFETIME=stdin'));
}

function readVariables(pid: number): readonly string[] {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0');
  } catch {
    return [];
  }
}

export async function gone(pid: number): Promise<void> {
  await eventually(`process ${pid} is gone`, () => !existsSync(`/proc/${pid}`));
}

/** Waits until the directory contains no data of a temporary cluster. */
export async function temporaryDataGone(directory: string): Promise<void> {
  await eventually('temporary data is removed', () => temporaryData(directory).length === 0);
}

export function temporaryData(directory: string): readonly string[] {
  return readdirSync(directory).filter((name) => name.startsWith('etcdscope-local-'));
}
