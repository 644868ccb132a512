import { listRecoverySteps, nameProcedure } from '../../../actions/recovery/outline.js';
import { span } from '../../../base/text/rows.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { message } from '../../../messages/message.js';
import type { DialogModel } from '../../components/pane-model.js';
import { messageRows, paragraph } from '../../components/plan-rows.js';
import type { ActionsDialog } from '../dialog.js';
import type { ActionsEvent, ActionsState } from '../state.js';
import { close, copy } from './bindings.js';
import { commandRows } from './plan.js';

/** Draws the guide for a lost quorum. A sign marks the steps that were copied. */
export function recoveryView(
  { guide, copied }: Extract<ActionsDialog, { kind: 'recovery' }>,
  flags: CommandFlags,
  width: number,
): DialogModel<ActionsState, ActionsEvent> {
  const { title, members, first, ways, quorum } = guide;
  const isSplit = ways.length > 1;
  const all = listRecoverySteps(guide);
  const done = copied === 0 ? 0 : ((copied - 1) % all.length) + 1;
  const next = all[done % Math.max(1, all.length)];
  const doneSteps = new Set(all.slice(0, done).map(({ lines }) => lines));
  const steps = ways.flatMap((procedure) => [
    [],
    ...paragraph(nameProcedure(procedure, ways), width, 'accent'),
    ...procedure.steps.flatMap(({ text, lines }, at) => [
      ...messageRows(message`${doneSteps.has(lines) ? '✔ ' : ''}${at + 1}. ${text}:`, flags, width),
      ...commandRows(lines, flags, width),
    ]),
  ]);
  return {
    title: [span(isSplit ? 'Choose the data to keep' : 'Lost quorum', 'plain', true)],
    tone: isSplit || quorum === 'lost' ? 'critical' : quorum === 'held' ? 'plain' : 'warning',
    lines: [
      ...paragraph(title, width, quorum === 'held' && !isSplit && !guide.hasLostData ? 'ok' : 'critical'),
      ...members.flatMap((text) => paragraph(`  ${text}`, width)),
      ...(first.length === 0
        ? []
        : [[], ...first.flatMap((text) => messageRows(message`• ${text}`, flags, width))]),
      ...steps,
    ],
    bindings: [
      ...(next === undefined ? [] : [{ ...copy, hint: `copy ${next.name}` }]),
      { ...close, keys: ['escape', 'return'] },
    ],
  };
}
