import fuzzy from 'fuzzy';
import type { AppState } from '../../reduce.js';
import { hasKubernetes } from '../../registry-root.js';
import type { Command } from './command.js';
import { commands } from './commands.js';
import { listOtherKindCommands } from './kind-commands.js';

/** A line of the list under the palette's text field. */
export interface Suggestion {
  /** The text that tab puts into the field. */
  readonly line: string;
  readonly command: Command;
  /** True for a line that was run in this session. */
  readonly isRecent: boolean;
}

/** A typed line: `compact keep 10,000` is the command `compact` with the argument `keep 10,000`. */
export interface CommandLine {
  readonly name: string;
  readonly argument: string;
}

export function parseLine(line: string): CommandLine {
  const [, name = '', argument = ''] = /^\s*(\S*)\s*(.*?)\s*$/s.exec(line) ?? [];
  return { name, argument };
}

const listCommands = (state: AppState): readonly Command[] =>
  [...commands, ...listOtherKindCommands(state)].filter(({ isOffered }) => isOffered?.(state) !== false);

/** Leaves out the Kubernetes commands if the cluster has no Kubernetes. */
export function listSuggestedCommands(state: AppState): readonly Command[] {
  return hasKubernetes(state)
    ? listCommands(state)
    : listCommands(state).filter(({ needs }) => needs === undefined);
}

export function findCommand(state: AppState, name: string): Command | undefined {
  const all = listCommands(state);
  return (
    all.find((command) => command.name === name) ??
    all.find(({ aliases }) => aliases?.includes(name) === true)
  );
}

/** Rates how well a command matches the typed text; higher is better, undefined is no match. */
function rateFit({ name, aliases = [], description }: Command, typed: string): number | undefined {
  if (name === typed) {
    return 4_000;
  }
  if (aliases.includes(typed)) {
    return 3_500;
  }
  if (name.startsWith(typed)) {
    return 3_000;
  }
  const parts = name.split(/[.-]/);
  if (parts.some((part) => part.startsWith(typed))) {
    return 2_000;
  }
  // An abbreviation keeps the first letter. A long name has the letters of many other words, such as `logs` in
  // clusterrolebindings.
  const match = parts.some((part) => part[0] === typed[0]) ? fuzzy.match(typed, name) : null;
  if (match !== null) {
    return Math.min(999, match.score);
  }
  return description.toLowerCase().includes(typed) ? -1 : undefined;
}

function findMatches(state: AppState, typed: string): readonly Suggestion[] {
  return listSuggestedCommands(state)
    .flatMap((command) => {
      const isHidden = command.name !== typed && command.isListed?.(state) === false;
      const fit = isHidden ? undefined : rateFit(command, typed);
      return fit === undefined ? [] : [{ fit, suggestion: { line: command.name, command, isRecent: false } }];
    })
    .toSorted((one, other) => other.fit - one.fit)
    .map(({ suggestion }) => suggestion);
}

function findRecent(state: AppState): readonly Suggestion[] {
  return state.ui.ran.flatMap((line) => {
    const command = findCommand(state, parseLine(line).name);
    return command === undefined ? [] : [{ line, command, isRecent: true }];
  });
}

function completeArgument(
  state: AppState,
  command: Command,
  argument: string,
  line: string,
): readonly Suggestion[] {
  const { values, suggestValues: offered, isRequired } = command.argument ?? {};
  const lineOf = (value: string) => ({ line: `${command.name} ${value}`, command, isRecent: false });
  const fitting = (values ?? offered?.(state) ?? []).filter((value) => value.startsWith(argument));
  if (values !== undefined) {
    return fitting.map(lineOf);
  }
  // The typed line comes first: its argument need not be a suggested argument, and an optional argument may
  // be missing.
  const typed =
    argument === '' && isRequired === true && fitting.length > 0 ? [] : [{ line, command, isRecent: false }];
  return [...typed, ...fitting.filter((value) => value !== argument).map(lineOf)];
}

/**
 * Returns the lines that match the typed text, best first. For an empty field these are earlier lines, then
 * all commands.
 */
export function suggestionsFor(state: AppState): readonly Suggestion[] {
  const text = state.ui.palette?.text ?? '';
  const { name, argument } = parseLine(text);
  if (name === '') {
    return [...findRecent(state), ...findMatches(state, '')];
  }
  if (!/\S\s/.test(text)) {
    return findMatches(state, name.toLowerCase());
  }
  const command = findCommand(state, name);
  return command !== undefined && listSuggestedCommands(state).includes(command)
    ? completeArgument(state, command, argument, text)
    : [];
}

/**
 * Returns the index of the suggestion that return runs: the suggestion that the user moved to, or else the
 * best match. The best match must have exactly the typed name if it changes anything, or if an unlisted
 * command has that name.
 */
export function findSelectedIndex(state: AppState, [best]: readonly Suggestion[]): number | undefined {
  const { text = '', selected } = state.ui.palette ?? {};
  if (selected !== undefined || best === undefined) {
    return selected;
  }
  const named = findCommand(state, parseLine(text).name.toLowerCase());
  const isMeant = named === undefined ? best.command.isChange !== true : named === best.command;
  return isMeant ? 0 : undefined;
}
