import { formatList } from '../../../base/text/format-list.js';
import { formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { isLoopbackUrl } from '../../../host/network/address-syntax.js';
import { findFailure } from '../../../host/probe-result.js';
import { joinTexts, markRestart, message, setting } from '../../../messages/message.js';
import { onOtherHost } from '../../../messages/typed-command.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { countUnseenVoters, type Margin, measureMargin } from '../../evidence/cluster/margin.js';
import { isInState, isRunning, isUnstarted } from '../../evidence/cluster/member-state.js';
import {
  cannotServe,
  describeTunnelView,
  findLossByPeerPorts,
  hasQuorum,
  isLoginImpossible,
  isReadUnconfirmed,
} from '../../evidence/cluster/quorum.js';
import {
  findVoters,
  isSilent,
  memberLabel,
  namesOf,
  quorumSize,
} from '../../evidence/cluster/responding-members.js';
import { findDownMember, nameOf } from '../../evidence/host/down-member.js';
import { isLocalDown } from '../../evidence/host/local-down.js';
import { findHostEtcd, isManagedCluster } from '../../evidence/host/own-member.js';
import { nameHostOf } from '../../evidence/host/shared-host.js';
import { learnerProgress } from '../../evidence/membership/learner-progress.js';
import { describeAbsence, isResponding } from '../../evidence/peers/responses.js';
import { buildTitle } from '../../evidence/title.js';
import type { Advice } from '../../result/finding.js';
import { type Codes, defineRule, reportNeutral, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { suggestWithoutQuorum } from '../start/down-member.js';
import { describeLocalDown } from '../start/local-starts.js';
import { promotionCommand } from '../steps/advised-commands.js';
import { commandsOf, describeFirstChecks } from '../steps/member-commands.js';
import { examineRunning } from './silent-members.js';

const codes = {
  'quorum-lost': {
    severities: ['critical'],
    when: 'Fewer voting members respond than a quorum needs, and a linearizable read fails.',
    threshold: "On k0s, the peer ports decide while this host's member does not serve.",
    traits: ['about-lost-quorum'],
  },
  'linearizable-reads-fail': {
    severities: ['critical'],
    when: 'Enough members respond, but a linearizable read fails.',
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const quorumRule = defineRule({
  id: 'quorum',
  link: 'consensus',
  provesLink: true,
  subject: 'members',
  section: 'consensus',
  traits: ['follows-restart', 'follows-stall', 'endangers-restart'],
  codes,
  judge: judgeQuorum,
});

/**
 * Judges by a linearizable read first. It succeeds only with a quorum, even if some members cannot be reached
 * from here.
 */
function judgeQuorum(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const { membership, quorumRead } = evidence;
  const margin = measureMargin(evidence);
  if (isSilent(evidence) && !isLoginImpossible(evidence)) {
    return [judgeByPeerPorts(evidence) ?? reportUnknown('quorum', 'no member returned its status')];
  }
  if (!quorumRead.known && cannotServe.has(quorumRead.why.reason)) {
    return [reportFailedReads(evidence, margin)];
  }
  if (isReadUnconfirmed(evidence) || !membership.known) {
    const doubt = isReadUnconfirmed(evidence)
      ? 'a linearizable read timed out on one member, and another member served it'
      : `${quorumRead.known ? 'a quorum serves linearizable reads, but ' : ''}the members are not known: ${findFailure(membership)}`;
    return [reportUnknown('quorum margin', doubt)];
  }
  return [quorumRead.known ? judgeWorking(margin) : judgeByCount(evidence, margin)];
}

function judgeByPeerPorts(evidence: ClusterEvidence): Verdict<Code> | undefined {
  const loss = findLossByPeerPorts(evidence);
  if (loss === undefined) {
    return undefined;
  }
  const [{ down, closed }, { voters, needed }] = [loss, measureMargin(evidence)];
  const names = namesOf(closed);
  return {
    severity: 'critical',
    code: 'quorum-lost',
    ...buildTitle(
      'quorum is lost',
      `${nameOf(down)} does not serve${names && `, and ${names} cannot be reached`}`,
    ),
    why: needsQuorum,
    evidence: [
      `a quorum needs ${needed} of ${formatCount(voters, 'voting member')}`,
      names && `no connection to the peer port of ${names} succeeds`,
    ],
    ...suggestWithoutQuorum(
      evidence,
      message`run ${onOtherHost('triage')} on the other hosts, which shows how to start their members`,
    ),
  };
}

const needsQuorum = 'every write and every linearizable read needs a quorum, and fails';

function reportFailedReads(evidence: ClusterEvidence, margin: Margin): Verdict<Code> {
  const failure = findFailure(evidence.quorumRead) ?? '';
  // A member that runs as another cluster is left out: another rule reports it, and starting it again would
  // not help.
  const silent = findVoters(evidence).filter(
    (member) => !isRunning(member) && !isInState(member, 'other-cluster', 'not-permitted', 'out-of-reach'),
  );
  const refusing = isLoginImpossible(evidence) ? margin.unprobed : 0;
  const isLost = margin.spare + Math.max(refusing, countUnseenVoters(evidence)) < 0 && silent.length > 0;
  const { log } = commandsOf(evidence, evidence.members);
  const { member: own, past } = findDownMember(evidence) ?? {};
  // `suggestWithoutQuorum` has the steps for the members that share this host.
  const remote = silent.filter((member) => !isLocalDown(evidence, member));
  const stopped = remote.filter((member) => !isResponding(evidence, member));
  const startable = stopped.filter((member) => member !== own && !isUnstarted(member));
  const others = startable.map(memberLabel);
  const running = remote.filter((member) => member !== own && !stopped.includes(member));
  const added = stopped
    .filter((member) => isUnstarted(member) && (member !== own || past === undefined))
    .map(
      (member) =>
        message`The member ${memberLabel(member)} was added and has never started: if you can, start it with ${setting('initial-cluster-state', 'existing')}`,
    );
  // Behind a tunnel, a member that is cut off looks like the last one that runs.
  const isOneSided =
    evidence.members.some(({ route }) => route === 'configured') &&
    silent.every(({ contact }) => contact !== undefined);
  const doubt = isOneSided
    ? `first run triage on the host of ${formatList(others)}, because they may have a quorum without the member that responds. If they are down, `
    : '';
  const start = message`${doubt}start ${formatList(others)}${others.length === 1 ? '' : ', one after the other'}, but only with the existing data. On ${nameHostOf(evidence, startable, 'the host')}, ${describeFirstChecks(evidence, startable)}. Do not remove a member while the quorum is lost`;
  return {
    severity: 'critical',
    code: isLost ? 'quorum-lost' : 'linearizable-reads-fail',
    ...(isLost
      ? buildTitle(describeTunnelView(evidence) ?? 'quorum is lost', describeAbsence(evidence, silent))
      : buildTitle('linearizable reads are not served')),
    why: needsQuorum,
    evidence:
      evidence.isProxied === true
        ? failure
        : [
            describeResponding({ ...margin, responding: margin.responding + refusing }),
            failure,
            ...describeLocalDown(evidence),
          ],
    ...(isLost
      ? suggestWithoutQuorum(
          evidence,
          joinTexts(
            [
              ...(others.length === 0 ? [] : [start]),
              ...added,
              ...(running.length === 0 ? [] : [examineRunning(running)]),
            ],
            '. ',
          ),
        )
      : {
          next: message`find out why the members do not agree on a leader. Read the log on ${nameHostOf(evidence, evidence.members, 'their hosts')}: ${log}`,
        }),
  };
}

function judgeWorking(margin: Margin): Verdict<Code> {
  if (margin.spare < 0) {
    return reportUnknown(
      'quorum margin',
      `linearizable reads work, although ${describeResponding(margin)}: some members run but cannot be reached from here`,
      'run etcdscope on a host that can reach every client URL',
    );
  }
  return judgeSpare(margin);
}

function judgeByCount(evidence: ClusterEvidence, margin: Margin): Verdict<Code> {
  if (margin.spare + margin.unprobed < 0) {
    return reportFailedReads(evidence, margin);
  }
  // etcd refuses a user only after the quorum has confirmed the read.
  return hasQuorum(evidence) || margin.unprobed > 0
    ? judgeSpare(margin)
    : reportUnknown('quorum', `no linearizable read was served: ${findFailure(evidence.quorumRead)}`);
}

/** Returns ok even when members are missing, because another rule reports them. */
function judgeSpare({ voters: all, responding, spare, unprobed }: Margin): Verdict<Code> {
  if (unprobed > 0) {
    return reportUnknown('quorum margin', `${formatCount(unprobed, 'voting member')} could not be probed`);
  }
  const margin = all === 1 ? '' : `, survives ${formatCount(spare, 'failure')}`;
  return (spare > 0 ? reportOk : reportNeutral)(`quorum ${responding}/${all}${margin}`);
}

function describeResponding(margin: Margin): string {
  return `${margin.responding} of ${formatCount(margin.voters, 'voting member')} ${margin.responding === 1 ? 'responds' : 'respond'}, ${margin.needed} ${margin.needed === 1 ? 'is' : 'are'} needed`;
}

const countCodes = {
  'even-member-count': {
    severities: ['remark', 'warning'],
    when: 'The number of voting members is even.',
    threshold: 'It is only a remark for a minute after a member was added.',
  },
  'single-member': {
    severities: ['remark'],
    when: 'The cluster has one voting member, and serves other hosts.',
  },
} satisfies Codes;
type CountCode = keyof typeof countCodes;
export const memberCountRule = defineRule({
  id: 'member-count',
  subject: 'members',
  section: 'peers',
  codes: countCodes,
  judge: judgeMemberCount,
});

function judgeMemberCount(evidence: ClusterEvidence): readonly Verdict<CountCode>[] {
  if (!evidence.membership.known) {
    return [reportUnknown('member count', findFailure(evidence.membership) ?? '')];
  }
  const all = findVoters(evidence);
  if (all.length === 1) {
    return [judgeSingle(evidence, all)];
  }
  if (all.length % 2 === 1) {
    return [reportOk(formatCount(all.length, 'voting member'))];
  }
  // If one voter of an even number is missing, it was probably replaced already. The finding about it says to
  // remove it.
  return all.every(isRunning) ? [judgeEven(evidence, all.length)] : [];
}

function judgeEven(evidence: ClusterEvidence, count: number): Verdict<CountCode> {
  const survives = count - quorumSize(count);
  const learner = evidence.members.find(({ isLearner }) => isLearner);
  const absent = listNonMembers(evidence);
  return {
    severity: 'warning',
    code: 'even-member-count',
    ...(absent.length === 1 && { link: 'membership' }),
    ...(absent.length === 1
      ? buildTitle(
          `${absent.join()} is configured, but is not a member`,
          `the cluster has ${count} voting members`,
        )
      : buildTitle('an even number of voting members', String(count))),
    why: `${count} members survive ${formatCount(survives, 'failure')}, the same as ${formatCount(count - 1, 'member')}, so the extra member only adds a risk of failure`,
    evidence: [
      `a quorum needs ${quorumSize(count)} of ${count} members`,
      absent.length === 0
        ? ''
        : `--initial-cluster on this host names ${formatList(absent)}, and the member list does not`,
    ],
    ...suggestNextMember(evidence, learner),
  };
}

/** etcd ignores `--initial-cluster` after its first start, so an outdated value only explains another finding. */
function listNonMembers(evidence: ClusterEvidence): readonly string[] {
  const configured =
    findHostEtcd(evidence)
      ?.settings?.get('initial-cluster')
      ?.match(/[^\s,=]+(?==)/gu) ?? [];
  const names = [...new Set(configured)];
  // With as many members as names, the missing member was replaced.
  return names.length > evidence.members.length
    ? names
        .filter((name) => !evidence.members.some((each) => each.name === name))
        .map((name) => safeText(name))
    : [];
}

function suggestNextMember(evidence: ClusterEvidence, learner: MemberEvidence | undefined): Advice {
  if (learner?.id === undefined) {
    return { next: 'add one member, or remove a member that is not needed' };
  }
  const name = memberLabel(learner);
  return learnerProgress(evidence, learner)?.isReady === true
    ? { next: `promote the learner ${name}`, commands: [promotionCommand(learner.id)] }
    : { next: `promote the learner ${name} once it has caught up` };
}

/** This is a remark and not a warning, because kind, minikube and a first k3s server have a single member. */
function judgeSingle(evidence: ClusterEvidence, all: readonly MemberEvidence[]): Verdict<CountCode> {
  if (all.every(({ clientUrls }) => clientUrls.length > 0 && clientUrls.every(isLoopbackUrl))) {
    return {
      ...reportOk('a single member, for clients on its own host only'),
      ...explainDefaultListener(evidence),
    };
  }
  return {
    ...reportOk('a single member: any failure stops the cluster'),
    code: 'single-member',
    why: 'if its disk or host is lost, only a snapshot that is kept elsewhere still has the data',
  };
}

/** Makes a remark of etcd's default listener, which an operator may have overlooked. */
function explainDefaultListener(evidence: ClusterEvidence): Pick<Verdict, 'why' | 'next'> | undefined {
  const etcd = findHostEtcd(evidence);
  const urls = etcd?.settings && (etcd.settings.get('listen-client-urls') ?? defaultListener);
  return urls === defaultListener && !isManagedCluster(evidence)
    ? {
        why: `etcd listens only on its default, ${defaultListener}, so this host refuses clients on other hosts`,
        next: message`if they need it, add an address of this host to ${setting('listen-client-urls')} and ${setting('advertise-client-urls')}, and restart etcd${markRestart()}`,
      }
    : undefined;
}

const defaultListener = 'http://localhost:2379';
