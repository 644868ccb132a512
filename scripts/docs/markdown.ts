import { capitalize, dropPeriod } from '../../source/base/text/sentence.js';
import { describeFlag } from '../../source/commands/program/help.js';
import type { Examples, FlagSpec } from '../../source/commands/shared/command.js';

/** Escapes running text, so that Markdown finds no markup in it. */
export const plain = (text: string): string => text.replace(/[*<]/gu, String.raw`\$&`);

/** Escapes running text in a table cell, which `|` would end. */
export const cell = (text: string): string => plain(text).replaceAll('|', String.raw`\|`);

export const code = (text: string): string => `\`${text.replaceAll('|', String.raw`\|`)}\``;

export const anchor = (id: string): string => `<a id="${id}"></a>`;

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}

export function flagTable(flags: readonly FlagSpec[]): string {
  return table(
    ['flag', 'does'],
    flags.map((flag) => [flagHead(flag), flagText(flag)]),
  );
}

function flagHead({ name, short, type, placeholder, choices }: FlagSpec): string {
  const value = type === 'boolean' ? '' : ` ${placeholder ?? choices?.join('|') ?? 'VALUE'}`;
  return `${short === undefined ? '' : `${code(`-${short}`)} `}${code(`--${name}${value}`)}`;
}

function flagText(flag: FlagSpec): string {
  const variable = flag.environment === undefined ? '' : ` (${code(flag.environment)})`;
  return `${cell(describeFlag(flag))}${variable}`;
}

export function shellLines(lines: readonly string[]): string {
  return ['```sh', ...lines, '```'].join('\n');
}

export function exampleLines(examples: Examples): string {
  return shellLines(Object.entries(examples).flatMap(([line, does]) => [`# ${does}`, line]));
}

/** Turns a line of the help into a sentence. Names of members and programs keep their case. */
export function sentence(text: string): string {
  const beginsWithName = /^(?:etcd|kube(?!rnetes)|[a-z-]+\d)/u.test(text);
  return `${dropPeriod(beginsWithName ? text : capitalize(text))}.`;
}
