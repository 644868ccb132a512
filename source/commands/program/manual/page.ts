import type { Command } from '../../shared/command.js';
import { connectionFlags, connectionOrder } from '../../shared/connection-flags.js';
import { informationFlags } from '../../shared/information-flags.js';
import { groupCommands } from '../command-groups.js';
import { listExitCodes } from '../help.js';
import {
  commandLine,
  commandWord,
  definitions,
  examples,
  file,
  flagList,
  paragraph,
  sentence,
  variable,
} from './mdoc.js';

/** Everything that the page describes. `--help` shows the same data. */
export interface ManualContents {
  readonly version: string;
  /** Wall time, milliseconds. */
  readonly date: number;
  readonly inspector: Command;
  /** Includes the flags of commands that parse their own, such as `node`. */
  readonly commands: readonly Command[];
  readonly keys: readonly KeySection[];
}

interface KeySection {
  readonly title: string;
  readonly lines: readonly { readonly keys: string; readonly description: string }[];
}

export function manualPage(contents: ManualContents): string {
  const { version, date, inspector, commands, keys } = contents;
  const day = new Date(date).toLocaleDateString('en-US', { dateStyle: 'long', timeZone: 'UTC' });
  const groups = groupCommands(commands);
  const overview = groups.map(
    ({ title, all }) => [title, paragraph(all.map(({ name }) => name).join(', '))] as const,
  );
  const sections = [
    `.Dd ${day}\n.Dt ETCDSCOPE 1\n.Os`,
    '.Sh NAME\n.Nm etcdscope\n.Nd see into an etcd cluster from the terminal',
    '.Sh SYNOPSIS\n.Nm\n.Op Ar flags\n.Nm\n.Ar command\n.Op Ar operands\n.Op Ar flags',
    `.Sh DESCRIPTION\n${introduction(version)}\n${flagList([...inspector.flags, ...informationFlags])}`,
    `.Sh SHORTCUTS\nThe inspector has these shortcuts.\n${keys.map(keySection).join('\n')}`,
    `.Sh COMMANDS\n${definitions(overview)}\n${groups.flatMap(({ all }) => all.map(commandSection)).join('\n')}`,
    `.Sh CONNECTION\n${paragraph(connectionOrder)}\n${flagList(connectionFlags)}`,
    `.Sh ENVIRONMENT\n${definitions(variables)}`,
    `.Sh FILES\n${definitions(files)}`,
    `.Sh EXIT STATUS\n${exitCodeList({})}\n.Pp\nCommands with other exit codes list them in\n.Sx COMMANDS .`,
    `.Sh EXAMPLES\n${examples(inspector.examples).replace('.Pp\n', '')}`,
    '.Sh SEE ALSO\n.Lk https://etcd.io/docs/ "The documentation of etcd"',
  ];
  return `${sections.join('\n')}\n`;
}

const introduction = (version: string): string => `.Nm
opens the inspector, in which you browse, watch, diagnose and repair an etcd cluster.
With a command it prints the result and exits.
This page describes version ${version}.
.Pp
Every command takes
.Fl \\-help .
A command refuses flags that it does not know.`;

const keySection = ({ title, lines }: KeySection): string => {
  const list = lines.map(({ keys, description }) => [commandWord(keys), paragraph(description)] as const);
  return `.Ss ${title}\n${definitions(list, '-width "PgUp ctrl+u" -compact')}`;
};

function commandSection(command: Command): string {
  const { name, aliases = [], summary, description, operands, flags, connects = true } = command;
  const line = ['etcdscope', name, operands].filter((word) => word !== '').join(' ');
  return [
    `.Ss ${name}`,
    commandLine(line),
    sentence(summary),
    ...(description === undefined ? [] : [paragraph(description)]),
    ...(aliases.length === 0 ? [] : [paragraph(`Also called ${aliases.join(', ')}.`)]),
    ...(connects ? ['It also takes the flags in', '.Sx CONNECTION .'] : []),
    ...(flags.length === 0 ? [] : [flagList(flags)]),
    ...(command.exitCodes === undefined ? [] : ['.Pp\nExit codes:', exitCodeList(command)]),
    examples(command.examples),
  ].join('\n');
}

const variables = [
  [
    variable('ETCDSCOPE_ROOT'),
    paragraph(
      'the directory where the file system of the host is mounted, when etcdscope runs in a container',
    ),
  ],
  [
    variable('ETCDSCOPE_FIRST_PANE'),
    paragraph('the pane that the inspector starts with, such as keys; it overrides the setting'),
  ],
  [variable('VISUAL'), paragraph('the editor for values; without it, EDITOR is used')],
  [variable('NO_COLOR'), paragraph('draws without colours')],
] as const;

const files = [
  [file('~/.config/etcdscope/contexts.json'), paragraph('saved connections, without passwords')],
  [file('~/.config/etcdscope/config.json'), paragraph('settings that the inspector keeps with :save')],
  [
    file('~/.local/state/etcdscope/audit.log'),
    paragraph('one line for each step that changed a cluster, or was refused'),
  ],
  [file('~/.local/state/etcdscope/clusters/'), paragraph('the ids and members of the clusters seen before')],
  [file('~/.cache/etcdscope/'), paragraph('compiled code, for a faster start; can be deleted')],
] as const;

const exitCodeList = (command: Pick<Command, 'exitCodes'>): string =>
  definitions(listExitCodes(command).map(([code, meaning]) => [code, paragraph(meaning)]));
