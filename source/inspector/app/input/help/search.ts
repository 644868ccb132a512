/** The search of the help, over the actions, commands and shortcuts of all panes. */

import { createRowTest } from '../../../../kubernetes/objects/list-filter.js';
import type { KeyHelp, KeySection } from '../../../ui/help.js';
import type { Reader } from '../../../ui/reduce.js';
import type { AppState } from '../../reduce.js';
import { numberedBindings } from '../bindings.js';
import { actionCommands } from '../palette/argument-commands.js';
import type { Command } from '../palette/command.js';
import { listSuggestedCommands } from '../palette/suggestions.js';
import { keySections } from './sections.js';

const describeCommand = ({ name, aliases = [], description, isChange = false }: Command): KeyHelp => ({
  keys: `:${name}`,
  description,
  action: name,
  aliases: [name, ...aliases].map((each) => `:${each}`),
  mayActAtOnce: isChange,
});

/** Adds the palette's names for a shortcut, without their pane. */
export function addAliases(line: KeyHelp, commands: readonly Command[]): KeyHelp {
  const twins = commands.filter(({ description }) => description === line.description);
  return {
    ...line,
    aliases: twins.flatMap(({ name, aliases = [] }) => [name.replace(/^.*\./u, ''), ...aliases]),
  };
}

/** Lists everything but the actions in `menu`. A command that only stands for a shortcut has no line of its own. */
export function createIndex(state: AppState, menu: readonly string[]): readonly KeySection[] {
  const shortcuts = keySections(state);
  const commands = listSuggestedCommands(state);
  const bound = [...numberedBindings, ...shortcuts.flatMap(({ lines }) => lines)];
  const described = new Set(bound.map(({ description }) => description));
  return [
    {
      title: 'Actions on the cluster',
      lines: actionCommands.map(({ name, aliases = [], description }) => ({
        keys: '',
        name,
        aliases,
        description,
        action: name,
      })),
    },
    {
      title: 'Commands',
      lines: commands.filter(({ description }) => !described.has(description)).map(describeCommand),
    },
    ...shortcuts.map(({ title, lines }) => ({
      title,
      lines: lines
        .filter(({ action }) => action !== undefined && !menu.includes(action))
        .map((line) => addAliases(line, commands)),
    })),
  ];
}

export const isSearching = ({ filter, isTyping }: Reader): boolean => isTyping || filter !== '';

/** Returns the menu, or the matches of the search. Lines that match by their name come first. */
export function findHelpSections(reader: Reader): readonly KeySection[] {
  const { sections = [], index = [] } = reader.help ?? {};
  const matches = createRowTest(reader.filter, false);
  const has = ({ name = '', aliases = [] }: KeyHelp, ...texts: readonly string[]): boolean =>
    matches([name, ...aliases, ...texts].join(' ').toLowerCase());
  const rank = (line: KeyHelp | undefined): number => (line !== undefined && has(line) ? 0 : 1);
  return [...sections, ...(isSearching(reader) ? index : [])]
    .map(({ title, lines }, at) => ({
      title,
      lines: lines
        // The first title names the selected row, which is not what the user searches for.
        .filter((line) => has(line, at === 0 ? '' : title, line.keys, line.description))
        .toSorted((one, other) => rank(one) - rank(other)),
    }))
    .filter(({ lines }) => lines.length > 0)
    .toSorted((one, other) => rank(one.lines[0]) - rank(other.lines[0]));
}
