/** Finds and runs the programs of this machine. */

import { execFile } from 'node:child_process';
import { access, constants, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { extendPath } from '../base/sudo/program-path.js';
import { type HostFiles, oncePerHost } from './host-files.js';
import { noteGap, scaleTimeout } from './probe-budget.js';

type Environment = Readonly<Record<string, string | undefined>>;

/** False for a mounted disk, whose programs this process does not run. */
export const isThisMachine = async (host: HostFiles): Promise<boolean> =>
  (await host.actualPath('/')) === '/';

export const addProgramPath = (environment: Environment): Environment => ({
  ...environment,
  PATH: extendPath(environment['PATH']),
});

export async function isInstalled(program: string, environment: Environment): Promise<boolean> {
  const paths = extendPath(environment['PATH'])
    .split(':')
    .map((directory) => resolve(directory, program));
  return (await Promise.all(paths.map(isExecutable))).includes(true);
}

const isExecutable = (path: string): Promise<boolean> =>
  access(path, constants.X_OK)
    .then(async () => (await stat(path)).isFile())
    .catch(() => false);

/** `ip` prints several megabytes on a node with many Services. */
const outputBytesMax = 32 << 20;

/** Returns the output of a program that only reads. Undefined if it is missing, fails or takes too long. */
export function readOutput(
  [program = '', ...args]: readonly string[],
  environment: Environment,
  timeoutMs: number,
): Promise<string | undefined> {
  const options = {
    env: addProgramPath(environment),
    timeout: scaleTimeout(timeoutMs),
    killSignal: 'SIGKILL',
    maxBuffer: outputBytesMax,
  } as const;
  return new Promise((done) => {
    execFile(program, args, options, (error, output) => {
      if (error?.killed === true) {
        noteGap({ probe: `running ${program}`, hides: 'host', isTentative: true });
      }
      done(error === null ? output : undefined);
    });
  });
}

const versionTimeoutMs = 20_000;

/** Returns a text such as `v1.34.3`. Empty if kubeadm cannot be asked. */
export const readKubeadmVersion = oncePerHost(
  async (host, environment: Environment): Promise<string> => {
    const command = ['kubeadm', 'version', '-o', 'short'];
    const output = (await isThisMachine(host))
      ? await readOutput(command, environment, versionTimeoutMs)
      : '';
    return output?.trim() ?? '';
  },
  (environment) => environment['PATH'],
);
