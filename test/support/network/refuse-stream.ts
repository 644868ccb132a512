import { EtcdError } from '../../../source/etcd/client/errors.js';

/** Responds like a member that is too old to stream ranges. */
export function refuseStream(): AsyncIterable<never> {
  return {
    [Symbol.asyncIterator]: () => ({
      next: () => Promise.reject(new EtcdError('unimplemented', 'This cluster is too old for it.', '')),
    }),
  };
}
