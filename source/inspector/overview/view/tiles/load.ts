import { sumOf } from '../../../../base/collections.js';
import { fit, fitRight } from '../../../../base/text/cells.js';
import { byteSize, formatNumber, percent, perSecond, unknownText } from '../../../../base/text/quantities.js';
import { span } from '../../../../base/text/rows.js';
import { describeFailures } from '../../../../etcd/metrics/failure-codes.js';
import { omitOwnStart } from '../../../../etcd/metrics/load-history.js';
import type { MemberEvidence } from '../../../../triage/evidence/cluster/evidence.js';
import { isMeasurable } from '../../../../triage/evidence/cluster/measured-members.js';
import type { ScreenRoom } from '../../../components/screen-room.js';
import { revisionRates } from '../../../state/summary.js';
import type { OverviewState } from '../../state.js';
import { graphRows } from '../graph.js';
import { linkToMember } from '../links.js';
import { type Statement, type Tile, unknownTile } from '../tile.js';

const graphs = [
  { label: 'writes', field: undefined, scaleMin: 10, format: perSecond },
  { label: 'requests', field: 'requests', scaleMin: 10, format: perSecond },
  {
    label: 'sent',
    field: 'clientSentBytes',
    scaleMin: 10_000,
    format: (bytes: number) => `${byteSize(bytes)}/s`,
  },
  { label: 'CPU', field: 'cpuCores', scaleMin: 0.25, format: percent },
  { label: 'watchers', field: 'watchers', scaleMin: 100, format: formatNumber },
] as const;

const labelWidth = 9;
const figureWidth = 10;

const findLatest = ({ loadSamples }: MemberEvidence) => loadSamples?.at(-1)?.figures;

/** Sums up the members' load. The tile has no verdict, because Triage judges the load. */
export function loadTile({ evidence, file }: OverviewState, room: ScreenRoom): Tile {
  const members = evidence?.isProxied === true ? [] : (evidence?.members ?? []);
  const measured = members.filter(findLatest);
  const [busiest] = measured.toSorted(
    (a, b) => (findLatest(b)?.requests ?? 0) - (findLatest(a)?.requests ?? 0),
  );
  const tile = { name: 'Load', link: { ...linkToMember(busiest?.id), hint: 'graphs' } };
  if (file !== undefined || evidence === undefined) {
    return unknownTile(tile, file ? 'none in a file' : 'measuring');
  }
  const columns = room.columns - labelWidth - figureWidth;
  // A member that joined later has fewer samples.
  const histories = measured
    .map(({ loadSamples = [] }) => omitOwnStart(loadSamples))
    .map((samples) => Array.from({ length: columns }, (_, at) => samples.at(at - columns)?.figures));
  // The writes have a value for each probe, so their graph gets most rows.
  const lowHeight = room.rows >= 3 * graphs.length ? 3 : room.rows >= 2 * graphs.length ? 2 : 1;
  const items = graphs.slice(0, room.rows).map(({ label, field, scaleMin, format }, index) => {
    const values =
      field === undefined
        ? revisionRates(evidence.history)
        : (histories[0] ?? []).map((_, at) => sumOf(histories, (each) => each[at]?.[field] ?? Number.NaN));
    const now = values.at(-1) ?? Number.NaN;
    const height = index > 0 ? lowHeight : Math.max(1, room.rows - lowHeight * (graphs.length - 1));
    const rows = graphRows(values, scaleMin, { columns, rows: height }).map((bars, line) =>
      line < height - 1
        ? [span(fit('', labelWidth)), ...bars]
        : [
            span(fit(label, labelWidth), 'dim'),
            ...bars,
            span(fitRight(now >= 0 ? format(now) : unknownText, figureWidth)),
          ],
    );
    return { key: label, rows, cursorRow: height - 1, link: tile.link };
  });
  const note = describeFailures(measured.map(findLatest), room.columns - 2);
  return { ...tile, summary: describeScope(measured.length, members), items, note };
}

function describeScope(measured: number, members: readonly MemberEvidence[]): Statement {
  if (measured === 0) {
    return { severity: 'unknown', text: members.some(isMeasurable) ? 'measuring' : 'no metrics' };
  }
  return { text: measured < members.length ? `${measured} of ${members.length} members` : 'all members' };
}
