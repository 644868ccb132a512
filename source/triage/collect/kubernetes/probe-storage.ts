import { EtcdError } from '../../../etcd/client/errors.js';
import { UnreadableRangeError } from '../../../etcd/ranges/range-ports.js';
import type { ReadSpan } from '../../../keyspace/storage/kind-scan.js';
import type { KindStorage } from '../../../keyspace/storage/kind-storage.js';
import { countKinds, type RegistryPorts } from '../../../keyspace/storage/read-types.js';
import { type SurveyBudget, surveyStorage } from '../../../keyspace/storage/survey.js';
import type { Keyring } from '../../../kubernetes/encryption/keyring.js';
import type { StorageEvidence } from '../../evidence/kubernetes/evidence.js';

/** Enough for a whole cluster of a few thousand pods. A larger cluster is surveyed in part. */
export const triageBudget: SurveyBudget = { values: 50_000, bytes: 128_000_000, ms: 20_000 };

/**
 * @param apiServerImage from this host's manifest, if the host belongs to the cluster
 * @param known the values that the other rules have read
 * @param unchanged kinds of an earlier survey that nobody has written since
 */
export type ProbeStorage = (
  apiServerImage: string | undefined,
  known: readonly ReadSpan[],
  unchanged?: readonly KindStorage[],
) => Promise<StorageEvidence>;

/** A registry that cannot be read is a problem in the evidence, not an error. */
export function createStorageProbe(
  ports: Omit<RegistryPorts, 'keyring' | 'apiServerImage'>,
  openKeyring: () => Promise<Keyring>,
  budget = triageBudget,
): ProbeStorage {
  return async (apiServerImage, known, unchanged) => {
    try {
      const registry = { ...ports, apiServerImage, keyring: await openKeyring() };
      return { survey: await surveyStorage(await countKinds(registry), budget, registry, known, unchanged) };
    } catch (error) {
      const isExpected = error instanceof EtcdError || error instanceof UnreadableRangeError;
      if (!isExpected || ports.signal?.aborted === true) {
        throw error;
      }
      return { survey: undefined, problem: error.message, hasFailed: true };
    }
  };
}
