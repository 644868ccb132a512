import { countKinds, hasMasks, printObjects } from '../../../actions/undelete/apply-file.js';
import { labelObjects } from '../../../actions/undelete/deletion-times.js';
import {
  describeGap,
  describeLeftOut,
  describeRemarks,
} from '../../../actions/undelete/describe-restoration.js';
import {
  describeExpiring,
  describeLacks,
  describeSources,
  isHistoryCut,
  isWhole,
} from '../../../actions/undelete/describe-sources.js';
import type { FoundDeletion } from '../../../actions/undelete/search-result.js';
import { toBytes } from '../../../base/bytes/byte-string.js';
import { cacheLast } from '../../../base/cache-last.js';
import { cutEnd, cutMiddle } from '../../../base/text/cells.js';
import { listWindow } from '../../../base/text/list-window.js';
import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { keyText, safeText } from '../../../base/text/safe-text.js';
import { markValue } from '../../../base/text/value-spans.js';
import { readCallerFlags } from '../../../messages/caller.js';
import { describeKubectlTarget } from '../../../messages/kubectl.js';
import { joinTexts, listParts, type Text } from '../../../messages/message.js';
import { goneNameRow, withGoneRow } from '../../components/list-cursor.js';
import type { DialogModel, PaneSize } from '../../components/pane-model.js';
import { messageRows, paragraph } from '../../components/plan-rows.js';
import { createTypingHandler, type TypingHandler } from '../../components/text-field.js';
import type { Binding, ShortcutRefusal } from '../../keymap/binding.js';
import { listBindings } from '../../keymap/list-bindings.js';
import { advise } from '../../keymap/refusal.js';
import {
  type ChoiceReason,
  countKeys,
  type ShownDialog,
  type UndeleteDialog,
  type UndeleteEvent,
  type UndeleteState,
} from '../reduce.js';

type UndeleteView = DialogModel<UndeleteState, UndeleteEvent>;
type UndeleteBinding = Binding<UndeleteState, UndeleteEvent>;

function splitLines(text: Text): readonly Text[] {
  const lines: Text[] = [];
  for (const part of listParts(text)) {
    const [first = '', ...others] = typeof part === 'string' ? part.split('\n') : [];
    lines.push(joinTexts([lines.pop() ?? '', typeof part === 'string' ? first : part]), ...others);
  }
  return lines;
}

const warningRows = (text: Text, columns: number) => messageRows(text, readCallerFlags(), columns, 'warning');

const createLeaveBinding = (hint: string): UndeleteBinding => ({
  keys: ['escape'],
  action: 'undelete.leave',
  description: 'back; nothing is changed',
  hint,
  run: () => [{ type: 'dialog-left' }],
});

const createSearchBinding = (hint: string): UndeleteBinding => ({
  keys: ['return'],
  action: 'undelete.search',
  description: 'look for the deleted keys',
  hint,
  run: () => [{ type: 'search-wanted' }],
});

const choosingBindings: readonly UndeleteBinding[] = [
  createSearchBinding('look for it'),
  ...listBindings<UndeleteState, UndeleteEvent>('undelete', { move: (by) => ({ type: 'cursor-moved', by }) }),
  createLeaveBinding('cancel'),
];

const hasSecrets = cacheLast(({ restoration }: FoundDeletion): boolean => hasMasks(restoration.objects));

const explainHiddenSecrets = ({ dialog }: UndeleteState): ShortcutRefusal | undefined =>
  dialog?.kind === 'shown' && hasSecrets(dialog.deletion) && !dialog.showsSecrets
    ? ['There are Secrets or credentials in it.', advise('x', 'to show them, then copy it')]
    : undefined;

const saveBinding: UndeleteBinding = {
  keys: ['s', 'return'],
  action: 'undelete.save',
  description: 'save the YAML in a file that only you can read',
  hint: 'save as file',
  run: () => [{ type: 'file-wanted' }],
};

