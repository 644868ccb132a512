import type { MaintenancePlan } from '../../../actions/plans/plan.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { wrapCommand } from '../../../base/text/wrap-command.js';

/** Draws commands as they are typed. Comments are dimmed. */
export const commandRows = (lines: readonly string[], width: number): readonly Row[] =>
  lines.flatMap((line) => {
    const tone = line.startsWith('#') ? 'dim' : 'accent';
    return wrapCommand(line, width).map((part) => [span(part, tone)]);
  });

/** Draws the lines to type after a plan, or in its place, and a blank row below them. */
export const nextRows = ({ next = [] }: MaintenancePlan, width: number): readonly Row[] =>
  next.length === 0 ? [] : [...commandRows(next, width), []];
