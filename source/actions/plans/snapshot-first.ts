import type { FreeSpace } from '../../base/files/free-space.js';
import { formatAge } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findRespondingMembers } from '../../triage/evidence/cluster/responding-members.js';
import { listPlanMembers } from './compact-plan.js';
import type { ClusterStep, PlanCheck } from './plan.js';
import { cautionCheck, passCheck } from './plan-checks.js';
import { chooseSnapshotSource } from './snapshot-source.js';

/** The snapshot that is saved before anything is dropped. */
export type SnapshotChoice =
  | {
      readonly kind: 'save';
      readonly path: string;
      /** The free space on the disk of the file. */
      readonly space: FreeSpace;
    }
  /** An earlier run has saved it. */
  | {
      readonly kind: 'saved';
      readonly path: string;
      readonly ageMs: number;
      /** The newest revision in it. */
      readonly revision: number;
    }
  /** The operator does not want a snapshot. */
  | { readonly kind: 'none' };

export function planSnapshot(evidence: ClusterEvidence, snapshot: SnapshotChoice): readonly ClusterStep[] {
  if (snapshot.kind !== 'save') {
    return [];
  }
  const source = chooseSnapshotSource(evidence);
  const members = listPlanMembers(evidence);
  // Without a source, the checks of the step say why no member can be used.
  const member =
    source.kind === 'member' ? members.find(({ id }) => id === source.responding.member.id) : members[0];
  const bytes = measureSnapshot(evidence);
  return member === undefined ? [] : [{ kind: 'save-snapshot', path: snapshot.path, bytes, member }];
}

export const measureSnapshot = (evidence: ClusterEvidence): number =>
  Math.max(0, ...findRespondingMembers(evidence).map(({ status }) => status.dbSize));

export function checkSnapshot(snapshot: SnapshotChoice): readonly PlanCheck[] {
  switch (snapshot.kind) {
    case 'save':
      // The step declares its file, and gets the checks of that effect.
      return [];
    case 'saved':
      return [passCheck('the snapshot is complete')];
    case 'none':
      return [cautionCheck('no snapshot is saved first: if something goes wrong, there is no way back')];
  }
}

export function describeSnapshot(
  snapshot: SnapshotChoice,
  [save]: readonly ClusterStep[],
): readonly string[] {
  if (snapshot.kind === 'saved') {
    return [`Keeps the snapshot ${safeText(snapshot.path)}, which is ${formatAge(snapshot.ageMs)} old.`];
  }
  return snapshot.kind === 'save' && save?.kind === 'save-snapshot'
    ? [`Saves a snapshot of ${save.member.name} as ${safeText(snapshot.path)}, and verifies its SHA-256.`]
    : [];
}
