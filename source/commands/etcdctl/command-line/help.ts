import type { CommandTable } from './command-table.js';
import type { Flag } from './flags.js';
import { type FoundCommand, helpFlag, listFlags } from './parse.js';

type Row = readonly [term: string, text: string];

/** Returns the help of a program, a group or a command, with the sections of etcdctl's. */
export function formatHelp({ command, parents }: FoundCommand): string {
  const name = [...parents, command].map((each) => each.name).join(' ');
  const operands = command.commands === undefined ? command.operands : 'COMMAND';
  return [
    `NAME:\n  ${name} - ${command.summary}\n`,
    `USAGE:\n  ${[name, operands, '[flags]'].filter(Boolean).join(' ')}\n`,
    formatSection('COMMANDS', listCommands(command, '')),
    formatSection('OPTIONS', [...(command.flags ?? []), helpFlag].map(describeFlag)),
    formatSection('GLOBAL OPTIONS', listFlags(parents).map(describeFlag)),
  ]
    .filter((section) => section !== '')
    .join('\n');
}

function listCommands({ commands = [] }: CommandTable, prefix: string): readonly Row[] {
  return commands.flatMap((command): readonly Row[] =>
    command.commands === undefined
      ? [[prefix + command.name, command.summary]]
      : listCommands(command, `${prefix}${command.name} `),
  );
}

const placeholders = {
  bool: '',
  string: ' TEXT',
  list: ' A,B',
  int: ' N',
  uint: ' N',
  duration: ' DURATION',
};

function describeFlag({ name, short, type, description, default: initial }: Flag): Row {
  return [
    `${short === undefined ? '   ' : `-${short},`} --${name}${placeholders[type]}`,
    initial === undefined ? description : `${description} (default ${initial})`,
  ];
}

function formatSection(title: string, rows: readonly Row[]): string {
  const width = Math.max(...rows.map(([term]) => term.length));
  const lines = rows.map(([term, text]) => `  ${term.padEnd(width)}  ${text}\n`);
  return rows.length === 0 ? '' : `${title}:\n${lines.join('')}`;
}
