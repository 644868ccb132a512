import { RangeBatch } from '../../../etcd/ranges/range-batch.js';
import type { ListingPorts } from '../../../keyspace/tree/listing.js';
import type { Services } from '../../effects/services.js';
import { getListingPorts } from '../../keys/effects/run.js';

/** The reads share the budget of the tree, but they deliver the stored bytes, whatever moment the tree shows. */
export const getStoredReads = (services: Services, { kv } = services.client): ListingPorts => ({
  ...getListingPorts(services),
  range: (request, options) => kv.range(request, options),
  batch: new RangeBatch(kv),
});
