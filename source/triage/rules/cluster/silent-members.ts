import { type Group, listGroups } from '../../../base/collections.js';
import { formatList } from '../../../base/text/format-list.js';
import { hexId } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { dropPeriod } from '../../../base/text/sentence.js';
import { listStartCommands } from '../../../etcd/distributions/printed-steps.js';
import { findValidityState } from '../../../host/credentials/validity.js';
import { findFailure, findValue } from '../../../host/probe-result.js';
import { joinTexts, message, setting, type Text } from '../../../messages/message.js';
import { onExamined, onOtherHost, withoutCluster } from '../../../messages/typed-command.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { mayRun, measureMargin } from '../../evidence/cluster/margin.js';
import { findMembersInContact } from '../../evidence/cluster/measured-members.js';
import { findDifference } from '../../evidence/cluster/member-settings.js';
import {
  isInState,
  isOutOfReach,
  isRunning,
  isUnprobed,
  isUnstarted,
  type MemberState,
  stateOf,
} from '../../evidence/cluster/member-state.js';
import {
  isLoginImpossible,
  isQuorumLost,
  listRequiredUnstartedVoters,
} from '../../evidence/cluster/quorum.js';
import {
  describeOutOfReach,
  findVoters,
  formatAddresses,
  hasNeverRun,
  isUnpublished,
  memberLabel,
  namesOf,
  quorumSize,
} from '../../evidence/cluster/responding-members.js';
import { findDownMember } from '../../evidence/host/down-member.js';
import { findHostEtcd, findLocal } from '../../evidence/host/own-member.js';
import { belongsHere, findSharedView, nameHostOf } from '../../evidence/host/shared-host.js';
import { listBrokenPaths } from '../../evidence/peers/broken-paths.js';
import { describeAbsence, findPeerRow, isResponding } from '../../evidence/peers/responses.js';
import { buildTitle } from '../../evidence/title.js';
import { type Advice, joinSteps } from '../../result/finding.js';
import { buildStep, joinAdvice } from '../advice.js';
import { buildSubject, type Codes, reportUnknown, type Verdict } from '../rule.js';
import {
  describeReplacement,
  removalCommand,
  replacementCommand,
  suggestRecover,
} from '../steps/advised-commands.js';
import { commandsOf, describeFirstChecks } from '../steps/member-commands.js';

export const silentCodes = {
  'member-down': {
    severities: ['warning'],
    when: 'A voting member does not respond.',
    traits: ['follows-restart', 'follows-stall', 'about-absent-member'],
  },
  'member-unreachable': {
    severities: ['remark', 'warning'],
    when: 'A member is running, but it does not respond to this host.',
    threshold: 'It is only a remark for a minute after the member was added.',
    traits: ['follows-restart', 'follows-stall'],
  },
  'member-behind-tunnel': {
    severities: ['remark'],
    when: 'A member is out of reach behind a tunnel, but is connected to the member that responds.',
  },
  'member-tls-failed': {
    severities: ['warning'],
    when: 'The TLS connection to one member fails.',
    traits: ['about-tls', 'about-credentials'],
  },
  'learner-down': {
    severities: ['remark', 'warning'],
    when: 'A learner does not respond.',
    threshold: 'It is only a remark for a minute after the learner was added.',
  },
  'member-never-started': {
    severities: ['remark', 'warning', 'critical'],
    when: 'A member was added and has never started. It is critical if the quorum needs it.',
    threshold: 'For a learner, it is only a remark during the first minute.',
  },
} satisfies Codes;
type Code = keyof typeof silentCodes;

