/** The command palette that `:` opens: its shortcuts and its lines. */

import { clampIndex } from '../../../../base/text/list-window.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { isApiServerKey, isRegistryKey } from '../../../../kubernetes/codec/registry-key.js';
import type { PaletteContent } from '../../../components/palette.js';
import { createTypingHandler } from '../../../components/text-field.js';
import type { KeyPress, ShortcutRefusal } from '../../../keymap/binding.js';
import { formatRefusal } from '../../../keymap/refusal.js';
import type { UiEvent } from '../../../ui/reduce.js';
import { storedValue } from '../../../value/state.js';
import { type AppEvent, type AppState, fieldEvents } from '../../reduce.js';
import { explainNoRegistry } from '../../registry-root.js';
import type { Command } from './command.js';
import { ArgumentError, describeUsage } from './parse-arguments.js';
import { findCommand, findSelectedIndex, parseLine, type Suggestion, suggestionsFor } from './suggestions.js';

const toUi = (event: UiEvent): AppEvent => ({ to: 'ui', event });

const setText = (text: string): AppEvent => toUi({ type: 'palette-typed', text });

const showProblem = (problem: string): readonly AppEvent[] => [toUi({ type: 'palette-refused', problem })];

function showsObject({ value }: AppState): boolean {
  const { key } = value;
  const stored = storedValue(value);
  return key !== undefined && (isRegistryKey(key, stored) || isApiServerKey(key, stored));
}

function explainRefusal(
  state: AppState,
  { needs, disabled }: Command,
  argument = '',
): ShortcutRefusal | undefined {
  const needsRegistry = needs === 'registry' || (needs === 'object' && !showsObject(state));
  return (needsRegistry ? explainNoRegistry(state) : undefined) ?? disabled?.(state, argument);
}

function runLine(state: AppState, line: string): readonly AppEvent[] {
  const { name, argument } = parseLine(line);
  const command = findCommand(state, name);
  if (command === undefined) {
    return showProblem(`There is no command ${name}. Type a part of a name to search.`);
  }
  const reason = explainRefusal(state, command, argument);
  if (reason !== undefined) {
    return showProblem(formatRefusal(reason));
  }
  if (argument !== '' && command.argument === undefined && command.syntax === undefined) {
    return showProblem(`${name} takes no argument: ${argument}`);
  }
  if (argument === '' && command.argument?.isRequired === true) {
    return [setText(`${name} `), ...showProblem(`${name} needs ${command.argument.label} after its name.`)];
  }
  if (command.argument?.values?.includes(argument) === false) {
    return showProblem(`${name} takes one of: ${command.argument.values.join(', ')}.`);
  }
  try {
    return [toUi({ type: 'palette-ran', line: line.trim() }), ...command.run(state, argument)];
  } catch (error) {
    if (!(error instanceof ArgumentError)) {
      throw error;
    }
    const usage = command.syntax && describeUsage(command.name, command.syntax);
    return [toUi({ type: 'palette-refused', problem: error.message, usage })];
  }
}

const hasArgument = (text: string): boolean => /\S\s/.test(text);

/** Sets the typed text. When an argument begins, it also requests the values to suggest. */
function typeText(state: AppState, text: string): readonly AppEvent[] {
  const begins = hasArgument(text) && !hasArgument(state.ui.palette?.text ?? '');
  const asked = begins ? findCommand(state, parseLine(text).name)?.argument?.valuesRequest : undefined;
  return asked === undefined ? [setText(text)] : [setText(text), asked];
}

/** Runs a command that was chosen outside the palette. The palette opens if the command needs an argument. */
export function startCommand(state: AppState, command: Command): readonly AppEvent[] {
  const reason = explainRefusal(state, command);
  if (reason !== undefined) {
    return [toUi({ type: 'notify', tone: 'warning', text: formatRefusal(reason) })];
  }
  const { isRequired, values } = command.argument ?? {};
  return isRequired === true || values !== undefined
    ? typeText(state, `${command.name} `)
    : command.run(state, '');
}

/** Runs the selected line, or else the typed text, which then reports what is wrong with it. */
function runSelected(state: AppState, text: string): readonly AppEvent[] {
  const suggestions = suggestionsFor(state);
  const selected = suggestions[findSelectedIndex(state, suggestions) ?? -1];
  const [best] = suggestions;
  if (
    selected !== undefined ||
    best === undefined ||
    findCommand(state, parseLine(text).name) !== undefined
  ) {
    return runLine(state, selected?.line ?? text);
  }
  return showProblem('Nothing was run. Type the whole name, or choose a line with ↓.');
}

