import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { listStatuses } from '../../triage/evidence/cluster/responding-members.js';
import { sumVolumes } from '../plans/effects/write-volume.js';
import type { KeysStep } from '../plans/plan.js';
import { type ChangeWork, createKeysStep } from './apply-changes.js';
import { type KeyPut, measureChange } from './key-change.js';
import type { KeysPorts } from './read-keys.js';

const pageKeys = 1_000;

/** Creates deleted keys again. A key that exists by then stays as it is. */
export function createUndeleteStep(
  ports: KeysPorts,
  puts: readonly KeyPut[],
  evidence: ClusterEvidence,
): KeysStep {
  const work: ChangeWork = {
    identity: { change: 'restore' },
    isUndelete: true,
    revision: Math.max(0, ...listStatuses(evidence).map(({ revision }) => revision)),
    count: puts.length,
    volume: sumVolumes(puts.map((put) => measureChange({ put }))),
    // A short lease, such as the 15 s of an API server, can end at the prompt. That must not hold up the other keys.
    leases: [],
    wayBack: 'none',
    *list() {
      for (let at = 0; at < puts.length; at += pageKeys) {
        yield puts.slice(at, at + pageKeys).map((put) => ({ put, expected: new Map([[put.key, 0]]) }));
      }
    },
  };
  return createKeysStep(work, ports);
}
