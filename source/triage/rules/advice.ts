import type { SettingPlace } from '../../host/setting-place.js';
import { isMessage, joinTexts, type Text } from '../../messages/message.js';
import { placeSettings } from '../../messages/render.js';
import type { TypedCommand } from '../../messages/typed-command.js';
import { type Advice, joinSteps, listSteps, type Steps, toAdvice, toSteps } from '../result/finding.js';

/** Joins advice that is followed in this order. The commands of a part stay with its last step. */
export function joinAdvice(...parts: readonly (Steps | Partial<Advice> | undefined)[]): Required<Advice> {
  return toAdvice(parts.flatMap((part) => toSteps(isSteps(part) ? { next: part } : { next: '', ...part })));
}

const isSteps = (value: unknown): value is Steps =>
  typeof value === 'string' || isMessage(value) || Array.isArray(value);

export const buildStep = (next: Steps, ...commands: readonly TypedCommand[]): Advice => ({ next, commands });

/** Writes the settings in the advice as an etcd has them that the planner does not know as this host's member. */
export const placeAdvice = <T extends Advice>(advice: T, place: SettingPlace | undefined): T => ({
  ...advice,
  next: listSteps(advice.next).map((text) => placeSettings(text, place)),
});

/** Puts a condition before the first step. */
export const prefixSteps = (prefix: string, steps: Steps): Steps =>
  listSteps(steps).map((step, index) => (index === 0 ? joinTexts([prefix, step]) : step));

/** Adds an explanation or an alternative to the last step, so that it gets no number of its own. */
export function addNote(steps: Steps, note: Steps): readonly Text[] {
  const listed = listSteps(steps);
  return listSteps(listed.slice(0, -1), joinSteps(listed.at(-1), note));
}
