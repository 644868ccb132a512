import { keySections } from '../../source/inspector/app/input/help.js';
import { commands } from '../../source/inspector/app/input/palette/commands.js';
import { kindCommands } from '../../source/inspector/app/input/palette/kind-commands.js';
import { cell, code, table } from './markdown.js';

/** The inspector's keys, with one table for each pane. */
export function keyTables(): string {
  return keySections()
    .map(({ title, lines }) => {
      const rows = lines.map(({ keys, description }) => [
        keys.split(' ').map(code).join(' '),
        cell(description),
      ]);
      return `### ${title}\n\n${table(['key', 'does'], rows)}`;
    })
    .join('\n\n');
}

/** The names for `:` that have no key, or that accept more than the key. */
export function nameTable(): string {
  const rows = commands
    .filter((command) => !kindCommands.includes(command) && !isKeyAlone(command))
    .map(({ name, aliases = [], argument, description }) => [
      [
        code(`:${name}${argument === undefined ? '' : ` ${argument.label}`}`),
        ...aliases.map((alias) => code(`:${alias}`)),
      ].join(' '),
      cell(description),
    ]);
  return table(['name', 'does'], rows);
}

const isKeyAlone = ({ argument, keys }: (typeof commands)[number]): boolean =>
  argument === undefined && keys !== '';
