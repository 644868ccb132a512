import { cellWidth } from '../../../base/text/cells.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';

/** A line that the operator adds to a list of changes. */
export interface Marker {
  readonly kind: 'marker';
  readonly text: string;
}

export function markerRow({ text }: Marker, columns: number): Row {
  const start = `══ ${text} `;
  return [span(start + '═'.repeat(Math.max(0, columns - cellWidth(start))), 'accent')];
}
