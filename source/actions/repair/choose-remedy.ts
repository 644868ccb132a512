import { selectMember } from '../../etcd/distributions/printed-steps.js';
import { distributionOf, supervisorOf } from '../../etcd/distributions/registry.js';
import { findValue } from '../../host/probe-result.js';
import { nameExaminedCommand, type TypedCommand } from '../../messages/typed-command.js';
import { needsStop, offersRevert } from '../../triage/advise.js';
import { isDefragmenting } from '../../triage/evidence/cluster/defragmentation.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findHostEtcd, findLocal, hasSeveralLocal } from '../../triage/evidence/host/own-member.js';
import { findKubernetes } from '../../triage/evidence/observations.js';
import type { Examined } from '../../triage/result/diagnosis.js';
import type { Finding } from '../../triage/result/finding.js';
import { linkIds } from '../../triage/result/links.js';
import { isProblem, sortWorstFirst } from '../../triage/result/severity.js';
import { formatChoices, hasChoice } from './choices.js';
import { chooseAmongMembers } from './choose-member.js';
import { remedyFinders } from './find-remedy.js';
import { findMemberKey, focusOn, nameUnit } from './local-members.js';
import { adviseByHand } from './remedies/by-hand.js';
import type {
  ChosenRemedy,
  FindRemedy,
  Refusal,
  Remedy,
  RemedyContext,
  RemedyStep,
  RepairContext,
} from './remedy.js';
import { replacesData } from './resume.js';

/** Leaves out the finding about an unfinished repair: that repair continues from its journal, and needs no remedy. */
export function prepareRepair(
  examined: Examined,
  given: Pick<RemedyContext, 'choices' | 'directory' | 'host' | 'environment'>,
): RepairContext {
  const { observations } = examined;
  const kubernetes = findKubernetes(observations);
  const findings = examined.findings.filter(({ rule, severity }) => rule !== 'repair' && isProblem(severity));
  return {
    ...given,
    examined,
    etcd: observations.etcd,
    kubernetes: kubernetes?.host && kubernetes,
    findings,
    changes: findValue(observations.changes)?.changes,
  };
}

/** The problems that break a link, in the order of the chain. */
export const listBreaks = (findings: readonly Finding[]): readonly Finding[] =>
  linkIds.flatMap((id) => sortWorstFirst(findings.filter(({ link, ignored }) => link === id && !ignored)));

const findCritical = (findings: readonly Finding[]): Finding | undefined =>
  findings.find(({ severity, link }) => severity === 'critical' && link !== undefined);

/**
 * Lists the problems that may be repaired now, the first broken link first. A warning without a remedy does not hide
 * later problems. A critical problem does: no link after it is repaired. Undefined stands for a flag such as `--from`.
 */
export function listCandidates(context: RemedyContext): readonly (Finding | undefined)[] {
  const { findings, choices } = context;
  const [breaks, critical] = [listBreaks(findings), findCritical(findings)];
  // Wrong data is repaired before the earlier links, because a kubelet that starts on it terminates the pods that the
  // data lacks.
  const first = critical?.rule === 'same-cluster' ? breaks.indexOf(critical) : 0;
  const candidates =
    critical === undefined
      ? [...breaks, ...findings.filter(({ link }) => link === undefined)]
      : breaks.slice(first, breaks.findLastIndex(({ link }) => link === critical.link) + 1);
  const attempts = [...candidates, ...(hasChoice(choices) ? [undefined] : [])];
  return explainNoRepair(context) === undefined ? attempts : [];
}

/** Chooses the local member to work on, and its remedy. */
export async function chooseRemedy(context: RemedyContext, finders = remedyFinders): Promise<ChosenRemedy> {
  const choose = async (view: ClusterEvidence, startedMembers?: readonly string[]) => {
    const member = findMemberKey(view);
    const own = { ...focusOn(context, member), ...(startedMembers && { startedMembers }) };
    return addressProposal(await chooseForMember(own, finders), own, member);
  };
  return hasSeveralLocal(context.etcd) ? chooseAmongMembers(context, choose) : choose(context.etcd);
}

