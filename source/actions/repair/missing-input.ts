/** Says what a remedy lacks. This is no refusal of its own, because it must not hide the remedy of another problem. */

import { formatList } from '../../base/text/format-list.js';
import { supervisorOf } from '../../etcd/distributions/registry.js';
import { explainDataInLayer } from '../../etcd/distributions/runner-name.js';
import { findHostEtcd } from '../../triage/evidence/host/own-member.js';
import type { Finding } from '../../triage/result/finding.js';
import { hasChoice } from './choices.js';
import { listCandidates } from './choose-remedy.js';
import { explainUnsigned } from './remedies/openssl/manual-signing.js';
import type { ChosenRemedy, Refusal, RemedyContext } from './remedy.js';

/** Returns `chosen` unless it has no proposal, and a remedy lacks an input. */
export async function explainMissingInput(
  chosen: ChosenRemedy,
  context: RemedyContext,
): Promise<ChosenRemedy> {
  for (const finding of chosen.proposal === undefined ? listCandidates(context) : []) {
    const proposal = hasChoice(context.choices)
      ? explainUnknownDirectory(context)
      : finding && (explainLostManifest(finding, context) ?? (await explainUnsigned(finding, context)));
    // A risk does not take the place of a broken link, and a warning not the place of an outage.
    if (proposal !== undefined && (chosen.finding === undefined || isAsUrgent(finding, chosen.finding))) {
      return { finding: finding ?? chosen.finding, proposal };
    }
  }
  return chosen;
}

const isAsUrgent = (finding: Finding | undefined, other: Finding): boolean =>
  finding === undefined ||
  finding.severity === 'critical' ||
  (finding.link !== undefined && other.severity !== 'critical');

function explainUnknownDirectory({ etcd: evidence }: RemedyContext): Refusal | undefined {
  const etcd = findHostEtcd(evidence);
  const inLayer = explainDataInLayer(etcd);
  if (inLayer !== undefined) {
    return { reason: inLayer, options: [] };
  }
  const reason =
    'repair cannot replace the data, because the files of this host do not name the data directory: set data-dir to its absolute path';
  return supervisorOf(etcd).isRepairable && etcd?.dataDirectory === undefined
    ? { reason, options: [] }
    : undefined;
}

function explainLostManifest({ code }: Finding, { kubernetes }: RemedyContext): Refusal | undefined {
  const lost = (kubernetes?.host?.staticPods ?? []).flatMap(({ program, state }) =>
    state.kind === 'missing' && state.copies.length === 0 ? program : [],
  );
  const reason = `repair found no copy of the manifest of ${formatList(lost)} to put back; follow the steps of the finding`;
  return code === 'manifest-missing' && lost.length > 0 ? { reason, options: [] } : undefined;
}
