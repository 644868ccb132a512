import type { ByteString } from '../../../base/bytes/byte-string.js';
import { cellWidth, cutEnd, cutMiddle, fit, fitMiddle, takeCells } from '../../../base/text/cells.js';
import type { Span } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { builtInKinds } from '../../../kubernetes/objects/built-in-kinds.js';
import { type KeyName, keyName } from './key-name.js';

/** Draws the name of a key in a given width. */

/** Longer keys are cut to their two ends. No screen shows more, and etcd takes keys of a megabyte. */
const keyBytesMax = 4_096;

function endsOf(key: ByteString): ByteString {
  return key.length <= keyBytesMax ? key : key.slice(0, keyBytesMax / 2) + key.slice(-keyBytesMax / 2);
}

/** `value` is as in `keyName`. */
export const shortKeyName = (key: ByteString, value?: Uint8Array): KeyName => keyName(endsOf(key), value);

/** Returns kubectl's short name, such as `rs`, if the resource has one. */
const abbreviate = (resource: string): string =>
  builtInKinds.find(({ plural }) => plural === resource)?.shortNames[0] ?? resource;

/** The hash of a pod's template, in the alphabet of Kubernetes. It says least about the pod. */
const templateHash = /-[b-df-hj-np-tv-xz24-9]{8,10}-(?=(?:\w{5}|\*)$)/u;

function fitName(name: string, width: number): string {
  const [workload = '', suffix] = cellWidth(name) > width ? name.split(templateHash) : [];
  if (suffix === undefined || width < 2 * suffix.length) {
    return fitMiddle(name, width);
  }
  const room = width - suffix.length - 1;
  // The name of the workload says more than its namespace.
  const start = cellWidth(workload) > room ? workload.slice(workload.indexOf('/') + 1) : workload;
  const lead =
    start === workload
      ? ''
      : `${cutEnd(workload.slice(0, -start.length - 1), Math.max(1, room - cellWidth(start) - 1))}/`;
  return fit(`${takeCells(lead + start, room)}…${suffix}`, width);
}

/** Draws a name in exactly `width` cells: `pods default/web-1` for objects of Kubernetes, else the key itself. */
export function nameSpans({ resource, name }: KeyName, width: number): readonly Span[] {
  if (resource === undefined) {
    return [span(fitName(name, width), 'key')];
  }
  // The kind gets half of the room, and what a short name leaves of the other half.
  const kindRoom = Math.max(Math.floor(width / 2) - 1, width - cellWidth(name) - 1);
  const kind = cutMiddle(
    cellWidth(resource) > kindRoom ? abbreviate(resource) : resource,
    Math.max(0, kindRoom),
  );
  return [span(`${kind} `, 'dim'), span(fitName(name, width - cellWidth(kind) - 1), 'key')];
}

/** Returns the width of a key's name when nothing is cut. */
export function nameWidth({ resource, name }: KeyName): number {
  return cellWidth(name) + (resource === undefined ? 0 : cellWidth(resource) + 1);
}
