/** Draws the step of a drill, below the members on which it shows. */

import { wrap } from '../../../../base/text/cells.js';
import type { Row } from '../../../../base/text/row.js';
import { span } from '../../../../base/text/rows.js';
import type { PaneSize } from '../../../components/pane-model.js';
import { paragraph } from '../../../components/plan-rows.js';
import { drills } from '../../drills.js';
import { countSteps, isLastStep, type RunningDrill } from '../../own-cluster.js';
import type { MembersState } from '../../reduce.js';

const signWidth = 2;

/** Leaves out the blank rows if there is no room for them. */
export function drillRows(drill: RunningDrill, { columns, rows }: PaneSize): readonly Row[] {
  const all = listRows(drill, columns);
  return all.length > rows ? all.filter((row) => row.length > 0) : all;
}

function listRows(drill: RunningDrill, width: number): readonly Row[] {
  const { id, at, phase, step, seen } = drill;
  const { name = '' } = drills.find((each) => each.id === id) ?? {};
  const title: Row = [
    span(`Drill: ${name}`, 'accent', true),
    span(`  step ${at + 1} of ${countSteps(drill)}`, 'dim'),
  ];
  if (phase === 'ending') {
    return [[], title, ...paragraph('Every member is brought back …', width)];
  }
  if (step === undefined) {
    return [[], title];
  }
  const signs = step.signs.flatMap(({ text, isSeen }, position) => {
    const sign =
      isSeen === undefined
        ? span('• ', 'dim')
        : seen.includes(position)
          ? span('✔ ', 'ok')
          : span('○ ', 'dim');
    return wrap(text, width - signWidth).map(
      (line, index): Row => [index === 0 ? sign : span('  '), span(line)],
    );
  });
  return [
    [],
    title,
    ...paragraph(step.text, width),
    [],
    [span('Watch for:', 'dim')],
    ...signs,
    [],
    [span('⏎ ', 'accent'), span(describeKey(drill))],
  ];
}

function describeKey(drill: RunningDrill): string {
  switch (drill.phase) {
    case 'ready':
      return drill.step?.action ?? '';
    case 'watching':
      return isLastStep(drill) ? 'finish' : 'next step';
    default:
      return 'wait …';
  }
}

/** Returns the hint of ⏎ in a drill; undefined while there is none. */
export function describeDrillKey({ own }: MembersState): string | undefined {
  return own?.drill && describeKey(own.drill);
}
