import { cellWidth, wrap } from '../base/text/cells.js';
import { wrapCommand } from '../base/text/wrap-command.js';
import type { CommandFlags } from './command-flags.js';
import { isCommand, listParts, type Text } from './message.js';
import { renderText } from './render.js';

/** Marks the spaces of a command. `safeText` leaves no such character. */
const boundSpace = '\0';

/**
 * Renders and wraps a text. A command stays on one line, because half a command has lost its endpoint.
 * @param isClipped true for a pane, which cuts long lines. A command that is too wide then continues after a backslash
 * @param abridge shortens what is no command, for a brief view
 */
export function wrapText(
  text: Text,
  width: number,
  flags: CommandFlags,
  isClipped = false,
  abridge = (prose: string): string => prose,
): readonly string[] {
  const marked = listParts(text).map((part) =>
    isCommand(part) ? renderText(part, flags).replaceAll(' ', boundSpace) : abridge(renderText(part, flags)),
  );
  const lines: string[] = [];
  for (const unit of marked.join('').split(' ')) {
    const word = unit.replaceAll(boundSpace, ' ');
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && cellWidth(longer) <= width) {
      lines[lines.length - 1] = longer;
    } else if (word === unit) {
      lines.push(...wrap(word, width));
    } else {
      lines.push(...(isClipped ? wrapCommand(word, width) : [word]));
    }
  }
  return lines;
}
