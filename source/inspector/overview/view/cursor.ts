/** Moves the cursor. Only the view knows where the items are, so it turns a key or a click into an item. */

import type { OverviewEvent, OverviewState } from '../state.js';
import { arrange, listShown, type PlacedTile } from './arrange.js';
import { contains } from './layout.js';
import { followLink } from './links.js';
import type { Item } from './tile.js';

function select(placed: PlacedTile | undefined, item: Item | undefined): readonly OverviewEvent[] {
  if (placed === undefined || item === undefined || item.subject?.cursor === 'gone') {
    return [];
  }
  const { key, rows, cursorRow = 0, subject } = item;
  const chosen = { index: placed.tile.items.indexOf(item), row: rows[cursorRow] ?? [], subject };
  return [{ type: 'item-selected', tile: placed.id, key, chosen }];
}

/** Returns the item of each row inside a tile's border. */
const listByRow = (placed: PlacedTile): readonly Item[] =>
  listShown(placed).flatMap((item) => item.rows.map(() => item));

/** Continues in the tile above or below. An infinite distance leads to the top or the bottom of the column. */
export function moveVertically(state: OverviewState, by: number): readonly OverviewEvent[] {
  const tiles = arrange(state);
  const left = tiles.find(({ selected }) => selected !== undefined)?.left ?? 0;
  const stops = tiles
    .filter((each) => contains(each, left, each.top))
    .flatMap((placed) => placed.tile.items.map((item) => ({ placed, item })));
  const index = stops.findIndex(({ placed, item }) => item === placed.selected);
  const next = stops[Math.max(0, Math.min(stops.length - 1, index + by))];
  return select(next?.placed, next?.item);
}

/** At the edge of the screen it continues in reading order, so that one key visits all tiles. */
export function moveSideways(state: OverviewState, by: -1 | 1): readonly OverviewEvent[] {
  const tiles = arrange(state).toSorted((a, b) => a.top - b.top);
  const from = tiles.find(({ selected }) => selected !== undefined);
  if (from?.selected === undefined) {
    return [];
  }
  const row = from.top + listByRow(from).indexOf(from.selected);
  const beside = tiles.find((each) => contains(each, by < 0 ? from.left - 1 : from.left + from.columns, row));
  if (beside !== undefined) {
    return select(beside, listByRow(beside)[row - beside.top] ?? listShown(beside).at(-1));
  }
  const next = tiles.at((tiles.indexOf(from) + by) % tiles.length);
  return select(next, next?.tile.items[0]);
}

/** A click selects an item, and a click on the selected item opens it. A tile's title opens its pane. */
export function clickOverview(state: OverviewState, column: number, row: number): readonly OverviewEvent[] {
  const placed = arrange(state).find((each) => contains(each, column, row));
  if (placed === undefined) {
    return [];
  }
  if (row === placed.top) {
    return [{ type: 'link-followed', intents: placed.tile.link.intents }];
  }
  const item = listByRow(placed)[row - placed.top - 1];
  return item !== undefined && item === placed.selected
    ? [followLink(item.link)]
    : select(placed, item ?? listShown(placed).at(-1));
}
