/** Reads stdin in pieces, and leaves it usable for the next question. */

import { once } from 'node:events';
import { Writable } from 'node:stream';
import type { CommandIo } from '../shared/command.js';
import { writeWithoutWaiting } from '../shared/output/write.js';
import { ExitError, exitCodes, generalError } from './exit-error.js';
import { writeText } from './printers/output.js';

/** Far above etcd's limit for a request, which is 1.5 MiB by default. */
const inputBytesMax = 256 * 2 ** 20;
const lineFeed = 0x0a;

async function readChunk({ stdin, signal }: CommandIo): Promise<Buffer | undefined> {
  for (;;) {
    signal.throwIfAborted();
    const chunk: Buffer | string | null = stdin.read();
    if (chunk !== null || stdin.readableEnded || stdin.destroyed) {
      return typeof chunk === 'string' ? Buffer.from(chunk) : (chunk ?? undefined);
    }
    const done = new AbortController();
    const options = { signal: AbortSignal.any([signal, done.signal]) };
    await Promise.race([once(stdin, 'readable', options), once(stdin, 'end', options)]).finally(() =>
      done.abort(),
    );
  }
}

export async function* readChunks(io: CommandIo): AsyncGenerator<Buffer> {
  for (let chunk = await readChunk(io); chunk !== undefined; chunk = await readChunk(io)) {
    yield chunk;
  }
}

/** Reads up to the end of the input, or of the next line. The line has its line feed unless the input ends first. */
export async function readInput(io: CommandIo, upTo: 'end' | 'line'): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of readChunks(io)) {
    const lineLength = upTo === 'line' ? chunk.indexOf(lineFeed) + 1 : 0;
    if (lineLength > 0) {
      io.stdin.unshift(chunk.subarray(lineLength));
      return Buffer.concat([...chunks, chunk.subarray(0, lineLength)]);
    }
    size += chunk.length;
    if (size > inputBytesMax) {
      throw new ExitError(exitCodes.invalidInput, 'stdin has more than 256 MiB, which no request can hold');
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/** Yields whole lines, with their line feeds. */
export async function* readLines(io: CommandIo): AsyncGenerator<Buffer> {
  for (let line = await readInput(io, 'line'); line.at(-1) === lineFeed; line = await readInput(io, 'line')) {
    yield line;
  }
}

/** Prompts on stdout, as etcdctl does, and reads a line without echo. */
export async function askPassword(prompt: string, io: CommandIo): Promise<string> {
  if (io.stdin.isTTY !== true) {
    await writeText(io.stdout, prompt);
    const line = await readInput(io, 'line');
    await writeText(io.stdout, '\n');
    return line.toString().replace(/\r?\n$/u, '');
  }
  const { createInterface } = await import('node:readline/promises');
  const silent = new Writable({ write: (_chunk, _encoding, done) => done() });
  const reader = createInterface({ input: io.stdin, output: silent, terminal: true });
  const closed = new AbortController();
  reader.once('close', () => closed.abort());
  try {
    const answer = reader.question('', { signal: AbortSignal.any([io.signal, closed.signal]) });
    writeWithoutWaiting(io.stdout, prompt.replace(/\p{C}/gu, '?'));
    return await answer;
  } catch {
    throw generalError('no password was given, so nothing was sent');
  } finally {
    reader.close();
    writeWithoutWaiting(io.stdout, '\n');
  }
}
