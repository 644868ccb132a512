import { cellWidth, wrap } from '../../base/text/cells.js';
import type { Command, Examples, ExitCode, FlagSpec } from '../shared/command.js';
import { connectionFlags, connectionOrder } from '../shared/connection-flags.js';
import { informationFlags } from '../shared/information-flags.js';
import { tableText } from '../shared/output/table.js';
import { groupCommands } from './command-groups.js';

/** `etcdscope COMMAND --help`. */
export function commandHelp(command: Command, columns: number | undefined): string {
  const usage = ['etcdscope', command.name, command.operands, '[FLAGS]'].filter((word) => word !== '');
  const aliases = command.aliases ?? [];
  return joinSections([
    wrapText(command.summary, columns),
    wrapText(command.description ?? '', columns),
    `Usage\n  ${usage.join(' ')}${aliases.length > 0 ? `\n  also: ${aliases.join(', ')}` : ''}`,
    actionSection(command, columns),
    flagSection('Flags', [...command.flags, ...informationFlags], columns),
    command.connects !== false
      ? 'For --endpoints and the other connection flags, see etcdscope help connection.'
      : '',
    exitCodeSection(command, columns),
    exampleSection(command.examples),
  ]);
}

const wrapText = (text: string, columns = Number.POSITIVE_INFINITY): string => wrap(text, columns).join('\n');

function actionSection({ name, actionSummaries = {} }: Command, columns: number | undefined): string {
  const rows = Object.entries(actionSummaries);
  return rows.length === 0
    ? ''
    : `Actions; see etcdscope ${name} ACTION --help\n${formatTable(rows, columns)}`;
}

/** Narrows a command to one action, such as `kube get`. Returns the whole command if it has no such action. */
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
    description: '',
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
    examples: Object.fromEntries(
      Object.entries(command.examples).filter(([line]) => line.includes(` ${name}`)),
    ),
  };
}

const jobs = [
  ['etcdscope', 'open the inspector; :write allows changes'],
  ['etcdscope kube watch pods', 'tail the pods of Kubernetes, grouped by workload'],
  ['etcdscope triage', 'find out what is wrong, and what to do next'],
] as const;

/** The three jobs are named again, because the top of the help scrolls off a terminal of 24 rows. */
const footer = `Start with etcdscope, etcdscope kube watch pods, or etcdscope triage.
To try them without a cluster, run etcdscope local --demo.
For more, run etcdscope help COMMAND, or help inspector|connection|commands.`;

/** `etcdscope --help` and `etcdscope help TOPIC`. */
export function programHelp(
  commands: readonly Command[],
  inspector: Command,
  topic: string | undefined,
  columns: number | undefined,
): string {
  const groups = groupCommands(commands);
  const summarize = (list: readonly Command[]) =>
    list.map(({ name, summary }) => [name.padEnd(8), summary] as const);
  const names = (list: readonly Command[]) => list.map(({ name }) => name).join(' ');
  switch (topic) {
    case 'inspector':
      return commandHelp(inspector, columns);
    case 'connection':
      return joinSections([
        wrapText(connectionOrder, columns),
        flagSection('Connection flags', connectionFlags, columns),
      ]);
    case 'commands':
      return joinSections(
        groups.map(({ title, all }) => `${title}\n${formatTable(summarize(all), columns)}`),
      );
    default: {
      const sections = groups
        .filter(({ main }) => main.length > 0)
        .map(({ title, main, others }) => {
          const also = others.length === 0 ? [] : [['also:', names(others)] as const];
          return `${title}\n${formatTable([...summarize(main), ...also], columns)}`;
        });
      const rest = groups
        .filter(({ main }) => main.length === 0)
        .map(({ title, all }) => [`${title}:`, names(all)] as const);
      return joinSections([
        `Inspect, tail, diagnose and repair etcd. Usage: etcdscope [COMMAND] [FLAGS]\n${formatTable(jobs, columns)}`,
        ...sections,
        `More commands\n${formatTable(rest, columns)}`,
        footer,
      ]);
    }
  }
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

export function exampleSection(examples: Examples): string {
  const lines = Object.entries(examples).map(([line, does]) => `  ${line}\n      ${does}`);
  return lines.length === 0 ? '' : `Examples\n${lines.join('\n')}`;
}

type ExitCodeRow = readonly [code: string, meaning: string];

const defaultCodes: readonly ExitCode[] = [
  { code: 0, meaning: 'success' },
  { code: 1, meaning: 'failure; the reason is on stderr' },
];

/** Every exit code of a command, in ascending order. */
export function listExitCodes({
  exitCodes = [],
  raw,
}: Pick<Command, 'exitCodes' | 'raw'>): readonly ExitCodeRow[] {
  const isReplaced = ({ code }: ExitCode): boolean =>
    exitCodes.some((own) => own.code === code && own.action === undefined);
  const all = [...defaultCodes.filter((each) => !isReplaced(each)), ...exitCodes].toSorted(
    (one, other) => one.code - other.code,
  );
  const rows = [...Map.groupBy(all, ({ code, action }) => `${code} ${action}`).values()].map(
    (same): ExitCodeRow => {
      const { code, action } = same[0] ?? {};
      const meaning = same.map((each) => each.meaning).join('; or ');
      return [String(code), action === undefined ? meaning : `${action}: ${meaning}`];
    },
  );
  return raw === true
    ? rows
    : [
        ...rows,
        ['64', 'invalid command line'],
        ['74', 'the output could not be written'],
        ['128+N', 'stopped by signal N before it finished, such as 130 for ctrl+c and 141 for a closed pipe'],
      ];
}
