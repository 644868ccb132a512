/** Writes a change into the title, the evidence and the advice of a finding. */

import { posix } from 'node:path';
import { formatAge } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { controlUnits } from '../../../etcd/distributions/steps/operations.js';
import { joinTexts, listParts, message, type Text } from '../../../messages/message.js';
import { onThisHost, repairCommand, type TypedCommand } from '../../../messages/typed-command.js';
import {
  type Change,
  type Changes,
  type FileChange,
  judgeRevert,
  type ManifestChange,
  type Part,
  type UnloadedFile,
} from '../../evidence/changes/evidence.js';
import type { Observed } from '../../evidence/changes/parts.js';
import {
  chainFacts,
  citeFile,
  type Fact,
  type Facts,
  formatFact,
  listFacts,
  nameOwnLog,
} from '../../evidence/facts.js';
import { findDownMember } from '../../evidence/host/down-member.js';
import { findServingOnHost } from '../../evidence/host/own-member.js';
import { buildTitle } from '../../evidence/title.js';
import { type Advice, type Finding, type FindingChange, joinSteps, listSteps } from '../../result/finding.js';
import { hasTrait } from '../../result/traits.js';
import { addNote, joinAdvice } from '../advice.js';
import { isKubectlDown } from '../kubernetes/host/api-server-fault.js';
import { findWrongEtcdServers } from '../kubernetes/host/etcd-servers.js';
import { needsStop, restoreStop } from '../steps/stop-first.js';
import { adviseOnFile, findCorrection } from './corrections.js';

type Context = Changes & Observed & { readonly part: Part };

const partNames: Readonly<Record<Part, string>> = {
  runtime: 'the container runtime',
  kubelet: 'the kubelet',
  etcd: 'etcd',
  'kube-apiserver': 'the API server',
  'kube-controller-manager': 'the controller manager',
  'kube-scheduler': 'the scheduler',
};

const nameFile = ({ path }: Change): string => safeText(posix.basename(path));
const describeAge = (atMs: number, { etcd }: Context): string =>
  `${formatAge(Math.max(1_000, etcd.probedAtMs - atMs))} ago`;

const cite = ({ path, lines }: Change): Fact => citeFile(safeText(path), lines);
const locate = (change: Change): string => formatFact(cite(change));

export function addChange(finding: Finding, change: Change, context: Context): Finding {
  switch (change.kind) {
    case 'manifest':
      return explainByManifest(finding, change, context);
    case 'file':
      return restoreStop(explainByFile(finding, change, context), context.etcd);
    case 'unloaded':
      return explainByUnloaded(finding, change, context);
  }
}

const summarize = (
  { path, part, changedAtMs, lines }: Change,
  basis: FindingChange['basis'],
): FindingChange => ({
  path: safeText(path),
  program: part,
  basis,
  changedAtMs,
  lines,
});

function describeFailure({ severity, title, cause }: Finding, { part, kubernetes }: Context): string {
  // After a warning, the kubelet may still work.
  if (part === 'kubelet' && severity !== 'critical' && cause === undefined) {
    return title;
  }
  if (part !== 'kube-apiserver' || kubernetes === undefined) {
    return `${partNames[part]} fails`;
  }
  if (severity === 'critical' && isKubectlDown(kubernetes)) {
    return 'kubectl is down';
  }
  return `${partNames[part]} ${kubernetes.hostApiServer?.readiness.kind === 'not-ready' ? 'is not ready' : 'fails'}`;
}

/** Names the change as the cause in the title. The rule's own title moves into the evidence. */
function blame(finding: Finding, change: Change, context: Context, detail?: Facts): Finding {
  const { failedAtMs } = context;
  const { changedAtMs } = change;
  const failure = describeFailure(finding, context);
  if (changedAtMs === undefined) {
    return {
      ...finding,
      change: summarize(change, 'cause'),
      evidence: listFacts(detail, change.lines.length > 0 ? cite(change) : '', finding.evidence),
    };
  }
  const { title: own, titleParts } = finding.shortTitle ?? finding;
  // If the title names no cause, the evidence comes first, and must then name the program itself.
  const facts =
    titleParts?.detail !== undefined
      ? [own, finding.evidence]
      : [nameOwnLog(finding.evidence, partNames[context.part]), own];
  // Somebody may have edited the file again, or for another reason, after the failure.
  const isLater = changedAtMs - (failedAtMs ?? changedAtMs) > 60_000;
  return {
    ...finding,
    change: {
      ...summarize(change, 'cause'),
      workedUntilMs: Math.min(changedAtMs, failedAtMs === undefined || !isLater ? Infinity : failedAtMs),
    },
    ...buildTitle(
      `${failure}${isLater ? ', and' : ' since'} ${nameFile(change)} was changed${isLater ? '' : ','} ${describeAge(changedAtMs, context)}`,
    ),
    shortTitle: buildTitle(failure, `${nameFile(change)} changed`),
    evidence: listFacts(cite(change), detail, ...facts.filter((fact) => fact !== failure)),
  };
}

