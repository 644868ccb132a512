/** The list of all panes, and access to their content and dialogs. */

import { cutEnd } from '../../../base/text/cells.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { accessDialog, findAccessTypingHandler } from '../../access/view/dialog.js';
import { actionsPane } from '../../actions/view/pane.js';
import type {
  DialogModel,
  PaneContent,
  PaneModel,
  PaneSize,
  ViewContext,
} from '../../components/pane-model.js';
import type { TypingHandler } from '../../components/text-field.js';
import { contextsDialog, findContextsTypingHandler } from '../../contexts/view/dialog.js';
import { keysPane } from '../../keys/view/pane.js';
import { membersPane } from '../../members/view/pane.js';
import { objectsPane } from '../../objects/view/pane.js';
import { overviewPane } from '../../overview/view/pane.js';
import type { PaneId } from '../../state/intent.js';
import { tailPane } from '../../tail/view/pane.js';
import { findTimeTypingHandler } from '../../time/view/bindings.js';
import { timeDialog } from '../../time/view/dialog.js';
import { triagePane } from '../../triage/view/pane.js';
import { findUndeleteTypingHandler, undeleteDialog } from '../../undelete/view/dialog.js';
import { valuePane } from '../../value/view/pane.js';
import { watchPane } from '../../watch/view/pane.js';
import type { AppState, DomainEvents, DomainStates } from '../reduce.js';
import { markStalePane, selectPaneAges } from './stale-panes.js';

export type PaneOf<Id extends PaneId> = PaneModel<DomainStates[Id], DomainEvents[Id]>;

export const panes: { readonly [Id in PaneId]: PaneOf<Id> } = {
  overview: overviewPane,
  keys: keysPane,
  value: valuePane,
  watch: watchPane,
  members: membersPane,
  triage: triagePane,
  actions: actionsPane,
  objects: objectsPane,
  tail: tailPane,
};

export function contentOf<Id extends PaneId>(state: AppState, id: Id, size: PaneSize): PaneContent {
  const pane: PaneOf<Id> = panes[id];
  return markStalePane(pane.view(state[id], size, { nowMs: state.ui.nowMs }), selectPaneAges(state, id));
}

/** The domains that can open a dialog: the panes, leases and users, the choice of another cluster, what was deleted, and the timeline. */
export type DialogHostId = PaneId | 'access' | 'contexts' | 'undelete' | 'time';

type DialogHost<Id extends DialogHostId> = Pick<PaneModel<DomainStates[Id], DomainEvents[Id]>, 'dialog'> & {
  readonly typing: (state: DomainStates[Id]) => TypingHandler<DomainEvents[Id]> | null;
};

type DialogOf<State, Event> = NonNullable<PaneModel<State, Event>['dialog']>;

/** Caches a dialog, because events, keys and frames each ask for it, and it may have many lines. */
function cacheDialog<State extends object, Event>(dialog: DialogOf<State, Event>): DialogOf<State, Event> {
  const last = new WeakMap<State, { readonly from: readonly unknown[] } & ReturnType<typeof drawDialog>>();
  const drawDialog = (state: State, size: PaneSize, { nowMs }: ViewContext) => {
    let atMs: number | undefined;
    const context = {
      get nowMs() {
        atMs = nowMs;
        return nowMs;
      },
    };
    const open = dialog(state, size, context);
    return { open, atMs };
  };
  return (state, size, context) => {
    const from = [size.columns, size.rows];
    const known = last.get(state);
    const isSame = known?.from.every((value, index) => value === from[index]) === true;
    if (isSame && (known.atMs === undefined || known.atMs === context.nowMs)) {
      return known.open;
    }
    const fresh = drawDialog(state, size, context);
    last.set(state, { from, ...fresh });
    return fresh.open;
  };
}

function createDialogHost<Id extends DialogHostId>({ dialog, typing }: DialogHost<Id>): DialogHost<Id> {
  return dialog === undefined ? { typing } : { dialog: cacheDialog(dialog), typing };
}

export const dialogHosts: { readonly [Id in DialogHostId]: DialogHost<Id> } = {
  access: createDialogHost<'access'>({ dialog: accessDialog, typing: findAccessTypingHandler }),
  contexts: createDialogHost<'contexts'>({ dialog: contextsDialog, typing: findContextsTypingHandler }),
  undelete: createDialogHost<'undelete'>({ dialog: undeleteDialog, typing: findUndeleteTypingHandler }),
  time: createDialogHost<'time'>({ dialog: timeDialog, typing: findTimeTypingHandler }),
  overview: createDialogHost<'overview'>(overviewPane),
  keys: createDialogHost<'keys'>(keysPane),
  value: createDialogHost<'value'>(valuePane),
  watch: createDialogHost<'watch'>(watchPane),
  members: createDialogHost<'members'>(membersPane),
  triage: createDialogHost<'triage'>(triagePane),
  actions: createDialogHost<'actions'>(actionsPane),
  objects: createDialogHost<'objects'>(objectsPane),
  tail: createDialogHost<'tail'>(tailPane),
};

export function findTypingHandler<Id extends DialogHostId>(
  state: AppState,
  id: Id,
): TypingHandler<DomainEvents[Id]> | null {
  const host: DialogHost<Id> = dialogHosts[id];
  return host.typing(state[id]);
}

/** The note replaces the first row that holds only a value, because some dialogs fill their height exactly. */
function explainHiddenValues(lines: readonly Row[], columns: number): readonly Row[] {
  const at = lines.findIndex(
    (row) =>
      row.some(({ isValue }) => isValue) && row.every(({ isValue, text }) => isValue || text.trim() === ''),
  );
  const note = cutEnd('Values are hidden. Press ctrl+x to show them.', columns);
  return at < 0 ? lines : lines.with(at, [span(note, 'accent')]);
}

export function dialogOf<Id extends DialogHostId>(
  state: AppState,
  id: Id,
  size: PaneSize,
): DialogModel<DomainStates[Id], DomainEvents[Id]> | undefined {
  const host: DialogHost<Id> = dialogHosts[id];
  const dialog = host.dialog?.(state[id], size, { nowMs: state.ui.nowMs });
  return dialog !== undefined && state.ui.hidesValues
    ? { ...dialog, lines: explainHiddenValues(dialog.lines, size.columns) }
    : dialog;
}
