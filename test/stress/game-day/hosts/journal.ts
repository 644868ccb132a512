/** A stand-in for the journal of etcd.service, and for `journalctl`. */

import { randomBytes } from 'node:crypto';
import type { Host } from './host.js';

type Entry = Readonly<Record<string, string>> & { readonly MESSAGE: string };

/** Without a count, the operator reads the end of the log in a pager. */
const pageLines = 100;

const createId = (): string => randomBytes(16).toString('hex');

export class Journal {
  readonly #entries: Entry[] = [];
  readonly #bootId = createId();
  #run = { id: '', pid: 800 };

  constructor(host: Host) {
    host.write(`/run/log/journal/${createId()}/system.journal`, '');
  }

  beginRun(): void {
    this.#run = { id: createId(), pid: this.#run.pid + 1 };
    this.#addOwn('Starting etcd.service - etcd - highly-available key value store...');
  }

  addOutput(line: string): void {
    if (line !== '') {
      this.#add({ _PID: String(this.#run.pid), _SYSTEMD_INVOCATION_ID: this.#run.id, MESSAGE: line });
    }
  }

  noteRestart(count: number): void {
    this.#addOwn(`etcd.service: Scheduled restart job, restart counter is at ${count}.`);
  }

  noteStartTimeout(): void {
    this.#addOwn('etcd.service: start operation timed out. Terminating.');
  }

  /** @param code undefined after a signal */
  endRun(code: number | undefined, isStopped: boolean): void {
    if (isStopped || code === 0) {
      this.#addOwn('etcd.service: Deactivated successfully.');
    } else if (code === undefined) {
      this.#addOwn('etcd.service: Main process exited, code=killed, status=9/KILL');
      this.#addOwn("etcd.service: Failed with result 'signal'.");
    } else {
      const name = ['SUCCESS', 'FAILURE', 'INVALIDARGUMENT'][code] ?? 'n/a';
      this.#addOwn(`etcd.service: Main process exited, code=exited, status=${code}/${name}`);
      this.#addOwn("etcd.service: Failed with result 'exit-code'.");
    }
    if (isStopped) {
      this.#addOwn('Stopped etcd.service - etcd - highly-available key value store.');
    }
  }

  /** Returns the output of `journalctl`. Other units and the kernel have no entries. */
  query(args: readonly string[]): string {
    const line = ` ${args.join(' ')} `;
    const isJson = args.includes('--output=json');
    const count = Number(
      / (?:-n |--lines=)(\d+) /u.exec(line)?.[1] ?? (isJson ? this.#entries.length : pageLines),
    );
    const entries = / (?:-u |--unit=)etcd(?:\.service)? /u.test(line) ? this.#entries.slice(-count) : [];
    return (args.includes('--reverse') ? entries.toReversed() : entries)
      .map((entry) => `${isJson ? JSON.stringify(entry) : entry.MESSAGE}\n`)
      .join('');
  }

  #addOwn(message: string): void {
    this.#add({ _PID: '1', INVOCATION_ID: this.#run.id, MESSAGE: message });
  }

  #add(fields: Entry): void {
    this.#entries.push({ __REALTIME_TIMESTAMP: `${Date.now()}000`, _BOOT_ID: this.#bootId, ...fields });
  }
}
