/** The lines that the operator adds to a list of changes: markers, and the place of the last "clear". */

import { clockTime } from '../../base/text/quantities.js';
import type { LogEntry } from '../../keyspace/watch/log-entry.js';
import { isBefore, type LogPosition } from '../../keyspace/watch/log-position.js';
import type { Marker } from '../../keyspace/watch/rows/marker-row.js';
import type { SharedLog } from '../state/shared-log.js';

/** A marker, and the number of the listed entries that are above it. */
interface PlacedMarker extends Marker {
  readonly index: number;
}

/** Returns the markers of a list whose oldest entry comes first, in their order. */
export function placeMarkers(
  { markers, cleared }: Pick<SharedLog, 'markers' | 'cleared'>,
  entries: readonly LogEntry[],
): readonly PlacedMarker[] {
  const place = (position: LogPosition, verb: string, note = ''): PlacedMarker => ({
    kind: 'marker',
    text: `${verb} at ${clockTime(position.atMs)}${note}`,
    index: entries.findLastIndex((entry) => isBefore(entry, position)) + 1,
  });
  return [
    ...(cleared ? [place(cleared, 'cleared', ': earlier changes are hidden, esc shows them')] : []),
    ...markers.map((marker) => place(marker, 'marker')),
  ];
}

export function insertMarkers<Line>(
  lines: readonly Line[],
  markers: readonly PlacedMarker[],
  toLine: (marker: Marker, number: number) => Line,
): readonly Line[] {
  return markers.reduceRight((all, marker, at) => all.toSpliced(marker.index, 0, toLine(marker, at)), lines);
}
