/**
 * A guide for a cluster that has lost its quorum for good. It says what is left, and writes out each command.
 * It changes nothing.
 */

import { shellWord } from '../../node-core/ports/shell-word.js';
import type { MemberAddress } from '../installation/etcd-settings.js';
import {
  describeRejoin,
  describeReset,
  describeRestore,
  describeStop,
  findDataDirectory,
  ownRecovery,
} from '../installation/recovery.js';
import { formatCount, formatNumber } from '../presentation/quantities.js';
import { safeText } from '../presentation/safe-text.js';
import {
  type AnsweringMember,
  describeMissingAnswer,
  findAnsweringMembers,
  formatList,
  memberLabel,
} from '../triage/answering-members.js';
import type { ClusterEvidence, MemberEvidence } from '../triage/evidence.js';
import { commandsOf, findHostEtcd, findMemberOnHost } from '../triage/host.js';
import { isQuorumLost, measureMargin } from '../triage/rules/quorum.js';
import { nameSnapshot } from '../triage/rules/repair-commands.js';
import { type CommandFlags, commandText, etcdscopeCommand } from '../triage/typed-command.js';
import { findQuotaFlag, guessClientUrls, hostOf } from './new-member.js';

export interface RecoveryGuide {
  /** `unknown` when members answer but do not agree, or when none answers. */
  readonly quorum: 'held' | 'lost' | 'unknown';
  /** One sentence, such as `the quorum is lost: 1 of 3 voting members answers, 2 are needed`. */
  readonly title: string;
  /** Each member with its data, or the reason why it does not answer. */
  readonly members: readonly string[];
  /** The answering member with the newest data. Undefined when none answers. */
  readonly best: string | undefined;
  /** Things to try before anything is given up, one sentence each. Empty when nothing is lost. */
  readonly first: readonly string[];
  readonly ways: readonly RecoveryWay[];
}

/** One way to bring the cluster back. */
export interface RecoveryWay {
  readonly title: string;
  readonly steps: readonly RecoveryStep[];
}

export interface RecoveryStep {
  /** The host to type the commands on, and their purpose. */
  readonly text: string;
  /** Commands and comments, to be copied as they stand. */
  readonly lines: readonly string[];
}

export function describeRecovery(evidence: ClusterEvidence, flags: CommandFlags): RecoveryGuide {
  const margin = measureMargin(evidence);
  const answers = `${margin.answer} of ${formatCount(margin.voters, 'voting member')} ${margin.answer === 1 ? 'answers' : 'answer'}, ${margin.needed} ${margin.needed === 1 ? 'is' : 'are'} needed`;
  const best = findNewestMember(evidence);
  const common = { members: describeMembers(evidence, best), best: best && memberLabel(best.member) };
  if (evidence.quorumRead.known) {
    const title = `nothing has to be recovered: a quorum works together (${answers})`;
    return { ...common, quorum: 'held', title, first: [], ways: [] };
  }
  if (best !== undefined && !isQuorumLost(evidence)) {
    const title = `enough members answer (${answers}), but they do not agree on a leader`;
    const first = [
      `Do not recover anything yet. Read the log on their hosts: ${commandsOf(evidence).log}`,
      'Check that the members reach each other on the peer port, usually 2380.',
    ];
    return { ...common, quorum: 'unknown', title, first, ways: [] };
  }
  return {
    ...common,
    quorum: best === undefined ? 'unknown' : 'lost',
    title: best === undefined ? 'no member answers' : `the quorum is lost: ${answers}`,
    first: describeFirstSteps(evidence, best),
    ways: describeWays(evidence, best, flags),
  };
}

/**
 * Finds the member with the newest data. The revision counts first, because it is what a snapshot of the
 * member has. The term does not count: a member that was cut off raises it without any new data.
 */
function findNewestMember(evidence: ClusterEvidence): AnsweringMember | undefined {
  return findAnsweringMembers(evidence).toSorted(
    (a, b) =>
      // A learner may be far behind, and cannot go on alone.
      Number(a.member.isLearner) - Number(b.member.isLearner) ||
      b.status.revision - a.status.revision ||
      b.status.raftIndex - a.status.raftIndex,
  )[0];
}

function describeMembers({ members }: ClusterEvidence, best: AnsweringMember | undefined): readonly string[] {
  return members.map((member) => {
    const { status } = member;
    const name = `${memberLabel(member)}${member.isLearner ? ', a learner' : ''}`;
    if (!status.known) {
      return `${name}: ${describeMissingAnswer(status)}`;
    }
    const { revision, raftIndex, term } = status.value;
    const data = `revision ${formatNumber(revision)}, raft index ${formatNumber(raftIndex)}, term ${formatNumber(term)}`;
    return `${name}: ${data}${member === best?.member ? ' (the newest data that answers)' : ''}`;
  });
}

