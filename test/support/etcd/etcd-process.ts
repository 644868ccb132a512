import { type ChildProcess, spawn } from 'node:child_process';
import { goVariables } from '../go-variables.js';
import { afterTimeout } from '../timeouts.js';

/** A running etcd. */
export interface EtcdProcess {
  readonly pid: number;
  /** Returns the end of its output, for the message of a failed test. */
  log(): string;
  /** Sends a signal, and waits until the process has ended. */
  end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void>;
}

const logCharactersMax = 16_384;
const logCharactersShown = 2_000;

/** These processes are killed when the test process exits. */
const running = new Set<ChildProcess>();
process.on('exit', () => {
  for (const child of running) {
    child.kill('SIGKILL');
  }
});

/** Starts etcd, and waits until it reports that it is ready. */
export async function spawnEtcd(...options: Parameters<typeof launchEtcd>): Promise<EtcdProcess> {
  const started = launchEtcd(...options);
  await started.ready;
  return started;
}

/** Starts etcd. `ready` rejects, after the end of the process, if it never reports that it is ready. */
export function launchEtcd(
  binary: string,
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>> = { PATH: process.env['PATH'], ...goVariables },
  readyText = 'ready to serve client requests',
): EtcdProcess & { readonly ready: Promise<void> } {
  const child = spawn(binary, args, { stdio: ['ignore', 'ignore', 'pipe'], env });
  running.add(child);
  const ended = new Promise<void>((resolve) => {
    const forget = () => {
      running.delete(child);
      resolve();
    };
    child.once('exit', forget);
    child.once('error', forget);
  });
  let log = '';
  child.stderr.setEncoding('utf8');
  child.stderr.on('data', (text: string) => {
    log = (log + text).slice(-logCharactersMax);
  });
  const end = async (signal: 'SIGTERM' | 'SIGKILL') => {
    child.kill(signal);
    await ended;
  };
  const ready = waitUntilReady(child, () => log, readyText).catch(async (error: unknown) => {
    await end('SIGKILL');
    throw error;
  });
  return { pid: child.pid ?? 0, log: () => log, end, ready };
}

function waitUntilReady(child: ChildProcess, log: () => string, readyText: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const fail = (why: string) => {
      done();
      reject(new Error(`etcd ${why}:\n${log().slice(-logCharactersShown)}`));
    };
    const done = afterTimeout((waited) => fail(`was not ready after ${waited}`));
    child.once('error', (error) => fail(`cannot be run: ${error.message}`));
    child.once('exit', (code, signal) => fail(`ended with ${signal ?? code} before it was ready`));
    // This runs before the log is trimmed, because one chunk can be longer than the part that is kept.
    child.stderr?.prependListener('data', (text: string) => {
      if ((log() + text).includes(readyText)) {
        done();
        resolve();
      }
    });
  });
}
