import { listKnownBackups } from '../../../actions/repair/known-backups.js';
import type { RepairOutcome } from '../../../actions/repair/screen.js';
import { listWays } from '../../../actions/repair/ways.js';
import type { ClusterEvidence } from '../../../triage/etcd/evidence.js';
import { findOwnChoiceFlag } from '../../../triage/repair-advice.js';
import type { Services } from '../../effects/services.js';
import type { WaysDialog } from '../dialog.js';

/** Makes the list for a refusal of `repair` that leaves a choice to the operator. */
export async function prepareWays(
  { message, reason = message, next }: RepairOutcome,
  evidence: ClusterEvidence,
  services: Services,
  signal: AbortSignal,
): Promise<WaysDialog> {
  const { files, problems } = next.some((option) => findOwnChoiceFlag(option) === '--from')
    ? await listKnownBackups(evidence, services, signal)
    : { files: [], problems: [] };
  return {
    kind: 'ways',
    reason,
    advice: [
      ...next.filter((option) => findOwnChoiceFlag(option) === undefined),
      ...problems.map((text) => ({ text, commands: [] })),
    ],
    ways: listWays(next, evidence, files),
    cursor: undefined,
  };
}
