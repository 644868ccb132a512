import { ConfState } from '../../../proto/generated/raftpb.js';
import { encodeCounter, metaKeys } from '../../formats/schema/meta.js';
import type { Backend } from '../../storage/backend/types.js';
import { Cluster } from '../../storage/membership/cluster.js';

/** etcd 3.4 stores no term, and never updates a term that a restore has stored. */
export const storesTerm = (cluster: Cluster): boolean => cluster.version?.startsWith('3.4.') !== true;

/** Records the last replayed entry in `meta`. Otherwise a later replay onto the saved file would apply entries twice. */
export function storePosition(backend: Backend): void {
  const { index, term } = backend.consistent;
  const cluster = new Cluster(backend);
  backend.put('meta', metaKeys.consistentIndex, encodeCounter(index));
  if (storesTerm(cluster)) {
    backend.put('meta', metaKeys.term, encodeCounter(term));
    const list = (areLearners: boolean) =>
      cluster.members().flatMap(({ id, isLearner }) => (isLearner === areLearners ? id : []));
    cluster.setConfState(ConfState.create({ voters: list(false), learners: list(true) }));
  }
}
