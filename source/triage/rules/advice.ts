import type { SettingPlace } from '../../host/setting-place.js';
import { isMessage, joinTexts, type Text } from '../../messages/message.js';
import { placeSettings } from '../../messages/render.js';
import type { TypedCommand } from '../../messages/typed-command.js';
import { type Advice, joinSteps, listSteps, type Steps } from '../result/finding.js';

/** Joins advice that is followed in this order. The commands of a part stay with its last step. */
export function joinAdvice(...parts: readonly (Steps | Partial<Advice> | undefined)[]): Required<Advice> {
  const all = parts.map((part) => (isSteps(part) ? { next: part } : { ...part }));
  return {
    next: listSteps(...all.map(({ next }) => next)),
    commands: all.flatMap(({ next, commands = [] }: Partial<Advice>) => {
      const step = listSteps(next).at(-1);
      return commands.map((command) => (step === undefined ? command : { step, ...command }));
    }),
  };
}

const isSteps = (value: unknown): value is Steps =>
  typeof value === 'string' || isMessage(value) || Array.isArray(value);

export const buildStep = (next: Steps, ...commands: readonly TypedCommand[]): Advice => ({ next, commands });

/** Edits each step, and each command below a step. */
export function mapAdvice<T extends Advice>(
  advice: T,
  write: (text: Text) => Text,
  edit = (command: TypedCommand): TypedCommand => command,
): T {
  const { next, commands } = advice;
  return {
    ...advice,
    next: typeof next === 'string' || isMessage(next) ? write(next) : next.map(write),
    ...(commands && {
      commands: commands.map((each) => (each.step ? { ...edit(each), step: write(each.step) } : edit(each))),
    }),
  };
}

/** Writes the settings in the advice as this host has them. */
export const placeAdvice = <T extends Advice>(advice: T, place: SettingPlace | undefined): T =>
  mapAdvice(advice, (text) => placeSettings(text, place));

/** Puts a condition before the first step. */
export const prefixSteps = (prefix: string, steps: Steps): Steps =>
  listSteps(steps).map((step, index) => (index === 0 ? joinTexts([prefix, step]) : step));

/** Adds an explanation or an alternative to the last step, so that it gets no number of its own. */
export function addNote(steps: Steps, note: Steps): readonly Text[] {
  const listed = listSteps(steps);
  return listSteps(listed.slice(0, -1), joinSteps(listed.at(-1), note));
}