/** Reports members that did not return their status, with one finding for each cause. */
export function judgeSilentMembers(
  evidence: ClusterEvidence,
  silent: readonly MemberEvidence[],
): readonly Verdict<Code>[] {
  const unstarted = silent.filter(isUnstarted);
  // The host of a member needs no tunnel. So on such a host it is a fault if another member runs but cannot be reached.
  const connected = silent.filter((each) => isOutOfReach(each) && isRunning(each));
  const blocked = findHostEtcd(evidence) === undefined ? [] : connected.filter((each) => !each.isWithheld);
  const unprobed = silent.filter((member) => isUnprobed(member) && !connected.includes(member));
  const untrusted = silent.filter((each) => isInState(each, 'tls'));
  const down = silent.filter(
    (member) => ![...unstarted, ...connected, ...unprobed, ...untrusted].includes(member),
  );
  // If the quorum is lost, the finding about it names these members.
  const downVoters = isQuorumLost(evidence) ? [] : down.filter(({ isLearner }) => !isLearner);
  const heardLearners = down.filter(
    ({ isLearner, id }) => isLearner && findMembersInContact(evidence, id).length > 0,
  );
  const downLearners = down.filter((member) => member.isLearner && !heardLearners.includes(member));
  const hidden = [...blocked, ...heardLearners, ...downVoters.filter((member) => mayRun(evidence, member))];
  const lost = downVoters.filter((member) => !hidden.includes(member));
  // A member that runs, or whose path is broken, gets other steps than a member that is down.
  const groupByState = (members: readonly MemberEvidence[]) =>
    listGroups(members, (member) =>
      [
        isResponding(evidence, member),
        listBrokenPaths(evidence).some((path) => path.member === member),
      ].join(),
    );
  return [
    ...groupByState(lost).map((group) => judgeDownVoters(evidence, group)),
    ...groupByState(hidden).map((group) => reportUnreachable(evidence, group)),
    ...(connected.length === blocked.length ? [] : [reportConnected(connected)]),
    ...groupByState(downLearners).map((group) => judgeDownLearners(evidence, group)),
    ...judgeUntrusted(
      evidence,
      untrusted.filter((member) => !hasBadDates(member, evidence.probedAtMs)),
    ),
    // Without a quorum no member can be removed, and the finding about it leads to `recover`.
    ...unstarted
      .filter(({ isLearner }) => isLearner || !isQuorumLost(evidence))
      .map((member) => judgeAdded(evidence, member)),
    ...listGroups(unprobed, stateOf).map((group) => judgeUnprobed(evidence, group)),
  ];
}

/** The reasons why these members gave no response. Reasons that differ only in the endpoint appear once. */
export function describeFailures(members: readonly MemberEvidence[]): readonly string[] {
  const results = members.map((member) => ({
    member,
    message: dropPeriod(findFailure(member.status) ?? ''),
  }));
  const endpoints = members.flatMap(({ endpoint }) => endpoint ?? []);
  const causeOf = (message: string) => endpoints.reduce((rest, url) => rest.replaceAll(url, ''), message);
  const byCause = listGroups(results, ({ message }) => causeOf(message));
  return byCause.flatMap(([{ message }, ...others]) => {
    const isOfEndpoint = others.some((other) => other.message !== message);
    return isOfEndpoint ? [message, `the same at ${namesOf(others.map(({ member }) => member))}`] : message;
  });
}

/** Replaces the advice to start a member whose peer port responds. */
export const examineRunning = (members: readonly MemberEvidence[]): Text =>
  message`etcd runs on the ${members.length === 1 ? 'host' : 'hosts'} of ${namesOf(members)}. To see why it serves no client, run there: ${onOtherHost('triage')}`;

function judgeDownVoters(evidence: ClusterEvidence, down: Group<MemberEvidence>): Verdict<Code> {
  const host = nameHostOf(evidence, down, down.length === 1 ? 'its host' : 'their hosts');
  const isLast = measureMargin(evidence).spare === 0;
  const replacement = suggestReplacement(evidence, down);
  const isSilent = down.every((member) => findPeerRow(evidence, member)?.response.kind === 'silent');
  const ifRunning = message`if etcd runs there, look for a firewall: ${onOtherHost('triage')} on that host names its rule`;
  const check = down.every(isUnpublished)
    ? message`run ${onOtherHost('triage')}, which shows why it has not started`
    : describeFirstChecks(evidence, down);
  return {
    severity: 'warning',
    code: 'member-down',
    ...buildSubject(down.map(memberLabel)),
    ...buildTitle(describeAbsence(evidence, down), isLast ? 'the next failure stops the cluster' : undefined),
    why: 'a member counts for the quorum even when it is down. Until it is back, do not restart, defragment or upgrade another member',
    evidence: [
      ...describeFailures(down),
      isSilent ? 'the peer port is silent, as that of a host that is off or behind a firewall' : '',
    ],
    next: joinSteps(message`on ${host}, ${check}`, isSilent ? ifRunning : '', replacement.next),
    commands: replacement.commands,
    ...(isResponding(evidence, down[0]) && { next: examineRunning(down), commands: [] }),
    ...suggestContainerStart(evidence, down),
  };
}

/**
 * `findDownMember` does not report a container without a volume if its storage driver hides the data. That data may be the
 * only copy, because members that were created again form an empty cluster with the same ids. A start would mix the two.
 */
