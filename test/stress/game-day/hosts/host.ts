/** A machine with its own files, processes, network interface and name. */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const execute = promisify(execFile);

const hostVariables = ['PATH=/usr/local/bin:/usr/sbin:/usr/bin', 'HOME=/root', 'USER=root', 'LANG=C.UTF-8'];

/** The pid of the process that `unshare` or `nsenter` has forked. Undefined before the fork and after its end. */
export function findChild(pid: number | undefined): number | undefined {
  try {
    return Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10) || undefined;
  } catch {
    return undefined;
  }
}

export class Host {
  readonly name: string;
  readonly address: string;
  /** The first process, which holds the namespaces. */
  readonly pid: number;
  /** A host that is cut off reaches no other host. A host that is gone does not exist any more. */
  link: 'connected' | 'cut-off' | 'gone' = 'connected';

  private constructor(number: number, name: string, pid: number) {
    this.name = name;
    this.address = `10.77.0.${number}`;
    this.pid = pid;
  }

  /** @param mounts files and directories of this machine, by their path on the host. They are read-only there. */
  static async create(number: number, name: string, mounts: Readonly<Record<string, string>>): Promise<Host> {
    const script = fileURLToPath(new URL('build-root.sh', import.meta.url));
    const pairs = Object.entries(mounts).flatMap(([target, source]) => [source, target]);
    const namespaces = ['--mount', '--uts', '--net', '--pid', '--fork'];
    const child = spawn('unshare', [...namespaces, 'bash', script, name, ...pairs], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]);
    const pid = findChild(child.pid);
    if (pid === undefined) {
      throw new Error(`the root file system of ${name} could not be built`);
    }
    return new Host(number, name, pid);
  }

  /** The arguments of `nsenter` that run a program on this host, as root in /root. */
  enter(program: readonly string[], variables: readonly string[] = []): string[] {
    const namespaces = ['--target', String(this.pid), '--mount', '--uts', '--net', '--pid'];
    const clean = ['env', '--ignore-environment', '--default-signal', '--chdir=/root'];
    return [...namespaces, ...clean, ...hostVariables, ...variables, ...program];
  }

  /** Rejects if a command of the script fails. */
  async run(script: string): Promise<void> {
    await execute('nsenter', this.enter(['bash', '-ec', script]));
  }

  /** Returns the exit code of a script, and all that it has printed. */
  async capture(script: string): Promise<{ code: number | null; output: string }> {
    const child = spawn('nsenter', this.enter(['bash', '-c', `exec 2>&1\n${script}`]), {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const [output] = await Promise.all([text(child.stdout), once(child, 'close')]);
    return { code: child.exitCode, output };
  }

  /** The path under which the game reaches a file of this host. */
  locate(path: string): string {
    return `/proc/${this.pid}/root${path}`;
  }

  read(path: string): string {
    return readFileSync(this.locate(path), 'utf8');
  }

  write(path: string, content: string, mode = 0o644): void {
    mkdirSync(this.locate(dirname(path)), { recursive: true });
    writeFileSync(this.locate(path), content, { mode });
  }
}
