/** Reads the flags and variables of a program from systemd's units. */

import { readNamedText } from '../pem-files.js';
import { isContainerRun, parseContainerRun } from './container-run.js';
import { parseEnvironmentFile } from './environment-file.js';
import { type HostFiles, listNames } from './host-files.js';
import { type HostPath, inWorkingDirectory, sameOnHost } from './host-path.js';
import { ignoreMissing } from './optional-files.js';
import { findCall } from './program-call.js';
import { type Settings, settingsFromArguments, settingsFromVariables } from './settings.js';
import { splitWords, type Variables } from './shell-words.js';
import { parseServiceUnit } from './systemd-unit.js';

/** A program that systemd runs. */
export interface SystemService {
  /** The path of the unit. */
  readonly path: string;
  readonly args: readonly string[];
  /** The program's flags, and its `ETCD_*` variables, which flags override. */
  readonly settings: Settings;
  readonly variables: Variables;
  readonly hostPath: HostPath;
  /** `User=`. Undefined for a container, whose program does not run as the unit's user. */
  readonly user: string | undefined;
}

/**
 * The directories of units, the most important first. A unit hides those with the same name in later
 * directories.
 */
const unitDirectories = [
  '/etc/systemd/system',
  '/run/systemd/system',
  '/usr/local/lib/systemd/system',
  '/usr/lib/systemd/system',
  '/lib/systemd/system',
];

/**
 * Finds a unit that runs the program with wanted arguments. The unit's name must begin with the program's;
 * one with exactly that name comes first.
 * @throws ConnectionError when a file that it needs may not be read.
 */
export async function findService(
  host: HostFiles,
  program: string,
  isWanted: (args: readonly string[]) => boolean = () => true,
): Promise<SystemService | undefined> {
  const paths = new Map<string, string>();
  for (const directory of unitDirectories.toReversed()) {
    for (const name of await listNames(host, directory)) {
      if (name.startsWith(program) && name.endsWith('.service')) {
        paths.set(name, `${directory}/${name}`);
      }
    }
  }
  const rankName = ([name]: readonly [string, string]): number => Number(name !== `${program}.service`);
  for (const [name, path] of [...paths].toSorted((one, other) => rankName(one) - rankName(other))) {
    const service = await readService(host, path, name, program);
    if (service !== undefined && isWanted(service.args)) {
      return service;
    }
  }
  return undefined;
}

async function readService(
  host: HostFiles,
  path: string,
  name: string,
  program: string,
): Promise<SystemService | undefined> {
  const text = await readText(host, path);
  if (text === undefined) {
    return undefined;
  }
  const unit = parseServiceUnit(name, [text, ...(await listDropIns(host, name))], await readHostname(host));
  const variables = new Map([...unit.environment, ...(await readVariables(host, unit.environmentFiles))]);
  const argv = splitWords(unit.execStart ?? '', variables);
  const container = isContainerRun(argv) ? parseContainerRun(argv) : undefined;
  const inContainer = container && [
    ...(await readVariables(host, container.environmentFiles)),
    ...container.variables,
  ];
  const call = findCall(program, argv, new Map(inContainer ?? variables));
  return (
    call && {
      path,
      args: call.args,
      variables: call.variables,
      settings: new Map([...settingsFromVariables(call.variables), ...settingsFromArguments(call.args)]),
      hostPath: container?.hostPath ?? inWorkingDirectory(unit.workingDirectory, sameOnHost),
      user: container === undefined ? unit.user : undefined,
    }
  );
}

/** Below another root directory, as in a debug pod, the kernel has the name of the pod. */
async function readHostname(host: HostFiles): Promise<string | undefined> {
  const ofKernel = '/proc/sys/kernel/hostname';
  const path = (await host.actualPath('/')) === '/' ? ofKernel : '/etc/hostname';
  const text = await host.read(path).catch(() => '');
  return text.toString().trim() || undefined;
}

async function readVariables(
  host: HostFiles,
  paths: readonly string[],
): Promise<readonly (readonly [string, string])[]> {
  const texts = await Promise.all(paths.map((path) => readText(host, path)));
  return texts.flatMap((text) => [...parseEnvironmentFile(text ?? '')]);
}

async function listDropIns(host: HostFiles, unitName: string): Promise<readonly string[]> {
  const paths = new Map<string, string>();
  for (const directory of unitDirectories.toReversed()) {
    for (const name of await listNames(host, `${directory}/${unitName}.d`)) {
      if (name.endsWith('.conf')) {
        paths.set(name, `${directory}/${unitName}.d/${name}`);
      }
    }
  }
  const inOrder = [...paths].sort(([one], [other]) => (one < other ? -1 : 1));
  const texts = await Promise.all(inOrder.map(([, path]) => readText(host, path)));
  return texts.filter((text) => text !== undefined);
}

function readText(host: HostFiles, path: string): Promise<string | undefined> {
  return ignoreMissing(readNamedText({ value: path, source: 'systemd' }, 'file', host.read));
}