/** Mentions the change in the evidence, without calling it the cause. */
function correlate(finding: Finding, change: Change, context: Context, detail?: Facts): Finding {
  const { changedAtMs } = change;
  const leadMs = (context.failedAtMs ?? Number.NaN) - (changedAtMs ?? Number.NaN);
  const when =
    leadMs >= 1_000
      ? `${formatAge(leadMs)} before the first failure`
      : leadMs > -60_000
        ? 'at the time of the first failure'
        : describeAge(changedAtMs ?? 0, context);
  const subject = change.lines.length === 0 ? locate(change) : `${locate(change)},`;
  const correlation = changedAtMs === undefined ? '' : `a correlation: ${subject} was changed ${when}`;
  return {
    ...finding,
    change: summarize(change, 'correlation'),
    evidence: listFacts(correlation, detail, finding.evidence),
  };
}

function explainByManifest(finding: Finding, found: ManifestChange, context: Context): Finding {
  // A correction in place would let etcd start. A revert is safe, because `repair` checks the data first.
  const change = needsStop(finding, context.etcd) ? { ...found, editFault: undefined } : found;
  const { state, changedAtMs, doubt } = change;
  // `isKnown`: the rule itself has found a fault of the changed part that waiting does not fix.
  const { kubernetes, part } = context;
  const isNamed =
    (finding.cause ?? 'start-pending') !== 'start-pending' ||
    (part === 'kube-apiserver' && kubernetes && findWrongEtcdServers(kubernetes));
  const isKnown = isNamed && change.part === part;
  if (state === 'starting' && !isKnown) {
    return explainByStart(finding, change, context);
  }
  const hasWorked = state === 'became-ready' && !(isKnown && change.data?.present !== undefined);
  if (hasWorked) {
    return offerRevert(finding, change, context, describeWorking(change, context));
  }
  if (judgeRevert(change) !== 'clear' || (change.part === 'etcd' && !isKnown && mayLackPeers(context))) {
    return offerRevert(finding, change, context, doubt);
  }
  const detail =
    changedAtMs === undefined
      ? `${safeText(change.path)} is lost, and its mirror pod is recorded`
      : undefined;
  const blamed = blame(finding, change, context, detail);
  // The evidence is shortened to leave screen rows for the lines to paste. The title of this rule has all its facts.
  const isBrief = finding.rule === 'static-pods' && Boolean(findCorrection(change)?.pastes.length);
  return (
    putCorrectionFirst(
      isBrief ? { ...blamed, evidence: finding.title } : blamed,
      change,
      'or take the whole edit out',
      [repairCommand],
    ) ?? {
      ...blamed,
      next: needsStop(finding, context.etcd)
        ? 'let repair take the edit out, because it checks the data before etcd starts'
        : describeRevert(change),
      commands: [repairCommand],
    }
  );
}

function explainByStart(finding: Finding, change: ManifestChange, context: Context): Finding {
  const correlated = correlate(finding, change, context, 'the new version has not become ready yet');
  return hasTrait(finding, 'outlasts-start')
    ? keepSteps(correlated, change, context)
    : {
        ...correlated,
        next: 'wait for the kubelet, which needs a few minutes to replace and start a pod, and then run triage again',
        commands: [],
      };
}

/** The pod of an API server that fails the kubelet's probes is not ready, whatever `/readyz` tells triage. */
function describeWorking({ part }: ManifestChange, { kubernetes }: Context): string {
  const { readiness, deadProbe } = (part === 'kube-apiserver' && kubernetes?.hostApiServer) || {};
  const failsProbes = readiness?.kind === 'ready' && (readiness.needsCredentials || deadProbe);
  return `the new version ${failsProbes ? 'serves requests' : 'has become ready'}`;
}

function describeRevert({ changedAtMs, lines }: ManifestChange): string {
  if (changedAtMs === undefined) {
    return 'rebuild the manifest from its mirror pod';
  }
  const named = new Set(lines.map(({ number }) => number)).size === 1 ? 'that line' : 'these lines';
  return lines.length > 0 && lines.every(({ sign }) => sign === '+')
    ? `take ${named} out`
    : `put ${named} back`;
}

