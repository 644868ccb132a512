/** Joins the judgements of a host with several members. The rules run once for each, and know only "this host's member". */

import { describeRunner } from '../../../etcd/distributions/runner-name.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { hasQuorum } from '../../evidence/cluster/quorum.js';
import { formatFacts, listFacts } from '../../evidence/facts.js';
import { findLocal, findServingOnHost, listLocalViews } from '../../evidence/host/own-member.js';
import { nameLocal } from '../../evidence/host/shared-host.js';
import { buildTitle } from '../../evidence/title.js';
import type { Link } from '../../result/chain.js';
import { type Finding, isAbout, wholeCluster } from '../../result/finding.js';
import type { LinkId } from '../../result/links.js';
import { isProblem, sortWorstFirst } from '../../result/severity.js';
import { listStartable } from '../start/local-starts.js';

/**
 * Keeps the findings of a local rule for each installation. For any other rule and subject, one view decides: the view
 * of a member that the finding is about, and else the first view with the worst finding.
 */
export function joinLocalFindings(
  judged: readonly { readonly view: ClusterEvidence; readonly findings: readonly Finding[] }[],
): readonly Finding[] {
  const all = judged
    .toSorted((one, other) => Number(mayRestoreQuorum(other.view)) - Number(mayRestoreQuorum(one.view)))
    .flatMap(({ view, findings }) =>
      findings.map((finding) => ({ view, name: nameLocal(view), finding: addMember(finding, view) })),
    );
  const groups = Map.groupBy(all, ({ finding }) => `${finding.rule} ${finding.subject}`);
  return [...groups.values()].flatMap((group) => {
    const [worst] = sortWorstFirst(group.map(({ finding }) => finding));
    if (worst !== undefined && worst.scope === 'local-member') {
      return group.map(({ finding, name }) => addName(finding, name));
    }
    const severe = group.filter(({ finding }) => finding.severity === worst?.severity);
    const deciding =
      group.find(({ finding, name }) => finding.subject === name) ??
      severe.find(({ finding, name }) => isAbout(finding, name)) ??
      severe[0];
    return group.filter(({ view }) => view === deciding?.view).map(({ finding }) => finding);
  });
}

/** The remedy for a lost quorum begins with such a member. */
const mayRestoreQuorum = (view: ClusterEvidence): boolean =>
  !hasQuorum(view) && listStartable(view)[0]?.view.focus === view.focus;

/** Names the container, unit or process of each local member that a problem is about. */
function addMember(finding: Finding, view: ClusterEvidence): Finding {
  const { key, etcd } = findLocal(view) ?? {};
  if (etcd === undefined || !isProblem(finding.severity)) {
    return { ...finding, installation: key };
  }
  const facts = formatFacts(finding.evidence);
  const runners = listConcernedViews(finding, view).flatMap((each) => {
    const member = findLocal(each)?.etcd;
    const runner = member && describeRunner(member);
    return runner === undefined || facts.includes(runner) ? [] : `${nameLocal(each)}: ${runner}`;
  });
  return {
    ...finding,
    evidence: listFacts(runners, finding.evidence),
    installation: key,
  };
}

/** Lists the local members that a finding of this view is about. */
export function listConcernedViews(finding: Finding, view: ClusterEvidence): readonly ClusterEvidence[] {
  return finding.scope === 'local-member'
    ? [view]
    : listLocalViews(view).filter((each) => isAbout(finding, nameLocal(each)));
}

function addName(finding: Finding, name: string): Finding {
  if (isAbout(finding, name)) {
    return finding;
  }
  const subject = finding.subject === wholeCluster ? name : finding.subject;
  return { ...finding, subject, ...buildTitle(name, finding.title) };
}

/** Only a member that serves can prove the membership, which is the same for all. */
export function listLinkViews(evidence: ClusterEvidence, link: LinkId): readonly ClusterEvidence[] {
  const serving = listLocalViews(evidence).filter(findServingOnHost);
  return link === 'membership' && serving.length > 0 ? serving : listLocalViews(evidence);
}

/** A link is proven only if it is proven for each installation. A broken link is labeled with the member that breaks it. */
export function chooseLink(links: readonly Link[]): Link {
  const chosen =
    links.find(({ finding, label }) => finding !== undefined && isAbout(finding, label)) ??
    links.reduce((first, link) => (first.state === 'proven' && link.state !== 'proven' ? link : first));
  const isOfAll = chosen.id === 'member' && chosen.state === 'proven' && links.length > 1;
  return isOfAll ? { ...chosen, label: `${links.length} members` } : chosen;
}
