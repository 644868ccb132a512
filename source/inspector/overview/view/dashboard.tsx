import { Box } from 'ink';
import { memo, type ReactNode } from 'react';
import type { Row } from '../../../base/text/row.js';
import { rowWidth, span } from '../../../base/text/rows.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import { isProblem } from '../../../triage/result/severity.js';
import type { AppState } from '../../app/reduce.js';
import { areListsEqual } from '../../components/equality.js';
import { Frame } from '../../components/frame.js';
import { hintsRow } from '../../components/hints.js';
import { List } from '../../components/list.js';
import type { PaneSlotProps } from '../../components/pane.js';
import { paneRoom } from '../../components/screen-room.js';
import { useSpelledHints } from '../../components/spelled-keys.js';
import { useAppState } from '../../components/use-app-state.js';
import { type Hint, keyLabel } from '../../keymap/labels.js';
import { arrange, listShown, type PlacedTile } from './arrange.js';
import { itemLines, titleRow } from './tile.js';

interface DashboardProps extends PaneSlotProps {
  /** Returns the hints of the shortcuts that work now. */
  readonly selectHints: (state: AppState) => readonly Hint[];
}

/** The border of a tile names the shortcuts that open or repair its selected item. */
const itemKeys = [keyLabel('return'), 'R', 'u', 'l', 'd', 'y', 'o', 'b'];

/** Only overdue figures have ages, so that the passing of time draws no frame. */
export function Dashboard({ columns, rows, isFocused, selectHints }: DashboardProps): ReactNode {
  const tiles = useAppState(({ overview }) => arrange(overview));
  const hints = useAppState(
    (state) => selectHints(state).filter(({ key }) => itemKeys.includes(key)),
    areListsEqual,
  );
  return (
    <Box width={columns} height={rows}>
      {tiles.map((placed) => (
        <TileBox
          key={placed.id}
          {...placed}
          hints={isFocused && placed.selected !== undefined ? hints : undefined}
        />
      ))}
    </Box>
  );
}

/** Only the focused tile has `hints`. */
const TileBox = memo(function TileBox(
  props: PlacedTile & { readonly hints: readonly Hint[] | undefined },
): ReactNode {
  const { id, tile, selected, left, top, columns, rows } = props;
  const hints = useSpelledHints(props.hints ?? []);
  const isFocused = props.hints !== undefined;
  const { severity = 'ok' } = tile.summary;
  const focusTone = id === 'findings' && isProblem(severity) ? severitySign(severity).tone : 'accent';
  const frame = {
    name: tile.name,
    title: titleRow(tile),
    note: noteRow(props, hints),
    columns,
    rows,
  };
  return (
    <Box position="absolute" left={left} top={top}>
      <Frame {...frame} tone={isFocused ? focusTone : 'dim'}>
        <List lines={itemLines(listShown(props), selected)} {...paneRoom(props)} isFocused={isFocused} />
      </Frame>
    </Box>
  );
});

/** Counts the items without room, and names the shortcuts of the selected item. */
function noteRow(placed: PlacedTile, hints: readonly Hint[]): Row {
  const { tile, selected } = placed;
  const hidden = tile.items.length - listShown(placed).length;
  const more = hidden > 0 ? [span(`${hidden} more${selected ? '  ' : ''}`, 'plain', true)] : [];
  if (selected === undefined) {
    const noted = [...more, span(`${hidden > 0 ? '  ' : ''}${tile.note}`, 'dim')];
    const isCut = hidden > 0 && rowWidth(noted) > paneRoom(placed).columns - 2;
    return tile.note === undefined || isCut ? more : noted;
  }
  return [...more, ...hintsRow(hints, paneRoom(placed).columns - 2 - rowWidth(more))];
}
