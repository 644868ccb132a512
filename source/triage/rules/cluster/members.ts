import { formatList } from '../../../base/text/format-list.js';
import { formatCount, hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { message, setting, type Text } from '../../../messages/message.js';
import { onOtherHost } from '../../../messages/typed-command.js';
import type {
  ClusterEvidence,
  DeadEndpoint,
  MemberEvidence,
  UnlistedMember,
} from '../../evidence/cluster/evidence.js';
import { measureMargin } from '../../evidence/cluster/margin.js';
import { hasFailedProbe, isInState } from '../../evidence/cluster/member-state.js';
import { hasQuorum, isQuorumLost } from '../../evidence/cluster/quorum.js';
import {
  advertisesLoopback,
  describeDetour,
  findRespondingMembers,
  memberLabel,
  namesOf,
} from '../../evidence/cluster/responding-members.js';
import { findSilentEndpoints } from '../../evidence/cluster/silent-endpoints.js';
import { findDownMember } from '../../evidence/host/down-member.js';
import { isLocalDown } from '../../evidence/host/local-down.js';
import { isMissingHere } from '../../evidence/host/missing-member.js';
import { findHostEtcd, findLocal, hasSeveralLocal, listLocalViews } from '../../evidence/host/own-member.js';
import { nameHostOf } from '../../evidence/host/shared-host.js';
import { describeAbsence, isResponding } from '../../evidence/peers/responses.js';
import { describeEnding } from '../../evidence/start/last-lines.js';
import { buildTitle } from '../../evidence/title.js';
import { joinSteps } from '../../result/finding.js';
import { explainMissedListener } from '../host/missed-listener.js';
import { buildSubject, type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { judgeDownMember, judgeUnknownMembers, suggestWithoutQuorum } from '../start/down-member.js';
import { describeLocalDown } from '../start/local-starts.js';
import { reopenTunnel } from '../steps/advised-commands.js';
import { appendRestart, commandsOf, describeFirstChecks } from '../steps/member-commands.js';
import { clusterCodes, judgeClusters } from './other-clusters.js';
import {
  describeFailures,
  examineRunning,
  hasBadDates,
  judgeRequiredUnstartedVoters,
  judgeSilentMembers,
  silentCodes,
} from './silent-members.js';

const responseCodes = {
  ...silentCodes,
  'no-member-responds': {
    severities: ['critical'],
    when: "No member responds. If an endpoint is an address of this host at which its etcd does not listen, the finding names the addresses that etcd has. Unless this host's member has a fault, the exit code is 3.",
    traits: ['follows-restart', 'follows-stall'],
  },
  'no-tls-connection': {
    severities: ['critical'],
    when: 'The TLS connection to every member fails.',
  },
  'members-unknown': {
    severities: ['critical'],
    when: "No member responds, and this host's files may not name all members. Left out at a failed start that may be the first.",
    traits: ['follows-restart'],
  },
  'member-without-data': {
    severities: ['warning'],
    when: "This host's member is down, and its data directory is empty.",
  },
  'data-of-other-cluster': {
    severities: ['warning'],
    when: "This host's member is down, and has the data of another cluster.",
  },
  'data-of-removed-member': {
    severities: ['warning'],
    when: "This host's member is down, and has the data of a removed member.",
  },
  'data-ahead-of-cluster': {
    severities: ['warning'],
    when: "This host's member is down, and has later revisions than the cluster, or another history than the members on the same host.",
    threshold: 'It is critical if members on the same host serve the other data.',
  },
} satisfies Codes;
type ResponseVerdict = Verdict<keyof typeof responseCodes>;
export const memberResponsesRule = defineRule({
  id: 'member-answers',
  link: 'consensus',
  subject: 'members',
  section: 'consensus',
  traits: ['endangers-restart'],
  codes: responseCodes,
  judge: judgeMemberResponses,
});

function judgeMemberResponses(evidence: ClusterEvidence): readonly ResponseVerdict[] {
  const { members, probedAtMs } = evidence;
  if (members.every(hasFailedProbe)) {
    const isExplained = members.length > 0 && members.every((member) => hasBadDates(member, probedAtMs));
    return isExplained ? [] : reportNoResponses(evidence);
  }
  const down = findDownMember(evidence);
  // The view of each local member reports it.
  const localDown = listLocalViews(evidence).flatMap((view) => findDownMember(view) ?? []);
  const silent = members.filter(
    (member) =>
      !isInState(member, 'responding', 'other-cluster') && !localDown.some((each) => each.member === member),
  );
  // The findings about a lost quorum, several clusters and a failed start say what to do on this host.
  const isReported =
    isQuorumLost(evidence) ||
    evidence.isUndecided ||
    (down?.causes.length ?? 0) > 0 ||
    isInState(down?.member, 'other-cluster');
  const margin = { hasQuorum: hasQuorum(evidence), isLast: measureMargin(evidence).spare === 0 };
  return silent.length + localDown.length > 0
    ? [
        ...(down === undefined || isReported ? [] : [judgeDownMember(evidence, down, margin)]),
        ...judgeRequiredUnstartedVoters(evidence),
        ...judgeSilentMembers(evidence, silent),
      ]
    : [reportOk(describeResponses(evidence))];
}

const describeResponses = (evidence: ClusterEvidence): string =>
  evidence.isProxied === true
    ? 'a member responds through the proxy'
    : `${formatCount(findRespondingMembers(evidence).length, 'member')} responding`;

/** The title does not say that the cluster is down, because a broken network looks the same from here. */
function reportNoResponses(evidence: ClusterEvidence): readonly ResponseVerdict[] {
  const { members } = evidence;
  const isTls = members.every((each) => isInState(each, 'tls'));
  if (isTls && members.length > 0) {
    const isExplained =
      findLocal(evidence)?.start?.causes.some(({ id }) => id === 'certificate-expired') === true &&
      members.length === 1;
    return isExplained ? [] : [reportNoTls(members)];
  }
  const down = findDownMember(evidence);
  const own = down?.member;
  if (down !== undefined && down.causes.length > 0 && members.every((member) => member === own)) {
    return judgeUnknownMembers(evidence);
  }
  const parked = down?.etcd.parkedManifest;
  const others = members.filter((member) => member !== own && !isLocalDown(evidence, member));
  const [hosts, them] = own === undefined ? ['a member’s host', 'it'] : ['the other hosts', 'them'];
  const network = others.some((member) => isMissingHere(evidence, member))
    ? ''
    : `; then check the network to ${them}`;
  const check = message`on ${nameHostOf(evidence, others, hosts)}, ${describeFirstChecks(evidence, others)}${network}`;
  const running = others.filter((member) => isResponding(evidence, member));
  const moved = parked === undefined ? '' : `, and the manifest of etcd was moved to ${safeText(parked)}`;
  const forOthers = running.length === others.length ? examineRunning(running) : check;
  const verdict: ResponseVerdict = {
    severity: 'critical',
    code: 'no-member-responds',
    ...(running.length === 0
      ? buildTitle(`no member responds${moved}`)
      : buildTitle('no member serves clients', `${describeAbsence(evidence, running)}${moved}`)),
    why: 'nothing can be read or written from here',
    evidence: [
      ...(members.length === 0 ? ['no member is known'] : describeFailures(members)),
      ...(hasSeveralLocal(evidence)
        ? describeLocalDown(evidence)
        : describeEnding(down && findLocal(evidence)?.start?.lastRun)),
    ],
    ...(findHostEtcd(evidence) === undefined
      ? adviseFromOutside(evidence, check)
      : suggestWithoutQuorum(evidence, others.length === 0 ? '' : forOthers)),
    ...explainMissedListener(
      evidence,
      members.map(({ endpoint }) => endpoint),
    ),
  };
  return [...judgeUnknownMembers(evidence), ...judgeRequiredUnstartedVoters(evidence), verdict];
}

function adviseFromOutside(evidence: ClusterEvidence, check: Text): Pick<Verdict, 'next'> {
  const silent = findSilentEndpoints(evidence);
  if (silent?.isLikelyTunnel !== true) {
    return { next: message`${check}${describeListenerCheck(evidence.members)}` };
  }
  const otherwise = silent.isForeign
    ? 'This host’s own member has another port, so do not change that member for this fault'
    : message`Otherwise, ${check}`;
  return { next: joinSteps(silent.title, reopenTunnel, otherwise) };
}

/** Only the host of a refused address can compare that address with the sockets of its etcd. */
function describeListenerCheck(members: ClusterEvidence['members']): Text {
  const [url] = members.flatMap(({ id, endpoint }) => (id === undefined ? (endpoint ?? []) : []));
  return url === undefined || isLoopbackUrl(url)
    ? ''
    : message`. If etcd runs there, it may not listen on that address. To find out, run on that host: ${onOtherHost('triage', `--endpoints=${url}`)}`;
}

/** The members run. The problem is a certificate, or an address that the certificate does not have. */
function reportNoTls(members: ClusterEvidence['members']): ResponseVerdict {
  return {
    severity: 'critical',
    code: 'no-tls-connection',
    title: 'no TLS connection to any member',
    why: 'the members may be healthy, but nothing can be read or written from here',
    evidence: describeFailures(members),
    next: 'fix the TLS error that the evidence names. etcdscope reloads changed certificate files; if you change its flags, restart it',
  };
}

export const memberErrorsRule = defineRule({
  id: 'member-errors',
  subject: 'members',
  section: 'consensus',
  traits: ['endangers-restart'],
  codes: {
    'member-reports-error': {
      severities: ['warning'],
      when: 'The status of a member has an error.',
    },
  },
  judge: judgeMemberErrors,
});

function judgeMemberErrors(evidence: ClusterEvidence): readonly Verdict<'member-reports-error'>[] {
  const all = findRespondingMembers(evidence);
  if (all.length === 0) {
    return [reportUnknown('members’ own errors', 'no member returned its status')];
  }
  const memberErrors = all.flatMap(({ member, status }) => status.errors.map((error) => ({ member, error })));
  const byError = Map.groupBy(memberErrors, ({ error }) => error);
  if (byError.size === 0) {
    return [reportOk('no errors in status')];
  }
  return [...byError].map(([error, group]) => {
    const members = group.map(({ member }) => member);
    const names = namesOf(members);
    return {
      severity: 'warning',
      code: 'member-reports-error',
      ...buildSubject(group.map(({ member }) => memberLabel(member))),
      ...buildTitle(`${names} ${group.length === 1 ? 'reports' : 'report'}`, safeText(error)),
      why: 'the member itself reports a problem',
      evidence: 'errors in its status',
      next: message`read the log on ${nameHostOf(evidence, members, 'its host')}: ${commandsOf(evidence, members).log}`,
    };
  });
}

const endpointCodes = {
  ...clusterCodes,
  'configured-endpoints-down': {
    severities: ['warning'],
    when: 'None of your endpoints responds, but members respond at other URLs.',
    traits: ['follows-restart'],
  },
  'unlisted-member': {
    severities: ['critical'],
    when: 'An endpoint belongs to a member that is not in the member list.',
  },
  'dead-endpoint': {
    severities: ['warning'],
    when: 'An endpoint does not respond, and no member advertises it.',
    traits: ['follows-restart'],
  },
  'loopback-client-url': {
    severities: ['warning'],
    when: 'A member advertises a loopback URL to clients on other hosts.',
  },
} satisfies Codes;
type EndpointVerdict = Verdict<keyof typeof endpointCodes>;
export const endpointsRule = defineRule({
  id: 'endpoints',
  subject: 'members',
  section: 'peers',
  codes: endpointCodes,
  judge: judgeEndpoints,
});

export function judgeEndpoints(evidence: ClusterEvidence): readonly EndpointVerdict[] {
  const clusters = judgeClusters(evidence);
  const unlisted = evidence.strangers.map((member) => reportUnlistedMember(member, evidence.clusterId));
  const ownUrls = listLocalViews(evidence).flatMap((view) => findDownMember(view)?.etcd.clientUrls ?? []);
  const dead = evidence.deadEndpoints
    .filter(({ endpoint }) => !ownUrls.includes(endpoint))
    .map((each) => ({ ...judgeDeadEndpoint(each), ...explainMissedListener(evidence, [each.endpoint]) }));
  const cutOff = evidence.cutOff === undefined ? [] : [reportEndpointsDown(evidence, evidence.cutOff)];
  const bad = [...clusters, ...cutOff, ...unlisted, ...dead, ...judgeAdvertised(evidence)];
  if (bad.length > 0 || (evidence.split?.rivals.length ?? 0) > 0) {
    return bad;
  }
  const indirect = evidence.members.filter(({ route }) => route === 'configured');
  if (indirect.length > 0) {
    return indirect.map(reportOtherAddress);
  }
  return findRespondingMembers(evidence).length === 0
    ? [reportUnknown('endpoints', 'no member returned its status')]
    : [reportOk('endpoints of one cluster')];
}

/**
 * Reports that no configured endpoint responds while members do at other URLs. Keys and watches use only the
 * configured endpoints.
 */
function reportEndpointsDown(evidence: ClusterEvidence, message: string): EndpointVerdict {
  const others = findRespondingMembers(evidence).map(({ member }) => member);
  const urls = others.flatMap(({ endpoint }) => endpoint ?? []);
  return {
    severity: 'warning',
    code: 'configured-endpoints-down',
    title: `no configured endpoint responds, but ${namesOf(others)} ${others.length === 1 ? 'does' : 'do'}`,
    why: 'keys and watches use only the configured endpoints: they are not updated, although the cluster may be healthy',
    evidence: safeText(message),
    next: 'restart etcdscope with the endpoints that respond',
    commands: [{ program: 'etcdscope', target: 'examined', words: [], endpoints: urls }],
  };
}

function reportUnlistedMember(member: UnlistedMember, clusterId: bigint | undefined): EndpointVerdict {
  const endpoint = safeText(member.endpoint);
  return {
    severity: 'critical',
    code: 'unlisted-member',
    link: 'membership',
    title: `${endpoint} belongs to a member that is not in the member list`,
    why: 'a removed member still serves stale data to the clients that use it',
    evidence: `member ${hexId(member.memberId)} of cluster ${hexId(clusterId ?? 0n)}`,
    next: `remove ${endpoint} from the clients’ endpoints`,
  };
}

function judgeDeadEndpoint({ endpoint: url, message }: DeadEndpoint): EndpointVerdict {
  const endpoint = safeText(url);
  return {
    severity: 'warning',
    code: 'dead-endpoint',
    title: `dead endpoint ${endpoint}`,
    why: 'clients with this endpoint lose time on it, and have one endpoint fewer to fail over to',
    evidence: ['no member advertises it', safeText(message)],
    next: `correct ${endpoint}, or remove it from the endpoints`,
  };
}

function reportOtherAddress(member: MemberEvidence): EndpointVerdict {
  const name = memberLabel(member);
  const why = member.clientUrls.length === 0 ? 'it advertises no client URL' : describeDetour(member);
  return reportOk(`${name} is reached at ${safeText(member.endpoint ?? '')}: ${why}`, name);
}

/** Reports members that advertise a loopback URL: it leads every client to the client's own host. */
function judgeAdvertised(evidence: ClusterEvidence): readonly EndpointVerdict[] {
  const { members } = evidence;
  const wrong = members.filter((member) => advertisesLoopback(member, members));
  // k0s keeps etcd's client port to each controller by design.
  if (wrong.length === 0 || distributionOf(findHostEtcd(evidence)?.installation).clientReach === 'own-host') {
    return [];
  }
  const names = wrong.map(memberLabel);
  const urls = [...new Set(wrong.flatMap(({ clientUrls }) => clientUrls))].map((url) => safeText(url));
  const isOne = wrong.length === 1;
  return [
    {
      severity: 'warning',
      code: 'loopback-client-url',
      ...buildSubject(names),
      title: `${formatList(names)} ${isOne ? 'advertises' : 'advertise'} ${formatList(urls)}, which points each client to its own host`,
      why: 'clients that use the member list, such as etcdscope, cannot reach members on other hosts',
      evidence: 'client URLs in the member list',
      next: message`set ${setting('advertise-client-urls')} to the address of the member’s own host and ${appendRestart('restart it, one member at a time', evidence, wrong)}. Until then, name every member with --endpoints`,
    },
  ];
}
