/** One run of etcd or an API server on a host, from its start to its exit. */

import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { waitUntil } from '../limits.js';
import { findChild, type Host } from './host.js';

/** systemd waits 90 s before SIGKILL, and the kubelet 30 s. */
const graceMs = 3_000;

/** etcd tells systemd that it is ready right after this message. 3.4 words it differently. */
const readyMessage = /published (?:local member|\{Name)/u;

export interface Launch {
  readonly program: readonly string[];
  readonly variables: readonly string[];
  onLine(line: string, stream: 'stdout' | 'stderr'): void;
}

/** A start that fails for a reason that is gone at the next start. */
export const failingProgram: readonly string[] = [
  'sh',
  '-c',
  'echo "listen tcp: bind: address already in use" >&2; exit 1',
];

export class ServerProcess {
  /** Resolves to the exit code, or to undefined after a signal. */
  readonly exit: Promise<number | undefined>;
  isReady = false;
  hasExited = false;
  /** The time of the start, and then of the exit. */
  changedMs = performance.now();
  readonly #nsenter: ChildProcess;

  constructor(host: Host, { program, variables, onLine }: Launch) {
    const child = spawn('nsenter', host.enter(program, variables), { stdio: ['ignore', 'pipe', 'pipe'] });
    this.#nsenter = child;
    for (const stream of ['stdout', 'stderr'] as const) {
      createInterface({ input: child[stream] }).on('line', (line) => {
        this.isReady ||= readyMessage.test(line);
        onLine(line, stream);
      });
    }
    this.exit = new Promise((resolve) => {
      child.once('close', (code) => {
        this.hasExited = true;
        this.changedMs = performance.now();
        resolve(code ?? undefined);
      });
    });
  }

  /** Undefined before the start and after the exit. */
  get pid(): number | undefined {
    return this.hasExited ? undefined : findChild(this.#nsenter.pid);
  }

  /** Does nothing after the exit. */
  async signal(name: NodeJS.Signals): Promise<void> {
    await waitUntil(graceMs, () => {
      const { pid } = this;
      try {
        return pid === undefined ? this.hasExited : process.kill(pid, name);
      } catch {
        return true;
      }
    });
  }

  /** nsenter stops itself when its child is frozen. When it is woken, it wakes the child. */
  thaw(): void {
    this.#nsenter.kill('SIGCONT');
  }

  async stop(): Promise<void> {
    await this.signal('SIGTERM');
    if (!(await waitUntil(graceMs, () => this.hasExited))) {
      await this.kill();
    }
  }

  async kill(): Promise<void> {
    await this.signal('SIGKILL');
    await waitUntil(graceMs, () => {
      this.thaw();
      return this.hasExited;
    });
    await this.exit;
  }
}
