import { placeSettings } from '../../../messages/render.js';
import { findHostEtcd } from '../../../triage/evidence/host/own-member.js';
import { addHostReport, MetricsReader } from '../../../triage/probe.js';
import { canRun, failedChecks, type PlanCheck, type PlanDraft } from '../plan.js';
import { listEffects, type StepEffect } from '../step-kinds.js';
import { checkClone } from './clone.js';
import { addNeededMetrics, type CheckPorts, deriveChecks, deriveHostChecks } from './derive-checks.js';
import type { KeysEffect } from './effect.js';
import { sumVolumes } from './write-volume.js';

/** Adds the checks that follow from the effects of the steps. Every plan passes through here before it is shown. */
export async function checkPlan<Plan extends PlanDraft>(given: Plan, ports: CheckPorts): Promise<Plan> {
  const ofClone = checkClone(given, ports.commandFlags);
  const plan = await checkHostSteps(addChecks(given, ofClone, [...ofClone, ...given.checks]), ports);
  const [first] = plan.steps;
  if (first === undefined || plan.evidence === undefined) {
    return plan;
  }
  const effects = joinWrites(plan.steps.flatMap((step) => listEffects(step, plan)));
  const withHost = await addHostReport(plan.evidence, plan.evidence, ports.readHost);
  const evidence = await addNeededMetrics(withHost, effects, new MetricsReader(ports));
  const derived = await deriveChecks(
    { ...ports, evidence, moment: 'plan' },
    listEffects(first, plan),
    effects,
  );
  const place = findHostEtcd(evidence)?.settingPlace;
  const all = [...derived, ...plan.checks].map((check) => ({
    ...check,
    text: placeSettings(check.text, place),
  }));
  return addChecks(plan, derived, all);
}

/** The part of `checkPlan` that needs no cluster. The result has no `host`, so these checks are made once. */
export async function checkHostSteps<Plan extends PlanDraft>(
  plan: Plan,
  ports: Pick<CheckPorts, 'signal' | 'nowMs'>,
): Promise<Plan> {
  const { host } = plan;
  if (host === undefined) {
    return plan;
  }
  const effects = plan.steps.flatMap((step) =>
    step.kind === 'host-command' || step.kind === 'replace-data' ? step.effects : [],
  );
  const signal = ports.signal ?? new AbortController().signal;
  const derived = await deriveHostChecks({ ...host, effects, signal, nowMs: ports.nowMs() });
  const checked = { ...plan, host: undefined, checkedAtMs: ports.nowMs() };
  return addChecks(checked, derived, [...plan.checks, ...derived]);
}

function addChecks<Plan extends PlanDraft>(
  plan: Plan,
  derived: readonly PlanCheck[],
  all: readonly PlanCheck[],
): Plan {
  // A plan of several steps also predicts the state for the later steps, partly with the same checks.
  const checks = new Map(all.map((check) => [JSON.stringify(check.text), check]));
  // The lines that follow a successful run must not be taken for the remedy of a failed check.
  const isRefusedHere = canRun(plan) && failedChecks(derived).length > 0;
  return { ...plan, ...(isRefusedHere && { next: undefined }), checks: [...checks.values()] };
}

/** The keys that several steps create must fit together. */
function joinWrites(effects: readonly StepEffect[]): readonly StepEffect[] {
  const isCreation = (effect: StepEffect): effect is KeysEffect =>
    effect.kind === 'writes-keys' && effect.wayBack === 'none';
  const creations = effects.filter(isCreation);
  const joined = creations.slice(0, 1).map((first) => ({
    ...first,
    volume: sumVolumes(creations.map(({ volume }) => volume)),
    leases: creations.flatMap(({ leases }) => leases),
  }));
  return [...effects.filter((effect) => !isCreation(effect)), ...joined];
}
