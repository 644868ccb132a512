/** The look of overdue figures. The label and the signs also work without colour. */

import { formatAge } from '../../base/text/quantities.js';
import type { Row } from '../../base/text/row.js';
import { span } from '../../base/text/rows.js';
import { severitySign } from '../../base/text/severity-sign.js';
import type { Severity } from '../../triage/result/severity.js';
import type { PaneContent } from './pane-model.js';

export const formatStale = (ageMs: number): string => `stale ${formatAge(ageMs)}`;

/** A healthy sign becomes unknown. Critical text keeps its colour, because it may say why the rest is stale. */
export const dimRow = (row: Row): Row =>
  row.map((each) => {
    const text =
      each.tone === 'ok'
        ? each.text.replace(severitySign('ok').text, severitySign('unknown').text)
        : each.text;
    return each.tone === 'critical' ? each : { ...each, text, tone: 'dim', bold: false };
  });

/** The age comes first, where it is never cut. */
export const markStaleRow = (row: Row, ageMs: number): Row => [
  span(`${formatStale(ageMs)}${row.length > 0 ? ': ' : ''}`, 'warning', true),
  ...dimRow(row),
];

export function markStaleContent(content: PaneContent, ageMs: number | undefined): PaneContent {
  return ageMs === undefined
    ? content
    : {
        ...content,
        title: markStaleRow(content.title, ageMs),
        lines: content.lines.map((line) => ({ ...line, row: dimRow(line.row) })),
      };
}

/** A healthy verdict becomes unknown. A problem keeps its sign. */
export const markStaleVerdict = (
  { severity, text }: { readonly severity: Severity; readonly text: string },
  ageMs: number,
): { readonly severity: Severity; readonly text: string } => ({
  severity: severity === 'ok' ? 'unknown' : severity,
  text: `${formatStale(ageMs)}: ${text}`,
});
