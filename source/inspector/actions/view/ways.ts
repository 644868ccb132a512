import type { RepairWay } from '../../../actions/repair/ways.js';
import { cutMiddle, wrap } from '../../../base/text/cells.js';
import { listWindow } from '../../../base/text/list-window.js';
import { formatAge } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span, spreadRow } from '../../../base/text/rows.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { startSentence } from '../../../triage/result/finding.js';
import type { DialogModel, PaneSize } from '../../components/pane-model.js';
import { paragraph } from '../../components/plan-rows.js';
import { listBindings } from '../../keymap/list-bindings.js';
import type { WayFieldDialog, WaysDialog } from '../dialog.js';
import type { ActionsEvent, ActionsState } from '../state.js';
import { close, createEnterBinding } from './bindings.js';
import { fieldView } from './fields.js';
import { adviceRows } from './repair.js';

type WaysView = DialogModel<ActionsState, ActionsEvent>;

const moves = listBindings<ActionsState, ActionsEvent>('actions.ways', {
  move: (by) => ({ type: 'way-moved', by }),
  overrides: { down: { hint: 'choose' } },
});
const plan = createEnterBinding('plan', 'show the plan of this way; nothing is done before its confirmation');

/** The rows that the list keeps on a small screen. */
const listRowsMin = 4;

function wayRows({ title, loss, savedAtMs }: RepairWay, isSelected: boolean, width: number, nowMs: number) {
  const age = savedAtMs === undefined ? '' : `  ${formatAge(nowMs - savedAtMs)} old`;
  const name = span(cutMiddle(title, width - 3 - age.length), isSelected ? 'accent' : 'plain', true);
  return [
    spreadRow([span(isSelected ? '❯ ' : '  ', 'accent'), name], [span(age)], width),
    ...wrap(loss, width - 4).map((line): Row => [span(`    ${line}`, isSelected ? 'plain' : 'dim')]),
  ];
}

/** It never has more rows than the dialog, because the arrow keys would then scroll and not choose. */
export function waysView(
  { reason, advice, ways, cursor }: WaysDialog,
  flags: CommandFlags,
  { columns, rows }: PaneSize,
  nowMs: number,
): WaysView {
  const head = [
    ...paragraph(`${startSentence(reason)}.`, columns, 'warning'),
    ...advice.flatMap((each) => adviceRows(each, flags, columns)),
    [],
  ].slice(0, Math.max(0, rows - listRowsMin));
  const blocks = ways.map((way, index) => wayRows(way, index === cursor, columns, nowMs));
  const all = blocks.flat();
  const isCut = head.length + all.length > rows;
  const lastSelected = blocks.slice(0, (cursor ?? 0) + 1).flat().length - 1;
  const { top, end } = listWindow(0, lastSelected, all.length, rows - head.length - Number(isCut));
  const position = cursor === undefined ? `${ways.length} ways` : `way ${cursor + 1} of ${ways.length}`;
  return {
    title: [span('Repair', 'plain', true), span(' ─ choose a way; its plan comes first', 'dim')],
    tone: 'warning',
    lines: [
      ...head,
      ...all.slice(top, end),
      ...(isCut
        ? [[span(`  ${top > 0 ? '↑' : ''}${end < all.length ? '↓' : ''} ${position}`, 'warning')]]
        : []),
    ],
    bindings: [...moves, ...(cursor === undefined ? [] : [plan]), close],
  };
}

export const wayFieldView = (dialog: WayFieldDialog, width: number): WaysView =>
  fieldView(
    'Repair',
    dialog.field.label,
    dialog,
    [...paragraph(dialog.field.help, width), ...paragraph(dialog.way.loss, width, 'dim')],
    width,
  );