function describeFirstSteps(evidence: ClusterEvidence, best: AnsweringMember | undefined): readonly string[] {
  const silent = evidence.members.filter(({ status, isLearner }) => !status.known && !isLearner);
  const names = formatList(silent.map(memberLabel));
  const seesLeader = best?.status.leader !== undefined;
  return [
    seesLeader
      ? `${memberLabel(best.member)} still sees a leader. If that stays so for more than a few seconds, the cluster works, and it is this host that is cut off: run etcdscope triage on another one.`
      : `Perhaps it is this host that is cut off. Run etcdscope triage on ${best === undefined ? 'another host of the cluster' : `the host of ${names}`} before you go on.`,
    `If ${silent.length > 1 ? `one of ${names}` : names} can be started again, start it. Nothing is lost then, and nothing below is needed: ${commandsOf(evidence).status}`,
    'The steps below are for members whose hosts or disks are gone for good. Writes of the last moment before the failure may be missing.',
  ];
}

/** A voting member of the cluster that is brought back. */
interface KnownMember {
  readonly address: MemberAddress;
  /** True when its host still has etcd: the member answers, or it is the one on this host. */
  readonly isLeft: boolean;
}

function describeWays(
  evidence: ClusterEvidence,
  best: AnsweringMember | undefined,
  flags: CommandFlags,
): readonly RecoveryWay[] {
  const etcd = findHostEtcd(evidence) ?? evidence.host?.etcd;
  const members = listKnownMembers(evidence);
  const own = findMemberOnHost(evidence);
  const chosen =
    members.find(({ address }) => address.name === (best?.member ?? own)?.name) ??
    members.find(({ address }) => address.name === etcd?.name);
  if (chosen === undefined) {
    return [];
  }
  const snapshot = describeSnapshot(evidence, best, chosen.address, flags);
  const tool = etcd === undefined ? undefined : ownRecovery(etcd);
  if (tool !== undefined) {
    return [
      {
        title: `Save the data of ${safeText(chosen.address.name)}, then follow the tool that manages etcd`,
        steps: [snapshot.step, { text: 'Then:', lines: tool }],
      },
    ];
  }
  const alone = describeWayAlone(evidence, chosen, members, snapshot, flags);
  const isRestorable = etcd === undefined || ['service', 'static-pod'].includes(etcd.installation.kind);
  return isRestorable ? [alone, describeWayOfRestore(evidence, members, snapshot)] : [alone];
}

interface Snapshot {
  readonly path: string;
  readonly step: RecoveryStep;
}

/** The data of the best member: a snapshot of it, or of its data directory. */
function describeSnapshot(
  evidence: ClusterEvidence,
  best: AnsweringMember | undefined,
  { name }: MemberAddress,
  flags: CommandFlags,
): Snapshot {
  const path = nameSnapshot(evidence);
  if (best !== undefined) {
    const command = formatFor(evidence, [best.member.endpoint ?? ''], flags)('snapshot', 'save', path);
    return {
      path,
      step: { text: `Here: save the data of ${safeText(name)}`, lines: [command] },
    };
  }
  const directory = findDataDirectory(findHostEtcd(evidence), { name, peerUrls: [], clientUrls: [] });
  const data = shellWord(safeText(directory ?? '/PATH/TO/data'));
  return {
    path,
    step: {
      text: 'On each host that still has a data directory: save its data. Go on with the highest revision',
      lines: [`etcdscope snapshot save ${path} --file ${data}`, `etcdscope snapshot status ${path}`],
    },
  };
}

/**
 * Formats commands of etcdscope for one member. If it is the one that etcdscope finds on this host by itself,
 * no flags are needed.
 */
function formatFor(
  evidence: ClusterEvidence,
  endpoints: readonly string[],
  flags: CommandFlags,
): (...words: readonly string[]) => string {
  const own = evidence.host?.isSource === true ? findMemberOnHost(evidence) : undefined;
  const isHere = own?.clientUrls.some((url) => endpoints.includes(url)) === true;
  return (...words) =>
    commandText(isHere ? etcdscopeCommand(...words) : { ...etcdscopeCommand(...words), endpoints }, flags);
}

