import { toBytes } from '../../../../base/bytes/byte-string.js';
import { sumOf } from '../../../../base/collections.js';
import { fit, fitRight } from '../../../../base/text/cells.js';
import { byteSize, formatCount, formatNumber, unknownText } from '../../../../base/text/quantities.js';
import type { Row } from '../../../../base/text/row.js';
import { span } from '../../../../base/text/rows.js';
import { keyText } from '../../../../base/text/safe-text.js';
import type { ScreenRoom } from '../../../components/screen-room.js';
import { columnWidth } from '../../../components/table.js';
import { type Filler, type OverviewState, weigh } from '../../state.js';
import { gaugeRow } from '../graph.js';
import { linkToDirectory, linkToUsage } from '../links.js';
import { type Tile, textItem, unknownTile } from '../tile.js';
import { formatRate, measureRates, rateWidth } from './busiest.js';

export function keysTile(state: OverviewState, room: ScreenRoom): Tile {
  const { usage } = state;
  const tile = { name: 'Keys', link: { hint: 'keys', intents: [{ type: 'focus', pane: 'keys' }] } } as const;
  if (usage.kind === 'failed') {
    return unknownTile(tile, 'unknown', textItem(usage.reason, linkToUsage(state), room));
  }
  if (usage.kind !== 'measured') {
    return unknownTile(tile, 'counting');
  }
  const { fillers, isRestricted } = usage;
  const shown = fillers.slice(0, room.rows);
  const drawRow = createRowDrawer(shown, state, room.columns);
  return {
    ...tile,
    summary: {
      text: `${formatNumber(sumOf(fillers, ({ keys }) => keys))} ${isRestricted ? 'readable' : 'in all'}`,
    },
    items: shown.map((filler) => ({
      key: `part ${filler.name}`,
      rows: [drawRow(filler)],
      subject: { directory: filler.path },
      link: filler.path === undefined ? linkToUsage(state) : linkToDirectory(filler.path),
    })),
  };
}

const nameOf = ({ name }: Filler): string =>
  name === '' ? '(other keys)' : keyText(toBytes(name.slice(0, 256)));
const countOf = ({ keys }: Filler): string => formatCount(keys, 'key');
const sizeOf = (filler: Filler): string =>
  filler.bytes === undefined ? countOf(filler) : `${filler.isEstimate ? '~' : ''}${byteSize(filler.bytes)}`;

const barWidthMin = 5;
/** A narrower tile shows either the bytes or the number of keys. */
const countColumnsMin = 56;

function createRowDrawer(
  fillers: readonly Filler[],
  state: OverviewState,
  width: number,
): (filler: Filler) => Row {
  const describeRate = createRateDescriber(state);
  const largest = Math.max(...fillers.map(weigh));
  const sizeWidth = 1 + columnWidth(fillers.map(sizeOf), 0, 15);
  const hasCount = width >= countColumnsMin && fillers[0]?.bytes !== undefined;
  const countWidth = hasCount ? 2 + columnWidth(fillers.map(countOf), 0, 15) : 0;
  const room = width - sizeWidth - countWidth - rateWidth - 1;
  const nameWidth = columnWidth(fillers.map(nameOf), 8, Math.max(8, Math.min(24, room - barWidthMin)));
  return (filler) => {
    return [
      span(fit(nameOf(filler), nameWidth), 'key'),
      span(hasCount ? fitRight(countOf(filler), countWidth) : '', 'dim'),
      span(`${fitRight(sizeOf(filler), sizeWidth)} `),
      ...gaugeRow([[weigh(filler) / largest, 'accent']], room - nameWidth),
      span(fitRight(describeRate(filler), rateWidth)),
    ];
  };
}

/** A rate is a lower bound if changes that were not counted by name may belong to the row. */
function createRateDescriber(state: OverviewState): (filler: Filler) => string {
  const table = measureRates(state);
  if (table === undefined) {
    return () => '';
  }
  const others = state.rates?.locateOthers(table.seconds, state.evidence?.probedAtMs ?? 0) ?? [];
  const rates = [
    ...table.rows,
    ...others.map(({ path, eventsPerSecond }) => ({ name: path, eventsPerSecond })),
  ];
  const all = state.usage.kind === 'measured' ? state.usage.fillers : [];
  return (filler) => {
    const { path } = filler;
    if (path === undefined) {
      return '';
    }
    // The row of a readable prefix has only the keys that are in none of its directories.
    const isWhole = !all.some((each) => each !== filler && each.path?.startsWith(path));
    const own = isWhole
      ? rates.filter(({ name }) => name === filler.name || name.startsWith(path))
      : table.rows.filter(({ name }) => name === filler.name);
    const rate = sumOf(own, ({ eventsPerSecond }) => eventsPerSecond);
    const isLowerBound = others.some(
      (each) => path.startsWith(each.path) && !(isWhole && each.path === path),
    );
    if (rate === 0) {
      return isLowerBound ? unknownText : '';
    }
    return isLowerBound ? `≥${formatRate(rate)}` : formatRate(rate);
  };
}
