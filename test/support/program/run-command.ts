import { PassThrough } from 'node:stream';
import { parseArguments } from '../../../source/commands/parse.js';
import type { Command } from '../../../source/commands/shared/command.js';
import { connectionFlags } from '../../../source/commands/shared/connection-flags.js';
import type { RunningEtcd } from '../etcd/start-etcd.js';
import { longTimeoutVariablesFor } from '../timeouts.js';

export interface Said {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a command in this process, against a real etcd. */
export function runCommand(command: Command, etcd: RunningEtcd, ...argv: string[]): Promise<Said> {
  return runCommandWith({}, command, etcd, ...argv);
}

/**
 * Runs a command with environment variables, such as those for the directories of settings and the audit log.
 */
export async function runCommandWith(
  env: NodeJS.ProcessEnv,
  command: Command,
  etcd: Pick<RunningEtcd, 'endpoints'>,
  ...argv: string[]
): Promise<Said> {
  const stdout = new PassThrough();
  const stderr = new PassThrough();
  const endpoints = ['--endpoints', etcd.endpoints.join(',')];
  const { operands, flags, repeated } = parseArguments(
    [...argv, ...endpoints],
    [...command.flags, ...connectionFlags],
    command,
  );
  const said = { stdout: '', stderr: '' };
  stdout.setEncoding('utf8').on('data', (text: string) => {
    said.stdout += text;
  });
  stderr.setEncoding('utf8').on('data', (text: string) => {
    said.stderr += text;
  });
  const code = await command.run({
    operands,
    flags,
    repeated,
    rest: argv,
    io: {
      stdin: new PassThrough(),
      stdout,
      stderr,
      env: { ...longTimeoutVariablesFor(command.name), ...env },
      signal: new AbortController().signal,
      now: () => Date.now(),
    },
  });
  return { code, ...said };
}