/** One member goes on alone with all its data, and the others join it again. */
function describeWayAlone(
  evidence: ClusterEvidence,
  chosen: KnownMember,
  members: readonly KnownMember[],
  snapshot: Snapshot,
  flags: CommandFlags,
): RecoveryWay {
  const etcd = findHostEtcd(evidence);
  const name = safeText(chosen.address.name);
  const typed = formatFor(evidence, chosen.address.clientUrls.slice(0, 1), flags);
  const others = members.filter((each) => each !== chosen);
  const rejoin =
    etcd === undefined ? undefined : describeRejoin(etcd, hostOf(chosen.address.peerUrls[0] ?? ''));
  return {
    title: `Go on with ${name} alone, then add the others`,
    steps: [
      snapshot.step,
      ...others
        .filter(({ isLeft }) => isLeft)
        .map(({ address }) => ({
          text: `On the host of ${safeText(address.name)}, which still runs: stop it`,
          lines: describeStop(etcd, address),
        })),
      {
        text: `On the host of ${name}: make it a cluster of its own, with all its data`,
        // `etcdscope health` would also wait for the end of an alarm, which outlasts the reset.
        lines: describeReset(etcd, {
          member: chosen.address,
          healthCommand: typed('get', 'health', '--keys-only', '--consistency=l'),
        }),
      },
      ...others.map(({ address }): RecoveryStep => {
        const other = safeText(address.name);
        return rejoin !== undefined
          ? {
              text: `On the host of ${other}: have it join again. On a new host, join it as any other`,
              lines: rejoin,
            }
          : {
              text: `Here: add ${other} again. This shows what to start on its host, and waits for it`,
              lines: [typed('member', 'add', address.name, address.peerUrls[0] ?? '', '--wait')],
            };
      }),
    ],
  };
}

function describeWayOfRestore(
  evidence: ClusterEvidence,
  members: readonly KnownMember[],
  { path, step }: Snapshot,
): RecoveryWay {
  const etcd = findHostEtcd(evidence);
  const cluster = members.flatMap(({ address: { name, peerUrls } }) =>
    peerUrls.map((url) => `${name}=${url}`),
  );
  const token = path.replace(/\.db$/u, '');
  return {
    title: 'Restore the snapshot for all members',
    steps: [
      step,
      ...members.map(({ address, isLeft }) => ({
        text: `On the host of ${safeText(address.name)}, with a copy of ${path}`,
        lines: describeRestore(etcd, {
          member: address,
          cluster,
          snapshot: path,
          token,
          isInstalled: isLeft,
        }),
      })),
    ],
  };
}

/** Without an answer there is no member list. Then the settings of this host may have one. */
function listKnownMembers(evidence: ClusterEvidence): readonly KnownMember[] {
  const own = findMemberOnHost(evidence);
  const listed = evidence.members.filter(({ isLearner, peerUrls }) => !isLearner && peerUrls.length > 0);
  if (listed.length > 0) {
    return listed.map((member) => ({
      address: toAddress(evidence, member),
      isLeft: member.status.known || member === own,
    }));
  }
  const etcd = evidence.host?.etcd;
  const configured = (etcd?.settings?.get('initial-cluster') ?? '').split(',').flatMap((part) => {
    const [, name, url] = /^([^=]+)=(.+)$/u.exec(part.trim()) ?? [];
    return name === undefined || url === undefined ? [] : [{ name, url }];
  });
  const advertised = etcd?.settings?.get('advertise-client-urls')?.split(',');
  return configured.map(({ name, url }) => ({
    address: {
      name,
      peerUrls: [url],
      clientUrls: (name === etcd?.name ? advertised : undefined) ?? guessClientUrls(evidence, url),
    },
    isLeft: name === etcd?.name,
  }));
}

function toAddress(evidence: ClusterEvidence, { name, peerUrls, clientUrls }: MemberEvidence): MemberAddress {
  const [url = ''] = peerUrls;
  return {
    name,
    peerUrls,
    clientUrls: clientUrls.length > 0 ? clientUrls : guessClientUrls(evidence, url),
    quotaBytes: findQuotaFlag(evidence),
  };
}

/** A step and its place in the guide. */
export interface PlacedStep extends RecoveryStep {
  /** Such as `step 2`, or `step 2 of way 1`. */
  readonly name: string;
}

/** All steps in the order of the guide. Those of the second way do not follow the first. */
export const listRecoverySteps = ({ ways }: RecoveryGuide): readonly PlacedStep[] =>
  ways.flatMap(({ steps }, way) =>
    steps.map((step, at) => ({
      ...step,
      name: `step ${at + 1}${ways.length === 1 ? '' : ` of way ${way + 1}`}`,
    })),
  );

/** The whole guide as lines. Commands stand at the margin, so that they can be copied as they are. */
export function recoveryLines({ title, members, first, ways }: RecoveryGuide): readonly string[] {
  const section = (heading: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : ['', `# ${heading}`, ...lines.map((line) => `#   ${line}`)];
  return [
    `# ${title}`,
    ...members.map((line) => `#   ${line}`),
    ...section('First', first),
    ...ways.flatMap((way, index) => [
      '',
      `# ${ways.length === 1 ? 'Then' : `Way ${index + 1} of ${ways.length}`}: ${way.title}`,
      ...way.steps.flatMap(({ text, lines }, at) => ['', `# ${at + 1}. ${text}:`, ...lines]),
    ]),
  ];
}
