import {
  clockTime,
  formatAge,
  formatCount,
  formatNumber,
  minuteMs,
  secondMs,
} from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import type { Routine } from '../routines/routine.js';
import { summaryRow } from './change-row.js';
import type { KeyName } from './key-name.js';

/** Rounds off the error of the times of past changes. */
function formatInterval(ms: number): string {
  const longStepMs = ms < 5 * minuteMs ? 5 * secondMs : minuteMs;
  const stepMs = ms < 20 * secondMs ? secondMs : longStepMs;
  return formatAge(Math.round(ms / stepMs) * stepMs);
}

function describeTally({ type, tally }: Routine): Row {
  const { succeeded, running, failed, aborted, troubled } = tally;
  if (type !== 'runs') {
    const renewals = `renewed ${formatCount(succeeded, 'time')}`;
    return [span(type === 'queue' ? `${formatCount(succeeded, 'key')} created and deleted` : renewals)];
  }
  const ended = formatCount(succeeded + failed + aborted + troubled, 'run');
  const faults = [
    ...(failed > 0 ? [`${formatNumber(failed)} failed`] : []),
    ...(aborted > 0 ? [`${formatNumber(aborted)} deleted unfinished`] : []),
    ...(troubled > 0 ? [`${formatNumber(troubled)} with pod errors`] : []),
  ];
  return [
    faults.length === 0 ? span(`${ended}, all succeeded`) : span([ended, ...faults].join(', '), 'warning'),
    ...(running > 0 ? [span(`${formatNumber(running)} running`, 'dim')] : []),
  ];
}

/** No text has an age, so that the row needs no frame while time passes. */
function describeRhythm({ type, rhythm, isOverdue }: Routine): Row {
  if (rhythm === undefined) {
    return [];
  }
  const { intervalMs, earlierMs, pause, lastMs } = rhythm;
  const every = `every ${formatInterval(intervalMs)}`;
  return [
    ...(isOverdue
      ? [span(`${type === 'queue' ? '' : 'overdue: '}none since ${clockTime(lastMs)}`, 'warning')]
      : []),
    ...(pause
      ? [span(`none for ${formatInterval(pause.ms)} after ${clockTime(pause.fromMs)}`, 'warning')]
      : []),
    earlierMs === undefined
      ? span(`about ${every}`)
      : span(`now ${every}, was ${formatInterval(earlierMs)}`, 'warning'),
  ];
}

/** Draws a routine in the columns of a change: `× cronjobs shop/report  14 runs, all succeeded · about every 60s`. */
export const routineRow = (routine: Routine, width: number, name: KeyName = routine.name): Row =>
  summaryRow(routine.last, name, [...describeTally(routine), ...describeRhythm(routine)], width);
