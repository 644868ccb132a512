import { groupCommands } from '../../source/commands/program/command-groups.js';
import { listExitCodes } from '../../source/commands/program/help.js';
import { loadCommands } from '../../source/commands/registry.js';
import type { Command } from '../../source/commands/shared/command.js';
import { cell, code, table } from './markdown.js';

/** A table for each group of commands, as in `etcdscope help commands`. */
export async function commandTables(): Promise<string> {
  const formatRow = ({ name, aliases = [], summary }: Command) => [
    [name, ...aliases].map(code).join(', '),
    cell(summary),
  ];
  return groupCommands(await loadCommands())
    .map(({ title, all }) => `## ${title}\n\n${table(['command', 'purpose'], all.map(formatRow))}`)
    .join('\n\n');
}

export const exitCodeTable = (): string => table(['code', 'meaning'], listExitCodes({}));
