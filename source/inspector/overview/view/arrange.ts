import { sumOf } from '../../../base/collections.js';
import { span } from '../../../base/text/rows.js';
import { paneRoom, type ScreenRoom } from '../../components/screen-room.js';
import { isCutOff, type OverviewRoom, type OverviewState } from '../state.js';
import { type Place, placeTiles, type TileId } from './layout.js';
import { type Item, labelWidth, statementRow, type Tile } from './tile.js';
import { busiestTile } from './tiles/busiest.js';
import { changesTile, findHeldChange } from './tiles/changes.js';
import { findingsTile } from './tiles/findings.js';
import { keysTile } from './tiles/keys.js';
import { loadTile } from './tiles/load.js';
import { membersTile } from './tiles/members.js';
import { podsTile } from './tiles/pods.js';
import { spaceTile } from './tiles/space.js';

export interface PlacedTile extends Place {
  readonly tile: Tile;
  /** Set in the one tile that has the cursor. */
  readonly selected: Item | undefined;
}

const makers: Readonly<Record<TileId, (state: OverviewState, room: ScreenRoom) => Tile>> = {
  findings: findingsTile,
  members: membersTile,
  load: loadTile,
  space: spaceTile,
  keys: keysTile,
  pods: (state, room) => podsTile(state, room) ?? busiestTile(state, room),
  changes: changesTile,
};

const made = new WeakMap<OverviewState['findings'], { state: OverviewState; tiles: Map<string, Tile> }>();

/** Cached, because most new states only have another change or another selection. */
function getTile(state: OverviewState, id: TileId, room: ScreenRoom): Tile {
  const known = made.get(state.findings);
  const isSame = (field: keyof OverviewState): boolean =>
    field === 'changes' || field === 'selected' || state[field] === known?.state[field];
  const fields = Object.keys(state) as (keyof OverviewState)[];
  const tiles = known !== undefined && fields.every(isSame) ? known.tiles : new Map<string, Tile>();
  if (
    known?.state.changes !== state.changes ||
    findHeldChange(state) !== (known && findHeldChange(known.state))
  ) {
    for (const outdated of tiles.keys().filter((each) => each.startsWith('changes '))) {
      tiles.delete(outdated);
    }
  }
  const key = `${id} ${room.columns} ${room.rows}`;
  const tile = tiles.get(key) ?? fillEmpty(makers[id](state, room));
  made.set(state.findings, { state, tiles: tiles.set(key, tile) });
  return tile;
}

/** The cursor can enter every tile. */
const fillEmpty = (tile: Tile): Tile =>
  tile.items.length > 0 ? tile : { ...tile, items: [{ key: tile.name, rows: [[]], link: tile.link }] };

const foldedIds = ['members', 'space', 'keys', 'pods', 'changes'] as const;

/** Without room for tiles, each becomes one row below the findings, and the changes get the rest. */
function foldTiles(state: OverviewState, { columns, rows }: ScreenRoom): Tile {
  const ids = isCutOff(state) ? (['members', 'changes'] as const) : foldedIds;
  const findings = getTile(state, 'findings', {
    columns,
    rows: isCutOff(state) ? rows : Math.max(2, rows - ids.length),
  });
  const free = Math.max(0, rows - ids.length - sumOf(findings.items, (item) => item.rows.length));
  const folded = ids.flatMap((id): readonly Item[] => {
    const { name, summary, link, items } = getTile(state, id, { columns, rows: Math.max(1, free) });
    const row = [span(name.padEnd(labelWidth), 'plain', true), ...statementRow(summary)];
    return [{ key: `tile ${id}`, rows: [row], link }, ...(id === 'changes' ? items.slice(0, free) : [])];
  });
  return { ...findings, items: [...findings.items, ...folded] };
}

function arrangeAfresh(state: OverviewState, room: OverviewRoom): readonly PlacedTile[] {
  const places = placeTiles(room, isCutOff(state));
  const tiles = places.map((place) => ({
    ...place,
    tile: places.length === 1 ? foldTiles(state, room) : getTile(state, place.id, paneRoom(place)),
  }));
  // If the selected item is gone, the cursor stays in its tile.
  const focused = tiles.find(({ id }) => id === state.selected?.tile) ?? tiles[0];
  const items = focused?.tile.items ?? [];
  const selected = items.find(({ key }) => key === state.selected?.key) ?? items[0];
  return tiles.map((each) => ({ ...each, selected: each === focused ? selected : undefined }));
}

/** The palette also runs the shortcuts of a pane that was never shown. */
const defaultRoom: OverviewRoom = { columns: 76, rows: 19, screenRows: 24 };

const arrangements = new WeakMap<OverviewState, readonly PlacedTile[]>();

/** Returns the tiles in reading order. Cached, because the footer asks for the selected item after every event. */
export function arrange(state: OverviewState): readonly PlacedTile[] {
  const tiles = arrangements.get(state) ?? arrangeAfresh(state, state.room ?? defaultRoom);
  arrangements.set(state, tiles);
  return tiles;
}

export const findSelected = (state: OverviewState): Item | undefined =>
  arrange(state).find(({ selected }) => selected !== undefined)?.selected;

/** Returns the items that have room: the first ones, or the page with the cursor. */
export function listShown(placed: PlacedTile): readonly Item[] {
  const { rows } = paneRoom(placed);
  let page: Item[] = [];
  for (const item of placed.tile.items) {
    if (page.length > 0 && sumOf([...page, item], (each) => each.rows.length) > rows) {
      if (placed.selected === undefined || page.includes(placed.selected)) {
        break;
      }
      page = [];
    }
    page.push(item);
  }
  return page;
}
