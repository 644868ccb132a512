/** Puts each change next to the finding that it may have caused. The finding keeps its code. */

import { safeText } from '../../../base/text/safe-text.js';
import { findFailure, findValue } from '../../../host/probe-result.js';
import { type Change, type Changes, isStaticPod } from '../../evidence/changes/evidence.js';
import type { Observed } from '../../evidence/changes/parts.js';
import { listFacts, quoteLog } from '../../evidence/facts.js';
import { listConsequences } from '../../result/consequences.js';
import { type Diagnosis, type Examined, replaceFindings } from '../../result/diagnosis.js';
import type { Finding } from '../../result/finding.js';
import { hasTrait } from '../../result/traits.js';
import { listPartsToCompare } from './failing-parts.js';
import { addChange } from './finding-text.js';

/**
 * Lists the problems that a change may explain, each with the parts to compare. The headline comes first, and its
 * consequences are left out.
 */
export function listExplainable(
  { headline, findings }: Pick<Diagnosis, 'headline' | 'findings'>,
  observed: Observed,
) {
  // A split brain or a wrong clock must be fixed first, whatever was changed.
  if (headline?.rule === 'split-brain' || hasTrait(headline, 'about-clock')) {
    return [];
  }
  const consequences = listConsequences(headline, findings);
  const all = findings
    .filter((finding) => !consequences.includes(finding))
    .map((finding) => ({ finding, parts: listPartsToCompare(finding, observed) }));
  return all.filter(({ parts }) => parts.length > 0);
}

/** Applies the changes of the observations to a diagnosis that does not have them yet. */
export function explainDiagnosis(examined: Examined): Examined {
  const { observations, ofEtcd, ofKubernetes } = examined;
  if (observations.changes === undefined) {
    return examined;
  }
  const observed = { etcd: observations.etcd, kubernetes: findValue(observations.kubernetes) };
  const [found, failure] = [findValue(observations.changes), findFailure(observations.changes)];
  const explained = found && explainFindings(examined, observed, found);
  const unread = examined.headline &&
    failure && {
      ...examined.headline,
      evidence: listFacts(examined.headline.evidence, safeText(failure)),
    };
  const replace = (finding: Finding): Finding =>
    explained?.get(finding) ?? ((finding === examined.headline && unread) || finding);
  return {
    ...replaceFindings(examined, replace),
    ofEtcd: replaceFindings(ofEtcd, replace),
    ofKubernetes: ofKubernetes && replaceFindings(ofKubernetes, replace),
  };
}

/** Maps each original finding to the finding with its change. One change explains at most one finding. */
function explainFindings(
  diagnosis: Diagnosis,
  observed: Observed,
  found: Changes,
): ReadonlyMap<Finding, Finding> {
  let left = found.changes;
  const explained = new Map<Finding, Finding>();
  for (const [index, { finding, parts }] of listExplainable(diagnosis, observed).entries()) {
    const [part = 'etcd'] = parts;
    const candidates = parts
      .flatMap((each) => left.filter((change) => change.part === each))
      .filter((change) =>
        change.kind === 'unloaded' ? change.part === part : index === 0 || change.kind === 'manifest',
      );
    // A warning may be days old, so the time of a change says nothing about it.
    const isDated = finding.severity === 'critical' || found.failedAtMs !== undefined;
    const [change] = candidates
      .filter((each) => isDated || each.kind !== 'file' || each.isCause)
      .toSorted((one, other) => rank(one) - rank(other));
    // A finding with a cause, such as a failed start of etcd, quotes the kubelet's error already.
    const kubeletError =
      isStaticPod(part) && finding.cause === undefined ? found.complaints[part] : undefined;
    const withError = kubeletError
      ? { ...finding, evidence: listFacts(quoteLog('the kubelet', kubeletError), finding.evidence) }
      : finding;
    left = left.filter((each) => each !== change);
    explained.set(
      finding,
      change === undefined ? withError : addChange(withError, change, { ...found, ...observed, part }),
    );
  }
  return explained;
}

/** Orders the changes by how likely they are the cause. Lower is more likely. */
function rank(change: Change): number {
  switch (change.kind) {
    case 'manifest':
      return { failed: change.doubt ? 3 : 0, starting: 3, 'became-ready': 4 }[change.state];
    case 'unloaded':
      return 2;
    case 'file':
      return change.isCause ? 1 : 5;
  }
}