const copyBinding: UndeleteBinding = {
  keys: ['c'],
  action: 'undelete.copy',
  description: 'copy the YAML',
  hint: 'copy',
  disabled: explainHiddenSecrets,
  run: () => [{ type: 'copy-wanted' }],
};

const maskBinding: UndeleteBinding = {
  keys: ['x'],
  action: 'undelete.mask',
  description: 'show or mask Secrets and credentials',
  hint: ({ dialog }) => (dialog?.kind === 'shown' && dialog.showsSecrets ? 'mask' : 'show secrets'),
  run: () => [{ type: 'secrets-toggled' }],
};

const createWriteBinding = (keys: readonly string[]): UndeleteBinding => ({
  keys,
  action: 'undelete.write',
  description: 'write the keys back to etcd; shows a plan first',
  hint: 'write keys',
  disabled: ({ isFile }) => (isFile ? 'A file cannot be changed.' : undefined),
  run: () => [{ type: 'keys-wanted' }],
});

const title: Row = [span('Undelete')];

/** Returns the open dialog; undefined while there is none. */
export function undeleteDialog({ dialog, isFile }: UndeleteState, size: PaneSize): UndeleteView | undefined {
  const { columns } = size;
  switch (dialog?.kind) {
    case undefined:
      return undefined;
    case 'choosing':
      return choosingView(dialog, size);
    case 'searching':
      return {
        title,
        tone: 'plain',
        lines: [
          ...paragraph(dialog.choice.name, columns),
          [],
          ...paragraph(
            `${dialog.progress ?? 'Comparing the history that is kept with the present'}…`,
            columns,
            'dim',
          ),
        ],
        bindings: [createLeaveBinding('stop')],
      };
    case 'costly':
      return {
        title,
        tone: 'warning',
        lines: paragraph(`${dialog.cost}.`, columns),
        bindings: [createSearchBinding('continue'), createLeaveBinding('cancel')],
      };
    case 'refused':
      return {
        title: [span('Undelete: not possible')],
        tone: 'warning',
        lines: [
          ...paragraph(dialog.choice.name, columns),
          [],
          ...splitLines(dialog.reason).flatMap((line) => warningRows(line, columns)),
        ],
        bindings: [createLeaveBinding('close')],
      };
    case 'shown':
      return shownView(dialog, isFile, columns);
    case 'naming':
      return namingView(dialog, columns);
    case 'saving':
      return { title, tone: 'plain', lines: [[span('Saving…')]], bindings: [createLeaveBinding('close')] };
    case 'saved':
      return savedView(dialog, columns);
    case 'planning':
      return {
        title,
        tone: 'plain',
        lines: [[span('Querying every member, checking what is safe now…')]],
        bindings: [createLeaveBinding('cancel')],
      };
  }
}

const choiceHeadings: Readonly<Record<ChoiceReason, string>> = {
  several: 'Some deletions may have been intended. Choose an incident',
  'newest-restored': 'The newest deleted keys exist again. Choose an older incident',
};

function choosingView(
  { choices, cursor, gone, note, reason }: Extract<UndeleteDialog, { kind: 'choosing' }>,
  { columns, rows }: PaneSize,
): UndeleteView {
  const isMixed = reason !== undefined;
  const list = withGoneRow(choices, { cursor, gone }).map(({ name, target }, index): Row => {
    const isSelected = index === cursor;
    if (isSelected && gone !== undefined) {
      return goneNameRow(name, columns);
    }
    const cut = isMixed || target.kind === 'incident' ? cutEnd : cutMiddle;
    return [
      span(isSelected ? '❯ ' : '  ', 'accent', true),
      span(cut(name, columns - 2), isSelected ? 'accent' : 'plain', isSelected),
    ];
  });
  const others = isMixed ? 0 : choices.filter(({ target }) => target.kind !== 'incident').length;
  const heading = note === undefined || others === 0 ? [] : [[], [span('or a recent incident')]];
  const footer = [
    ...(note === undefined ? [] : paragraph(note, columns, 'dim').slice(0, 3)),
    [],
    [span('Nothing is written before you have seen it.', 'dim')],
  ];
  const room = Math.max(1, rows - 1 - others - heading.length - footer.length);
  const { top, end } = listWindow(0, Math.max(0, cursor - others), list.length - others, room);
  return {
    title,
    tone: 'plain',
    lines: [
      [span(isMixed ? choiceHeadings[reason] : 'Bring back')],
      ...list.slice(0, others),
      ...heading,
      ...list.slice(others + top, others + end),
      ...footer,
    ],
    bindings: choosingBindings,
  };
}

