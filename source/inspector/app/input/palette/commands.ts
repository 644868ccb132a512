import type { Binding } from '../../../keymap/binding.js';
import { keyLabels } from '../../../keymap/labels.js';
import { isMovement } from '../../../keymap/list-bindings.js';
import { drills } from '../../../members/drills.js';
import { explainNoDrill } from '../../../members/own-cluster.js';
import { explainNoMembers } from '../../../members/view/changes.js';
import { type PaneId, paneIds } from '../../../state/intent.js';
import { type PaneOf, panes } from '../../layout/panes.js';
import {
  type AppEvent,
  type AppState,
  type DomainEvents,
  type DomainStates,
  domainEvent,
} from '../../reduce.js';
import { globalBindings } from '../bindings.js';
import { explainNoCursor } from '../cursor-guard.js';
import { type SubjectAction, selectionOf } from '../subjects/action.js';
import { type SubjectKind, subjectKinds } from '../subjects/kinds.js';
import { argumentCommands } from './argument-commands.js';
import type { Command } from './command.js';
import { kindCommands } from './kind-commands.js';
import { takeSubject } from './twins/subjects.js';

/** `app.quit` becomes `quit`, and `app.show-keys` becomes `keys`. Actions of panes keep their names. */
const globalName = (action: string): string => action.replace(/^app\.(show-)?/, '');

const globalCommands: readonly Command[] = globalBindings.map((binding) => ({
  name: globalName(binding.action),
  description: binding.description,
  keys: keyLabels(binding),
  needs: binding.action === 'app.show-objects' ? 'registry' : undefined,
  isListed: () => !isMovement(binding),
  disabled: binding.disabled,
  run: binding.run,
}));

/** Focuses the pane, so that the operator sees what the command does. */
function focusPane(state: AppState, pane: PaneId): readonly AppEvent[] {
  return state.ui.focus === pane ? [] : [{ to: 'ui', event: { type: 'focus', pane } }];
}

/** Shortcuts of panes that do what a command with a plain name does. */
const twins: ReadonlySet<string> = new Set([
  'overview.snapshot',
  'keys.compare',
  'keys.mark',
  'keys.sort',
  'keys.separator',
  'keys.search-everywhere',
  'value.kubectl',
  'watch.filter',
  'watch.save',
  'watch.top',
  'objects.filter',
  'tail.filter',
  'tail.save',
  'tail.top',
]);

const dropPrefix = (name: string): string => name.slice(name.indexOf('.') + 1);

/** Several panes have a `refresh` or an `undelete`. The palette lists only the one of the focused pane. */
const isShared = (name: string): boolean => (namesakes.get(dropPrefix(name))?.length ?? 0) > 1;

function paneCommands<Id extends PaneId>(id: Id): readonly Command[] {
  const pane: PaneOf<Id> = panes[id];
  const commandOf = (binding: Binding<DomainStates[Id], DomainEvents[Id]>): Command => ({
    name: binding.action,
    description: binding.description,
    keys: keyLabels(binding),
    isChange: binding.changes !== undefined,
    needs: id === 'objects' || id === 'tail' ? 'registry' : binding.needs,
    isOffered: binding.isOffered && ((state) => binding.isOffered?.(state[id]) !== false),
    isListed: ({ ui }) =>
      !isMovement(binding) && !twins.has(binding.action) && (ui.focus === id || !isShared(binding.action)),
    disabled: (state) => explainNoCursor(state, id, binding) ?? binding.disabled?.(state[id]),
    run: (state) => [
      ...focusPane(state, id),
      ...binding.run(state[id]).map((event) => domainEvent(id, event)),
    ],
  });
  return pane.bindings.map(commandOf);
}

function createSubjectCommand(
  { noun, isSelected }: SubjectKind,
  action: SubjectAction,
  name: string,
): Command {
  const pane = paneIds.find((id) => name.startsWith(`${id}.`));
  const isPlain = !name.includes('.');
  const select = (state: AppState) => selectionOf(state, pane ?? state.ui.focus);
  return {
    name,
    aliases: isPlain ? (action.words ?? []) : [],
    description: action.description,
    keys: keyLabels(action),
    isChange: action.changes !== undefined,
    needs: action.needs,
    isListed: (state) => isPlain || (pane !== undefined && (pane === state.ui.focus || !isShared(name))),
    isOffered: (state) =>
      (pane !== undefined || isPlain || isSelected(select(state))) &&
      action.isOffered?.(select(state)) !== false,
    disabled: (state) =>
      isSelected(select(state))
        ? (explainNoCursor(state, select(state).pane, action) ?? action.disabled?.(select(state)))
        : `Select a ${noun} first.`,
    run: (state) => [...focusPane(state, select(state).pane), ...action.run(select(state))],
  };
}

