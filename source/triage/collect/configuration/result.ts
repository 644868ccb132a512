import type { Correction } from '../../evidence/start/cause.js';

/** A cause, or a text that says what was not checked and why. */
export type Result = Correction | string;

/** Undefined stands for a part of a check that has found nothing. */
export type Results = readonly (Result | undefined)[];

export const isResult = (value: Result | object | undefined): value is Result =>
  typeof value === 'string' || (value !== undefined && 'concerns' in value);

const defineCause =
  (concerns: Correction['concerns']) =>
  (id: Correction['id'], parts: Omit<Correction, 'id' | 'concerns'>): Correction => ({
    id,
    concerns,
    ...parts,
  });

export const configurationCause = defineCause('configuration');
export const hostCause = defineCause('host');
