/** Shortens names, and keeps the part in which they differ. */

import { cellWidth, cutEnd, cutMiddle } from '../../base/text/cells.js';
import { builtInKinds } from '../../kubernetes/objects/built-in-kinds.js';

/**
 * Names of one workload differ in their ends. Names of machines, such as
 * `ip-10-12-0-7.eu-central-1.compute.internal`, differ before the first dot, so that their domain is cut. No
 * domain ends with a digit, but Helm's releases do.
 */
export function cutName(name: string, width: number): string {
  const [host = ''] = name.split('.', 1);
  if (host === name || /\d$/u.test(name) || cellWidth(name) <= width) {
    return cutMiddle(name, width);
  }
  return cellWidth(host) < width ? cutEnd(name, width) : `${cutMiddle(host, width - 1)}…`;
}

/** A namespace is not cut below this width, so that the most usual one can be read. */
const namespaceWidthMin = 'kube-system'.length;

/** Cuts the namespace first, because the name says more. */
export function joinName(namespace: string, name: string, width: number): string {
  const room = Math.max(namespaceWidthMin, Math.floor(width / 3), width - 1 - cellWidth(name));
  const shown = cutMiddle(namespace, room);
  return `${shown}/${cutName(name, width - 1 - cellWidth(shown))}`;
}

/** Cuts the object of an event, such as `replicaset/web-6d4b75cb6d`. Its kind gets the short name that kubectl has. */
export function cutReference(reference: string, width: number): string {
  const slash = reference.indexOf('/');
  if (slash < 0 || cellWidth(reference) <= width) {
    return cutMiddle(reference, width);
  }
  const [kind, name] = [reference.slice(0, slash), reference.slice(slash + 1)];
  const shortKind =
    kind.length <= 'node'.length
      ? kind
      : builtInKinds.find(({ singular }) => singular === kind)?.shortNames[0];
  const shown = cutEnd(shortKind ?? kind, Math.max('deploy'.length, width - 1 - cellWidth(name)));
  return `${shown}/${cutName(name, width - 1 - cellWidth(shown))}`;
}