function suggestContainerStart(evidence: ClusterEvidence, down: Group<MemberEvidence>): Advice | undefined {
  const startable = down
    .flatMap((member) => findLocal(findSharedView(evidence, member))?.etcd ?? [])
    .filter(
      ({ container, forceNewClusterIn }) => container?.state === 'stopped' && forceNewClusterIn === undefined,
    );
  if (startable.length < down.length || !evidence.quorumRead.known) {
    return undefined;
  }
  const starts = joinTexts(
    startable.flatMap((etcd) => listStartCommands(etcd, 'down')),
    '; ',
  );
  return {
    next: [
      message`the data of ${namesOf(down)} is in no volume and cannot be read, so first check that the running members have your keys: ${onExamined('tree')}`,
      message`if keys are missing, do not start or remove any container. Copy the data directory out of the stopped container with the command cp of its runtime, and open the copy: ${withoutCluster('open', 'DIRECTORY')}`,
      message`only if all keys are there, start ${namesOf(down)}: ${starts}`,
    ],
    commands: [],
  };
}

/** Recommends no replacement, because the members may be healthy. */
function reportUnreachable(evidence: ClusterEvidence, hidden: Group<MemberEvidence>): Verdict<Code> {
  const [object, host] = hidden.length === 1 ? ['it', 'its host'] : ['them', 'their hosts'];
  const { status, log } = commandsOf(evidence, hidden);
  const isOnMember = findHostEtcd(evidence) !== undefined;
  const contacts = hidden.map(({ id }) => findMembersInContact(evidence, id));
  const names = [...new Set(contacts.flat())];
  // A follower hears from the leader only.
  const reason = contacts.every(({ length }) => length > 0)
    ? `${formatList(names)} ${names.length === 1 ? 'hears' : 'hear'} from ${object}`
    : 'the cluster has a quorum';
  return {
    severity: 'warning',
    code: 'member-unreachable',
    ...buildSubject(hidden.map(memberLabel)),
    title: `${describeAbsence(evidence, hidden)} here, but ${reason}`,
    why: isOnMember
      ? `clients on this host cannot fail over to ${object}, and etcdscope cannot judge ${object}`
      : `this host cannot reach ${object}, so etcdscope cannot judge ${object}`,
    evidence: describeFailures(hidden),
    next: message`${isOnMember ? message`run ${onOtherHost('triage')} on ${host}, which shows whether etcd still accepts connections. If it does, check the firewall and the route to ${formatAddresses(hidden)}` : `run etcdscope on a host that reaches ${formatAddresses(hidden)}, or name more endpoints with --endpoints`}. If that does not help, check etcd on ${host}: ${status}; read its log: ${log}`,
    ...(hidden.every((member) => belongsHere(evidence, member)) && {
      next: describeFirstChecks(evidence, hidden),
    }),
  };
}

function reportConnected(members: readonly MemberEvidence[]): Verdict<Code> {
  const witnesses = formatList([...new Set(members.map(({ contact }) => safeText(contact?.witness ?? '')))]);
  const [verb, their] = members.length === 1 ? ['runs', 'its'] : ['run', 'their'];
  return {
    severity: 'ok',
    code: 'member-behind-tunnel',
    ...buildSubject(members.map(memberLabel)),
    ...buildTitle(`${namesOf(members)} ${verb}`, `connected to ${witnesses}`),
    why: `${their} size, lag and disk are not judged, which is normal behind a tunnel or a load balancer`,
    evidence: describeOutOfReach(members),
    next: '',
  };
}

/** Replaces only the first member, because etcd accepts no second new member before the first has caught up. */
function suggestReplacement(evidence: ClusterEvidence, [first]: readonly MemberEvidence[]): Required<Advice> {
  if (first === undefined || !evidence.quorumRead.known) {
    return { next: '', commands: [] };
  }
  // With an even number of voters, the replacement was probably added already.
  const isReplaced = findVoters(evidence).length % 2 === 0;
  const isHere = belongsHere(evidence, first);
  const step = isReplaced
    ? 'remove the member: the others are enough'
    : describeReplacement(isHere ? 'this host' : 'the new host');
  return {
    next: `If the ${isHere ? 'data' : 'host or the disk'} of ${memberLabel(first)} is gone permanently, ${step}`,
    commands:
      first.id === undefined ? [] : [isReplaced ? removalCommand(first.id) : replacementCommand(first)],
  };
}

/** True when the certificate is outside its validity period. The finding about certificates then reports the member. */
export function hasBadDates({ certificate }: MemberEvidence, nowMs: number): boolean {
  const served = findValue(certificate);
  return served !== undefined && findValidityState(served, nowMs) !== 'valid';
}

