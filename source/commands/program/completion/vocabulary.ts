import { inspectFlags } from '../../inspect-flags.js';
import type { CommandIo } from '../../shared/command.js';
import { connectionFlags } from '../../shared/connection-flags.js';
import { debugFlag, informationFlags } from '../../shared/information-flags.js';
import type { ProgramCommands } from '../program-commands.js';
import type { TypedCommand, Vocabulary } from './complete.js';
import { readOutlines } from './outlines.js';

/** Opens the vocabulary of this program, user and cluster. The flags on the typed command line choose the cluster. */
export function openVocabulary(commands: ProgramCommands, io: CommandIo): Vocabulary {
  return {
    listCommands: async () => [
      ...(await readOutlines(commands)).map(({ name, summary }) => ({ word: name, meaning: summary })),
      { word: 'help', meaning: 'show the help of a command' },
    ],
    findCommand: (name) => describeCommand(name, commands),
    commonFlags: [...inspectFlags, ...connectionFlags, ...informationFlags],
    listContexts: async () => (await import('./names.js')).listContexts(io).catch(() => []),
    listMembers: async (flags) => (await import('./names.js')).listMembers(flags, io),
  };
}

async function describeCommand(name: string, commands: ProgramCommands): Promise<TypedCommand | undefined> {
  if (name === 'help') {
    return { operands: 'COMMAND', flags: [] };
  }
  const command = (await readOutlines(commands)).find(
    (each) => each.name === name || each.aliases?.includes(name),
  );
  if (command === undefined) {
    return undefined;
  }
  const others = command.raw === true ? [debugFlag] : informationFlags;
  return {
    operands: command.raw === true ? '' : command.operands,
    flags: [...command.flags, ...(command.connects === false ? [] : connectionFlags), ...others],
  };
}
