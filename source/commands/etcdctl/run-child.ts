import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { endProcessTree } from '../../host/processes/end-process-tree.js';
import type { CommandIo } from '../shared/command.js';
import { ExitError, exitCodes } from './exit-error.js';
import { quote } from './go/format.js';

/** Go reports -1 for a process that a signal has ended. */
const killedExitCode = 255;
const signalNames: Readonly<Record<string, string>> = {
  SIGINT: 'interrupt',
  SIGTERM: 'terminated',
  SIGKILL: 'killed',
  SIGHUP: 'hangup',
};

/**
 * Runs the operator's command with this process's stdout and stderr, and waits for its end. A signal that stops this
 * program is passed on.
 * @param cancel ends the command with all its processes
 * @throws ExitError with Go's text and the command's exit code
 */
export function runChild(
  [program = '', ...argv]: readonly string[],
  variables: Readonly<Record<string, string>>,
  io: CommandIo,
  cancel?: AbortSignal,
): Promise<void> {
  return new Promise((resolve, reject) => {
    io.signal.throwIfAborted();
    cancel?.throwIfAborted();
    const child = spawn(program, argv, {
      env: { ...io.env, ...variables },
      stdio: ['ignore', 'inherit', 'inherit'],
    });
    const stop = () =>
      child.kill(io.signal.reason?.exitCode === 128 + constants.signals.SIGINT ? 'SIGINT' : 'SIGTERM');
    io.signal.addEventListener('abort', stop);
    let ending: Promise<void> | undefined;
    const end = (): void => {
      ending = endProcessTree(child);
    };
    cancel?.addEventListener('abort', end);
    const fail = (code: number, text: string) =>
      reject(new ExitError(code, text, { cause: io.signal.reason }));
    child.once('error', ({ code, message }: NodeJS.ErrnoException) => {
      const isUnknown = code === 'ENOENT' && !program.includes('/');
      fail(
        exitCodes.error,
        `exec: ${quote(program)}: ${isUnknown ? 'executable file not found in $PATH' : message}`,
      );
    });
    child.once('close', async (code, signal) => {
      io.signal.removeEventListener('abort', stop);
      cancel?.removeEventListener('abort', end);
      await ending;
      if (code === 0) {
        resolve();
      } else {
        fail(
          code ?? killedExitCode,
          signal === null ? `exit status ${code}` : `signal: ${signalNames[signal] ?? signal}`,
        );
      }
    });
  });
}
