import { cellWidth, cutMiddle, fit, wrap } from '../../../base/text/cells.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import type { ReaderPage } from '../../components/reader.js';
import { type Binding, offeredBindings } from '../../keymap/binding.js';
import { keyLabels } from '../../keymap/labels.js';
import type { AppState } from '../../state/app.js';
import { type PaneId, paneIds } from '../../state/intent.js';
import type { KeyHelp, KeySection } from '../../ui/help.js';
import { type PaneOf, panes } from '../layout/panes.js';
import { type AppBinding, globalBindings, numberedBindings } from './bindings.js';
import { selectionOf } from './subjects/action.js';
import { type SubjectKind, subjectKinds } from './subjects/kinds.js';

const describeBinding = (
  binding: Pick<Binding<never, never>, 'keys' | 'description' | 'action'>,
): KeyHelp => ({
  keys: keyLabels(binding),
  description: binding.description,
  action: binding.action,
});

const isNumbered = (binding: AppBinding): boolean => numberedBindings.includes(binding);

function globalHelp(): readonly KeyHelp[] {
  const names = paneIds.map((id) => panes[id].name.toLowerCase());
  const numbers = { keys: `0…${paneIds.length - 1}`, description: names.join(', ') };
  return [numbers, ...globalBindings.filter((binding) => !isNumbered(binding)).map(describeBinding)];
}

function paneSection<Id extends PaneId>(id: Id, state: AppState | undefined): readonly KeySection[] {
  const { name, bindings }: PaneOf<Id> = panes[id];
  const lines = (state === undefined ? bindings : offeredBindings(bindings, state[id])).map(describeBinding);
  return lines.length === 0 ? [] : [{ title: name, lines }];
}

function subjectSection({ noun, actions }: SubjectKind, state: AppState | undefined): readonly KeySection[] {
  const existing = actions.filter(
    ({ isOffered }) =>
      state === undefined || paneIds.some((id) => isOffered?.(selectionOf(state, id)) !== false),
  );
  return existing.length === 0
    ? []
    : [{ title: `The selected ${noun}`, lines: existing.map(describeBinding) }];
}

/**
 * Returns the shortcuts that exist in this state: the focused pane and its selection first, then the global
 * shortcuts, then the rest. Without a state, returns all shortcuts for the manual page.
 */
export function keySections(state?: AppState): readonly KeySection[] {
  const focus = state?.ui.focus;
  const first = focus === undefined ? [] : paneSection(focus, state);
  const others = paneIds.filter((id) => id !== focus).flatMap((id) => paneSection(id, state));
  const listKinds = (areSelected: boolean) =>
    subjectKinds
      .filter(
        ({ isSelected }) =>
          areSelected === (state !== undefined && isSelected(selectionOf(state, state.ui.focus))),
      )
      .flatMap((kind) => subjectSection(kind, state));
  return [
    ...first,
    ...listKinds(true),
    { title: 'Everywhere', lines: globalHelp() },
    ...listKinds(false),
    ...others,
  ];
}

type HelpRows = Pick<ReaderPage, 'rows' | 'selected'>;

interface HelpLook {
  /** The index of the selected line. */
  readonly cursor?: number;
  readonly isRefused?: (line: KeyHelp) => boolean;
}

const findWidest = (texts: readonly string[]): number => Math.max(0, ...texts.map(cellWidth));

const measureKeys = (lines: readonly KeyHelp[]): number =>
  2 + Math.max(6, findWidest(lines.map(({ keys }) => keys)));

/**
 * Draws the help. Descriptions are wrapped, never cut. A line of the menu has a name, and shows only the first
 * clause of its description until the cursor is on it.
 */
export function helpRows(
  sections: readonly KeySection[],
  columns: number,
  { cursor, isRefused }: HelpLook = {},
): HelpRows {
  const rows: Row[] = [];
  let selected: HelpRows['selected'];
  let index = 0;
  // The sections of the menu share their columns.
  const menu = sections.flatMap(({ lines }) => lines).filter(({ name }) => name !== undefined);
  const [menuKeysWidth, namesWidth] = [measureKeys(menu), 2 + findWidest(menu.map(({ name = '' }) => name))];
  for (const { title, lines } of sections) {
    const ownKeysWidth = measureKeys(lines);
    rows.push(...(rows.length === 0 ? [] : [[]]), [span(cutMiddle(title, columns), 'plain', true)]);
    for (const line of lines) {
      const { keys, name, description } = line;
      const tone = isRefused?.(line) === true ? 'dim' : 'plain';
      const [keysWidth, nameWidth] = name === undefined ? [ownKeysWidth, 0] : [menuKeysWidth, namesWidth];
      const text =
        name === undefined || index === cursor ? description : description.replace(/(?:[;:]|, or) .*/u, '');
      const from = rows.length;
      rows.push(
        ...wrap(text, columns - keysWidth - nameWidth).map((part, at) => [
          span(fit(at === 0 ? keys : '', keysWidth), 'accent'),
          span(fit(at === 0 ? (name ?? '') : '', nameWidth), tone),
          span(part, name === undefined ? tone : 'dim'),
        ]),
      );
      selected = index === cursor ? [from, rows.length] : selected;
      index += 1;
    }
  }
  return { rows, selected };
}
