// Dialogs of the Value pane: planning a change, refusals, conflicts with other writers, and the list of owners.

import { previewLines } from '../../../actions/edit/preview.js';
import { type Change, isSecretSubject, type Refusal } from '../../../actions/edit/refusal.js';
import { cutEnd, wrap } from '../../../base/text/cells.js';
import { listWindow } from '../../../base/text/list-window.js';
import { byteSize, formatCount, formatNumber, hexLease } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { keyText } from '../../../base/text/safe-text.js';
import { markValue } from '../../../base/text/value-spans.js';
import { readCallerFlags } from '../../../messages/caller.js';
import type { DialogModel, PaneSize } from '../../components/pane-model.js';
import { diffRows, messageRows, paragraph } from '../../components/plan-rows.js';
import type { Binding } from '../../keymap/binding.js';
import { listBindings } from '../../keymap/list-bindings.js';
import { type Conflict, type Draft, lostRevision } from '../edit-state.js';
import type { OwnerSearch } from '../owner-search.js';
import { fateText, ownerName, shownOwners } from '../owners.js';
import type { ValueEvent, ValueState } from '../state.js';

type ValueDialog = DialogModel<ValueState, ValueEvent>;
type DialogBinding = Binding<ValueState, ValueEvent>;

/** The dialog of the Value pane, if one is open. The plan of a change has its own. */
export function valueDialog(state: ValueState, size: PaneSize): ValueDialog | undefined {
  const { owners } = state;
  const { stage } = state.edit;
  const { columns } = size;
  if (stage === undefined) {
    return owners?.fates === undefined ? undefined : ownersView(owners, shownOwners(state).total, size);
  }
  switch (stage.kind) {
    case 'planning':
      return planningView;
    case 'refused':
      return refusedView(stage.change, stage.refusal, columns);
    case 'malformed':
      return malformedView(stage.draft, stage.problem, columns);
    case 'conflict':
      return conflictView(stage.conflict, columns);
    case 'editor':
    case 'confirming':
    case 'kept':
      return undefined;
  }
}

const createLeaveBinding = (hint: string, description: string): DialogBinding => ({
  keys: ['escape'],
  action: 'value.leave',
  description,
  hint,
  run: () => [{ type: 'edit-left' }],
});

const planningView: ValueDialog = {
  title: [span('Change')],
  tone: 'plain',
  lines: [[span('Checking the key and every member …')]],
  bindings: [createLeaveBinding('cancel', 'cancel; nothing is written')],
};

const changeNames: Readonly<Record<Change, string>> = {
  edit: 'Edit',
  put: 'Write',
  delete: 'Delete',
  restore: 'Undo',
};

function refusedView(change: Change, { reason, mayBypass }: Refusal, width: number): ValueDialog {
  const command = change === 'restore' ? 'undo' : change;
  const override = `To do it anyway: :bypass-${command}`;
  return {
    title: [span(`${changeNames[change]} refused`)],
    tone: 'warning',
    lines: [
      ...messageRows(reason, readCallerFlags(), width, 'warning'),
      [],
      ...(mayBypass ? paragraph(override, width, 'dim') : []),
      [span('Nothing was done.', 'dim')],
    ],
    bindings: [createLeaveBinding('close', 'close')],
  };
}

function malformedView({ request }: Draft, problem: string, width: number): ValueDialog {
  return {
    title: [span(`Edit ${keyText(request.key)}`, 'plain', true)],
    tone: 'warning',
    lines: [
      ...paragraph(problem, width, 'warning'),
      [],
      [span('Nothing was written. Your text is kept.', 'dim')],
    ],
    bindings: [
      {
        keys: ['e', 'return'],
        action: 'value.edit-again',
        description: 'open your text in the editor again',
        hint: 'edit again',
        run: () => [{ type: 'malformed-edited' }],
      },
      {
        keys: ['w'],
        action: 'value.write-anyway',
        description: 'plan to write the text as it is',
        hint: 'write anyway',
        run: () => [{ type: 'malformed-accepted' }],
      },
      createLeaveBinding('cancel', 'cancel; nothing is written'),
    ],
  };
}

function sizeText(value: Uint8Array | undefined): string {
  return value === undefined ? 'no key' : byteSize(value.length);
}

const sizesText = (before: Uint8Array | undefined, after: Uint8Array | undefined): string =>
  `${sizeText(before)} → ${sizeText(after)}`;

/** Details of a conflict, computed once instead of for each frame. */
interface ConflictFacts {
  readonly isSecret: boolean;
  /** The changes of each side to the value that both started from. */
  readonly theirs: readonly string[];
  readonly mine: readonly string[];
}

const knownConflicts = new WeakMap<Conflict, ConflictFacts>();

function findConflictFacts(conflict: Conflict): ConflictFacts {
  const known = knownConflicts.get(conflict);
  if (known !== undefined) {
    return known;
  }
  const { draft, theirs } = conflict;
  const { request, base } = draft;
  const values = [base, request.value, theirs?.value];
  const facts = {
    isSecret: values.some((value) => isSecretSubject({ key: request.key, value })),
    theirs: previewLines(base, theirs?.value),
    mine: previewLines(base, request.value),
  };
  knownConflicts.set(conflict, facts);
  return facts;
}

function sideRows(
  title: string,
  sizes: string,
  changes: readonly string[],
  isMasked: boolean,
  width: number,
): readonly Row[] {
  const head = [span(title, 'accent', true), span(`  ${sizes}`, 'dim')];
  const lines = isMasked
    ? [[span('This may be a secret, so its changes are masked.', 'warning' as const)]]
    : diffRows(changes, width).map((row) => row.map(markValue));
  return [head, ...lines, []];
}

