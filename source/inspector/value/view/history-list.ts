// The changes of a key, one row each, as `history` and `kube history` list them.

import { cutMiddle } from '../../../base/text/cells.js';
import { listWindow } from '../../../base/text/list-window.js';
import { formatNumber } from '../../../base/text/quantities.js';
import { span } from '../../../base/text/rows.js';
import { markValue } from '../../../base/text/value-spans.js';
import { formatRowChange, formatRowTime } from '../../../keyspace/history/history-row.js';
import { revisionOf } from '../../../keyspace/history/step-revision.js';
import type { PaneLine, PaneSize } from '../../components/pane-model.js';
import type { PastState } from '../history.js';

export const specLegend = '* spec or data changed';

export function historyLines(
  past: PastState,
  { columns, rows }: PaneSize,
  nowMs: number,
): readonly PaneLine[] {
  const { steps, at, changes, times, bypassUsers } = past;
  const all = steps.map(revisionOf).map((revision) => {
    const { change = '…', isSpec = false } = changes?.get(revision) ?? {};
    const row = {
      revision,
      change,
      writtenAfterMs: times?.get(revision),
      bypassUser: bypassUsers?.get(revision),
    };
    return {
      revision: formatNumber(revision),
      time: formatRowTime(row, nowMs),
      change: formatRowChange(row),
      isSpec,
    };
  });
  const revisionWidth = Math.max('REVISION'.length, ...all.map(({ revision }) => revision.length));
  const timeWidth = Math.max('>00:00:00'.length, ...all.map(({ time }) => time.length));
  const lead = (revision: string, time: string): string =>
    `${revision.padStart(revisionWidth)}  ${time.padEnd(timeWidth)} `;
  const room = columns - lead('', '').length - 2;
  const { top, end } = listWindow(past.list?.top ?? 0, at, all.length, Math.max(1, rows - 1));
  return [
    { key: 'heading', row: [span(`${lead('REVISION', 'TIME')}  CHANGE`, 'dim')] },
    ...all.slice(top, end).map(({ revision, time, change, isSpec }, index) => ({
      key: revision,
      row: [
        span(lead(revision, time), 'dim'),
        // The end of a change names its writer.
        markValue(
          span(`${isSpec ? '*' : ' '} ${cutMiddle(change, room)}`, isSpec ? 'changed' : 'plain', isSpec),
        ),
      ],
      selected: top + index === at,
    })),
  ];
}
