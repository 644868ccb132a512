import { cutEnd, wrap } from '../../../base/text/cells.js';
import { listWindow } from '../../../base/text/list-window.js';
import { formatNumber } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import type { DialogModel, PaneSize } from '../../components/pane-model.js';
import type { Binding } from '../../keymap/binding.js';
import { listBindings } from '../../keymap/list-bindings.js';
import type { OwnerSearch } from '../owner-search.js';
import { fateText, ownerName } from '../owners.js';
import type { ValueEvent, ValueState } from '../state.js';

const bindings: readonly Binding<ValueState, ValueEvent>[] = [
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
export function ownersView(
  { references, fates, selected }: OwnerSearch,
  total: number,
  { columns, rows }: PaneSize,
): DialogModel<ValueState, ValueEvent> {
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
    bindings,
  };
}
