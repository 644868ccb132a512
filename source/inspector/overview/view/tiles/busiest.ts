import { toBytes } from '../../../../base/bytes/byte-string.js';
import { fitMiddle, fitRight } from '../../../../base/text/cells.js';
import { perSecond } from '../../../../base/text/quantities.js';
import { span } from '../../../../base/text/rows.js';
import { keyText } from '../../../../base/text/safe-text.js';
import { type RateTable, ratesKeptSeconds } from '../../../../keyspace/watch/rates.js';
import type { ScreenRoom } from '../../../components/screen-room.js';
import { columnWidth } from '../../../components/table.js';
import type { OverviewState } from '../../state.js';
import { graphRows } from '../graph.js';
import { linkToDirectory, watchLink } from '../links.js';
import { type Tile, textItem, unknownTile } from '../tile.js';

export const rateWidth = 8;

export const formatRate = (rate: number): string => (rate > 0 && rate < 0.05 ? '<0.1/s' : perSecond(rate));

/** Returns the changes by kind or directory at the last probe; undefined unless all keys are watched. */
export const measureRates = ({ rates, evidence, file }: OverviewState): RateTable | undefined =>
  evidence && file === undefined
    ? rates?.buildTable('kind', ratesKeptSeconds, evidence.probedAtMs, 'events')
    : undefined;

/** Has the place of the pods in a cluster without Kubernetes. */
export function busiestTile(state: OverviewState, room: ScreenRoom): Tile {
  const table = measureRates(state);
  const tile = { name: 'Busiest', link: watchLink };
  if (table === undefined) {
    const text = state.file ? 'a file does not change' : 'known while all keys are watched';
    return unknownTile(tile, 'unknown', textItem(text, watchLink, room));
  }
  const rows = table.rows.slice(0, room.rows).map((row) => ({ ...row, label: keyText(toBytes(row.name)) }));
  const nameWidth = columnWidth(
    rows.map(({ label }) => label),
    8,
    Math.floor(room.columns / 2),
  );
  const graph = { columns: Math.min(ratesKeptSeconds, room.columns - nameWidth - rateWidth - 1), rows: 1 };
  const items = rows.map(({ name, label, history, eventsPerSecond }) => ({
    key: name,
    rows: graphRows(history, 5, graph).map((bars) => [
      span(`${fitMiddle(label, nameWidth)} `, 'key'),
      ...bars,
      span(fitRight(formatRate(eventsPerSecond), rateWidth)),
    ]),
    link: name.endsWith('/') ? linkToDirectory(name) : watchLink,
  }));
  return {
    ...tile,
    note: state.changes?.only && 'readable keys only',
    summary: { text: `changes ${formatRate(table.eventsPerSecond)}` },
    items: items.length > 0 ? items : [textItem('no key has changed lately', watchLink, room)],
  };
}
