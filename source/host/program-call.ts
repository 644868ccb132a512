import { basename } from 'node:path';
import { isContainerRun, isImageOf } from './container-run.js';
import type { Launch } from './launch.js';
import { splitCommands, type Variables } from './shell-words.js';

/** The arguments with which a command runs a program, and its variables as far as they are known. */
type ProgramCall = Pick<Launch, 'args' | 'variables'>;

/** Programs that run the command after them, and words of a shell that can stand before a command. */
const wrappers = new Set(
  (
    'exec nice ionice chrt taskset numactl env sudo su-exec gosu setpriv runuser chroot time timeout nohup command ' +
    'tini dumb-init go-runner if then elif else do while until ! {'
  ).split(' '),
);

/** True for a shell, a script, or a program that only runs another program. */
export const isWrapper = (name: string): boolean =>
  wrappers.has(name) || /^(?:ba|da|a)?sh$|\.sh$/u.test(name);

/** First arguments with which etcd's program does not run as a member. */
const notMember = /^(grpc-proxy|gateway|--?version|--?help|-h)$/u;

/**
 * Finds the call of a program in a command that may be wrapped in others (`/bin/sh -c "exec nice etcd --name=a"`);
 * undefined when the command does not run it.
 */
export function findCall(
  program: string,
  command: readonly string[],
  variables: Variables,
): ProgramCall | undefined {
  const script = findScript(command);
  return script === undefined
    ? parseCall(program, command, variables)
    : findCallInScript(script, program, variables);
}

/** True when the command has no reference to a variable, and no script that does more than run one program. */
export function isLiteralCommand(command: readonly string[]): boolean {
  const script = findScript(command)?.replaceAll('\\\n', '').trim() ?? '';
  return !command.some((word) => /[$`]/u.test(word)) && !/[\n;&|<>*]/u.test(script);
}

/** The script of `sh -c SCRIPT`. */
function findScript(command: readonly string[]): string | undefined {
  const shell = command.findIndex((argument) => /^(ba|da|a)?sh$/u.test(basename(argument)));
  const flag = command.findIndex((argument, index) => index > shell && /^-[a-z]*c$/u.test(argument));
  return shell < 0 || flag < 0 ? undefined : command[flag + 1];
}

/** Finds the call in a script, which may run other programs first, and set variables. */
function findCallInScript(script: string, program: string, given: Variables): ProgramCall | undefined {
  const variables = new Map(given);
  for (const argv of splitCommands(script, variables)) {
    const call = parseCall(program, argv, variables);
    if (call !== undefined) {
      return call;
    }
    for (const [name, value] of parseAssignments(argv[0] === 'export' ? argv.slice(1) : argv)) {
      variables.set(name, value);
    }
  }
  return undefined;
}

function parseCall(program: string, argv: readonly string[], variables: Variables): ProgramCall | undefined {
  const assigned = parseAssignments(argv);
  const command = argv.slice(assigned.length);
  const start = isContainerRun(command)
    ? findProgramInContainer(program, command)
    : findProgram(program, command);
  const args = command.slice(start + 1);
  return start < 0 || notMember.test(args[0] ?? '')
    ? undefined
    : { args, variables: new Map([...variables, ...assigned]) };
}

/**
 * Parses the assignments at the beginning of a command. A `$(…)` counts as empty, because its output is not
 * known.
 */
function parseAssignments(argv: readonly string[]): readonly (readonly [string, string])[] {
  const assignments: (readonly [string, string])[] = [];
  for (const argument of argv) {
    const [, name, value = ''] = /^([A-Za-z_]\w*)=(.*)$/su.exec(argument) ?? [];
    if (name === undefined) {
      break;
    }
    assignments.push([name, value.includes('$(') ? '' : value]);
  }
  return assignments;
}

/** A directory such as `/var/lib/etcd/` has the program's name too. */
export const isPathOf = (program: string, argument: string): boolean =>
  basename(argument) === program && !argument.endsWith('/');

/** The index of the program after its wrappers and their flags; -1 when the command runs another program. */
function findProgram(program: string, command: readonly string[]): number {
  // Flatcar Linux runs etcd in a container, by an `etcd-wrapper` that takes etcd's flags.
  const names = [program, `${program}-wrapper`];
  for (const [index, argument] of command.entries()) {
    if (names.some((name) => isPathOf(name, argument))) {
      return index;
    }
    const before = command[index - 1] ?? '';
    const isOfWrapper =
      wrappers.has(basename(argument)) ||
      (index > 0 && /^(-|[\d.]+[smhd]?$|\w+=)/u.test(argument)) ||
      /^-\w$|^--\w[\w-]*$/u.test(before) ||
      /^(su-exec|gosu|chroot)$/u.test(basename(before));
    if (!isOfWrapper) {
      return -1;
    }
  }
  return -1;
}

/**
 * The index of the program in `docker run --name etcd -v /var/lib/etcd:/data IMAGE /usr/local/bin/etcd …`.
 * Options and their values also contain its name, so they are skipped.
 */
function findProgramInContainer(program: string, command: readonly string[]): number {
  const find = (isWanted: (argument: string) => boolean): number =>
    command.findIndex(
      (argument, index) =>
        isWanted(argument) && !argument.startsWith('-') && !/^-[^=]*$/u.test(command[index - 1] ?? ''),
    );
  const start = find((argument) => isPathOf(program, argument));
  return start < 0 ? find((argument) => isImageOf(program, argument)) : start;
}