/**
 * Completes the typed text with the selected suggestion, or with the next suggestion if the text is that
 * suggestion already.
 */
function completeText(state: AppState): readonly AppEvent[] {
  const { text = '', selected: at = 0 } = state.ui.palette ?? {};
  const [first, second] = suggestionsFor(state).slice(at);
  const selected = first?.line === text && second?.line.startsWith(text) ? second : first;
  if (selected === undefined) {
    return [];
  }
  const needsMore = selected.command.argument !== undefined && !selected.line.includes(' ');
  return typeText(state, needsMore ? `${selected.line} ` : selected.line);
}

function moveSelection(state: AppState, by: number): readonly AppEvent[] {
  const suggestions = suggestionsFor(state);
  const selected = clampIndex((findSelectedIndex(state, suggestions) ?? -1) + by, suggestions.length);
  return [toUi({ type: 'palette-moved', selected })];
}

const pageSize = 8;

/** As in a shell, up in the empty field recalls earlier lines, and down returns from them. */
function findRecalled({ ui: { palette, ran } }: AppState, { name }: KeyPress): number | undefined {
  const isUntouched = palette?.text === '' && palette.selected === undefined && ran.length > 0;
  const index = palette?.recalled;
  if (name === 'up' && (isUntouched || index !== undefined)) {
    return Math.min((index ?? -1) + 1, ran.length - 1);
  }
  return name === 'down' && index !== undefined ? index - 1 : undefined;
}

/** Returns the events of a key press while the palette is open. The palette takes all keys. */
export function handlePaletteKey(state: AppState, press: KeyPress): readonly AppEvent[] {
  const { text = '', selected } = state.ui.palette ?? {};
  if (press.name === 'tab') {
    return completeText(state);
  }
  const recalled = findRecalled(state, press);
  if (recalled !== undefined) {
    return [toUi({ type: 'palette-recalled', index: recalled })];
  }
  // The list is at its start until the user moves in it.
  const key = press.name === 'home' && selected === undefined ? { ...press, name: 'ctrl+a' } : press;
  const events = createTypingHandler<AppEvent>(text, {
    onText: (next) => typeText(state, next),
    onEnter: () => runSelected(state, text),
    onLeave: () => [toUi({ type: 'palette-left' })],
    onMove: (by) => moveSelection(state, by),
    pageSize,
  })(key);
  return fieldEvents<AppEvent>(events, (event) => event);
}

function lineOf(state: AppState, { line, command, isRecent }: Suggestion) {
  const label = command.argument === undefined || line.includes(' ') ? '' : ` ${command.argument.label}`;
  const refusal = command.disabled?.(state, parseLine(line).argument);
  return {
    line: safeText(`${line}${label}`),
    keys: isRecent ? 'again' : (command.keys ?? ''),
    description: command.description,
    reason: refusal && formatRefusal(refusal),
  };
}

/** Returns what the palette shows; undefined while it is closed. */
export function paletteContent(state: AppState): PaletteContent | undefined {
  const { palette } = state.ui;
  if (palette === undefined) {
    return undefined;
  }
  const suggestions = suggestionsFor(state);
  const lines = suggestions.map((suggestion) => lineOf(state, suggestion));
  const selected = findSelectedIndex(state, suggestions);
  const canRecall = findRecalled(state, { name: 'up', text: '' }) !== undefined;
  const { text, problem, usage } = palette;
  return { text: safeText(text), selected, problem: problem && safeText(problem), usage, lines, canRecall };
}

/** Returns the palette as text for a screen reader. */
export function spokenPalette(state: AppState): readonly string[] {
  const content = paletteContent(state);
  if (content === undefined) {
    return [];
  }
  const { text, problem, usage, lines, selected } = content;
  const shown = lines[selected ?? 0];
  const lead = selected === undefined ? 'Down selects' : 'Selected';
  return [
    `Command: ${text}`,
    ...(problem === undefined ? [] : [problem]),
    ...(usage === undefined ? [] : [`Usage: ${usage.join(' ')}`]),
    shown === undefined ? 'Nothing matches.' : `${lead}: ${shown.line}, ${shown.reason ?? shown.description}`,
  ];
}
