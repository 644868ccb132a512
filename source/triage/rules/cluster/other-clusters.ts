import { formatList } from '../../../base/text/format-list.js';
import { formatNumber, hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { chooseSide } from '../../../etcd/identity/choose-side.js';
import { onExamined, type TypedCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence, MemberEvidence, OtherCluster } from '../../evidence/cluster/evidence.js';
import { measureMargin } from '../../evidence/cluster/margin.js';
import { isInState } from '../../evidence/cluster/member-state.js';
import {
  findRespondingMembers,
  memberLabel,
  namesOf,
  newestRevision,
} from '../../evidence/cluster/responding-members.js';
import { findHostEtcd, findMemberOnHost, hasSeveralLocal } from '../../evidence/host/own-member.js';
import { type Advice, wholeCluster } from '../../result/finding.js';
import type { Codes, Verdict } from '../rule.js';
import { describeReplacement, replacementCommand, suggestRecover } from '../steps/advised-commands.js';

export const clusterCodes = {
  'member-runs-other-cluster': {
    severities: ['critical'],
    when: 'The URL of a listed member responds for another cluster.',
  },
  'endpoint-of-other-cluster': {
    severities: ['critical'],
    when: 'One of your endpoints belongs to another cluster.',
  },
  'no-majority-cluster': {
    severities: ['critical'],
    when: 'Several clusters respond, and none has a majority.',
  },
  'lone-member': {
    severities: ['critical'],
    when: 'Only one member responds, and it does not list your other endpoints.',
  },
} satisfies Codes;
type Code = keyof typeof clusterCodes;

/** Reports when more than one cluster responds. Empty when all is healthy. */
export function judgeClusters(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const { otherClusters, isUndecided } = evidence;
  if (isUndecided) {
    const verdict = otherClusters.length === 0 ? reportLoneMember(evidence) : judgeUndecided(evidence);
    const isOnMember = evidence.host?.isSource === true && findHostEtcd(evidence) !== undefined;
    return [isOnMember ? { ...verdict, ...suggestDecision } : verdict];
  }
  return otherClusters.map((other) => {
    const members = findMembersOfOther(evidence, other);
    return members.length === 0
      ? reportForeignEndpoints(evidence, other)
      : reportMembersOfOther(evidence, other, members);
  });
}

const suggestDecision: Advice = suggestRecover(
  'if nobody has recovered the cluster on another host, start the members that are down. Otherwise the recover command shows how to continue with the member of this host',
);

/** The members of this cluster that respond for the other cluster. */
function findMembersOfOther(
  { members }: ClusterEvidence,
  { responses }: OtherCluster,
): readonly MemberEvidence[] {
  const ids = new Set(responses.map(({ insteadOf }) => insteadOf));
  return members.filter(({ id }) => id !== undefined && ids.has(id));
}

function reportMembersOfOther(
  evidence: ClusterEvidence,
  other: OtherCluster,
  members: readonly MemberEvidence[],
): Verdict<Code> {
  const names = namesOf(members);
  const isOne = members.length === 1;
  return {
    severity: 'critical',
    code: 'member-runs-other-cluster',
    link: 'membership',
    subject: isOne ? names : wholeCluster,
    title:
      isOne && other.memberNames.length === 1
        ? `${names} runs as a cluster of its own`
        : `${names} ${isOne ? 'runs' : 'run'} as another cluster`,
    why: `clients that reach ${isOne ? 'it' : 'them'} read and write another database; ${lossText(evidence, isOne)}`,
    evidence: [describeThisCluster(evidence), describeOtherCluster(other)],
    ...(mayHaveWrites(evidence, other) ? suggestComparison : suggestReplacement(evidence, members[0])),
  };
}

/** True if the search for a split brain could not show that the other cluster is only a wiped member. */
function mayHaveWrites(evidence: ClusterEvidence, { clusterId, responses }: OtherCluster): boolean {
  const isWiped = evidence.split?.rivals.some(
    (rival) => rival.clusterId === clusterId && rival.wiped === 'rival',
  );
  // Without a search for a split brain, the other cluster is assumed to have no common past with this cluster.
  const history = isWiped === false ? 'unknown' : 'disjoint';
  const own = { revision: newestRevision(evidence), isServing: true };
  return (
    evidence.quorumRead.known &&
    responses.some(
      ({ revision }) => revision > 0 && chooseSide(own, { clusterId, revision }, history).keep !== 'own',
    )
  );
}

const suggestComparison = {
  next: 'each cluster may have writes that the other lacks. Save a snapshot of both clusters, and run triage on a host of the other cluster before you choose which cluster to keep',
};

function lossText(evidence: ClusterEvidence, isOne: boolean): string {
  const isLast = evidence.quorumRead.known && measureMargin(evidence).spare === 0;
  const missing = `this cluster lacks ${isOne ? 'it' : 'them'}`;
  return isLast ? `${missing}, and stops at the next failure` : missing;
}

function reportForeignEndpoints(evidence: ClusterEvidence, other: OtherCluster): Verdict<Code> {
  const endpoints = formatList(other.responses.map(({ endpoint }) => safeText(endpoint)));
  const isOne = other.responses.length === 1;
  return {
    severity: 'critical',
    code: 'endpoint-of-other-cluster',
    link: 'membership',
    title: `${endpoints} ${isOne ? 'belongs' : 'belong'} to another cluster`,
    why: 'clients given these endpoints read and write two different databases',
    evidence: [describeThisCluster(evidence), describeOtherCluster(other)],
    next: `remove ${endpoints} from the clients’ endpoints`,
  };
}

function judgeUndecided(evidence: ClusterEvidence): Verdict<Code> {
  const others = evidence.otherClusters;
  const endpoint = findRespondingMembers(evidence)[0]?.member.endpoint ?? '';
  const silent = evidence.members.filter((member) => !isInState(member, 'responding', 'other-cluster'));
  const start = silent.length === 0 ? '' : `start ${namesOf(silent)}, which may decide it; or `;
  return {
    severity: 'critical',
    code: 'no-majority-cluster',
    link: 'membership',
    title: `${others.length === 1 ? 'two' : others.length + 1} clusters respond, and none has a majority`,
    why: 'they hold different data, and etcdscope cannot decide which cluster is yours, so it reads and changes nothing',
    evidence: [describeThisCluster(evidence), ...others.map(describeOtherCluster)],
    next: `${start}inspect each cluster separately, and continue with the cluster that has your data`,
    commands: [endpoint, ...others.map(({ responses }) => responses[0]?.endpoint ?? '')].map(
      commandForEndpoint,
    ),
  };
}

/**
 * Only one member responds. The other configured endpoints are silent, and its member list does not have them.
 */
function reportLoneMember(evidence: ClusterEvidence): Verdict<Code> {
  const all = findRespondingMembers(evidence);
  const names = namesOf(all.map(({ member }) => member));
  const silent = evidence.deadEndpoints.map((each) => safeText(each.endpoint));
  return {
    severity: 'critical',
    code: 'lone-member',
    link: 'membership',
    title: `only ${names || 'one member'} responds, and its cluster does not include the others`,
    why: 'it may have been re-initialized on its own, with a different database than the members that are down',
    evidence: [
      describeThisCluster(evidence),
      `not responding and not listed: ${formatList(silent) || 'the other endpoints'}`,
    ],
    next: 'start the other members. To inspect this member anyway, start etcdscope with only its endpoint',
    commands: [commandForEndpoint(all[0]?.member.endpoint ?? '')],
  };
}

const commandForEndpoint = (endpoint: string): TypedCommand => ({
  ...onExamined(),
  endpoints: [endpoint],
});

/** `cluster 1f2e of m1, m2 and m3 (revision 812), reported by m1 and m2` */
function describeThisCluster(evidence: ClusterEvidence): string {
  const all = findRespondingMembers(evidence);
  const members = evidence.members.map(memberLabel);
  const by = all.map(({ member }) => memberLabel(member));
  const reportedBy = by.length === members.length ? '' : `, reported by ${formatList(by)}`;
  return `cluster ${hexId(evidence.clusterId ?? 0n)} of ${formatList(members)} (revision ${formatNumber(newestRevision(evidence))})${reportedBy}`;
}

function describeOtherCluster({ clusterId, memberNames, responses }: OtherCluster): string {
  const revision = Math.max(0, ...responses.map((responding) => responding.revision));
  return `cluster ${hexId(clusterId)} of ${formatList(memberNames.map((name) => safeText(name)))} (revision ${formatNumber(revision)})`;
}

/**
 * Says how to replace a member whose data differs from the cluster's. It cannot come back as it is: it has to
 * be removed and added again, and then receives all data. The commands go to another member.
 */
function suggestReplacement(evidence: ClusterEvidence, member: MemberEvidence | undefined): Advice {
  const others = findRespondingMembers(evidence).filter((each) => each.member.id !== member?.id);
  const endpoint = others[0]?.member.endpoint;
  if (member?.id === undefined || endpoint === undefined || !evidence.quorumRead.known) {
    return {
      next: 'first start the members of this cluster that are down. Do not remove a member until writes work again',
    };
  }
  if (
    member === findMemberOnHost(evidence) &&
    !member.status.known &&
    (evidence.host?.isSource === true || hasSeveralLocal(evidence))
  ) {
    if (distributionOf(findHostEtcd(evidence)?.installation).isManaged) {
      return {
        next: describeReplacement('this host'),
        commands: [{ ...replacementCommand(member), endpoints: [endpoint] }],
      };
    }
    return {
      next: `join ${memberLabel(member)} on this host to the cluster again. Its current data is moved aside and kept`,
      commands: [onExamined('rejoin')],
    };
  }
  return {
    next: [
      `stop etcd on ${memberLabel(member)} and move its data directory away`,
      'replace the member with a new, empty member. The member replace command shows how to start the new member, and waits until it has all data',
    ],
    commands: [{ ...replacementCommand(member), endpoints: [endpoint] }],
  };
}