const subjectCommands: readonly Command[] = subjectKinds.flatMap((kind) =>
  kind.actions.map((action) => createSubjectCommand(kind, action, action.action)),
);

const certsCommand: Command = {
  name: 'certs',
  aliases: ['cert', 'certificates'],
  description: 'show when the certificates of etcd, and of Kubernetes on this host, expire',
  disabled: ({ members }) => explainNoMembers(members),
  run: () => [{ to: 'ui', event: { type: 'reader-opened', page: 'certificates' } }],
};

const bypassUsersCommands: readonly Command[] = globalCommands
  .filter(({ name }) => dropPrefix(name) === 'users')
  .map((command) => ({
    ...command,
    name: 'bypass-users',
    description: "list users and roles, and allow changes that lock out Kubernetes' API server",
    keys: '',
    run: () => [domainEvent('access', { type: 'list-opened', kind: 'users', bypasses: true })],
  }));

const metricsCommand: Command = {
  name: 'metrics',
  description: 'show the metrics of each member',
  disabled: ({ members }) => explainNoMembers(members),
  run: ({ members }) => [
    { to: 'ui', event: { type: 'focus', pane: 'members' } },
    ...(members.showsDetails ? [] : [domainEvent('members', { type: 'details-toggled' })]),
  ],
};

/** The drills, by name. They exist only on a cluster that this program has started. */
const drillCommands: readonly Command[] = drills.map((drill) => ({
  name: `drill-${drill.id}`,
  description: `${drill.description} (local clusters only)`,
  isChange: true,
  isOffered: ({ members }) => members.own !== undefined,
  disabled: ({ members }) => members.own && explainNoDrill(members.own, drill),
  run: () => [{ to: 'members', event: { type: 'drill-wanted', id: drill.id } }],
}));

/** Takes the place of the drills on any other cluster, for an operator who asks for them. */
const noDrillCommand: Command = {
  name: 'drill',
  aliases: ['drills', ...drillCommands.map(({ name }) => name)],
  description: 'practise an outage',
  isOffered: ({ members }) => members.own === undefined,
  isListed: ({ ui }) => ui.palette?.text.trimStart().startsWith('dri') === true,
  disabled: () => 'Outage drills need their own cluster: run etcdscope local.',
  run: () => [],
};

/** In Value, Watch and Triage, these words abbreviate commands of that pane. */
const hasNoOwnComparison = ({ ui }: AppState): boolean => !['value', 'watch', 'triage'].includes(ui.focus);

const marksCommands: readonly Command[] = paneCommands('keys').flatMap(
  ({ isListed: _, ...command }): readonly Command[] => {
    switch (command.name) {
      case 'keys.mark':
        return [{ ...command, name: 'mark', isOffered: ({ ui }) => ui.focus === 'keys' }];
      case 'keys.compare':
        return [{ ...command, name: 'compare', aliases: ['diff'], isOffered: hasNoOwnComparison }];
      case 'keys.delete-marked':
        return [
          {
            ...command,
            name: 'bypass-delete-marked',
            description:
              'delete marked keys of Kubernetes without its API server, once the plan is confirmed',
            keys: '',
            run: () => [domainEvent('keys', { type: 'marks-used', action: 'delete', bypasses: true })],
          },
        ];
      default:
        return [];
    }
  },
);

const argumentCommandNames = new Set(argumentCommands.map(({ name }) => name));

/**
 * A command with an argument replaces the binding of the same name. `command` would only open the palette
 * again.
 */
const isOffered = ({ name }: Command): boolean => !argumentCommandNames.has(name) && name !== 'command';

const namedCommands: readonly Command[] = [
  ...argumentCommands,
  ...drillCommands,
  noDrillCommand,
  ...marksCommands,
  ...[...globalCommands, ...paneIds.flatMap(paneCommands), ...subjectCommands].filter(isOffered),
  ...bypassUsersCommands,
  certsCommand,
  metricsCommand,
  ...kindCommands,
];

/** The actions on the selection by plain names: `rename` stands for `selected.rename`. */
const plainCommands: readonly Command[] = subjectKinds.flatMap((kind) =>
  kind.actions.flatMap((action) => {
    const name = action.name ?? action.action.replace(/^selected\./u, '');
    return namedCommands.some((each) => each.name === name)
      ? []
      : [takeSubject(createSubjectCommand(kind, action, name), action)];
  }),
);

/**
 * All commands of the palette: the commands with an argument, every key binding, and a jump to every kind of
 * Kubernetes.
 */
export const commands: readonly Command[] = [...namedCommands, ...plainCommands];

const namesakes = Map.groupBy(commands, ({ name }) => dropPrefix(name));
