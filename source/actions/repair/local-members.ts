/** Lets the remedies, which know only "this host's member", work on each of several local members. */

import { safeText } from '../../base/text/safe-text.js';
import { findChosenKey, onLocalMember } from '../../etcd/connect/discovery/chosen-member.js';
import { type HostEtcd, keyOf } from '../../etcd/distributions/installation.js';
import { selectMember } from '../../etcd/distributions/printed-steps.js';
import { distributionOf, supervisorOf } from '../../etcd/distributions/registry.js';
import { listControlledUnits } from '../../etcd/distributions/steps/operations.js';
import { listStepEffects, type RemedyStep } from '../../etcd/distributions/steps/remedy-step.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import {
  findLocal,
  findViewByKey,
  hasSeveralLocal,
  listLocalViews,
} from '../../triage/evidence/host/own-member.js';
import { nameOwn } from '../../triage/evidence/host/shared-host.js';
import { type Finding, isAbout } from '../../triage/result/finding.js';
import type { Remedy, RemedyContext, Sequel } from './remedy.js';

/** @param key undefined to work on the member that the caller works on */
export const onMember = <T>(key: string | undefined, work: () => T): T =>
  key === undefined ? work() : onLocalMember(key, work);

/** False if `findMember` finds this member by itself, as the only one that this host's files describe. */
const needsKey = (members: readonly HostEtcd[]): boolean =>
  findChosenKey() !== undefined ||
  members.length > 1 ||
  distributionOf(members[0]?.installation).isContainer === true;

export const listLocalEtcds = ({ installations = [] }: ClusterEvidence): readonly HostEtcd[] =>
  installations.flatMap(({ etcd }) => etcd ?? []);

/** Returns `Remedy.member` for this host's member. */
export function findMemberKey(view: ClusterEvidence): string | undefined {
  const etcd = findLocal(view)?.etcd;
  return etcd !== undefined && needsKey(listLocalEtcds(view)) ? keyOf(etcd) : undefined;
}

/** The arguments that make `rescue` or `rejoin` work on this host's member. */
export function selectOwnMember(view: ClusterEvidence): readonly string[] {
  const etcd = findLocal(view)?.etcd;
  return etcd !== undefined && findMemberKey(view) !== undefined ? selectMember(etcd) : [];
}

export const listOtherViews = (view: ClusterEvidence): readonly ClusterEvidence[] =>
  listLocalViews(view).filter((each) => findLocal(each) !== findLocal(view));

export const nameOwnMember = (view: ClusterEvidence): string => nameOwn(view, 'this host’s member');

export const nameOwnData = (view: ClusterEvidence): string => `the data of ${nameOwn(view, 'this host')}`;

export function isOfOtherMember(finding: Finding, view: ClusterEvidence): boolean {
  const concerns = (each: ClusterEvidence): boolean => isAbout(finding, nameOwnMember(each));
  return !concerns(view) && listOtherViews(view).some(concerns);
}

/** Makes the member with this key "this host's member", and leaves out the findings about the other local members. */
export function focusOn<Context extends RemedyContext>(context: Context, key: string | undefined): Context {
  const view = key === undefined ? undefined : findViewByKey(context.etcd, key);
  return view === undefined
    ? context
    : { ...context, etcd: view, findings: context.findings.filter((each) => !isOfOtherMember(each, view)) };
}

const controlsUnit = ({ command }: RemedyStep, unit: string): boolean =>
  listControlledUnits(command, 'stop', 'reset-failed', 'restart').includes(unit);

/** A unit's steps speak of etcd, which does not say enough on a host with several members. */
export function nameUnit(steps: readonly RemedyStep[], view: ClusterEvidence): readonly RemedyStep[] {
  const { etcdUnit } = supervisorOf(findLocal(view)?.etcd);
  return steps.map((step) =>
    etcdUnit !== undefined && hasSeveralLocal(view) && controlsUnit(step, etcdUnit)
      ? { ...step, text: `${step.text} (${safeText(etcdUnit)}.service)` }
      : step,
  );
}

/** Returns a step of the member with this key as the steps of another member's remedy must have it. */
export function toOtherMember(step: RemedyStep, member: string): RemedyStep {
  const { etcd: _, doneIf: _doneIf, until, ...rest } = step;
  return {
    ...rest,
    effects: [{ kind: 'on-other-member', member, effects: listStepEffects(step) }],
    until: until?.kind === 'etcd-stopped' ? { ...until, member } : until,
  };
}

/** The steps of the further members, for a plan's text and its checks. */
export const listSequelSteps = ({ sequels = [] }: Pick<Remedy, 'sequels'>): readonly RemedyStep[] =>
  sequels.flatMap(({ member, steps }) => steps.map((step) => toOtherMember(step, member)));

export const toSequel = (view: ClusterEvidence, steps: readonly RemedyStep[]): Sequel => ({
  member: findMemberKey(view) ?? '',
  steps: nameUnit(steps, view),
});
