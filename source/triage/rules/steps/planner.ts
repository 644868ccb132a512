/**
 * Rules say what to do, whatever runs the member. This planner makes their steps safe for the present state, and gives
 * them the form of this host. It reads only their data: marks, settings and typed commands.
 */

import { mapCommands } from '../../../messages/message.js';
import { placeSettings } from '../../../messages/render.js';
import type { TypedCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findHostEtcd, hasSeveralLocal } from '../../evidence/host/own-member.js';
import type { KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import { type Finding, type Step, toAdvice, toSteps } from '../../result/finding.js';
import { recreateContainers } from './container-settings.js';
import { addKubectlTarget } from './kubectl-target.js';
import { planForPods } from './pods.js';
import { addRestartNote } from './restart-note.js';
import { aimAtMember } from './select-member.js';
import { addStop, findLeadingStop } from './stop-first.js';

interface PlanContext {
  /** On a host with several members, the view of the member that the findings are about. */
  readonly etcd: ClusterEvidence | undefined;
  /** Set for the findings about Kubernetes, which are shown after the findings about etcd. */
  readonly kubernetes?: KubernetesEvidence;
}

/** @param findings in the order in which they are shown */
export function planFindings(findings: readonly Finding[], context: PlanContext): readonly Finding[] {
  const leading = findLeadingStop(findings, context.etcd, context.kubernetes !== undefined);
  return findings.map((finding) => withSteps(finding, planSteps(finding, context, finding === leading)));
}

/** The steps before an upgrade are for members that work, on any host. */
export const planForUpgrade = (finding: Finding, etcd: ClusterEvidence | undefined): Finding =>
  withSteps(finding, addRestartNote(toSteps(finding), finding, etcd));

function withSteps(finding: Finding, steps: readonly Step[]): Finding {
  const [first, ...later] = steps;
  return first === undefined
    ? finding
    : { ...finding, ...toAdvice(steps), ...(later.length === 0 && { next: first.text }) };
}

/** @param isLeading true for the first finding whose steps may need a stop of the member */
function planSteps(finding: Finding, { etcd, kubernetes }: PlanContext, isLeading: boolean): readonly Step[] {
  const given = kubernetes === undefined ? toSteps(finding) : addKubectlTarget(toSteps(finding), kubernetes);
  if (etcd === undefined) {
    return addRestartNote(given, finding, etcd);
  }
  const safe = addStop(given, finding, etcd, isLeading);
  if (kubernetes !== undefined) {
    return addRestartNote(safe, finding, etcd);
  }
  const noted = addRestartNote(planForPods(safe, finding, etcd), finding, etcd);
  return recreateContainers(noted, finding, etcd).map((step) => placeOnHost(step, etcd));
}

/** Writes the settings as this host has them. With several members, a command must name its member. */
function placeOnHost({ text, commands }: Step, evidence: ClusterEvidence): Step {
  const etcd = findHostEtcd(evidence);
  const aim = (command: TypedCommand): TypedCommand =>
    etcd !== undefined && hasSeveralLocal(evidence) ? aimAtMember(command, etcd) : command;
  return { text: mapCommands(placeSettings(text, etcd?.settingPlace), aim), commands: commands.map(aim) };
}
