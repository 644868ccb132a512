import type { StartCause } from '../../evidence/start/cause.js';

/** A cause, or a text that says what was not checked and why. */
export type Result = StartCause | string;

/** Undefined stands for a part of a check that has found nothing. */
export type Results = readonly (Result | undefined)[];

export const isResult = (value: Result | object | undefined): value is Result =>
  typeof value === 'string' || (value !== undefined && 'concerns' in value);

const defineCause =
  (concerns: StartCause['concerns']) =>
  (id: StartCause['id'], parts: Omit<StartCause, 'id' | 'concerns'>): StartCause => ({
    id,
    concerns,
    ...parts,
  });

export const configurationCause = defineCause('configuration');
export const hostCause = defineCause('host');
