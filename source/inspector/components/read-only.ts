import type { Row } from '../../base/text/row.js';
import type { Binding } from '../keymap/binding.js';
import { writesForbiddenText } from '../state/session.js';
import { paragraph } from './plan-rows.js';

const offerText = 'This session is read-only. Press w (:write) to allow changes.';

/** The first rows of a plan that a read-only session shows. */
export const readOnlyRows = (forbidsWrites: boolean, width: number): readonly Row[] => [
  ...paragraph(forbidsWrites ? writesForbiddenText : offerText, width, 'warning'),
  [],
];

export const allowChangesBinding = <Event>(event: Event): Binding<unknown, Event> => ({
  keys: ['w', ':'],
  action: 'plan.allow-changes',
  description: 'allow changes on this connection, and check the plan again',
  hint: 'allow changes',
  run: () => [event],
});
