/** State of the dialog that brings back deleted keys: choose them, look at them, save or write them. */

import type { PlanResult } from '../../actions/plans/plan.js';
import type { FoundDeletion } from '../../actions/undelete/search-result.js';
import type { UndeleteTarget } from '../../actions/undelete/target.js';
import { byteSize } from '../../base/text/quantities.js';
import type { Text } from '../../messages/message.js';
import { followRow, moveInList } from '../components/list-cursor.js';
import type { Intent } from '../state/intent.js';
import type { SessionEvent } from '../state/session.js';
import { type Reduce, type Step, step } from '../state/step.js';
import { listChoices, toIncidentChoice, type UndeleteChoice } from './choices.js';

/** Why a search leaves the choice of the incident to the operator. */
export type ChoiceReason = 'several' | 'newest-restored';

export type UndeleteDialog =
  /** The recent incidents follow the other choices. `note` says how far they were read. */
  | {
      readonly kind: 'choosing';
      readonly choices: readonly UndeleteChoice[];
      readonly cursor: number;
      /** The selected incident, if a new read does not have it. */
      readonly gone?: UndeleteChoice | undefined;
      readonly note: string | undefined;
      /** Set if the choices are the incidents that one search has found. */
      readonly reason?: ChoiceReason;
    }
  | { readonly kind: 'searching'; readonly choice: UndeleteChoice; readonly progress?: string }
  /** The search puts so much load on etcd that the operator should agree first. */
  | { readonly kind: 'costly'; readonly choice: UndeleteChoice; readonly cost: string }
  | { readonly kind: 'refused'; readonly choice: UndeleteChoice; readonly reason: Text }
  | ShownDialog
  /** The operator types the name of the file. */
  | { readonly kind: 'naming'; readonly shown: ShownDialog; readonly text: string; readonly problem?: string }
  | { readonly kind: 'saving'; readonly shown: ShownDialog; readonly text: string }
  | { readonly kind: 'saved'; readonly shown: ShownDialog; readonly file: string; readonly command: string }
  /** The cluster is checked before its keys are written. */
  | { readonly kind: 'planning'; readonly shown: ShownDialog };

export interface ShownDialog {
  readonly kind: 'shown';
  readonly choice: UndeleteChoice;
  readonly deletion: FoundDeletion;
  readonly showsSecrets: boolean;
}

export interface UndeleteState {
  readonly contextName: string;
  readonly isFile: boolean;
  /** True while the screen shows the past. */
  readonly isPast: boolean;
  readonly dialog: UndeleteDialog | undefined;
}

export type UndeleteEvent =
  | SessionEvent
  | Extract<Intent, { type: 'undelete-wanted' | 'incident-wanted' }>
  | { readonly type: 'cursor-moved'; readonly by: number }
  | { readonly type: 'incidents-read'; readonly choices: readonly UndeleteChoice[]; readonly note: string }
  /** The chosen keys are looked for, or a large search is agreed to. */
  | { readonly type: 'search-wanted' }
  | { readonly type: 'search-progressed'; readonly choice: UndeleteChoice; readonly progress: string }
  | { readonly type: 'keys-found'; readonly choice: UndeleteChoice; readonly deletion: FoundDeletion }
  | {
      readonly type: 'incidents-found';
      readonly choice: UndeleteChoice;
      readonly choices: readonly UndeleteChoice[];
      readonly reason: ChoiceReason;
    }
  | { readonly type: 'cost-found'; readonly choice: UndeleteChoice; readonly cost: string }
  | { readonly type: 'search-failed'; readonly choice: UndeleteChoice; readonly reason: Text }
  | { readonly type: 'secrets-toggled' }
  | { readonly type: 'copy-wanted' }
  /** The YAML for the clipboard; undefined when it is too large to copy. */
  | { readonly type: 'objects-printed'; readonly text: string | undefined; readonly bytes: number }
  | { readonly type: 'file-wanted' }
  | { readonly type: 'file-typed'; readonly text: string }
  | { readonly type: 'file-entered' }
  | { readonly type: 'file-saved'; readonly file: string; readonly command: string }
  | { readonly type: 'file-failed'; readonly reason: string }
  | { readonly type: 'command-copied' }
  | { readonly type: 'keys-wanted' }
  | { readonly type: 'planned'; readonly planned: PlanResult }
  | { readonly type: 'dialog-left' };

export type UndeleteEffect =
  | { readonly type: 'find-deleted'; readonly choice: UndeleteChoice; readonly isAgreed: boolean }
  | { readonly type: 'read-incidents' }
  | { readonly type: 'stop-search' }
  | { readonly type: 'save-objects'; readonly deletion: FoundDeletion; readonly file: string }
  | { readonly type: 'copy-objects'; readonly deletion: FoundDeletion }
  | { readonly type: 'plan-keys'; readonly deletion: FoundDeletion; readonly contextName: string };

export const initialUndelete: UndeleteState = {
  contextName: '',
  isFile: false,
  isPast: false,
  dialog: undefined,
};

type UndeleteStep = Step<UndeleteState, UndeleteEffect>;