const listWarnings = (deletion: FoundDeletion): readonly Text[] => [
  ...describeGap(deletion.found),
  ...describeLacks(deletion),
  ...describeRemarks(deletion.restoration),
];

/** Further lines are not shown, but are saved to the file. */
const shownLinesMax = 2_000;

function shownView({ deletion, showsSecrets }: ShownDialog, isFile: boolean, columns: number): UndeleteView {
  const { found, restoration, log } = deletion;
  const { objects, plain, unreadable } = restoration;
  if (countKeys(deletion) === 0) {
    return nothingView(deletion, columns);
  }
  const canApply = objects.length > 0;
  const count = canApply
    ? formatCount(objects.length, 'deleted object')
    : formatCount(plain.length + unreadable.length, 'deleted key');
  const when =
    found.revision === undefined ? 'as before the deletion' : `as of rev ${formatNumber(found.revision)}`;
  const expiry = describeExpiring(deletion.expiring, canApply ? objects : plain);
  const advice = `Press ${canApply ? 's' : 'w'} before you close this dialog.`;
  const missing = log?.missing.length ?? 0;
  const keys = plain.map(({ key }): Row => [span(cutEnd(`+ ${keyText(toBytes(key))}`, columns), 'added')]);
  return {
    title: [
      span(count, 'plain', true),
      ...(missing === 0 ? [] : [span(`, ${formatNumber(missing)} more without a value`, 'warning')]),
      span(` ─ ${when}`, 'dim'),
    ],
    tone: 'plain',
    lines: [
      ...(canApply ? describeWays(deletion, isFile, columns) : []),
      ...(expiry === undefined ? [] : paragraph(`${expiry} ${advice}`, columns, 'warning')),
      ...describeSources(deletion).flatMap((text) => paragraph(text, columns)),
      ...listWarnings(deletion).flatMap((text) => warningRows(text, columns)),
      ...describeLeftOut(restoration).flatMap((text) =>
        paragraph(text, columns, unreadable.length > 0 ? 'warning' : 'dim'),
      ),
      ...(canApply && plain.length > 0
        ? paragraph(`${formatCount(plain.length, 'other key')} can only be written back.`, columns, 'dim')
        : []),
      [],
      ...keys.slice(0, shownLinesMax),
      ...yamlRows(deletion, showsSecrets, columns),
    ],
    bindings: canApply
      ? [
          saveBinding,
          copyBinding,
          ...(hasSecrets(deletion) ? [maskBinding] : []),
          createWriteBinding(['w']),
          createLeaveBinding('close'),
        ]
      : [createWriteBinding(['w', 'return']), createLeaveBinding('close')],
  };
}

/** Names the kinds. It recommends `kubectl apply` first, because the API server then checks the objects. */
function describeWays({ restoration }: FoundDeletion, isFile: boolean, columns: number): readonly Row[] {
  const kinds = countKinds(restoration.objects.map(({ kind }) => kind));
  const direct = isFile ? '' : ' Only if there is no API server, write the keys back with w.';
  return [
    ...paragraph(`${kinds}.`, columns),
    ...paragraph(`Press s to save this as a file for kubectl apply.${direct}`, columns, 'accent'),
  ];
}

