import { addAbortSignal } from 'node:stream';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { maskPassword } from '../../base/credentials/arguments.js';
import { safeText } from '../../base/text/safe-text.js';
import { askPassword } from '../shared/ask-password.js';
import { type CommandIo, type Invocation, UsageError } from '../shared/command.js';

/** Asks twice on a terminal, and takes the first line of stdin otherwise. A dry run needs no real password. */
export async function readNewPassword(user: string, { flags, io }: Invocation): Promise<string> {
  if (flags.has('dry-run')) {
    return 'never sent';
  }
  if (io.stdin.isTTY !== true) {
    return readFirstLine(io);
  }
  const name = maskPassword(user);
  const password = await askPassword(name, io, `New password of ${safeText(name)}: `);
  if (password !== (await askPassword(name, io, 'The same again: '))) {
    throw new ExpectedError('the two passwords differ, so nothing was done');
  }
  if (password.includes('\ufffd')) {
    throw new UsageError('the typed password is not UTF-8 text; set the terminal to UTF-8');
  }
  return password;
}

/** Far more than a password may have, so that the plan refuses a line that is cut here. */
const lineBytesMax = 1_024;

async function readFirstLine({ stdin, signal }: CommandIo): Promise<string> {
  let bytes = Buffer.alloc(0);
  for await (const chunk of addAbortSignal(signal, stdin)) {
    bytes = Buffer.concat([bytes, Buffer.from(chunk)]);
    if (bytes.includes('\n') || bytes.length > lineBytesMax) {
      break;
    }
  }
  // The decoder drops a byte order mark.
  const [line = ''] = new TextDecoder().decode(bytes).split(/\r?\n/u);
  if (line === '') {
    throw new UsageError('stdin has no password; pipe one in, or run the command on a terminal');
  }
  if (/[\0\ufffd]/u.test(line)) {
    throw new UsageError(
      'the password on stdin is not UTF-8 text, but perhaps UTF-16; convert it with iconv, or type it on a terminal',
    );
  }
  return line;
}