const showDialog = (
  state: UndeleteState,
  dialog: UndeleteDialog | undefined,
  effects: readonly UndeleteEffect[] = [],
  intents: readonly Intent[] = [],
): UndeleteStep => step({ ...state, dialog }, effects, intents);

/** The number of keys that can be written back. */
export const countKeys = ({ restoration }: FoundDeletion): number =>
  restoration.objects.length + restoration.plain.length + restoration.unreadable.length;

export const reduceUndelete: Reduce<UndeleteState, UndeleteEvent, UndeleteEffect> = (state, event) => {
  const { dialog } = state;
  switch (event.type) {
    case 'session-started':
      return step({ ...state, contextName: event.facts.contextName, isFile: event.facts.file !== undefined });
    case 'history-reset':
      return event.discontinuity.kind === 'broken'
        ? showDialog(state, undefined, [{ type: 'stop-search' }])
        : repeatSearch(state);
    case 'connection-changed':
    case 'file-changed':
    case 'second-passed':
      return step(state);
    case 'moment-chosen':
      return step({ ...state, isPast: event.moment !== undefined });
    case 'undelete-wanted':
      return beginChoice(state, listChoices(event));
    case 'incident-wanted': {
      const choice = toIncidentChoice(event.mark, event.nowMs);
      // The list of choices reads the incident again, and may find more of it than the last hour has.
      return event.showsKeys ? findDeleted(state, choice, false) : beginChoice(state, [choice]);
    }
    case 'incidents-read':
      return dialog?.kind === 'choosing'
        ? showDialog(state, { ...replaceIncidents(dialog, event.choices), note: event.note })
        : step(state);
    case 'cursor-moved':
      return dialog?.kind === 'choosing'
        ? showDialog(state, { ...dialog, ...moveInList(dialog, event.by, dialog.choices.length) })
        : step(state);
    case 'search-wanted':
      return beginSearch(state);
    case 'search-progressed':
    case 'keys-found':
    case 'incidents-found':
    case 'cost-found':
    case 'search-failed':
      return showResult(state, event);
    case 'dialog-left':
      return leaveDialog(state);
    default:
      return reduceShown(state, event);
  }
};

type ChoosingDialog = Extract<UndeleteDialog, { kind: 'choosing' }>;

const findChoice = ({ gone, choices, cursor }: ChoosingDialog): UndeleteChoice | undefined =>
  gone ?? choices[cursor];

function replaceIncidents(dialog: ChoosingDialog, incidents: readonly UndeleteChoice[]): ChoosingDialog {
  const choices = [...dialog.choices.filter(({ target }) => target.kind !== 'incident'), ...incidents];
  const identify = ({ target }: UndeleteChoice) =>
    target.kind === 'incident' ? target.incident.fromRevision : target;
  return { ...dialog, choices, ...followRow(findChoice(dialog), dialog.cursor, choices, identify) };
}

const readingNote = 'Reading the history…';

function beginChoice(state: UndeleteState, choices: readonly UndeleteChoice[]): UndeleteStep {
  if (!(state.isPast || state.isFile)) {
    const dialog = { kind: 'choosing', choices, cursor: 0, note: readingNote } as const;
    return showDialog(state, dialog, [{ type: 'read-incidents' }]);
  }
  const [only] = choices;
  return choices.length === 1 && only !== undefined
    ? findDeleted(state, only, false)
    : showDialog(state, { kind: 'choosing', choices, cursor: 0, note: undefined });
}

const findDeleted = (state: UndeleteState, choice: UndeleteChoice, isAgreed: boolean): UndeleteStep =>
  showDialog(state, { kind: 'searching', choice }, [{ type: 'find-deleted', choice, isAgreed }]);

/** The copy of the choice makes `showResult` drop the results of the earlier search. */
function repeatSearch(state: UndeleteState): UndeleteStep {
  const { dialog } = state;
  if (dialog?.kind === 'choosing' && dialog.note !== undefined) {
    return showDialog(state, { ...dialog, note: readingNote }, [{ type: 'read-incidents' }]);
  }
  return dialog !== undefined && 'choice' in dialog
    ? findDeleted(state, { ...dialog.choice }, false)
    : step(state);
}

function beginSearch(state: UndeleteState): UndeleteStep {
  const { dialog } = state;
  if (dialog?.kind === 'costly') {
    return findDeleted(state, dialog.choice, true);
  }
  const choice = dialog?.kind === 'choosing' ? findChoice(dialog) : undefined;
  return choice === undefined ? step(state) : findDeleted(state, choice, false);
}

