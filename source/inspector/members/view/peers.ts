/** Draws the table of peers, which takes the place of the graphs while a path is broken. */

import type { Row, Span } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import type { ClusterEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { listLocalViews } from '../../../triage/evidence/host/own-member.js';
import { listBrokenPaths } from '../../../triage/evidence/peers/broken-paths.js';
import { listPeerLines, type PathCell, pathSigns } from '../../../triage/evidence/peers/describe-table.js';
import { type Column, columnWidth, tableHeading, tableRow } from '../../components/table.js';

const tones = { works: 'plain', fails: 'critical', unknown: 'dim' } as const;

const toSpan = (cell: PathCell | undefined): Span =>
  cell === undefined ? span('') : span(`${pathSigns[cell.state]} ${cell.text}`, tones[cell.state]);

/** Empty while no path is broken. */
export function peerRows(evidence: ClusterEvidence, width: number): readonly Row[] {
  const view = listLocalViews(evidence).find((each) => listBrokenPaths(each).length > 0);
  if (view === undefined) {
    return [];
  }
  const cells = listPeerLines(view).map(({ name, address, outgoing, incoming }) => [
    span(name),
    span(address, 'dim'),
    toSpan(outgoing),
    toSpan(incoming),
  ]);
  const fit = (at: number, heading: string, widthMax: number): Column => ({
    heading,
    width: columnWidth(
      cells.map((row) => row[at]?.text ?? ''),
      heading.length,
      Math.max(heading.length, widthMax),
    ),
  });
  const [name, outgoing, incoming] = [
    fit(0, 'PEER', 16),
    fit(2, 'FROM THIS HOST', Math.floor(width / 2)),
    fit(3, 'TO THIS HOST', 24),
  ];
  const address = fit(1, 'PEER URL', width - name.width - outgoing.width - incoming.width - 6);
  const columns = [name, address, outgoing, incoming];
  return [[], tableHeading(columns), ...cells.map((row) => tableRow(columns, row))];
}