/** Makes the steps and the options name the member. */
function addressProposal(
  chosen: ChosenRemedy,
  { etcd: view, choices }: RemedyContext,
  member: string | undefined,
): ChosenRemedy {
  const { proposal } = chosen;
  if (member === undefined || proposal === undefined) {
    return { ...chosen, ...(member && { member }) };
  }
  if ('steps' in proposal) {
    return { ...chosen, member, proposal: { ...proposal, member, steps: nameUnit(proposal.steps, view) } };
  }
  const repeatSelection = (command: TypedCommand): TypedCommand =>
    nameExaminedCommand(command) === 'repair' && !command.words.includes('--data-dir')
      ? { ...command, words: command.words.toSpliced(1, 0, ...selectMember(choices)) }
      : command;
  const options = proposal.options.map((each) => ({ ...each, commands: each.commands.map(repeatSelection) }));
  return { ...chosen, member, proposal: { ...proposal, options } };
}

/** Finds the remedy for the first candidate that has one. */
async function chooseForMember(
  context: RemedyContext,
  finders: readonly FindRemedy[],
): Promise<ChosenRemedy> {
  const { findings, choices } = context;
  for (const finding of listCandidates(context)) {
    for (const find of finders) {
      const proposal = await find(finding, context);
      if (proposal !== undefined && !(hasChoice(choices) && ignoresChoice(proposal))) {
        const mustStop = finding !== undefined && needsStop(finding, context.etcd);
        return { finding, proposal: mustStop ? stopFirst(proposal, context.etcd) : proposal };
      }
    }
  }
  return {
    finding: findCritical(findings) ?? listBreaks(findings)[0],
    proposal: explainNoRepair(context) === undefined ? adviseByHand(context) : undefined,
  };
}

/** Keeps the supervisor from starting etcd after a correction of the host, such as its clock. */
function stopFirst(proposal: Remedy | Refusal, evidence: ClusterEvidence): Remedy | Refusal {
  if ('reason' in proposal) {
    const commands = proposal.options.flatMap((option) => option.commands);
    // Without options, the finding keeps its own steps, which begin with the stop.
    return commands.every(({ program }) => program === 'etcdscope') ? proposal : { ...proposal, options: [] };
  }
  const { isRepairable, stop } = supervisorOf(findHostEtcd(evidence));
  if (!isRepairable || proposal.steps.some(controlsEtcd)) {
    return proposal;
  }
  return {
    ...proposal,
    steps: [...stop(), ...proposal.steps],
    cautions: [
      ...(proposal.cautions ?? []),
      'etcd has another fault, so it stays stopped: run triage afterwards',
    ],
  };
}

/** The plan checks the data of each start that a step declares. */
const controlsEtcd = ({ etcd, effects = [] }: RemedyStep): boolean =>
  etcd !== undefined || effects.some(({ kind }) => kind === 'starts-on-data');

/** If the operator has asked for other data, the success of a remedy that replaces no data would look like a restore. */
const ignoresChoice = (proposal: Remedy | Refusal): boolean =>
  'steps' in proposal && !proposal.steps.some(replacesData);

/** True if the files belong to a mounted host, where the commands of this process would not run. */
export const hasOtherRoot = (environment: RemedyContext['environment']): boolean =>
  (environment['ETCDSCOPE_ROOT'] || '/') !== '/';

/** Says why `repair` does nothing about a finding. It must agree with the finding's own steps. */
export function explainNoRemedy(finding: Finding | undefined, choices: RemedyContext['choices']): string {
  if (finding !== undefined && offersRevert(finding) && !hasChoice(choices)) {
    return 'only repair --revert undoes the edit, because it is not proven to be the cause';
  }
  return `repair has no remedy for ${finding?.code ?? 'this state'}${hasChoice(choices) ? ` with ${formatChoices(choices)[0]}` : ''}`;
}

/** Says why no remedy applies to this host. */
export function explainNoRepair({ etcd, kubernetes }: RemedyContext): string | undefined {
  const { host, sqlStore } = etcd;
  const local = findLocal(etcd);
  const installation = local?.etcd?.installation;
  if (installation !== undefined && distributionOf(installation).isManaged) {
    return `${installation.kind} manages etcd on this host`;
  }
  if (sqlStore !== undefined || distributionOf(kubernetes?.host).isManaged) {
    return 'a distribution manages the store of this host';
  }
  if (local?.hungDisk !== undefined) {
    return 'no step can help while the disk of this host’s member does not respond';
  }
  if (isDefragmenting(etcd)) {
    return 'this host’s member is being defragmented, and must not be restarted';
  }
  return host?.isSource === true ? undefined : 'this host’s files do not describe the cluster';
}