function mergeText({ merged }: Conflict): string {
  if (merged === undefined) {
    return '';
  }
  if (merged.hasClash) {
    return 'Together, your changes and theirs would store a field twice; each place is marked in the text.';
  }
  return merged.conflicts === 0
    ? 'Your changes and theirs do not overlap.'
    : `${formatCount(merged.conflicts, 'place')} changed on both sides; each is marked in the text.`;
}

function explainConflict({ draft, theirs }: Conflict): string {
  if (draft.request.expected === lostRevision) {
    return 'It is possible that etcd was restored or replaced since you began this edit.';
  }
  const { formerLease = 0n } = draft.request;
  if (theirs === undefined) {
    return formerLease === 0n
      ? 'Someone deleted it.'
      : `Its lease ${hexLease(formerLease)} ended, or someone deleted it.`;
  }
  const written = `Someone wrote rev ${formatNumber(theirs.modRevision)}`;
  if (formerLease === 0n || formerLease === theirs.lease) {
    return `${written}.`;
  }
  return `${written}, with ${theirs.lease === 0n ? 'no' : 'another'} lease.`;
}

const unresolvedText =
  'Your text still has conflict marks. Press e to open it again, or o to write only "Mine" below.';

function conflictView(conflict: Conflict, width: number): ValueDialog {
  const { draft, theirs, showsSecrets, unresolved } = conflict;
  const facts = findConflictFacts(conflict);
  const isHidden = facts.isSecret && !showsSecrets;
  const { base, request } = draft;
  const now = `${explainConflict(conflict)} Nothing was written.`;
  return {
    title: [span(`Changed meanwhile: ${keyText(request.key)}`, 'plain', true)],
    tone: 'warning',
    lines: [
      ...paragraph([now, mergeText(conflict)].filter((text) => text !== '').join(' '), width, 'warning'),
      ...(unresolved === undefined ? [] : paragraph(unresolvedText, width, 'critical')),
      [],
      ...sideRows('Theirs', sizesText(base, theirs?.value), facts.theirs, isHidden, width),
      ...sideRows('Mine', sizesText(base, request.value), facts.mine, isHidden, width),
    ],
    bindings: conflictBindings(conflict, facts),
  };
}

function conflictBindings({ merged }: Conflict, { isSecret }: ConflictFacts): readonly DialogBinding[] {
  const merge: DialogBinding = {
    keys: ['e'],
    action: 'value.merge',
    description: 'edit your text, merged with theirs',
    hint: 'edit on theirs',
    run: () => [{ type: 'conflict-merged' }],
  };
  const overwrite: DialogBinding = {
    keys: ['o'],
    action: 'value.overwrite',
    description: 'plan to overwrite their value with yours',
    hint: 'overwrite theirs',
    run: () => [{ type: 'conflict-overwritten' }],
  };
  const reveal: DialogBinding = {
    keys: ['x'],
    action: 'value.reveal',
    description: 'show the changes of a secret, or hide them again',
    hint: 'show secret',
    run: () => [{ type: 'conflict-revealed' }],
  };
  return [
    ...(merged === undefined ? [] : [merge]),
    overwrite,
    ...(isSecret ? [reveal] : []),
    createLeaveBinding('drop mine', 'drop your text and keep their value'),
  ];
}

const ownersBindings: readonly DialogBinding[] = [
  {
    keys: ['return'],
    action: 'value.go-to-owner',
    description: 'go to the selected owner',
    hint: 'go there',
    run: () => [{ type: 'owner-chosen' }],
  },
  ...listBindings<ValueState, ValueEvent>('value.owners', { move: (by) => ({ type: 'owner-moved', by }) }),
  {
    keys: ['escape'],
    action: 'value.leave-owners',
    description: 'stay at this object',
    hint: 'stay here',
    run: () => [{ type: 'owners-left' }],
  },
];

/** Rows reserved below the list for the selected owner. */
const saidRows = 4;

/** The list of an object's owners, with the controlling one first. It says whether each is still stored. */
function ownersView(
  { references, fates, selected }: OwnerSearch,
  total: number,
  { columns, rows }: PaneSize,
): ValueDialog {
  const { top, end } = listWindow(0, selected, references.length, Math.max(1, rows - saidRows));
  const fateOf = (index: number): string => {
    const [reference, fate] = [references[index], fates?.[index]];
    return reference === undefined || fate === undefined ? '' : fateText(reference, fate);
  };
  const said = references.map((reference, index) =>
    wrap(`${ownerName(reference)} ${fateOf(index) === '' ? 'is stored' : fateOf(index)}.`, columns),
  );
  const listed = references.slice(top, end).map((reference, index): Row => {
    const isThere = fateOf(top + index) === '';
    return [
      span(top + index === selected ? '❯ ' : '  ', 'accent'),
      span(isThere ? '● ' : '▲ ', isThere ? 'ok' : 'warning'),
      span(cutEnd(ownerName(reference), columns - 4)),
    ];
  });
  // All owners get the same number of lines, so that the dialog keeps its size.
  const saidHeight = Math.max(...said.map((lines) => lines.length));
  const selectedSaid = Array.from({ length: saidHeight }, (_, line) => said[selected]?.[line] ?? '');
  const cut =
    references.length < total
      ? [[span(`The first ${references.length} of ${formatNumber(total)}.`, 'dim')]]
      : [];
  return {
    title: [span('Owners')],
    tone: 'plain',
    lines: [
      ...listed,
      ...cut,
      [],
      ...selectedSaid.map((line): Row => [span(line, fateOf(selected) === '' ? 'dim' : 'warning')]),
    ],
    bindings: ownersBindings,
  };
}
