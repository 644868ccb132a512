import type { MaintenancePlan } from '../../../actions/plans/plan.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { wrapCommand } from '../../../base/text/wrap-command.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { isComment, renderScript, type Script } from '../../../messages/script.js';

/** Draws commands as they are typed. Comments are dimmed. */
export const commandRows = (lines: Script, flags: CommandFlags, width: number): readonly Row[] =>
  lines.flatMap((line) => {
    const tone = isComment(line) ? 'dim' : 'accent';
    return renderScript([line], flags)
      .flatMap((text) => wrapCommand(text, width))
      .map((part) => [span(part, tone)]);
  });

/** Draws the lines to type after a plan, or in its place, and a blank row below them. */
export const nextRows = (
  { next = [] }: MaintenancePlan,
  flags: CommandFlags,
  width: number,
): readonly Row[] => (next.length === 0 ? [] : [...commandRows(next, flags, width), []]);
