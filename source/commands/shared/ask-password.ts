import { Writable } from 'node:stream';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { safeText } from '../../base/text/safe-text.js';
import type { CommandIo } from './command.js';
import { writeWithoutWaiting } from './output/write.js';

/** Echo is off before the prompt appears. */
export async function askPassword(
  user: string,
  io: CommandIo,
  question = `Password of ${safeText(user)}: `,
): Promise<string> {
  const silent = new Writable({ write: (_chunk, _encoding, done) => done() });
  // Loaded only here, because most connections need no password.
  const { createInterface } = await import('node:readline/promises');
  const prompt = createInterface({ input: io.stdin, output: silent, terminal: true });
  try {
    const answer = prompt.question('', { signal: io.signal });
    writeWithoutWaiting(io.stderr, question);
    return await answer;
  } catch (error) {
    if (io.signal.aborted) {
      throw error;
    }
    throw new ExpectedError(`no password was given for ${safeText(user)}, so nothing was sent`);
  } finally {
    prompt.close();
    writeWithoutWaiting(io.stderr, '\n');
  }
}

/** Returns a prompt that asks once for each user. Undefined without a terminal. */
export function createPasswordPrompt(io: CommandIo): ((user: string) => Promise<string>) | undefined {
  const passwords = new Map<string, Promise<string>>();
  const ask = (user: string) => {
    const password = passwords.get(user) ?? askPassword(user, io);
    passwords.set(user, password);
    return password;
  };
  return io.stdin.isTTY === true ? ask : io.screen?.askPassword;
}
