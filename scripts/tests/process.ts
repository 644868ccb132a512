/** Runs test files and other commands as child processes, and adds their results to a summary. */
import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { once } from 'node:events';
import { sourceFlags } from '../../test/support/program/source-flags.js';
import { root } from './files.js';
import type { TestSummary } from './summary.mjs';

export type Summary = Pick<TestSummary, 'take'>;

/** A test that hangs fails after this time, and its name is shown. No test needs a tenth of it. */
const hangMs = 600_000;

/**
 * A larger space for new objects saves a tenth of the time. All cores are busy, so more threads for the garbage would only
 * wait for each other.
 */
const gcFlags = ['--max-semi-space-size=64', '--single-threaded-gc'];

const testVariables = {
  // The program has the production build of React, too. The other one takes a fifth more time.
  NODE_ENV: 'production',
  // Go's servers use less CPU time when they collect garbage less often.
  GOGC: '400',
  // Each start of Node would parse the machine's extra certificates, and no test needs them.
  NODE_EXTRA_CA_CERTS: undefined,
  // In another time zone, `runProgram` would have to start a process for each command.
  TZ: 'UTC',
};

interface Options {
  readonly env?: Readonly<Record<string, string>>;
  /** Kills the process with its process group, which fails it with the signal's reason. */
  readonly signal?: AbortSignal;
}

/** Calls `listen` with the new process. @returns how the process failed, or undefined if it exited with code 0 */
async function runProcess(
  [program = '', ...args]: readonly string[],
  { signal, ...options }: Pick<SpawnOptions, 'env' | 'stdio'> & { signal: AbortSignal | undefined },
  onOutput: (text: string) => void,
  listen?: (child: ChildProcess) => void,
): Promise<string | undefined> {
  const child = spawn(program, args, { cwd: root, detached: signal !== undefined, ...options });
  const outputs = [child.stdout, child.stderr];
  for (const output of outputs) {
    output?.setEncoding('utf8').on('data', onOutput);
  }
  listen?.(child);
  const kill = (): void => {
    killGroup(child);
    // A process that has left the group may hold the pipes open.
    for (const output of outputs) {
      output?.destroy();
    }
  };
  signal?.addEventListener('abort', kill);
  await once(child, 'close').finally(() => signal?.removeEventListener('abort', kill));
  if (signal?.aborted === true) {
    return `the process was killed: ${signal.reason}`;
  }
  return child.exitCode === 0 ? undefined : `the process ended with ${child.signalCode ?? child.exitCode}`;
}

function killGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) {
      process.kill(-pid, 'SIGKILL');
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') {
      throw error;
    }
  }
}

/** Runs test files in one process. More than one file needs `--test` among the flags. Returns false if a test failed. */
export async function runTests(
  summary: Summary,
  { flags = [], files, env, signal }: Options & { flags?: readonly string[]; files: readonly string[] },
): Promise<boolean> {
  const reporting = ['--test-reporter=./scripts/tests/reporter.mjs', '--test-reporter-destination=stdout'];
  const args = [...sourceFlags, ...gcFlags, `--test-timeout=${hangMs}`, ...reporting, ...flags, ...files];
  let hasFailedTest = false;
  const failure = await runProcess(
    [process.execPath, ...args],
    { env: { ...process.env, ...testVariables, ...env }, stdio: ['ignore', 'pipe', 'pipe', 'ipc'], signal },
    (text) => summary.take({ type: 'output', text }),
    (child) =>
      child.on('message', (event: { error?: string }) => {
        hasFailedTest ||= event.error !== undefined;
        summary.take(event);
      }),
  );
  if (failure !== undefined && (!hasFailedTest || signal?.aborted === true)) {
    summary.take({ type: 'ended', name: files.join(' '), error: failure });
  }
  return failure === undefined;
}

/** Runs test files one after the other, and reports the time of each. Returns false if a test failed. */
export function runInOneProcess(
  summary: Summary,
  { files, env }: Pick<Options, 'env'> & { files: readonly string[] },
): Promise<boolean> {
  return runTests(summary, {
    flags: ['--test', '--test-isolation=none'],
    files: ['scripts/tests/shared-process.ts'],
    env: { ...env, ETCDSCOPE_TEST_FILES: files.join('\n') },
  });
}

/** Runs a command as one test, and shows its output only if it fails. Returns false if it failed. */
export async function runAsTest(
  summary: Summary,
  { name, command, signal }: Pick<Options, 'signal'> & { name: string; command: readonly string[] },
): Promise<boolean> {
  let output = '';
  const failure = await runProcess(command, { stdio: ['ignore', 'pipe', 'pipe'], signal }, (text) => {
    output += text;
  });
  summary.take({ type: 'ended', name, error: failure && `${failure}\n${output}` });
  return failure === undefined;
}
