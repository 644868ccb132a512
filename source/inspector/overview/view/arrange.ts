import { sumOf } from '../../../base/collections.js';
import { span } from '../../../base/text/rows.js';
import { markGone, withGoneRow } from '../../components/list-cursor.js';
import { paneRoom, type ScreenRoom } from '../../components/screen-room.js';
import { markStaleRow } from '../../components/stale.js';
import type { Subject } from '../../keymap/subject.js';
import { findAge, type Source } from '../../state/staleness.js';
import { isCutOff, type OverviewRoom, type OverviewState } from '../state.js';
import { type Place, placeFindingsAlone, placeTiles, type TileId } from './layout.js';
import { type Item, labelWidth, markStaleTile, statementRow, type Tile } from './tile.js';
import { busiestTile } from './tiles/busiest.js';
import { changesTile, findHeldKey } from './tiles/changes.js';
import { findingsTile } from './tiles/findings.js';
import { keysTile } from './tiles/keys.js';
import { loadTile } from './tiles/load.js';
import { membersTile } from './tiles/members.js';
import { eventKeyPrefix, pastTile } from './tiles/past.js';
import { podsTile } from './tiles/pods.js';
import { spaceTile } from './tiles/space.js';

export interface PlacedTile extends Place {
  readonly tile: Tile;
  /** Set in the one tile that has the cursor. */
  readonly selected: Item | undefined;
}

const makers: Readonly<Record<TileId, (state: OverviewState, room: ScreenRoom) => Tile>> = {
  findings: findingsTile,
  past: pastTile,
  members: membersTile,
  load: loadTile,
  space: spaceTile,
  keys: keysTile,
  pods: (state, room) => podsTile(state, room) ?? busiestTile(state, room),
  changes: changesTile,
};

const sources: Readonly<Record<TileId, readonly Source[]>> = {
  findings: ['probe'],
  past: ['probe'],
  members: ['probe'],
  load: ['probe'],
  space: ['probe'],
  keys: ['watch', 'counts'],
  // The watch brings the objects and rates, and each probe has them counted.
  pods: ['probe', 'watch'],
  changes: ['watch'],
};

/** While the connection is down, the findings say so, and that is current. */
const findTileAge = ({ staleness, downSinceMs }: OverviewState, id: TileId): number | undefined =>
  id === 'findings' && downSinceMs !== undefined ? undefined : findAge(staleness, sources[id]);

const made = new WeakMap<OverviewState['findings'], { state: OverviewState; tiles: Map<string, Tile> }>();

/** Cached, because most new states only have another change, past or another selection. */
function getTile(state: OverviewState, id: TileId, room: ScreenRoom): Tile {
  const known = made.get(state.findings);
  const isSame = (field: keyof OverviewState): boolean =>
    field === 'changes' || field === 'recent' || field === 'selected' || state[field] === known?.state[field];
  const fields = Object.keys(state) as (keyof OverviewState)[];
  const tiles = known !== undefined && fields.every(isSame) ? known.tiles : new Map<string, Tile>();
  const isOutdated = (key: string): boolean =>
    key.startsWith('past ')
      ? known?.state.recent !== state.recent || known?.state.selected !== state.selected
      : key.startsWith('changes ') &&
        (known?.state.changes !== state.changes ||
          findHeldKey(state) !== (known && findHeldKey(known.state)));
  for (const outdated of tiles.keys().filter(isOutdated)) {
    tiles.delete(outdated);
  }
  const key = `${id} ${room.columns} ${room.rows}`;
  const tile = tiles.get(key) ?? fillEmpty(markStaleTile(makers[id](state, room), findTileAge(state, id)));
  made.set(state.findings, { state, tiles: tiles.set(key, tile) });
  return tile;
}

/** The cursor can enter every tile. */
const fillEmpty = (tile: Tile): Tile =>
  tile.items.length > 0 ? tile : { ...tile, items: [{ key: tile.name, rows: [[]], link: tile.link }] };

const foldedIds = ['past', 'members', 'space', 'keys', 'pods', 'changes'] as const;

