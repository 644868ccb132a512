import { spawn } from 'node:child_process';

/**
 * Starts a shell that runs a script if this process ends before it calls the returned function. The shell has a session
 * of its own, so a signal to the process group spares it. Nothing runs on a system without `sh`, or if the whole
 * container is killed, so the next run must also cope with what is left.
 */
export function runAfterKill(script: string, parameters: readonly string[]): () => void {
  const shell = spawn('/bin/sh', ['-c', `read -r _ || { ${script}; }`, 'sh', ...parameters], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
    env: { PATH: `${process.env['PATH'] ?? '/usr/bin'}:/usr/bin:/bin` },
  });
  shell.on('error', () => undefined).unref();
  shell.stdin?.on('error', () => undefined);
  return () => void shell.stdin?.end('\n');
}

/** @param path a file or directory whose name no other run uses */
export const removeAfterKill = (path: string): (() => void) => runAfterKill('rm -rf -- "$1"', [path]);