/** Shows the result of the search, unless the operator has left it. */
function showResult(
  state: UndeleteState,
  event: Extract<UndeleteEvent, { choice: UndeleteChoice }>,
): UndeleteStep {
  const { choice } = event;
  if (state.dialog?.kind !== 'searching' || state.dialog.choice !== choice) {
    return step(state);
  }
  switch (event.type) {
    case 'search-progressed':
      return showDialog(state, { kind: 'searching', choice, progress: event.progress });
    case 'keys-found':
      return showDialog(state, { kind: 'shown', choice, deletion: event.deletion, showsSecrets: false });
    case 'incidents-found':
      return showDialog(state, {
        kind: 'choosing',
        choices: event.choices,
        cursor: 0,
        note: undefined,
        reason: event.reason,
      });
    case 'cost-found':
      return showDialog(state, { kind: 'costly', choice, cost: event.cost });
    case 'search-failed':
      return showDialog(state, { kind: 'refused', choice, reason: event.reason });
  }
}

function leaveDialog(state: UndeleteState): UndeleteStep {
  const { dialog } = state;
  switch (dialog?.kind) {
    case 'choosing':
    case 'searching':
      return showDialog(state, undefined, [{ type: 'stop-search' }]);
    case 'naming':
      return showDialog(state, dialog.shown);
    default:
      return showDialog(state, undefined);
  }
}

type ShownEvent = Exclude<UndeleteEvent, SessionEvent>;

/** Handles what can be done with the keys that were found. */
function reduceShown(state: UndeleteState, event: ShownEvent): UndeleteStep {
  const { dialog } = state;
  switch (dialog?.kind) {
    case 'shown':
      return reduceActions(state, dialog, event);
    case 'naming':
      return reduceNaming(state, dialog, event);
    case 'saving':
      if (event.type === 'file-saved') {
        const { file, command } = event;
        return showDialog(state, { kind: 'saved', shown: dialog.shown, file, command });
      }
      return event.type === 'file-failed'
        ? showDialog(state, { ...dialog, kind: 'naming', problem: event.reason })
        : step(state);
    case 'saved':
      return event.type === 'command-copied'
        ? step(
            state,
            [],
            [
              { type: 'copy', text: dialog.command },
              { type: 'notify', tone: 'ok', text: 'Copied the command.' },
            ],
          )
        : step(state);
    case 'planning':
      return event.type === 'planned' ? showPlan(state, dialog.shown, event.planned) : step(state);
    default:
      return step(state);
  }
}

function reduceActions(state: UndeleteState, dialog: ShownDialog, event: ShownEvent): UndeleteStep {
  const { deletion, choice } = dialog;
  switch (event.type) {
    case 'secrets-toggled':
      return showDialog(state, { ...dialog, showsSecrets: !dialog.showsSecrets });
    case 'copy-wanted':
      return step(state, [{ type: 'copy-objects', deletion }]);
    case 'objects-printed':
      return step(state, [], reportCopy(event.text, event.bytes));
    case 'file-wanted':
      return showDialog(state, { kind: 'naming', shown: dialog, text: suggestFile(choice.target) });
    case 'keys-wanted':
      return showDialog(state, { kind: 'planning', shown: dialog }, [
        { type: 'plan-keys', deletion, contextName: state.contextName },
      ]);
    default:
      return step(state);
  }
}

function reportCopy(text: string | undefined, bytes: number): readonly Intent[] {
  const size = byteSize(bytes);
  if (text === undefined) {
    const refusal = `Not copied: it has ${size}, too much for most terminals. Press s to save it as a file.`;
    return [{ type: 'notify', tone: 'warning', text: refusal }];
  }
  return [
    { type: 'copy', text },
    { type: 'notify', tone: 'ok', text: `Copied ${size} of YAML for kubectl apply -f - on this cluster.` },
  ];
}

function reduceNaming(
  state: UndeleteState,
  dialog: Extract<UndeleteDialog, { kind: 'naming' }>,
  event: ShownEvent,
): UndeleteStep {
  const { shown, text } = dialog;
  if (event.type === 'file-typed') {
    return showDialog(state, { kind: 'naming', shown, text: event.text });
  }
  const file = text.trim();
  return event.type === 'file-entered' && file !== ''
    ? showDialog(state, { kind: 'saving', shown, text }, [
        { type: 'save-objects', deletion: shown.deletion, file },
      ])
    : step(state);
}

/** `shop.yaml` for a namespace, or the last name in the path. */
function suggestFile(target: UndeleteTarget): string {
  if (target.kind === 'incident') {
    return `incident-${target.incident.fromRevision}.yaml`;
  }
  const path =
    target.kind === 'namespace'
      ? target.namespace
      : target.kind === 'key'
        ? target.key
        : target.prefix.replace(/\/$/u, '');
  const name = path.slice(path.lastIndexOf('/') + 1).replaceAll(/[^\w.-]+/gu, '-');
  return `${name === '' ? 'deleted' : name}.yaml`;
}

/** A plan is confirmed for the present, so the screen returns there. */
function showPlan(state: UndeleteState, shown: ShownDialog, planned: PlanResult): UndeleteStep {
  if (planned.kind !== 'plan') {
    return showDialog(state, { kind: 'refused', choice: shown.choice, reason: planned.reason });
  }
  const toNow: readonly Intent[] = state.isPast ? [{ type: 'choose-moment', moment: undefined }] : [];
  return showDialog(state, undefined, [], [...toNow, { type: 'confirm-plan', plan: planned.plan }]);
}
