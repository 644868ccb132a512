import type { PaneSize } from '../../components/pane-model.js';
import type { OverviewState } from '../state.js';
import { changesSection } from './changes.js';
import { databaseSection } from './database.js';
import { type Item, ranks, type Section, type Statement } from './item.js';
import { loadSection } from './load.js';
import { membersSection } from './members.js';
import { objectSections } from './objects.js';
import {
  describeAll,
  diagnoseOverview,
  findWorst,
  listJudged,
  listProblems,
  verdictSection,
} from './verdicts.js';

/** An item with the label of its section, which only the section's first item has. */
export interface PlacedItem extends Item {
  readonly label: string;
}

export interface Arrangement {
  readonly verdict: Statement;
  readonly items: readonly PlacedItem[];
  readonly selected: PlacedItem | undefined;
  /** The number of problems without room. */
  readonly hiddenFindings: number;
}

export const labelWidth = 'Kubernetes '.length;

const gapSection = (name: string, rank: number): Section => ({
  label: '',
  items: [{ key: `gap ${name}`, rows: [[]], rank }],
});

function arrangeAfresh(state: OverviewState, { columns, rows }: PaneSize): Arrangement {
  const width = columns - labelWidth;
  const diagnosis = diagnoseOverview(state);
  const judged = listJudged(state, diagnosis);
  const worst = findWorst(judged);
  const objects = objectSections(state, width);
  const all = [
    ...judged.map((each) => verdictSection(each, each === worst, state, width)),
    ...(state.evidence?.sqlStore === undefined
      ? [gapSection('members', ranks.firstFine), membersSection(state, width), loadSection(state, width)]
      : []),
    gapSection('database', ranks.gap),
    databaseSection(state, width),
    ...(objects.length === 0 ? [] : [gapSection('objects', ranks.gap), ...objects]),
    gapSection('changes', ranks.gap),
    changesSection(state, width, rows),
  ].flatMap(placeSection);
  const selectedKey = all.some(({ key }) => key === state.selected) ? state.selected : worst?.name;
  const items = fitItems(all, rows, selectedKey);
  const problems = judged.map((each) => listProblems(each).length).reduce((sum, count) => sum + count, 0);
  return {
    verdict: describeAll(judged, diagnosis),
    items,
    selected: items.find(({ key }) => key === selectedKey),
    hiddenFindings: problems - items.filter(({ isProblem }) => isProblem === true).length,
  };
}

function placeSection({ label, items: [first, ...others] }: Section): readonly PlacedItem[] {
  return first === undefined
    ? []
    : [{ ...first, label }, ...others.map((item) => ({ parent: first.key, ...item, label: '' }))];
}

/** Takes the selected item, then the others by rank. An item brings its group and its parents along. */
function fitItems(
  all: readonly PlacedItem[],
  rows: number,
  selected: string | undefined,
): readonly PlacedItem[] {
  const byKey = new Map(all.map((item) => [item.key, item]));
  const shown = new Set<PlacedItem>();
  const listMissing = (item: PlacedItem | undefined): readonly PlacedItem[] =>
    item === undefined || shown.has(item) ? [] : [item, ...listMissing(byKey.get(item.parent ?? ''))];
  let free = rows;
  for (const item of [byKey.get(selected ?? ''), ...all.toSorted((a, b) => a.rank - b.rank)]) {
    const group = item?.group === undefined ? [item] : all.filter((each) => each.group === item.group);
    const missing = [...new Set(group.flatMap(listMissing))];
    const needed = missing.reduce((sum, each) => sum + each.rows.length, 0);
    if (needed <= free) {
      free -= needed;
      for (const each of missing) {
        shown.add(each);
      }
    }
  }
  return all.filter((item) => shown.has(item)).map((item) => ({ ...item, rows: item.draw?.() ?? item.rows }));
}

const arrangements = new WeakMap<OverviewState, { readonly size: PaneSize; readonly result: Arrangement }>();

/** Cached, because the footer asks for the selected item after every event. */
export function arrange(state: OverviewState, size: PaneSize): Arrangement {
  const known = arrangements.get(state);
  if (known?.size.columns === size.columns && known.size.rows === size.rows) {
    return known.result;
  }
  const result = arrangeAfresh(state, size);
  arrangements.set(state, { size, result });
  return result;
}
