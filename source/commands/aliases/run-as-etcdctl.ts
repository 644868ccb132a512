/** Runs a command of the etcdctl drop-in with etcdscope's connection and error messages. */

import { maskPassword } from '../../base/credentials/arguments.js';
import { InvariantError } from '../../base/errors/invariant-error.js';
import type { CommandTable } from '../etcdctl/command-line/command-table.js';
import { Flags } from '../etcdctl/command-line/flags.js';
import { listFlags } from '../etcdctl/command-line/parse.js';
import { ExitError, exitCodes } from '../etcdctl/exit-error.js';
import { etcdctlTable } from '../etcdctl/table.js';
import {
  type Command,
  type FlagSpec,
  type FlagValues,
  findDashes,
  type Invocation,
  UsageError,
} from '../shared/command.js';
import { type ConnectionTarget, findCluster } from '../shared/connection.js';
import type { FlagName } from '../shared/flag-name.js';
import { ungroupDigits } from '../shared/numbers.js';

function findEntry({ commands = [], name: parent }: CommandTable, name = ''): CommandTable {
  const entry = commands.find((each) => each.name === name);
  if (entry === undefined) {
    const names = commands.map((each) => each.name).join(', ');
    throw new UsageError(`unknown action ${JSON.stringify(maskPassword(name))}; ${parent} has ${names}`);
  }
  return entry;
}

/** Returns the name, operands and flags of a command of the drop-in, for the command of the same name. */
export function describeEntry(name: string, program = etcdctlTable) {
  const entry = findEntry(program, name);
  const { summary, commands } = entry;
  const toSpecs = ({ flags = [] }: CommandTable, more: Partial<FlagSpec>): FlagSpec[] =>
    flags.map(({ name: flag, short, type, description, default: initial }) => ({
      name: flag as FlagName,
      ...(short && { short }),
      ...(type === 'bool' ? { type: 'boolean' } : { type: 'string', placeholder: 'N' }),
      description: initial === undefined ? description : `${description} (default ${initial})`,
      ...more,
    }));
  return {
    name,
    summary,
    operands:
      commands?.map((each) => `${each.name} ${each.operands}`.trim()).join(' | ') ?? entry.operands ?? '',
    ...(commands && {
      actionSummaries: Object.fromEntries(commands.map((each) => [each.name, each.summary])),
    }),
    flags: [
      ...toSpecs(entry, {}),
      ...(commands ?? []).flatMap((each) => toSpecs(each, { actions: [each.name] })),
    ],
  } satisfies Partial<Command>;
}

/** Converts the values of the flags that the tables define, and drops the others. */
export function convertFlags(values: FlagValues, tables: readonly CommandTable[]): Flags {
  const given = new Map(values);
  const flags = new Flags(listFlags(tables));
  for (const spec of flags.specs.filter(({ name }) => given.has(name))) {
    const value = String(given.get(spec.name));
    flags.set(spec, spec.type.includes('int') ? ungroupDigits(value) : value);
  }
  return flags;
}

/** The first operand names the action of a group. @param target the cluster, if it was found already */
export async function runAsEtcdctl(
  name: string,
  invocation: Invocation,
  target?: ConnectionTarget,
  program = etcdctlTable,
): Promise<number> {
  const entry = findEntry(program, name);
  const tables = entry.commands === undefined ? [entry] : [entry, findEntry(entry, invocation.operands[0])];
  const run = tables.at(-1)?.run;
  if (run === undefined) {
    throw new InvariantError(`${name} cannot be run`);
  }
  const { io, operands } = invocation;
  const other = describeEntry(name, program).flags.find(
    (flag) =>
      invocation.flags.has(flag.name) &&
      flag.actions !== undefined &&
      !listFlags(tables).some((own) => own.name === flag.name),
  );
  if (other !== undefined) {
    throw new UsageError(`${name} ${operands[0]} does not take --${other.name}; leave it out`);
  }
  try {
    const flags = convertFlags(invocation.flags, [program, ...tables]);
    const cluster = target ?? (program === etcdctlTable ? await findCluster(invocation) : undefined);
    const isMasked = io.stdout.isTTY === true && !invocation.flags.has('show-secrets');
    const exitCode = await run({
      path: tables.map((each) => each.name),
      operands: operands.slice(tables.length - 1),
      dashAt: findDashes(invocation),
      flags,
      io,
      ...(cluster && { connection: cluster.options }),
      ...(isMasked && { mask: (await import('../read/get-printer.js')).maskedValue }),
    });
    return exitCode ?? 0;
  } catch (error) {
    const isUsage =
      error instanceof ExitError &&
      name !== 'lock' &&
      (error.exitCode === exitCodes.badArguments || error.exitCode === exitCodes.badFeature);
    throw isUsage ? new UsageError(error.message) : error;
  }
}
