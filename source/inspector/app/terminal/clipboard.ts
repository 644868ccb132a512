import { spawn } from 'node:child_process';
import { escapeForClipboard } from '../../ui/clipboard.js';
import { clipboardSequence } from './sequences.js';

type Environment = Readonly<Record<string, string | undefined>>;

const missingSetting = 'tmux set -s set-clipboard on';

/**
 * Sends text to the clipboard of the operator's terminal. By default tmux ignores the terminal sequence for
 * this. Its own command `load-buffer -w` works, and also puts the text into a buffer of tmux.
 * @returns a sentence for the operator if a setting of tmux may keep the text out of the clipboard
 */
export async function copyToClipboard(
  wanted: string,
  terminal: { write(text: string): unknown },
  environment: Environment,
): Promise<string | undefined> {
  const text = escapeForClipboard(wanted);
  const isInTmux = Boolean(environment['TMUX']);
  if (isInTmux && (await loadBuffer(text, ['-w'], environment))) {
    return undefined;
  }
  terminal.write(clipboardSequence(text));
  // tmux before 3.2 has no `-w`, which passes a buffer on to the terminal.
  if (isInTmux && (await loadBuffer(text, [], environment))) {
    return `Copied into tmux: prefix ] pastes it. To reach the clipboard, too, run: ${missingSetting}`;
  }
  // TERM begins like this inside tmux and screen, also after an SSH login from there.
  return /^(?:tmux|screen)/u.test(environment['TERM'] ?? '')
    ? `Copied, if tmux allows it. To allow it, run: ${missingSetting}`
    : undefined;
}

/**
 * Resolves to true if tmux took the text. The text goes through a pipe, because other users can read
 * arguments.
 */
function loadBuffer(text: string, flags: readonly string[], environment: Environment): Promise<boolean> {
  return new Promise((resolve) => {
    const tmux = spawn('tmux', ['load-buffer', ...flags, '-'], {
      env: environment,
      stdio: ['pipe', 'ignore', 'ignore'],
      timeout: 2_000,
    });
    tmux.once('error', () => resolve(false));
    tmux.once('close', (code) => resolve(code === 0));
    tmux.stdin.on('error', () => undefined).end(text);
  });
}
