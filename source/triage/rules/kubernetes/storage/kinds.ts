import { isReadWhole, type KindStorage } from '../../../../keyspace/storage/kind-storage.js';

/** Goes before a number of objects that were found in these kinds. */
export const formatAtLeast = (kinds: readonly KindStorage[]): string =>
  kinds.every(isReadWhole) ? '' : 'at least ';

export const wholeListFails =
  'a single such value makes every list of its kind fail in the API server, so kubectl fails for that kind, and so do the controllers that need it';
