/** Builds the commands that a repair must understand later: to undo them, to resume, or to watch what they start. */

import {
  type HostCommand,
  hostCommand,
  type Operation,
  type TypedCommand,
  type UnitVerb,
} from '../../../messages/typed-command.js';

export const moveFile = (from: string, to: string, ...flags: readonly string[]): HostCommand => ({
  ...hostCommand('mv', ...flags, from, to),
  operation: { kind: 'move', from, to },
});

/** @param args the arguments of pkill that select the process */
export const endProcess = (program: string, ...args: readonly string[]): HostCommand => ({
  ...hostCommand('pkill', ...args),
  operation: { kind: 'end-process', program },
});

export const controlUnits = (
  verb: UnitVerb,
  units: readonly string[],
  ...flags: readonly string[]
): HostCommand => ({
  ...hostCommand('systemctl', verb, ...flags, ...units),
  operation: { kind: 'control-units', verb, units, isQueued: flags.includes('--no-block') },
});

export function findOperation<Kind extends Operation['kind']>(
  { operation }: TypedCommand,
  kind: Kind,
): (Operation & { readonly kind: Kind }) | undefined {
  return operation?.kind === kind ? (operation as Operation & { readonly kind: Kind }) : undefined;
}

export const controlsWith = (command: TypedCommand, verb: UnitVerb): boolean =>
  findOperation(command, 'control-units')?.verb === verb;

/** Lists the units to which the command applies one of these verbs. */
export function listControlledUnits(command: TypedCommand, ...verbs: readonly UnitVerb[]): readonly string[] {
  const operation = findOperation(command, 'control-units');
  return operation !== undefined && verbs.includes(operation.verb) ? operation.units : [];
}
