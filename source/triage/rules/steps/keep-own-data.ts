import { findRescuedRevision } from '../../../../node-core/formats/membership/rescued-cluster.js';
import { formatNumber } from '../../../base/text/quantities.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { describeOwnSide, weighOwnData } from '../../evidence/data-directories/own-data.js';
import { nameOwn } from '../../evidence/host/shared-host.js';

export const describeKeepingOwnData = (evidence: ClusterEvidence): string =>
  `save a snapshot of that cluster, stop it, start ${nameOwn(evidence, 'the member of this host')}, and rejoin the others`;

/** Says why the cluster that responds may be the wrong cluster, in sentences. Undefined if nothing suggests that. */
export function describeWrongClusterRisk(evidence: ClusterEvidence): string | undefined {
  const keep = weighOwnData(evidence)?.keep;
  if (keep !== 'own') {
    return keep === 'undecided'
      ? `Each side may have writes that the other lacks, and either may have been bootstrapped by accident. Only if that cluster lacks your data, ${describeKeepingOwnData(evidence)}.`
      : undefined;
  }
  const rescued = findRescuedRevision(describeOwnSide(evidence).clusterId);
  return rescued === undefined
    ? `That cluster has no keys. If nobody has rebuilt it on purpose, it was bootstrapped by accident: stop it, and start ${nameOwn(evidence, 'the member of this host')}.`
    : `${nameOwn(evidence, 'This host’s member')} was rescued at revision ${formatNumber(rescued)}, and that cluster lacks any writes that were made here since the rescue. To keep them, ${describeKeepingOwnData(evidence)}.`;
}
