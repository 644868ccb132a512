import { formatList } from '../../../base/text/format-list.js';
import type { ObjectName, ServiceName } from './evidence.js';

export const thisHost = 'this host';

export const namesMax = 3;

/**
 * `a`, `a and b`, `a, b, c and 9 more`.
 * @param count the number of all names, if `names` has only the first `namesMax`
 */
export function formatNames(names: readonly string[], count = names.length): string {
  const more = count - namesMax;
  return formatList(more > 0 ? [...names.slice(0, namesMax), `${more} more`] : names);
}

/** `coredns-7d4b9c8f5b-x2x7k` → `coredns`, `kube-proxy-x2x7k` → `kube-proxy`. */
export const workloadOf = (name: string): string => name.replace(/(?:-[a-f0-9]{6,10})?-[a-z0-9]{5}$/u, '');

export const identifyWorkload = ({ namespace, name }: ObjectName): string =>
  `${namespace}/${workloadOf(name)}`;

export const serviceText = ({ namespace, name }: ServiceName): string => `${namespace}/${name}`;