/** The operator wanted the edit, so the revert is the second choice. Undefined if no correction is known. */
function putCorrectionFirst(
  finding: Finding,
  change: ManifestChange,
  second: Text,
  commands: readonly TypedCommand[],
): Finding | undefined {
  const correction = findCorrection(change);
  // A corrected line would start etcd on other data, which needs a choice.
  return correction === undefined || finding.change === undefined || change.data?.present !== undefined
    ? undefined
    : { ...finding, change: { ...finding.change, correction }, next: [correction.text, second], commands };
}

/** Offers no revert. The finding's own steps follow a correction. */
function keepSteps(finding: Finding, change: ManifestChange, { part }: Context): Finding {
  const second = message`if that does not help, ${joinSteps(finding.next)}`;
  return (
    (change.part === part && putCorrectionFirst(finding, change, second, finding.commands ?? [])) || finding
  );
}

const revertCommand = onThisHost('repair', '--revert');

export const offersRevert = ({ next }: Finding): boolean =>
  listSteps(next).flatMap(listParts).includes(revertCommand);

function offerRevert(finding: Finding, change: ManifestChange, context: Context, detail?: Facts): Finding {
  const correlated = correlate(finding, change, context, detail);
  const verdict = judgeRevert(change);
  if (verdict === 'upgraded' || verdict === 'outranked') {
    return verdict === 'upgraded' ? keepSteps(correlated, change, context) : correlated;
  }
  // `repair` cannot revert a manifest that the steps have parked.
  const instead = needsStop(finding, context.etcd) ? 'skip all these steps, and ' : '';
  const note = message`if the edit is the cause, ${instead}take it out with: ${revertCommand}`;
  const second = message`or, if the edit was a mistake, take it out with: ${revertCommand}`;
  return (
    (change.part === context.part ? putCorrectionFirst(correlated, change, second, []) : undefined) ?? {
      ...correlated,
      next: addNote(finding.next, note),
    }
  );
}

/** A member that runs does not become ready without a quorum, whatever its manifest says. */
const mayLackPeers = ({ etcd }: Observed): boolean =>
  etcd.members.length > 1 &&
  (findServingOnHost(etcd) !== undefined || findDownMember(etcd)?.isRunning === true);

function explainByFile(finding: Finding, change: FileChange, context: Context): Finding {
  const { isCause, detail, path, fault } = change;
  const advice = fault && adviseOnFile(path, fault);
  if (isCause) {
    return { ...blame(finding, change, context, detail), ...(advice ?? adviseCorrection(finding, change)) };
  }
  // A rule that knows the cause names the lines itself, so the note stays short and leaves screen rows for the rule's
  // steps.
  if (finding.cause !== undefined && change.isUncompared) {
    return {
      ...finding,
      change: summarize(change, 'correlation'),
      evidence: listFacts(finding.evidence, chainFacts(`${nameFile(change)}: `, detail ?? [])),
    };
  }
  return {
    ...correlate(finding, change, context, detail),
    ...(advice &&
      joinAdvice(finding, message`if that does not help, ${joinTexts(listSteps(advice.next), ', and ')}`)),
  };
}

/**
 * Advises a correction of the file and a restart. Undefined if the rule knows the exact cause, because its advice is
 * better.
 */
function adviseCorrection({ cause }: Finding, change: FileChange): Advice | undefined {
  const isUnit = /\.service(?:\.d\/|$)/u.test(change.path);
  const unit = change.part === 'kubelet' ? change.part : /containerd|crio|docker/u.exec(change.path)?.[0];
  // Many settings can make the setup of the cgroups fail, so the line that the error names says more.
  const isVague =
    cause === undefined ||
    cause === 'kubelet-down' ||
    cause === 'runtime-down' ||
    (cause === 'kubelet-cgroups' && change.lines.length > 0);
  return unit !== undefined && isVague
    ? {
        next: [`correct ${locate(change)}`, `restart ${unit === 'kubelet' ? 'the kubelet' : unit}`],
        commands: [...(isUnit ? [controlUnits('daemon-reload', [])] : []), controlUnits('restart', [unit])],
      }
    : undefined;
}

function explainByUnloaded(finding: Finding, change: UnloadedFile, context: Context): Finding {
  const { part, changedAtMs, startedAtMs } = change;
  return {
    ...finding,
    change: summarize(change, 'not-loaded'),
    ...buildTitle(`${partNames[part]} still uses the old ${nameFile(change)}, and must be restarted`),
    shortTitle: buildTitle(`${partNames[part]} must be restarted`),
    evidence: listFacts(
      `${locate(change)} was replaced ${describeAge(changedAtMs, context)}, but the process started ${describeAge(startedAtMs, context)}`,
      finding.title,
      finding.evidence,
    ),
    next: `restart ${partNames[part]}, which reads its certificates and other files only when it starts`,
    commands: [repairCommand],
  };
}
