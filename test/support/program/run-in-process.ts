import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { PassThrough, Writable } from 'node:stream';
import { readEnvironment, startRun } from '../../../source/base/current-run.js';
import { Stopped } from '../../../source/commands/shared/process-io.js';
import { runAndReport } from '../../../source/startup/cli.js';
import { afterTimeout } from '../timeouts.js';
import { bundle } from './bundle.js';
import type { Finished } from './run-program.js';

/** Collects what a command writes. It copies each chunk, as a pipe does, because a writer may reuse its buffer. */
class Output extends Writable {
  readonly #chunks: Buffer[] = [];

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.#chunks.push(Buffer.from(chunk));
    done();
  }

  get text(): string {
    return Buffer.concat(this.#chunks).toString();
  }
}

/** The sockets that each run has opened, by its environment. */
const sockets = new WeakMap<object, Socket[]>();
subscribe('net.client.socket', (message) =>
  sockets.get(readEnvironment())?.push((message as { socket: Socket }).socket),
);

/** Runs a command line as `main` does. The servers that it starts are processes of the built program. */
export async function runInProcess(
  args: readonly string[],
  environment: Record<string, string>,
  input: string,
): Promise<Finished> {
  const [stdout, stderr, stop] = [new Output(), new Output(), new AbortController()];
  const stdin = new PassThrough().end(input);
  const io = { stdin, stdout, stderr, env: environment, signal: stop.signal, now: () => Date.now() };
  const hung = Promise.withResolvers<never>();
  const endWait = afterTimeout((waited) =>
    hung.reject(new Error(`etcdscope ${args.join(' ')} did not end in ${waited}; stderr: ${stderr.text}`)),
  );
  sockets.set(environment, []);
  try {
    const running = startRun({ environment, program: bundle }, () => runAndReport(args, io));
    const code = await Promise.race([running, hung.promise]);
    return { code, stdout: stdout.text, stderr: stderr.text };
  } finally {
    endWait();
    // An exit would end the remaining work, and close the connections to servers that do not respond.
    stop.abort(Stopped.bySignal('SIGTERM'));
    for (const socket of sockets.get(environment) ?? []) {
      socket.destroy();
    }
  }
}
