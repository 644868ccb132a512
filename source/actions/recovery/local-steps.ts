/** Steps for one of several members on this host. Each command names its member, so that it can be typed here. */

import type { HostEtcd } from '../../etcd/distributions/installation.js';
import { listStartCommands, listStopCommands, selectMember } from '../../etcd/distributions/printed-steps.js';
import type { ProcedureStep } from '../../etcd/distributions/procedures/script.js';
import { nameRunner } from '../../etcd/distributions/runner-name.js';
import { joinTexts, mapCommands, type Part, type Text } from '../../messages/message.js';
import { comment, isComment, isForOtherHost, type Script, type ScriptLine } from '../../messages/script.js';
import {
  type EtcdscopeCommand,
  onExamined,
  onThisHost,
  type TypedCommand,
  worksOnHost,
} from '../../messages/typed-command.js';
import { aimAtMember } from '../../triage/advise.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import {
  findLocal,
  findMemberOnHost,
  hasSeveralLocal,
  listLocalViews,
} from '../../triage/evidence/host/own-member.js';
import { nameLocal } from '../../triage/evidence/host/shared-host.js';
import type { RecoveryGuide, RecoveryProcedure } from './outline.js';
import { runWhileStopped } from './steps.js';

export const findViewCalled = (evidence: ClusterEvidence, label: string): ClusterEvidence | undefined =>
  hasSeveralLocal(evidence) ? listLocalViews(evidence).find((view) => nameLocal(view) === label) : undefined;

/**
 * Returns a step on the host of a member, which may be this host.
 * @param action follows the name, such as `: stop etcd`
 */
export function placeStep(
  evidence: ClusterEvidence,
  label: string,
  action: string,
  lines: Script,
): ProcedureStep {
  const etcd = findLocal(findViewCalled(evidence, label))?.etcd;
  return etcd === undefined
    ? { text: `On the host of ${label}${action}`, lines }
    : {
        text: `Here, for ${label}${action}`,
        lines: lines.map((line) => (isForOtherHost(line) ? aimAt(line, etcd) : line)),
      };
}

function aimAt(command: EtcdscopeCommand, etcd: HostEtcd): TypedCommand {
  const here = { ...command, target: 'this-host' } as const;
  if (command.words[0] === 'repair') {
    return { ...here, words: [...here.words, ...selectMember(etcd)] };
  }
  return worksOnHost({ ...command, target: 'examined' })
    ? aimAtMember(here, etcd)
    : { ...command, target: 'examined', endpoints: etcd.clientUrls.slice(0, 1) };
}

export function listStopLines(view: ClusterEvidence): Script {
  const etcd = findLocal(view)?.etcd;
  const commands = etcd === undefined ? [] : listStopCommands(etcd);
  const runner = etcd && nameRunner(etcd);
  return commands.length > 0 ? commands : [comment(`Stop ${runner ?? nameLocal(view)}, and keep its data.`)];
}

/** Stops the member, lets `rescue` or `rejoin` replace its data, and starts it. */
function replaceData(view: ClusterEvidence, words: readonly string[], afterStart?: TypedCommand): Script {
  const etcd = findLocal(view)?.etcd;
  if (etcd === undefined) {
    return [];
  }
  const command = aimAtMember(onThisHost(...words), etcd);
  if (listStartCommands(etcd, 'stopped').length > 0) {
    return runWhileStopped(etcd, { command, isGuarded: false, ...(afterStart && { afterStart }) });
  }
  return [
    ...listStopLines(view),
    command,
    comment(`Start ${nameLocal(view)} as before.`),
    ...(afterStart ? [afterStart] : []),
  ];
}

export const describeLocalRescue = (view: ClusterEvidence): ProcedureStep => ({
  text: `Here: make ${nameLocal(view)} a new cluster of one. This shows its plan, asks first, and keeps the old files`,
  lines: replaceData(view, ['rescue']),
});

/** @param peerUrl of a member of the cluster to join */
export function describeLocalJoin(
  view: ClusterEvidence,
  peerUrl: string,
  flags: readonly string[] = [],
): ProcedureStep {
  const promotion = onExamined('member', 'promote', findPeerUrl(view), '--wait');
  return {
    text: `Here: have ${nameLocal(view)} join that cluster. Its old data is moved aside and kept`,
    lines: replaceData(view, ['rejoin', peerUrl, ...flags], promotion),
  };
}

export const findPeerUrl = (view: ClusterEvidence): string =>
  [...(findLocal(view)?.etcd?.peerUrls ?? []), ...(findMemberOnHost(view)?.peerUrls ?? [])][0] ?? 'PEER_URL';

/** Makes each `rescue` and `rejoin` that names no member act on the member of the view. */
export function selectInGuide(guide: RecoveryGuide, view: ClusterEvidence): RecoveryGuide {
  const etcd = findLocal(view)?.etcd;
  if (etcd === undefined || !hasSeveralLocal(view)) {
    return guide;
  }
  const inText = (text: Text | Part): Text =>
    mapCommands(joinTexts([text]), (command) => aimAtMember(command, etcd));
  const inLine = (line: ScriptLine): ScriptLine => {
    if (isComment(line)) {
      return comment(inText(line.comment));
    }
    return typeof line === 'object' && 'program' in line ? aimAtMember(line, etcd) : line;
  };
  const inProcedure = ({ title, steps }: RecoveryProcedure): RecoveryProcedure => ({
    title,
    steps: steps.map(({ text, lines }) => ({ text, lines: lines.map(inLine) })),
  });
  const { first, ways, restore } = guide;
  return {
    ...guide,
    first: first.map(inText),
    ways: ways.map(inProcedure),
    restore: restore && inProcedure(restore),
  };
}
