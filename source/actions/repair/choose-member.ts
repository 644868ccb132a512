/** Decides which of several local members a repair works on, and which members follow in the same plan. */

import { formatList } from '../../base/text/format-list.js';
import { compareNaturally } from '../../base/text/natural-order.js';
import { safeText } from '../../base/text/safe-text.js';
import type { RemedyStep } from '../../etcd/distributions/steps/remedy-step.js';
import { onExamined } from '../../messages/typed-command.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { hasQuorum } from '../../triage/evidence/cluster/quorum.js';
import { findNewestLocal, listDataSides } from '../../triage/evidence/data-directories/local-data.js';
import { findLocal, findServingOnHost, listLocalViews } from '../../triage/evidence/host/own-member.js';
import { formatChoices } from './choices.js';
import { findMemberKey, nameOwnData, nameOwnMember, selectOwnMember } from './local-members.js';
import type { ChosenRemedy, Refusal, Remedy, RemedyContext } from './remedy.js';
import { changesState } from './resume.js';

/** Returns the remedy of one member. @param startedMembers the keys of the members that the plan starts before it */
type Choose = (view: ClusterEvidence, startedMembers?: readonly string[]) => Promise<ChosenRemedy>;

interface Candidate extends ChosenRemedy {
  readonly view: ClusterEvidence;
}

export async function chooseAmongMembers(context: RemedyContext, choose: Choose): Promise<ChosenRemedy> {
  const { etcd: evidence, choices, findings } = context;
  const views = listNewestFirst(evidence);
  const named = views.filter(
    (view) =>
      choices.dataDirectory === undefined || findLocal(view)?.etcd?.dataDirectory === choices.dataDirectory,
  );
  if (choices.isNewCluster || choices.backup !== undefined) {
    const source = choices.dataDirectory === undefined ? findSource(context, views) : named[0];
    return source === undefined ? { finding: undefined, proposal: askForSource(context) } : choose(source);
  }
  const candidates: Candidate[] = [];
  for (const view of named) {
    candidates.push({ ...(await choose(view)), view });
  }
  // A start loses nothing, and the other remedies need all voters.
  const starts = candidates.filter(isStart);
  if (starts.length > 0) {
    return startAll(starts, choose);
  }
  const rank = ({ finding, proposal }: Candidate): number => {
    const place = finding === undefined ? findings.length : findings.indexOf(finding);
    return proposal === undefined ? findings.length + 1 + place : place;
  };
  const [first, ...others] = candidates.toSorted((one, other) => rank(one) - rank(other));
  if (first === undefined) {
    return { finding: undefined, proposal: undefined };
  }
  return choices.joinUrl === undefined ? first : joinAll([first, ...others], choices.joinUrl);
}

/** A member with older data could win an election with the vote of an empty member, so it starts later. */
function listNewestFirst(evidence: ClusterEvidence): readonly ClusterEvidence[] {
  const kept = findLocal(findNewestLocal(evidence));
  // The revision of a member that serves changes until the plan is made again.
  const rank = (view: ClusterEvidence): number => Number(hasQuorum(evidence) || findLocal(view) !== kept);
  return listLocalViews(evidence).toSorted(
    (one, other) =>
      rank(one) - rank(other) || compareNaturally(findMemberKey(one) ?? '', findMemberKey(other) ?? ''),
  );
}

/** Finds the member that becomes the new cluster. Undefined if only the operator can choose its data. */
function findSource({ etcd, choices }: RemedyContext, views: readonly ClusterEvidence[]) {
  if (hasQuorum(etcd)) {
    return views.find((view) => findServingOnHost(view)?.isLearner === false) ?? views[0];
  }
  const isOpen = choices.isNewCluster && listDataSides(etcd).length > 0;
  return findNewestLocal(etcd) ?? (isOpen ? undefined : views[0]);
}

const askForSource = ({ etcd, choices }: RemedyContext): Refusal => ({
  reason:
    'only you can choose the data that continues, because each local member may have writes that another lacks',
  options: [
    { text: 'Here: compare the data of the members', commands: [onExamined('recover')] },
    ...listDataSides(etcd).map(({ newest }) => ({
      text: `Here: continue with ${nameOwnData(newest)}`,
      commands: [onExamined('repair', ...formatChoices(choices), ...selectOwnMember(newest))],
    })),
  ],
});

const findRemedy = ({ proposal }: ChosenRemedy): Remedy | undefined =>
  proposal !== undefined && 'steps' in proposal ? proposal : undefined;

function isStart(chosen: ChosenRemedy): boolean {
  const { steps = [] } = findRemedy(chosen) ?? {};
  const awaitsEtcd = ({ until }: RemedyStep) =>
    ['etcd-runs', 'member-responds', 'member-serves'].includes(until?.kind ?? '');
  return steps.some(awaitsEtcd) && !steps.some(changesState);
}

/** Each member is planned again, because it can wait for a quorum only if enough members were started before it. */
async function startAll(candidates: readonly Candidate[], choose: Choose): Promise<ChosenRemedy> {
  const starts: Candidate[] = [];
  for (const { view } of candidates) {
    starts.push({
      ...(await choose(
        view,
        starts.flatMap(({ member }) => member ?? []),
      )),
      view,
    });
  }
  return chainRemedies(starts, (names) => `Start ${names} with their data`);
}

function joinAll(candidates: readonly Candidate[], peerUrl: string): ChosenRemedy {
  const proposing = candidates.filter(({ proposal }) => proposal !== undefined);
  const joins = proposing.filter(findRemedy);
  return chainRemedies(
    joins.length > 0 ? joins : [...proposing, ...candidates].slice(0, 1),
    (names) => `Join ${names} to the cluster at ${safeText(peerUrl)}`,
  );
}

/** Makes the other remedies the sequels of the first. The last remedy knows what is left afterwards. */
function chainRemedies(candidates: readonly Candidate[], describe: (names: string) => string): ChosenRemedy {
  const [first = { finding: undefined, proposal: undefined }, ...others] = candidates;
  const [remedy, all] = [findRemedy(first), candidates.flatMap((each) => findRemedy(each) ?? [])];
  if (remedy === undefined || others.length === 0) {
    return first;
  }
  const proposal = {
    ...remedy,
    title: describe(formatList(candidates.map(({ view }) => nameOwnMember(view)))),
    sequels: all.slice(1).map(({ member = '', steps }) => ({ member, steps })),
    cautions: [...new Set(all.flatMap(({ cautions = [] }) => cautions))],
    afterwards: all.at(-1)?.afterwards ?? [],
  };
  return { ...first, proposal };
}
