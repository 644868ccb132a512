/** Joins the judgements of a host with several members. The rules run once for each, and know only "this host's member". */

import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { nameOf } from '../../evidence/host/down-member.js';
import { findLocal, findMemberOnHost } from '../../evidence/host/own-member.js';
import type { Link } from '../../result/chain.js';
import { type Finding, isAbout, wholeCluster } from '../../result/finding.js';
import type { RuleId } from '../../result/rule-id.js';
import { sortWorstFirst } from '../../result/severity.js';

/** The rules that judge one installation, whatever the subject of a finding is. */
const localRules: readonly RuleId[] = [
  'start-failure',
  'crash-loop',
  'unit-limit',
  'host-configuration',
  'member-setup',
  'changed-files',
  'peer-paths',
  'disk-space',
  'slow-requests',
];

export const isLocalRule = (rule: RuleId): boolean => localRules.includes(rule);

/**
 * Keeps the findings of a local rule for each installation. For any other rule and subject, one view decides: the view
 * of that member if it is local, and else the first view with the worst finding.
 */
export function joinLocalFindings<Id extends RuleId>(
  judged: readonly { readonly view: ClusterEvidence; readonly findings: readonly Finding<Id>[] }[],
): readonly Finding<Id>[] {
  const all = judged.flatMap(({ view, findings }) =>
    findings.map((finding) => ({
      view,
      name: nameLocal(view),
      finding: { installation: findLocal(view)?.key, ...finding },
    })),
  );
  const groups = Map.groupBy(all, ({ finding }) => `${finding.rule} ${finding.subject}`);
  return [...groups.values()].flatMap((group) => {
    const [worst] = sortWorstFirst(group.map(({ finding }) => finding));
    if (worst !== undefined && isLocalRule(worst.rule)) {
      return group.map(({ finding, name }) => addName(finding, name));
    }
    const deciding =
      group.find(({ finding, name }) => finding.subject === name) ??
      group.find(({ finding }) => finding === worst);
    return group.filter(({ view }) => view === deciding?.view).map(({ finding }) => finding);
  });
}

function nameLocal(view: ClusterEvidence): string | undefined {
  const [member, etcd] = [findMemberOnHost(view), findLocal(view)?.etcd];
  return member?.name ? memberLabel(member) : etcd && nameOf({ member, etcd });
}

function addName<Id extends RuleId>(finding: Finding<Id>, name: string | undefined): Finding<Id> {
  if (name === undefined || isAbout(finding, name)) {
    return finding;
  }
  const subject = finding.subject === wholeCluster ? name : finding.subject;
  return { ...finding, subject, title: `${name}: ${finding.title}` };
}

/** A link is proven only if it is proven for each installation. A broken link is labeled with the member that breaks it. */
export const chooseLink = (links: readonly Link[]): Link =>
  links.find(({ finding, label }) => finding !== undefined && isAbout(finding, label)) ??
  links.reduce((chosen, link) => (chosen.state === 'proven' && link.state !== 'proven' ? link : chosen));
