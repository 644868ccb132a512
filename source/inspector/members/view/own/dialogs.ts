import type { Row } from '../../../../base/text/row.js';
import { span } from '../../../../base/text/rows.js';
import type { DialogModel, PaneSize } from '../../../components/pane-model.js';
import { paragraph } from '../../../components/plan-rows.js';
import type { Binding } from '../../../keymap/binding.js';
import { listBindings } from '../../../keymap/list-bindings.js';
import { drills } from '../../drills.js';
import { explainNoDrill, listOthers, type OwnDialog, type OwnState } from '../../own-cluster.js';
import type { MembersEvent, MembersState } from '../../reduce.js';

type MembersDialog = DialogModel<MembersState, MembersEvent>;
type MembersBinding = Binding<MembersState, MembersEvent>;

const moveBindings = listBindings<MembersState, MembersEvent>('own', {
  move: (by) => ({ type: 'own-dialog-moved', by }),
});

const leave: MembersBinding = {
  keys: ['escape'],
  action: 'own.leave',
  description: 'close',
  hint: 'close',
  run: () => [{ type: 'own-dialog-left' }],
};

export function ownDialog({ own }: MembersState, { columns }: PaneSize): MembersDialog | undefined {
  const { dialog } = own ?? {};
  if (own === undefined || dialog === undefined) {
    return undefined;
  }
  return dialog.kind === 'drills'
    ? drillsView(own, dialog.cursor, columns)
    : networkView(own, dialog, columns);
}

const cursorSpan = (isSelected: boolean) => span(isSelected ? '❯ ' : '  ', 'accent');

function networkView(
  own: OwnState,
  dialog: Extract<OwnDialog, { kind: 'network' }>,
  columns: number,
): MembersDialog {
  const others = listOthers(own, dialog.name);
  const isCut = (at: number): boolean => others[at]?.cutFrom.includes(dialog.name) === true;
  const isApart = others.every((_, at) => isCut(at));
  return {
    title: [span(`Network of ${dialog.name}`)],
    tone: 'plain',
    lines: [
      ...others.map(
        ({ name }, at): Row => [
          cursorSpan(at === dialog.cursor),
          span(`to ${name}  `, 'plain', at === dialog.cursor),
          isCut(at) ? span('▲ cut', 'warning') : span('● works', 'ok'),
        ],
      ),
      [],
      ...paragraph('Clients still reach both members of a pair that is cut.', columns, 'dim'),
    ],
    bindings: [
      {
        keys: ['return', 'space', 'x'],
        action: 'own.cut',
        description: 'cut this connection, or join it',
        hint: isCut(dialog.cursor) ? 'join' : 'cut',
        run: () => [{ type: 'cut-toggled', isAll: false }],
      },
      {
        keys: ['a'],
        action: 'own.cut-all',
        description: 'cut all connections, or join them',
        hint: isApart ? 'join all' : 'cut all',
        run: () => [{ type: 'cut-toggled', isAll: true }],
      },
      ...moveBindings,
      leave,
    ],
  };
}

function drillsView(own: OwnState, cursor: number, columns: number): MembersDialog {
  const explain = (at: number): string | undefined => {
    const drill = drills[at];
    return drill && explainNoDrill(own, drill);
  };
  const indent = 2;
  return {
    title: [span('Drills')],
    tone: 'plain',
    lines: [
      ...drills.flatMap(({ name, description }, at): readonly Row[] => [
        [cursorSpan(at === cursor), span(name, 'plain', at === cursor)],
        ...paragraph(explain(at) ?? description, columns - indent, 'dim').map((row) => [span('  '), ...row]),
      ]),
      [],
      ...paragraph('You can end a drill at any time, which brings every member back.', columns, 'dim'),
    ],
    bindings: [
      {
        keys: ['return'],
        action: 'own.begin-drill',
        description: 'begin the drill',
        hint: 'begin',
        disabled: () => explain(cursor),
        run: () => [{ type: 'drill-chosen' }],
      },
      ...moveBindings,
      leave,
    ],
  };
}