function nothingView(deletion: FoundDeletion, columns: number): UndeleteView {
  const { found, restoration, log } = deletion;
  const text =
    found.revision === undefined
      ? `No deletion was found in the history, which is kept since rev ${formatNumber(found.since)}. A snapshot may have older keys.`
      : `Nothing that existed at rev ${formatNumber(found.revision)} is missing now.`;
  // Deleted keys that exist again, or that are left out, have their own sentences below.
  const hasDeletions = found.lost.length + found.again.length > 0;
  const isProven = isWhole(deletion) && !isHistoryCut(found) && found.lost.length === 0;
  return {
    title: [span(isProven ? 'Undelete: nothing is missing' : 'Undelete: nothing to bring back')],
    tone: 'plain',
    lines: [
      ...(!hasDeletions && (log === undefined || isWhole(deletion)) ? paragraph(text, columns) : []),
      ...[...describeSources(deletion), ...listWarnings(deletion)].flatMap((line) =>
        warningRows(line, columns),
      ),
      ...describeLeftOut(restoration).flatMap((line) => paragraph(line, columns, 'dim')),
    ],
    bindings: [createLeaveBinding('close')],
  };
}

function yamlRows(deletion: FoundDeletion, showsSecrets: boolean, columns: number): readonly Row[] {
  const rows: Row[] = [];
  const labels = labelObjects(deletion);
  for (const document of printObjects(deletion.restoration.objects, { showsSecrets, labels })) {
    for (const line of document.trimEnd().split('\n')) {
      if (rows.length === shownLinesMax) {
        return [...rows, [span('… the file has the rest', 'dim')]];
      }
      const text = cutEnd(line, columns);
      rows.push([line.startsWith('#') ? span(text, 'dim') : markValue(span(text, 'plain'))]);
    }
  }
  return rows;
}

function namingView(
  { text, problem }: Extract<UndeleteDialog, { kind: 'naming' }>,
  columns: number,
): UndeleteView {
  const note = 'A new file on this host, readable by you only. It has the contents of Secrets, too.';
  return {
    title: [span('Save the YAML')],
    tone: problem === undefined ? 'plain' : 'warning',
    lines: [
      ...paragraph(note, columns),
      ...(problem === undefined ? [] : [[], ...paragraph(problem, columns, 'warning')]),
    ],
    prompt: { label: 'File:', text },
    bindings: [
      {
        keys: ['return'],
        action: 'undelete.enter',
        description: 'save the file',
        hint: 'save',
        run: () => [{ type: 'file-entered' }],
      },
      createLeaveBinding('back'),
    ],
  };
}

function savedView(
  { file, command }: Extract<UndeleteDialog, { kind: 'saved' }>,
  columns: number,
): UndeleteView {
  return {
    title: [span('Saved')],
    tone: 'plain',
    lines: [
      ...paragraph(safeText(file), columns),
      [],
      ...paragraph(describeKubectlTarget(), columns),
      ...paragraph('Read it, then create the objects again:', columns),
      ...paragraph(`  ${safeText(command)}`, columns, 'accent'),
    ],
    bindings: [
      {
        keys: ['c'],
        action: 'undelete.copy-command',
        description: 'copy the command',
        hint: 'copy the command',
        run: () => [{ type: 'command-copied' }],
      },
      { ...createLeaveBinding('close'), keys: ['escape', 'return'] },
    ],
  };
}

/** Handles key presses in the field for the file's name. */
export function findUndeleteTypingHandler({ dialog }: UndeleteState): TypingHandler<UndeleteEvent> | null {
  return dialog?.kind !== 'naming'
    ? null
    : createTypingHandler<UndeleteEvent>(dialog.text, {
        onText: (text) => [{ type: 'file-typed', text }],
        onEnter: () => [{ type: 'file-entered' }],
        onLeave: () => [{ type: 'dialog-left' }],
      });
}