const countPastRows = (state: OverviewState, columns: number): number =>
  getTile(state, 'past', { columns, rows: 1 }).items.length;

/** Rows for what happened before an outage, whose explanation gets the others. */
const outageRows = 3;

/** Without room for tiles, each becomes one row below the findings, and the events and then the changes get the rest. */
function foldTiles(state: OverviewState, { columns, rows }: ScreenRoom): Tile {
  const ids = isCutOff(state) ? (['past', 'members', 'changes'] as const) : foldedIds;
  const findings = getTile(state, 'findings', {
    columns,
    rows: Math.max(2, rows - ids.length - (isCutOff(state) ? outageRows : 0)),
  });
  const free = Math.max(0, rows - ids.length - sumOf(findings.items, (item) => item.rows.length));
  const past = Math.min(free, state.recent?.events.length ? countPastRows(state, columns) : 0);
  const shares: Partial<Record<TileId, number>> = { past, changes: free - past };
  const folded = ids.flatMap((id): readonly Item[] => {
    const share = shares[id] ?? 0;
    const { name, summary, link, items, ageMs } = getTile(state, id, {
      columns,
      rows: Math.max(1, shares[id] ?? free),
    });
    const figure = ageMs === undefined ? statementRow(summary) : markStaleRow(statementRow(summary), ageMs);
    const row = [span(name.padEnd(labelWidth), 'plain', true), ...figure];
    return [{ key: `tile ${id}`, rows: [row], link }, ...items.slice(0, share)];
  });
  return { ...findings, items: [...findings.items, ...folded] };
}

function arrangeAfresh(state: OverviewState, room: OverviewRoom): readonly PlacedTile[] {
  if (state.evidence?.replacedBy !== undefined) {
    // The other tiles would describe the earlier cluster.
    return [placeCursor(state, { ...placeFindingsAlone(room), tile: getTile(state, 'findings', room) })];
  }
  const places = placeTiles(room, isCutOff(state), countPastRows(state, room.columns));
  const tiles = places.map((place) => ({
    ...place,
    tile: places.length === 1 ? foldTiles(state, room) : getTile(state, place.id, paneRoom(place)),
  }));
  const focused = tiles.find(({ id }) => id === state.selected?.tile) ?? tiles[0];
  return tiles.map((each) =>
    each === focused ? placeCursor(state, each) : { ...each, selected: undefined },
  );
}

/** An item's key can outlast its subject: the row of a workload shows whichever pod is worst. */
const isChosen = ({ selected }: OverviewState, { key, subject }: Item): boolean =>
  key === selected?.key && (selected.chosen === undefined || selected.chosen.subject?.key === subject?.key);

/** A selected item that is gone stays, unless it was only a text. */
function placeCursor(state: OverviewState, placed: Omit<PlacedTile, 'selected'>): PlacedTile {
  const { tile } = placed;
  const found = tile.items.find((item) => isChosen(state, item));
  const { index = 0, row = [], subject = {} } = state.selected?.chosen ?? {};
  const hasSubject = (subject.key ?? subject.directory ?? subject.member ?? subject.finding) !== undefined;
  const isKept = hasSubject || state.selected?.key.startsWith(eventKeyPrefix) === true;
  if (found !== undefined || !isKept || placed.id !== state.selected?.tile) {
    return { ...placed, selected: found ?? tile.items[0] };
  }
  const gone: Item = {
    key: 'gone',
    rows: [markGone(row, paneRoom(placed).columns, 'unlisted')],
    link: tile.link,
    subject: { ...subject, member: subject.member === undefined ? undefined : -1, cursor: 'gone' },
  };
  return {
    ...placed,
    tile: { ...tile, items: withGoneRow(tile.items, { cursor: index, gone }) },
    selected: gone,
  };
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

export function findOverviewSubject(state: OverviewState): Subject | undefined {
  const item = findSelected(state);
  return item === undefined || isChosen(state, item)
    ? item?.subject
    : { cursor: 'following', ...item.subject };
}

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
