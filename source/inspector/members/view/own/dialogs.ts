import type { Row } from '../../../../base/text/row.js';
import { span } from '../../../../base/text/rows.js';
import { capitalize } from '../../../../base/text/sentence.js';
import type { DialogModel, PaneSize } from '../../../components/pane-model.js';
import { paragraph } from '../../../components/plan-rows.js';
import type { Binding } from '../../../keymap/binding.js';
import { listBindings } from '../../../keymap/list-bindings.js';
import { drills } from '../../drills.js';
import {
  type DisruptiveOrder,
  explainNoDrill,
  listOthers,
  type OwnDialog,
  type OwnState,
} from '../../own-cluster.js';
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

export function ownDialog({ own, evidence }: MembersState, { columns }: PaneSize): MembersDialog | undefined {
  const { dialog } = own ?? {};
  if (own === undefined || dialog === undefined) {
    return undefined;
  }
  switch (dialog.kind) {
    case 'drills':
      return drillsView(own, dialog.cursor, columns);
    case 'network':
      return networkView(own, dialog, columns);
    case 'order':
      return orderView(dialog, warnOfQuorum(own, evidence, dialog.name), columns);
  }
}

const orderEffects: Readonly<Record<DisruptiveOrder, string>> = {
  stop: 'The process shuts down, and keeps its data. Afterwards, s starts it again.',
  kill: 'The process ends at once, as in a power cut, and keeps its data. Afterwards, s starts it again.',
  pause: 'The process freezes, and responds to nobody. Afterwards, space resumes it.',
  restart: 'The process shuts down, and starts again with its data.',
};

/** Counts the processes, because the evidence may be older than the last order. */
function warnOfQuorum(own: OwnState, evidence: MembersState['evidence'], name: string): string | undefined {
  const voters = evidence?.members.filter(({ isLearner }) => !isLearner) ?? [];
  const isOut = (voter: string): boolean =>
    voter === name || own.members.some((member) => member.name === voter && member.state !== 'running');
  if (voters.filter((voter) => !isOut(voter.name)).length > voters.length / 2) {
    return undefined;
  }
  return own.members.length === 1
    ? `${name} is the only member, so nothing can be read or written until it is back.`
    : `Without ${name} the cluster has no quorum, and accepts no writes.`;
}

function orderView(
  { name, order }: Extract<OwnDialog, { kind: 'order' }>,
  warning: string | undefined,
  columns: number,
): MembersDialog {
  return {
    title: [span(`${capitalize(order)} ${name}?`, 'plain', true)],
    tone: 'warning',
    lines: [
      ...paragraph(orderEffects[order], columns),
      ...(warning === undefined ? [] : paragraph(warning, columns, 'warning')),
    ],
    bindings: [
      {
        keys: ['return', 'y'],
        action: 'own.confirm',
        description: `${order} the member`,
        hint: order,
        run: () => [{ type: 'order-confirmed' }],
      },
      { ...leave, keys: ['escape', 'n'], hint: 'cancel' },
    ],
  };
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
