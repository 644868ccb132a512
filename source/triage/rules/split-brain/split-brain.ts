import { message } from '../../../messages/message.js';
import { onExamined, onOtherHost } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { hasSeveralLocal, isManagedCluster } from '../../evidence/host/own-member.js';
import type { ClusterSide, Rival } from '../../evidence/split-brain/evidence.js';
import {
  describeRunning,
  describeSide,
  describeSides,
  findSplitBrain,
  listNames,
  nameSide,
  type SplitBrain,
} from '../../evidence/split-brain/sides.js';
import { buildTitle } from '../../evidence/title.js';
import { buildStep, joinAdvice } from '../advice.js';
import { buildSubject, type Codes, defineRule, type Verdict } from '../rule.js';
import { suggestRecover } from '../steps/advised-commands.js';
import { saveSideCommand } from '../steps/save-side.js';

const codes = {
  'second-cluster': {
    severities: ['critical'],
    when: "Present or former members run as a second cluster, and both clusters accept writes. If you log in with a password and without TLS, triage can miss the second cluster while this host's member is down.",
  },
  'second-cluster-without-data': {
    severities: ['critical'],
    when: 'The members run as two clusters, and one of these clusters has started without the data.',
  },
  'members-in-other-cluster': {
    severities: ['warning', 'critical'],
    when: 'Members run in another cluster. It is critical if that cluster has a quorum.',
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const splitBrainRule = defineRule({
  id: 'split-brain',
  link: 'membership',
  subject: 'members',
  section: 'peers',
  traits: ['about-other-data', 'blames-no-file'],
  codes,
  judge: judgeSplitBrain,
});

/** Each side of a split brain is healthy by all other rules. */
export function judgeSplitBrain(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const { own, rivals = [] } = evidence.split ?? {};
  const split = findSplitBrain(evidence);
  if (split !== undefined) {
    return [reportChoice(split)];
  }
  // `judgeClusters` reports the clusters that respond in place of a listed member.
  const unreported = rivals.filter(
    (rival) => !evidence.otherClusters.some(({ clusterId }) => clusterId === rival.clusterId),
  );
  return own === undefined
    ? unreported.map(reportRivalOfData)
    : unreported.map((rival) => ({
        ...judgeRival(own, rival, isManagedCluster(evidence)),
        ...(hasSeveralLocal(evidence) && chooseCluster),
      }));
}

const chooseCluster = suggestRecover(
  'choose which cluster continues before you start a member: the recover command shows the steps',
);

const reportRivalOfData = (rival: Rival): Verdict<Code> => ({
  severity: 'critical',
  code: 'members-in-other-cluster',
  ...buildSubject(listNames(rival)),
  title: `${describeRunning(rival)} in another cluster`,
  why: 'the data of this host does not belong to that cluster, so this host’s member can lead to a split brain',
  evidence: `the peer ports show enough running members for a quorum: ${describeSide(rival)}. Its keys were not read`,
  ...chooseCluster,
});

function reportChoice(split: SplitBrain): Verdict<Code> {
  const { own, rivals } = split;
  const [only, ...more] = rivals;
  return {
    severity: 'critical',
    code: 'second-cluster',
    ...buildSubject(rivals.flatMap(listNames)),
    ...buildTitle(
      'split brain',
      only !== undefined && more.length === 0
        ? `${describeRunning(only)} as a second cluster`
        : `the members run as ${rivals.length + 1} clusters`,
    ),
    why: 'each side accepts writes that the other side never gets. The majority is not automatically right',
    evidence: describeSides(split),
    ...joinAdvice(
      buildStep(
        'stop the clients, such as API servers, and save each side',
        ...[own, ...rivals].flatMap((side) => saveSideCommand(side) ?? []),
      ),
      buildStep(
        'choose which side continues: the recover command shows the steps for either choice',
        onExamined('recover'),
      ),
    ),
  };
}

const managedJoin = message`run ${onOtherHost('member', 'replace', 'NAME')} on a host in the cluster that continues, or ${onOtherHost('member', 'add', 'NAME', 'PEER_URL', '--wait')} if it does not list the member`;

function judgeRival(own: ClusterSide, rival: Rival, isManaged: boolean): Verdict<Code> {
  const common = {
    ...buildSubject(listNames(rival)),
    evidence: [describeSide(own), describeSide(rival)],
  };
  if (rival.wiped !== undefined) {
    const wiped = nameSide(rival.wiped === 'own' ? own : rival);
    return {
      ...common,
      severity: 'critical',
      code: 'second-cluster-without-data',
      ...buildTitle('split brain', `${describeRunning(rival)} as a second cluster`),
      why: `${wiped} started without the cluster’s data, and clients see different data at different endpoints`,
      next: message`on the host of ${wiped}, check that the disk of the data directory is mounted. If the data is lost, ${isManaged ? managedJoin : message`run there: ${onOtherHost('rejoin')}`}`,
    };
  }
  return {
    ...common,
    code: 'members-in-other-cluster',
    severity: rival.hasQuorum ? 'critical' : 'warning',
    title: `${describeRunning(rival)} in another cluster${rival.hasQuorum ? '' : ', without a quorum'}`,
    why: 'once both clusters have a quorum, each accepts writes that the other never gets',
    next: [
      'choose which cluster continues before you start more members',
      isManaged
        ? message`for each member that leaves its cluster, ${managedJoin}`
        : message`on each host that leaves its cluster: ${onOtherHost('rejoin')}`,
    ],
  };
}