/** On the way from http to TLS, the host of a member without TLS has no files for the members that have it. */
function judgeUntrusted(
  evidence: ClusterEvidence,
  members: readonly MemberEvidence[],
): readonly Verdict<Code>[] {
  const unasked = members.filter(({ status }) => !status.known && status.why.lacksTlsFile === true);
  const failures = members
    .filter((member) => !unasked.includes(member))
    .map((member) => reportTlsFailure(evidence, member));
  const next =
    'run triage again with the files of a client: --cacert, and also --cert and --key if the members require a client certificate';
  return unasked.length === 0
    ? failures
    : [
        ...failures,
        reportUnknown(`${namesOf(unasked)}: status`, describeFailures(unasked), next, namesOf(unasked)),
      ];
}

function reportTlsFailure(evidence: ClusterEvidence, member: MemberEvidence): Verdict<Code> {
  const name = memberLabel(member);
  const issuers = findDifference(evidence, 'client-issuer');
  const isNewIssuer = issuers?.groups.some(
    ({ members }) => members.includes(member) && members.every(({ status }) => !status.known),
  );
  return {
    severity: 'warning',
    subject: name,
    code: 'member-tls-failed',
    ...buildTitle(
      `no TLS connection to ${name}`,
      isNewIssuer ? 'its certificate has another issuer' : undefined,
    ),
    why: 'it may run and vote, but clients that verify certificates cannot use it',
    evidence: describeFailures([member]),
    next: message`compare its certificate and its ${setting('trusted-ca-file')} with the certificates and the CA of the other members`,
  };
}

function judgeDownLearners(evidence: ClusterEvidence, down: Group<MemberEvidence>): Verdict<Code> {
  const [first] = down;
  return {
    severity: 'warning',
    ...buildSubject(down.map(memberLabel)),
    code: 'learner-down',
    title: `${down.length === 1 ? 'learner' : 'learners'} ${describeAbsence(evidence, down)}`,
    why: 'it cannot catch up, and etcd accepts no other learner while this learner is a member',
    evidence: describeFailures(down),
    next: message`on ${nameHostOf(evidence, down, 'its host')}, ${describeFirstChecks(evidence, down)}. If the learner is not needed any more, remove it`,
    commands: first.id === undefined ? [] : [removalCommand(first.id)],
    ...(isResponding(evidence, first) && { next: examineRunning(down), commands: [] }),
  };
}

const adviceByReason: Readonly<Partial<Record<MemberState, string>>> = {
  // Only the client knows whether it is logged in. If it is not, its message names the flag.
  'not-permitted':
    'run etcdscope as an etcd user that may read the status, such as a user with the role root',
  'out-of-reach':
    'run etcdscope on a host that reaches every member, or name more endpoints with --endpoints',
  'not-asked': 'name an endpoint that leads to it with --endpoints',
};

function judgeUnprobed(evidence: ClusterEvidence, members: Group<MemberEvidence>): Verdict<Code> {
  const names = namesOf(members);
  if (members.every((member) => isUnpublished(member) && !isRunning(member))) {
    const next = members.every((member) => isResponding(evidence, member))
      ? examineRunning(members)
      : message`on ${nameHostOf(evidence, members, members.length === 1 ? 'its host' : 'their hosts')}, ${describeFirstChecks(evidence, members)}`;
    return {
      ...reportUnknown(`${names}: status`, describeFailures(members), next, names),
      traits: ['about-absent-member'],
    };
  }
  // No flag helps before the quorum is back.
  const reason = isLoginImpossible(evidence) ? undefined : stateOf(members[0]);
  return reportUnknown(
    `${names}: status`,
    describeFailures(members),
    members.every(isRunning)
      ? message`it is connected to its peers. To see its status, run ${onOtherHost('triage')} on its own host`
      : ((reason && adviceByReason[reason]) ?? ''),
    names,
  );
}

function judgeAdded(evidence: ClusterEvidence, member: MemberEvidence): Verdict<Code> {
  if (hasNeverRun(evidence, member)) {
    return {
      ...judgeUnstarted(member, measureMargin(evidence).spare === 0),
      ...blameAddress(evidence, member),
      ...(isResponding(evidence, member) && {
        ...buildTitle(
          'not joined',
          `the member added for ${safeText(member.peerUrls[0] ?? '')} answers only on the peer port`,
        ),
        next: examineRunning([member]),
        commands: [],
      }),
    };
  }
  const name = memberLabel(member);
  const isOtherSilent = findVoters(evidence).some((each) => !isUnstarted(each) && !isRunning(each));
  return reportUnknown(
    `${name}: status`,
    `it has no name and no client URL yet, but linearizable reads work, ${isOtherSilent ? 'although too few of the other voters respond' : 'which they could not without a new member'}`,
    'it is probably starting: check again in a few seconds',
    name,
  );
}

