import type { SettingPlace } from '../host/setting-place.js';
import { type CommandFlags, noCommandFlags } from './command-flags.js';
import { commandText } from './command-text.js';
import { isCommand, isMark, joinTexts, listParts, type Part, type Text } from './message.js';
import { formatPlacedSetting } from './setting-text.js';

/** Writes the settings of a text as this host has them. Without this step, they are printed as flags. */
export const placeSettings = (text: Text, place: SettingPlace | undefined): Text =>
  joinTexts(
    listParts(text).map((part) => (isCommand(part) || isMark(part) ? part : formatPart(part, place))),
  );

/** Returns the text as one string for the caller's shell, or for a JSON field. */
export const renderText = (text: Text | Part, flags: CommandFlags): string =>
  listParts(text)
    .map((part) => (isCommand(part) ? commandText(part, flags) : formatPart(part, undefined)))
    .join('');

/** Returns the text without any connection, to compare it or for the manual. */
export const renderPlain = (text: Text | Part): string => renderText(text, noCommandFlags);

function formatPart(part: Exclude<Part, { program: string }>, place: SettingPlace | undefined): string {
  if (typeof part === 'string') {
    return part;
  }
  return isMark(part) ? '' : formatPlacedSetting(place, part.flag, part.value);
}
