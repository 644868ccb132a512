import { span } from '../../../base/text/rows.js';
import type { PaneContent, PaneModel, PaneSize } from '../../components/pane-model.js';
import type { Binding } from '../../keymap/binding.js';
import { listBindings } from '../../keymap/list-bindings.js';
import type { Intent } from '../../state/intent.js';
import type { OverviewEvent, OverviewState } from '../state.js';
import { arrange, findOverviewSubject, findSelected, listShown } from './arrange.js';
import { moveSideways, moveVertically } from './cursor.js';
import { followLink, snapshotLink } from './links.js';
import { itemLines, titleRow } from './tile.js';

const undeleteAnywhere: Intent = {
  type: 'undelete-wanted',
  key: '',
  isDirectory: true,
  deletedAt: undefined,
  revision: undefined,
  value: undefined,
};

export const overviewBindings: readonly Binding<OverviewState, OverviewEvent>[] = [
  {
    keys: ['return'],
    action: 'overview.open',
    description:
      'show the selected finding, member, directory, node, pod or change in its pane, or unfold an event',
    hint: (state) => findSelected(state)?.link.hint,
    run: (state) => [followLink(findSelected(state)?.link ?? { hint: '', intents: [] })],
  },
  {
    keys: ['b'],
    action: 'overview.snapshot',
    changes: 'this-host',
    target: 'none',
    description: 'save a snapshot of the cluster to a new file',
    hint: (state) => (state.selected?.tile === 'space' ? 'back up' : undefined),
    isOffered: ({ file, evidence }) => file === undefined && evidence?.sqlStore === undefined,
    run: () => [{ type: 'link-followed', intents: snapshotLink.intents }],
  },
  {
    keys: ['u'],
    action: 'overview.undelete',
    changes: 'cluster',
    target: 'none',
    description: 'bring back the selected deletion or incident, or else choose from the recent incidents',
    hint: (state) => findSelected(state)?.undelete && 'undelete',
    isOffered: (state) => state.file === undefined || findSelected(state)?.undelete !== undefined,
    run: (state) => [{ type: 'link-followed', intents: [findSelected(state)?.undelete ?? undeleteAnywhere] }],
  },
  {
    keys: ['r'],
    action: 'overview.refresh',
    description: 'check again now, and measure again what fills the database',
    hint: 'check again',
    run: () => [{ type: 'refresh-wanted' }],
  },
  {
    keys: ['left'],
    action: 'overview.left',
    description: 'to the tile on the left',
    run: (state) => moveSideways(state, -1),
  },
  {
    keys: ['right'],
    action: 'overview.right',
    description: 'to the tile on the right',
    run: (state) => moveSideways(state, 1),
  },
  ...listBindings<OverviewState, number>('overview', { move: (by) => by }).map((binding) => ({
    ...binding,
    run: (state: OverviewState) => binding.run(state).flatMap((by) => moveVertically(state, by)),
  })),
];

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
