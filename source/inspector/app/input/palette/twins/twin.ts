import type { PaneId } from '../../../../state/intent.js';
import type { AppEvent, AppState } from '../../../reduce.js';
import type { Command } from '../command.js';
import { type Arguments, type Flag, parseArguments, type Syntax } from '../parse-arguments.js';

/** The part of a palette command that has a twin on the command line, and takes the twin's arguments. */
export type Twin = Required<Pick<Command, 'syntax' | 'run'>>;

/** @param run may throw an `ArgumentError` */
export const createTwin = (
  syntax: Syntax,
  run: (state: AppState, typed: Arguments) => readonly AppEvent[],
): Twin => ({ syntax, run: (state, text) => run(state, parseArguments(text, syntax)) });

export const focusPane = (pane: PaneId): AppEvent => ({ to: 'ui', event: { type: 'focus', pane } });

export const prefixFlag: Flag = { name: 'prefix' };

export const revisionFlag: Flag = { name: 'rev', value: 'REVISION' };

/** Answers the first question of the dialog that was just opened, unless nothing was typed. */
export const answerDialog = (text: string): readonly AppEvent[] =>
  text === ''
    ? []
    : [
        { to: 'actions', event: { type: 'text-typed', text } },
        { to: 'actions', event: { type: 'text-entered' } },
      ];
