// The places that the user left by a jump, so that they can go back and forward like in a browser.

import type { ByteString } from '../../base/bytes/byte-string.js';
import type { Moment } from '../../keyspace/history/moment.js';
import { cursorRow } from '../keys/cursor.js';
import type { KeysState } from '../keys/reduce.js';
import type { OpenTable } from '../objects/state.js';
import type { PaneId } from '../state/intent.js';

/** A key or a directory of the tree. */
export interface TreePlace {
  /** The key, or the directory's path with its last separator. */
  readonly path: ByteString;
  readonly isDirectory: boolean;
}

/** A table of objects, and the key of its selected row. */
export type TablePlace = Pick<OpenTable, 'query' | 'cursor'>;

/** The user's place: the focused pane, the selected row, and the moment. */
export interface VisitedPlace {
  readonly pane: PaneId;
  readonly row: TreePlace | undefined;
  /** Undefined in all panes but Objects. */
  readonly table?: TablePlace;
  readonly moment: Moment | undefined;
}

/** Places to go back to and forward to, the nearest last. */
export interface Places {
  readonly back: readonly VisitedPlace[];
  readonly forward: readonly VisitedPlace[];
}

export const noPlaces: Places = { back: [], forward: [] };

const placesMax = 100;

/** The parts of the state that make a place. */
export interface PlacedState {
  readonly ui: { readonly focus: PaneId; readonly moment: Moment | undefined };
  readonly keys: KeysState;
  readonly value: { readonly key: ByteString | undefined };
  readonly objects: { readonly open: OpenTable | undefined };
}

export function placeOf({
  ui: { focus: pane, moment },
  keys,
  value,
  objects: { open },
}: PlacedState): VisitedPlace {
  const place = { pane, row: findRow(pane, keys, value.key), moment };
  return pane === 'objects' && open !== undefined
    ? { ...place, table: { query: open.query, cursor: open.cursor } }
    : place;
}

/** @param shown the key in the value pane. Opened from the log, it may differ from the tree's cursor. */
function findRow(pane: PaneId, keys: KeysState, shown: ByteString | undefined): TreePlace | undefined {
  const row = cursorRow(keys);
  const leafKey = row?.kind === 'child' ? row.child.leaf?.key : undefined;
  if (pane === 'value' && shown !== undefined && shown !== leafKey) {
    return { path: shown, isDirectory: false };
  }
  if (row?.kind !== 'child') {
    return undefined;
  }
  const { leaf, directory } = row.child;
  const path = directory?.path ?? leaf?.key;
  return path === undefined ? undefined : { path, isDirectory: directory !== undefined };
}

function isSame(one: VisitedPlace | undefined, other: VisitedPlace): boolean {
  return (
    one !== undefined &&
    one.pane === other.pane &&
    one.row?.path === other.row?.path &&
    one.table?.query === other.table?.query &&
    one.moment?.revision === other.moment?.revision
  );
}

/** Remembers the place that a jump left. */
export function recordJump(places: Places, from: VisitedPlace, to: VisitedPlace): Places {
  if (isSame(from, to) || isSame(places.back.at(-1), from)) {
    return places;
  }
  return { back: [...places.back, from].slice(-placesMax), forward: [] };
}

/** Goes back (-1) or forward (1). Returns the place, and the remaining places; undefined if there is none. */
export function stepThroughPlaces(
  { back, forward }: Places,
  by: -1 | 1,
  from: VisitedPlace,
): { readonly to: VisitedPlace; readonly places: Places } | undefined {
  const to = (by < 0 ? back : forward).at(-1);
  if (to === undefined) {
    return undefined;
  }
  const places =
    by < 0
      ? { back: back.slice(0, -1), forward: [...forward, from] }
      : { back: [...back, from], forward: forward.slice(0, -1) };
  return { to, places };
}

/** Drops the places in the past, whose revisions mean something else after a break of the history. */
export function forgetMoments({ back, forward }: Places): Places {
  const isPresent = ({ moment }: VisitedPlace): boolean => moment === undefined;
  return { back: back.filter(isPresent), forward: forward.filter(isPresent) };
}