function judgeUnstarted(member: MemberEvidence, isLast: boolean): Verdict<Code> {
  const id = hexId(member.id ?? 0n);
  return {
    severity: 'warning',
    subject: memberLabel(member),
    code: 'member-never-started',
    link: 'membership',
    traits: ['about-absent-member'],
    ...buildTitle(
      'never started',
      `the member added for ${safeText(member.peerUrls[0] ?? 'an unknown peer URL')}`,
    ),
    why: member.isLearner
      ? 'etcd accepts no other learner while this learner is a member'
      : `it counts for the quorum already: ${isLast ? 'the next failure stops the cluster' : 'the cluster survives one failure fewer'}`,
    evidence: `member ${id} has no name and no client URL`,
    ...(member.isLearner
      ? {
          next: 'start the member: the member promote command shows how, waits for the member and promotes it. If the member is not needed, remove it instead',
          commands: [onExamined('member', 'promote', id, '--wait'), removalCommand(member.id ?? 0n)],
        }
      : {
          next: message`start etcd on that host with ${setting('initial-cluster-state', 'existing')}. If the member is not needed, remove it`,
          commands: [removalCommand(member.id ?? 0n)],
        }),
  };
}

/**
 * Replaces the advice to start and promote a new member if its peer URL does not work, because it must not be promoted
 * then.
 */
function blameAddress(
  evidence: ClusterEvidence,
  member: MemberEvidence,
): Pick<Verdict, 'title' | 'titleParts' | 'evidence' | 'next' | 'commands'> | undefined {
  const { url = '', response, rejected } = findPeerRow(evidence, member) ?? {};
  // A host that is up refuses the connection until its member starts.
  const isSilent = response?.kind === 'silent' || response?.kind === 'no-route';
  const caller = rejected?.isOtherSource === true ? rejected.source : undefined;
  if (!isSilent && caller === undefined) {
    return undefined;
  }
  const removal = (condition: string) =>
    buildStep(`${condition}remove the member`, removalCommand(member.id ?? 0n));
  return {
    ...buildTitle(
      'never started',
      `${isSilent ? 'this host cannot reach ' : ''}the member added for ${safeText(url)}`,
    ),
    ...(caller === undefined
      ? {
          evidence: 'a connection to that peer URL is neither accepted nor refused',
          ...joinAdvice(
            message`check that its host is up and its peer port open, and run ${onOtherHost('triage')} there`,
            removal('if that address is wrong or the host is gone, '),
          ),
        }
      : {
          evidence: [
            `it calls from ${caller}`,
            'etcd rejects these calls, because its certificate lacks that address',
          ],
          ...joinAdvice(
            message`on its host, run ${onOtherHost('triage')}, which tells NAT from a wrong address, and shows how to join`,
            removal('if it was added with a wrong address, '),
          ),
        }),
  };
}

export const describeFirstStart = (awaited: readonly MemberEvidence[]): Text =>
  message`start etcd at ${formatList(awaited.map(({ peerUrls }) => safeText(peerUrls.join())))} with ${setting('initial-cluster-state', 'existing')}, and all members in ${setting('initial-cluster')}`;

/**
 * The finding does not depend on whether the remaining members respond. Before their first quorum, some versions of
 * etcd serve no request, and only the data shows the added member. Other versions return their status and member list.
 */
export function judgeRequiredUnstartedVoters(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const awaited = listRequiredUnstartedVoters(evidence);
  const urls = awaited.map(({ peerUrls }) => safeText(peerUrls.join()));
  const voters = findVoters(evidence).length;
  const isListed = evidence.membership.known;
  const isProven = isListed ? isQuorumLost(evidence) : findDownMember(evidence)?.data === 'intact';
  return awaited.length === 0 || !isProven
    ? []
    : [
        {
          severity: 'critical',
          ...buildSubject(urls),
          code: 'member-never-started',
          link: 'membership',
          traits: ['blames-no-file'],
          ...buildTitle(
            'no quorum',
            `${formatList(urls)} ${urls.length === 1 ? 'was' : 'were'} added, and never started`,
          ),
          why: 'a new voting member counts at once, and no member can be removed without a quorum',
          evidence: [
            `${isListed ? 'the cluster' : 'the data of this host'} lists ${voters} voting members, ${awaited.length} without a name`,
            `a quorum needs ${quorumSize(voters)}`,
          ],
          ...joinAdvice(
            awaited.every((member) => isResponding(evidence, member))
              ? examineRunning(awaited)
              : describeFirstStart(awaited),
            suggestRecover('if that is not possible, continue alone: the recover command shows how'),
          ),
        },
      ];
}
