import { listKnownBackups } from '../../../actions/repair/known-backups.js';
import { findMemberKey, onMember } from '../../../actions/repair/local-members.js';
import { forecastSalvage } from '../../../actions/repair/salvage-forecast.js';
import type { RepairOutcome } from '../../../actions/repair/screen.js';
import { findSourceView, listBases, listWays, offersSalvage } from '../../../actions/repair/ways.js';
import type { Task } from '../../../etcd/snapshots/restore-snapshot.js';
import type { ClusterEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { findViewByKey } from '../../../triage/evidence/host/own-member.js';
import { findOwnChoiceFlag } from '../../../triage/result/repair-advice.js';
import type { Services } from '../../effects/services.js';
import type { WaysDialog } from '../dialog.js';

/** Makes the list for a refusal of `repair` that leaves a choice to the operator. */
export async function prepareWays(
  { message, reason = message, next, member }: RepairOutcome,
  cluster: ClusterEvidence,
  services: Services,
  { signal, onProgress }: Task,
): Promise<WaysDialog> {
  const source = findSourceView(next, cluster);
  const key = (source && findMemberKey(source)) ?? member;
  const evidence = (key === undefined ? undefined : findViewByKey(cluster, key)) ?? cluster;
  onProgress('Looking for backups…');
  const { files, problems } = next.some((option) => findOwnChoiceFlag(option) === '--from')
    ? await listKnownBackups(evidence, services, signal)
    : { files: [], problems: [] };
  const { environment, readHost } = services;
  const forecast = offersSalvage(next, evidence)
    ? await onMember(key, () =>
        forecastSalvage(listBases(files, evidence), {
          environment,
          readHost,
          signal,
          onProgress: (text) => onProgress(`Trying the salvage, which changes nothing: ${text}`),
        }),
      )
    : undefined;
  return {
    kind: 'ways',
    reason,
    advice: [
      ...next.filter((option) => findOwnChoiceFlag(option) === undefined),
      ...problems.map((text) => ({ text, commands: [] })),
    ],
    ways: listWays(next, evidence, files, forecast),
    cursor: undefined,
  };
}
