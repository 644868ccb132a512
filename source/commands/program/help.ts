import { cellWidth, wrap } from '../../base/text/cells.js';
import type { Command, Example, FlagSpec } from '../shared/command.js';
import { informationFlags } from '../shared/information-flags.js';
import { tableText } from '../shared/output/table.js';
import { listExitCodes } from './exit-codes.js';

/** `etcdscope COMMAND --help`. `connectionFlags` are shown when the command connects. */
export function commandHelp(
  command: Command,
  connectionFlags: readonly FlagSpec[],
  columns: number | undefined,
): string {
  const usage = ['etcdscope', command.name, command.operands, '[FLAGS]'].filter((word) => word !== '');
  const aliases = command.aliases ?? [];
  return joinSections([
    wrap(command.summary, columns ?? Number.POSITIVE_INFINITY).join('\n'),
    `Usage\n  ${usage.join(' ')}${aliases.length > 0 ? `\n  also: ${aliases.join(', ')}` : ''}`,
    actionSection(command, columns),
    flagSection('Flags', [...command.flags, ...informationFlags], columns),
    command.connects ? flagSection('Connection', connectionFlags, columns) : '',
    exitCodeSection(command, columns),
    exampleSection(command.examples),
  ]);
}

function actionSection({ name, actionSummaries = {} }: Command, columns: number | undefined): string {
  const rows = Object.entries(actionSummaries);
  return rows.length === 0
    ? ''
    : `Actions; see etcdscope ${name} ACTION --help\n${formatTable(rows, columns)}`;
}

/** Returns what a command has for one action, such as `kube get`. Returns the command if that is none of its actions. */
export function narrowToAction(command: Command, action = ''): Command {
  const summary = new Map(Object.entries(command.actionSummaries ?? {})).get(action);
  if (summary === undefined) {
    return command;
  }
  const name = `${command.name} ${action}`;
  const usage = command.operands.split(' | ').find((each) => each.split(' ')[0] === action) ?? action;
  return {
    ...command,
    name,
    summary,
    operands: usage.slice(action.length + 1),
    actionSummaries: {},
    flags: command.flags.flatMap(({ actions, ...flag }) =>
      actions?.includes(action) === false
        ? []
        : [{ ...flag, description: flag.actionDescriptions?.[action] ?? flag.description }],
    ),
    exitCodes: (command.exitCodes ?? []).flatMap(({ action: own = action, ...code }) =>
      own === action ? [code] : [],
    ),
    examples: command.examples.filter(({ line }) => line.includes(` ${name}`)),
  };
}

/** `etcdscope --help`. */
export function programHelp(
  commands: readonly Command[],
  inspector: Command,
  connectionFlags: readonly FlagSpec[],
  columns: number | undefined,
): string {
  const list = formatTable(
    commands.map(({ name, summary }) => [name, summary]),
    columns,
  );
  return joinSections([
    'See into an etcd cluster from the terminal: browse, tail, triage and repair.',
    'Usage\n  etcdscope [FLAGS]            opens the inspector\n  etcdscope COMMAND [FLAGS]    see etcdscope COMMAND --help',
    `Commands\n${list}`,
    flagSection('Flags', [...inspector.flags, ...informationFlags], columns),
    flagSection('Connection', connectionFlags, columns),
    exitCodeSection(inspector, columns),
    exampleSection(inspector.examples),
  ]);
}

function joinSections(parts: readonly string[]): string {
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

/** Narrowest column for descriptions. With less room they go below their heads. */
const wordsMin = 24;
const indentBelow = 10;

/**
 * Formats heads with their descriptions next to them. `columns` is the terminal's width; undefined: do not
 * wrap.
 */
function formatTable(
  lines: readonly (readonly [head: string, text: string])[],
  columns: number | undefined,
): string {
  const width = Math.max(...lines.map(([head]) => cellWidth(head)));
  const room = (columns ?? Number.POSITIVE_INFINITY) - width - 4;
  if (room < wordsMin) {
    return lines.flatMap(([head, text]) => wrapBelow(head, text, columns)).join('\n');
  }
  const rows = lines.flatMap(([head, text]) =>
    wrap(text, room).map((line, index) => [index === 0 ? `  ${head}` : '', line]),
  );
  return tableText({ columns: [], rows }).trimEnd();
}

const wrapBelow = (head: string, text: string, columns = Number.POSITIVE_INFINITY): readonly string[] => [
  `  ${head}`,
  ...wrap(text, Math.max(1, columns - indentBelow)).map((line) => `${' '.repeat(indentBelow)}${line}`),
];

export function flagSection(title: string, flags: readonly FlagSpec[], columns: number | undefined): string {
  return `${title}\n${formatTable(
    flags.map((flag) => [flagHead(flag), flagText(flag)]),
    columns,
  )}`;
}

function flagHead(flag: FlagSpec): string {
  const value = flag.type === 'boolean' ? '' : ` ${flag.placeholder ?? flag.choices?.join('|') ?? 'VALUE'}`;
  return `${flag.short === undefined ? '    ' : `-${flag.short}, `}--${flag.name}${value}`;
}

function flagText(flag: FlagSpec): string {
  const text = describeFlag(flag);
  return flag.environment === undefined ? text : `${text} (${flag.environment})`;
}

/** The description of a flag, after the actions that take it: `restore: directory…`. */
export const describeFlag = ({ actions, description }: FlagSpec): string =>
  actions === undefined ? description : `${actions.join(', ')}: ${description}`;

export const exitCodeSection = (command: Command, columns: number | undefined): string =>
  `Exit codes\n${formatTable(listExitCodes(command), columns)}`;

export function exampleSection(examples: readonly Example[]): string {
  const lines = examples.map((example) => `  ${example.line}\n      ${example.does}`);
  return examples.length === 0 ? '' : `Examples\n${lines.join('\n')}`;
}
