import type { Binding } from '../../keymap/binding.js';
import type { ActionsEvent, ActionsState } from '../state.js';

const createBinding = (
  key: string,
  action: string,
  event: ActionsEvent,
  hint: string,
  description = hint,
): Binding<ActionsState, ActionsEvent> => ({
  keys: [key],
  action: `actions.${action}`,
  description,
  hint,
  run: () => [event],
});

export const createLeaveBinding = (hint: string, description?: string) =>
  createBinding('escape', 'leave', { type: 'dialog-left' }, hint, description);

/** In a dialog with a text field this binding is only a hint: `typing` takes the key first. */
export const createEnterBinding = (hint: string, description: string) =>
  createBinding('return', 'enter', { type: 'text-entered' }, hint, description);

export const cancel = createLeaveBinding('cancel', 'leave without doing anything');
export const close = createLeaveBinding('close');

/** Copies the commands in one piece, without the border of the dialog. */
export const copy = createBinding('c', 'copy', { type: 'commands-copied' }, 'copy the commands');
export const reveal = createBinding('tab', 'reveal', { type: 'secrets-toggled' }, 'show secret');
/** It types no character, so it also works in the prompt. */
export const detailsKey = 'ctrl+o';
export const openDetails = createBinding(
  detailsKey,
  'details',
  { type: 'details-toggled' },
  'details',
  'show the evidence, the passed checks and the shell commands',
);
export const closeDetails = {
  ...createBinding('escape', 'close-details', { type: 'details-toggled' }, 'back'),
  keys: ['escape', detailsKey],
};
export const undoResult = createBinding('u', 'undo', { type: 'undo-wanted' }, 'undo');
export const createPlanBinding = (command: string) =>
  createBinding('R', 'repair', { type: 'repair-wanted', command }, 'plan again');
