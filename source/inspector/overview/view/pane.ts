import { span } from '../../../base/text/rows.js';
import type { PaneContent, PaneModel, PaneSize } from '../../components/pane-model.js';
import type { OverviewEvent, OverviewState } from '../state.js';
import { arrange, findOverviewSubject, listShown } from './arrange.js';
import { overviewBindings } from './bindings.js';
import { itemLines, titleRow } from './tile.js';

export const overviewPane: PaneModel<OverviewState, OverviewEvent> = {
  id: 'overview',
  name: 'Overview',
  bindings: overviewBindings,
  view: overviewContent,
  subject: findOverviewSubject,
  footer: ['return', 'R', 'u', 'p', 'b', 'l', 'd', 'y'],
  typing: () => null,
  createResizeEvent: (size, screen) => ({
    type: 'overview-resized',
    room: { ...size, screenRows: screen.rows },
  }),
};

/** The tiles as one list, for a screen reader: the findings, each tile's title, and the items next to the cursor. */
export function overviewContent(state: OverviewState, size: PaneSize): PaneContent {
  const tiles = arrange(state.room ? state : { ...state, room: { ...size, screenRows: size.rows } });
  const lines = tiles.flatMap((placed) => {
    const { id, tile, selected } = placed;
    const items = itemLines(listShown(placed), selected);
    const heading = { key: id, row: [span(`${tile.name}: `), ...titleRow(tile)], selected: false };
    return id === 'findings' ? items : [heading, ...(selected === undefined ? [] : items)];
  });
  const cursor = lines.findIndex(({ selected }) => selected);
  return {
    title: tiles[0] ? titleRow(tiles[0].tile) : [],
    lines: lines.slice(Math.max(0, cursor + 1 - size.rows)),
  };
}
