import type { KindStorage } from '../../../../keyspace/storage/kind-storage.js';
import { isInternalDirectory } from '../../../../kubernetes/codec/registry-children.js';
import type { StorageEvidence } from '../../evidence.js';

/** Lists the kinds that an API server reads. Leftovers and the keys of other programs break nothing. */
export const listLiveKinds = ({ survey }: Pick<StorageEvidence, 'survey'>): readonly KindStorage[] =>
  survey?.kinds.filter(
    ({ directory, resource }) => survey.types.isListed(directory) || isInternalDirectory(resource),
  ) ?? [];
