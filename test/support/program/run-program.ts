import { spawn } from 'node:child_process';
import { afterTimeout, longTimeoutVariablesFor } from '../timeouts.js';
import { bundle } from './bundle.js';
import { needsProcess } from './needs-process.js';

export interface Finished {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly stdin?: string;
}

/** A running instance of the built program, without a terminal. */
export interface RunningProgram {
  readonly pid: number | undefined;
  /** Resolves when stdout, or the named stream, contains the text. Fails if the program ends before. */
  see(text: string, stream?: 'stderr'): Promise<void>;
  /** Returns the output so far. */
  stdout(): string;
  signal(name: NodeJS.Signals): void;
  /** Stops reading the output, as `| head` does. */
  closeStdout(): void;
  /** Fails if the program hangs. */
  readonly finished: Promise<Finished>;
}

const createEnvironment = (args: readonly string[], { env }: RunOptions): Record<string, string> => ({
  PATH: process.env['PATH'] ?? '',
  HOME: process.env['HOME'] ?? '',
  TZ: 'UTC',
  ...longTimeoutVariablesFor(args[0]),
  ...env,
});

export function startProgram(args: readonly string[], options: RunOptions = {}): RunningProgram {
  const child = spawn(process.execPath, [bundle, ...args], { env: createEnvironment(args, options) });
  const watchers = new Set<() => void>();
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    stdout += chunk;
    for (const watcher of watchers) {
      watcher();
    }
  });
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
    stderr += chunk;
    for (const watcher of watchers) {
      watcher();
    }
  });
  const finished = new Promise<Finished>((resolve, reject) => {
    const done = afterTimeout((waited) => {
      child.kill('SIGKILL');
      reject(new Error(`etcdscope ${args.join(' ')} did not end in ${waited}; stderr: ${stderr}`));
    });
    child.on('error', reject);
    child.on('close', (code) => {
      done();
      resolve({ code, stdout, stderr });
    });
  });
  child.stdin.end(options.stdin ?? '');
  const see = (text: string, stream?: 'stderr'): Promise<void> =>
    new Promise((resolve, reject) => {
      const look = (): void => {
        if ((stream === 'stderr' ? stderr : stdout).includes(text)) {
          watchers.delete(look);
          resolve();
        }
      };
      watchers.add(look);
      look();
      finished.then(
        () => reject(new Error(`ended without ${text}; stdout: ${stdout} stderr: ${stderr}`)),
        reject,
      );
    });
  return {
    pid: child.pid,
    see,
    stdout: () => stdout,
    signal: (name) => child.kill(name),
    closeStdout: () => child.stdout.destroy(),
    finished,
  };
}

/**
 * Runs the built program without a terminal, until it ends by itself. Use it if the test is about the process: its id,
 * its locks, its memory, or what its exit releases.
 */
export function spawnProgram(args: readonly string[], options: RunOptions = {}): Promise<Finished> {
  return startProgram(args, options).finished;
}

/**
 * Runs a command line without a terminal, until it ends by itself. It runs in this process, which takes a tenth of the
 * time, unless it needs a process of its own. With ETCDSCOPE_SPAWN=1 it always gets one.
 */
export async function runProgram(args: readonly string[], options: RunOptions = {}): Promise<Finished> {
  const environment = createEnvironment(args, options);
  if (process.env['ETCDSCOPE_SPAWN'] === '1' || needsProcess(args, environment)) {
    return spawnProgram(args, options);
  }
  // A test file that only spawns does not load the source.
  const { runInProcess } = await import('./run-in-process.js');
  return runInProcess(args, environment, options.stdin ?? '');
}
