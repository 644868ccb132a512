/** Reads the flags and variables of a program from systemd's units. */

import {
  type ContainerRun,
  isContainerRun,
  isImageOf,
  parseContainerRun,
} from '../../../host/container-run.js';
import type { HostFiles } from '../../../host/host-files.js';
import { inWorkingDirectory, sameOnHost } from '../../../host/host-path.js';
import type { LaunchedProgram } from '../../../host/launch.js';
import { findCall, isLiteralCommand, isPathOf } from '../../../host/program-call.js';
import { resolveLinks } from '../../../host/resolve-links.js';
import { settingsFromArguments, settingsFromVariables } from '../../../host/settings.js';
import { hasUnknownVariable, type Variables } from '../../../host/shell-words.js';
import { listUnitFiles, loadUnit, readVariables } from '../../../host/systemd/read-unit.js';
import { listServiceFiles } from '../../../host/systemd/service-files.js';
import type { ServiceUnit } from '../../../host/systemd/service-unit.js';
import { renderForCaller } from '../../../messages/caller.js';
import { message } from '../../../messages/message.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { ConnectionError } from '../connection-error.js';
import { readOptionalText } from './settings-file.js';

/** A program that systemd runs. */
export interface SystemService extends LaunchedProgram {
  /** The path of the unit. */
  readonly path: string;
  /** Its name, without `.service`. */
  readonly unit: string;
  readonly args: readonly string[];
  /** Set if the unit runs the program in a container. */
  readonly run: ContainerRun | undefined;
}

/**
 * Finds a unit that runs the program with wanted arguments. The unit's name must begin with the program's;
 * one with exactly that name comes first.
 * @throws ConnectionError when a file that it needs may not be read, or the only unit is masked.
 */
export async function findService(
  host: HostFiles,
  program: string,
  isWanted: (args: readonly string[]) => boolean = () => true,
): Promise<SystemService | undefined> {
  for await (const service of listServices(host, program)) {
    if (isWanted(service.args)) {
      return service;
    }
  }
  const name = `${program}.service`;
  const path = (await listUnitFiles(host)).get(name);
  if (path === undefined || !(await isMasked(host, path))) {
    return undefined;
  }
  const unmask = hostCommand('systemctl', 'unmask', ...(path.startsWith('/run/') ? ['--runtime'] : []), name);
  throw new ConnectionError(
    renderForCaller(
      message`${name} is masked, so systemd does not start it: if it should run, use "${unmask}".`,
    ),
  );
}

/** A link to /dev/null masks a unit, or one of its drop-ins. Source: systemd.unit(5). */
const isMasked = async (host: HostFiles, path: string): Promise<boolean> =>
  (await resolveLinks(host, path)) === '/dev/null';

/** @throws ConnectionError when a file that it needs may not be read. */
export async function* listServices(host: HostFiles, program: string): AsyncIterable<SystemService> {
  const paths = await listServiceFiles(host, (name) => name.startsWith(program));
  const rankName = ([name]: readonly [string, string]): number => Number(name !== `${program}.service`);
  for (const [name, path] of paths.toSorted((one, other) => rankName(one) - rankName(other))) {
    const service = await readService(host, path, name, program);
    if (service !== undefined) {
      yield service;
    }
  }
}

async function readService(
  host: HostFiles,
  path: string,
  name: string,
  program: string,
): Promise<SystemService | undefined> {
  const read = (file: string) =>
    readOptionalText(host, file, 'systemd').catch(async (error: unknown) =>
      (await isMasked(host, file)) ? '' : Promise.reject(error),
    );
  const text = await read(path);
  if (text === undefined) {
    return undefined;
  }
  const { unit, dropIns, variables, argv } = await loadUnit(host, name, text, read);
  const container = isContainerRun(argv) ? parseContainerRun(argv) : undefined;
  // Unlike systemd, Docker skips a byte-order mark in a file of variables.
  const readAsDocker = async (file: string) => (await read(file))?.replace(/^\uFEFF/u, '');
  const inContainer = container && [
    ...(await readVariables(container.environmentFiles, readAsDocker)),
    ...container.variables,
  ];
  const call = findCall(program, argv, new Map(inContainer ?? variables));
  if (call === undefined) {
    return undefined;
  }
  const required = await Promise.all(unit.requiredFiles.map(read));
  return {
    path,
    unit: name.replace(/\.service$/u, ''),
    args: call.args,
    run: container,
    variables: call.variables,
    settings: new Map([...settingsFromVariables(call.variables), ...settingsFromArguments(call.args)]),
    hostPath: container?.hostPath ?? inWorkingDirectory(unit.workingDirectory, sameOnHost),
    user: container === undefined ? unit.user : undefined,
    launch: {
      ...call,
      files: [path, ...dropIns, ...unit.environmentFiles, ...(container?.environmentFiles ?? [])],
      isLiteral: isLiteralUnit(unit, argv, variables) && !argv.some((word) => word.endsWith('-wrapper')),
      program:
        container === undefined
          ? argv.find((word) => word.startsWith('/') && isPathOf(program, word))
          : undefined,
      image:
        container &&
        (argv.find((word) => word.includes(':') && /^[^-/]/u.test(word) && isImageOf(program, word)) ?? ''),
      mounts: undefined,
      hasHostNetwork: container?.hasHostNetwork ?? true,
      groups: unit.groups,
      canOverrideModes: unit.canOverrideModes,
      ...(unit.workingDirectory !== '/' && { workingDirectory: unit.workingDirectory }),
      missingFiles: unit.requiredFiles.filter(
        (file, at) => required[at] === undefined && !/[%*?[]/u.test(file),
      ),
    },
  };
}

/** `parseServiceUnit` leaves the specifiers that it does not know, and does not expand patterns of files. */
function isLiteralUnit(unit: ServiceUnit, argv: readonly string[], variables: Variables): boolean {
  return (
    isLiteralCommand(argv) &&
    !hasUnknownVariable(unit.execStart ?? '', variables) &&
    ![...argv, ...unit.environment.values()].some((word) => /%[a-z]/iu.test(word)) &&
    !unit.environmentFiles.some((path) => /[%*?[]/u.test(path))
  );
}
