import { explainError } from '../../../base/errors/explain-error.js';
import { openHost } from '../../../host/host-files.js';
import type { ClusterEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { memberLabel } from '../../../triage/evidence/cluster/responding-members.js';
import { compareData } from '../../../triage/probe.js';
import { StoreMemory } from '../../../triage/probe-backups.js';
import type { Examined } from '../../../triage/result/diagnosis.js';
import { adjustTimeouts } from '../../effects/probe-timeouts.js';
import type { Services } from '../../effects/services.js';
import type { EffectSlots, RunEffect } from '../../state/step.js';
import type { TriageEffect, TriageEvent } from '../reduce.js';
import { getKubernetesChecks } from './kubernetes-checks.js';

type Dispatch = (event: TriageEvent) => void;

export const triageSlots: EffectSlots<TriageEffect> = { 'find-advice': 'advice' };

/** Stops the running comparison of a session. */
const stops = new WeakMap<Services, AbortController>();

export const runTriageEffect: RunEffect<TriageEffect, TriageEvent, Services> = (
  effect,
  services,
  dispatch,
) => {
  switch (effect.type) {
    case 'stop-comparing':
      stops.get(services)?.abort();
      break;
    case 'compare-data':
      void startComparison(effect.evidence, services, dispatch);
      break;
    case 'save-store-check':
      void saveStoreCheck(effect.isOn, services, dispatch);
      break;
    case 'find-advice':
      void findAdvice(effect.examined, services, dispatch);
      break;
    case 'follow-kubernetes':
      adjustTimeouts(services, effect.examined);
      getKubernetesChecks(services).follow(effect.examined.observations.etcd, effect.ignored, (check) =>
        dispatch({ type: 'kubernetes-checked', check }),
      );
      break;
    case 'check-kubernetes':
      getKubernetesChecks(services).checkAgain();
  }
};

async function findAdvice(examined: Examined, services: Services, dispatch: Dispatch): Promise<void> {
  const { environment, signal } = services;
  const { adviseCaller } = await import('../../../actions/repair/advice.js');
  const { addChanges } = await import('../../../triage/explain-changes.js');
  const host = openHost(environment);
  const changed = await addChanges(examined, { ...services, host, nowMs: () => services.nowMs() });
  const found = await adviseCaller(changed, { host, environment }, services.nowMs());
  if (!signal.aborted) {
    dispatch({ type: 'advice-found', found, changes: changed.observations.changes, nowMs: services.nowMs() });
  }
}

async function saveStoreCheck(isOn: boolean, services: Services, dispatch: Dispatch): Promise<void> {
  const outcome = await new StoreMemory(services.environment).saveChoice(isOn ? 'on' : 'off').then(
    () => ({}),
    (error: unknown) => ({ problem: explainError(error) }),
  );
  if (!services.signal.aborted) {
    dispatch({ type: 'store-check-saved', isOn, ...outcome });
  }
}

async function startComparison(
  evidence: ClusterEvidence,
  services: Services,
  dispatch: Dispatch,
): Promise<void> {
  const stop = new AbortController();
  stops.set(services, stop);
  const signal = AbortSignal.any([stop.signal, services.signal]);
  const dataCheck = await compareData(
    {
      client: services.client,
      nowMs: () => services.nowMs(),
      signal,
      report: (member, index, count) => {
        if (!signal.aborted) {
          dispatch({ type: 'member-asked', at: `${memberLabel(member)}, ${index + 1} of ${count}` });
        }
      },
    },
    evidence,
  );
  if (!signal.aborted) {
    dispatch({ type: 'comparison-ended', dataCheck });
  }
}
