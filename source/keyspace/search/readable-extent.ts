// Lets a user who may read only some keys search them.

import { prefixEnd } from '../../base/bytes/byte-string.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { clipSpans, joinGrants } from '../../etcd/client/granted-keys.js';
import type { RangeFunction } from '../../etcd/ranges/range-ports.js';
import type { ListingPorts } from '../tree/listing.js';
import { joinResponses, splitRequest } from '../tree/readable-parts.js';
import { measureExtent, type SearchExtent, type SearchOptions } from './key-search.js';

/** Measures the whole prefix, or its readable parts if that is refused. Read the result through `limitPorts`. */
export async function measureReadableExtent(
  options: SearchOptions,
  ports: ListingPorts,
  signal: AbortSignal,
): Promise<SearchExtent> {
  try {
    return await measureExtent(options, ports, signal);
  } catch (error) {
    const grants = (error instanceof EtcdError && error.grants) || [];
    const only = clipSpans(joinGrants(grants, 'mayRead'), {
      from: options.prefix,
      to: prefixEnd(options.prefix),
    });
    if (only.length === 0) {
      throw error;
    }
    return { ...(await measureExtent(options, limitPorts(ports, { only }), signal)), only };
  }
}

/** Returns ports that read as if only the keys of the extent existed. All parts of a range are read at one revision. */
export function limitPorts<Ports extends ListingPorts>(
  ports: Ports,
  { only }: Pick<SearchExtent, 'only'>,
): Ports {
  if (only === undefined) {
    return ports;
  }
  const range: RangeFunction = async (request, options) => {
    const [first, ...others] = splitRequest(request, only);
    if (first === undefined) {
      return joinResponses(request, []);
    }
    const head = await ports.range(first, options);
    const revision = request.revision || (head.header?.revision ?? 0);
    const rest = await Promise.all(others.map((part) => ports.range({ ...part, revision }, options)));
    return joinResponses(request, [head, ...rest]);
  };
  return { ...ports, range, stream: undefined, batch: undefined };
}
