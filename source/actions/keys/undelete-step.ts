import { compareTexts } from '../../base/collections.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { listStatuses } from '../../triage/evidence/cluster/responding-members.js';
import { selectKey } from '../edit/selection.js';
import { sumVolumes } from '../plans/effects/write-volume.js';
import type { KeysStep } from '../plans/plan.js';
import { type ChangeWork, createKeysStep } from './apply-changes.js';
import { type KeyPut, measureChange } from './key-change.js';
import { countSelected, type KeysPorts } from './read-keys.js';
import { type DeletionWatch, watchDeletions } from './watch-deletions.js';

const pageKeys = 1_000;

interface UndeleteGuard {
  /** The revision at which the search found the keys absent. */
  readonly absentAt: number;
  /** True to write also if a deletion after that revision may have been missed. */
  readonly allowsUnproven: boolean;
}

/** Creates deleted keys again. A key that another client has written since the search stays as it is, even if absent. */
export function createUndeleteStep(
  ports: KeysPorts,
  puts: readonly KeyPut[],
  evidence: ClusterEvidence,
  guard: UndeleteGuard,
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
    watchDeletions: (running) => watchSinceSearch(running, puts, guard),
    *list() {
      for (let at = 0; at < puts.length; at += pageKeys) {
        yield puts.slice(at, at + pageKeys).map((put) => ({ put, expected: new Map([[put.key, 0]]) }));
      }
    },
  };
  return createKeysStep(work, ports);
}

async function watchSinceSearch(
  ports: KeysPorts,
  puts: readonly KeyPut[],
  { absentAt, allowsUnproven }: UndeleteGuard,
): Promise<DeletionWatch> {
  const { client, signal, retry = (read) => read() } = ports;
  const keys = puts.map(({ key }) => key).sort(compareTexts);
  const [first = '', last = first] = [keys[0], keys.at(-1)];
  const { revision: newest } = await retry(() => countSelected(client, selectKey(first), signal));
  const ranges = { prefixes: [], keys: [], spans: [{ from: first, to: `${last}\0` }] };
  return watchDeletions(ports, ranges, { after: absentAt, newest }, allowsUnproven);
}
