import { machineActor, machineFiles, openAuditLog, readAuditLog } from '../../../actions/plans/audit-file.js';
import { type MemberChange, planMemberChange } from '../../../actions/plans/member-change.js';
import type { MaintenancePlan, PlanResult } from '../../../actions/plans/plan.js';
import { type MaintenancePorts, runPlan } from '../../../actions/plans/run.js';
import { PlanDroppedError } from '../../../actions/plans/same-cluster.js';
import { LoadMeter } from '../../../actions/prepare/measure-load.js';
import { prepareLoad } from '../../../actions/prepare/prepare-load.js';
import {
  collectHostEvidence,
  collectMembershipFacts,
  type HistoryPorts,
  prepareCompact,
  prepareDefragment,
  prepareDisarm,
  prepareReclaim,
} from '../../../actions/prepare/prepare-plan.js';
import { prepareSnapshot } from '../../../actions/prepare/prepare-snapshot.js';
import { describeRecovery } from '../../../actions/recovery/guide.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { HangupError } from '../../../base/errors/hangup.js';
import { safeText } from '../../../base/text/safe-text.js';
import { findProvenRevision } from '../../../etcd/client/continuity/check.js';
import type { RevisionClock } from '../../../keyspace/history/revision-clock.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { noCommandFlags } from '../../../messages/command-flags.js';
import { LocalEvidence, rememberSnapshot } from '../../../triage/probe-backups.js';
import { checkPlanned, renewPlan } from '../../effects/check-planned.js';
import { findAuditLog } from '../../effects/find-audit-log.js';
import type { Services } from '../../effects/services.js';
import { resolveSnapshotPath } from '../../effects/user-path.js';
import type { EffectSlots, RunEffect } from '../../state/step.js';
import type { PlannedId } from '../list.js';
import type { ActionsEffect, ActionsEvent } from '../state.js';
import { measureForecast } from './forecast.js';
import { chooseOwnMember, describeOwnStart, runWithOwnMembers } from './own-members.js';
import { runRepairEffect } from './repair.js';
import { getStoredReads } from './stored-reads.js';

/** Stops the latest run of a session. */
const stops = new WeakMap<Services, AbortController>();

/** Stops the reads of a session for an action on keys, or for a report. */
const reads = new WeakMap<Services, AbortController>();

function beginReading(services: Services): AbortSignal {
  const stop = new AbortController();
  reads.set(services, stop);
  return AbortSignal.any([stop.signal, services.signal]);
}

type Dispatch = (event: ActionsEvent) => void;

/** All plans share a slot, so that a cancelled plan cannot open in place of the next plan. */
export const actionsSlots: EffectSlots<ActionsEffect> = {
  'plan-compact': 'plan',
  'plan-reclaim': 'plan',
  'plan-snapshot': 'plan',
  'plan-defragment': 'plan',
  'plan-disarm': 'plan',
  'plan-member-change': 'plan',
  'plan-load': 'plan',
  'plan-rescue': 'plan',
  'plan-keys': 'plan',
  'plan-repair': 'plan',
  'renew-plan': 'plan',
  'plan-undo': 'plan',
  'measure-space': 'space',
};

export const runActionsEffect: RunEffect<ActionsEffect, ActionsEvent, Services> = (
  effect,
  services,
  dispatch,
) => {
  const reportPlan = async (action: PlannedId, prepare: () => Promise<PlanResult>): Promise<void> =>
    dispatch({ type: 'planned', action, planned: await checkPlanned(prepare, services) });
  switch (effect.type) {
    case 'plan-compact':
      void reportPlan('compact', () =>
        prepareCompact(createHistoryPorts(services, effect.clock), effect.target, effect.contextName),
      );
      return;
    case 'plan-reclaim': {
      const { snapshotFile: file, contextName } = effect;
      const options = {
        target: undefined,
        snapshotPath: file && resolveSnapshotPath(file, services.environment),
      };
      void reportPlan('reclaim', () =>
        prepareReclaim(createHistoryPorts(services, []), options, contextName),
      );
      return;
    }
    case 'plan-snapshot': {
      const path = resolveSnapshotPath(effect.file, services.environment);
      void reportPlan('snapshot', () => prepareSnapshot(services, path, effect.contextName));
      return;
    }
    case 'plan-defragment':
      void reportPlan('defragment', () => prepareDefragment(services, effect.contextName, effect.members));
      return;
    case 'plan-disarm':
      void reportPlan('disarm', () => prepareDisarm(services, effect.alarm, effect.contextName));
      return;
    case 'plan-member-change':
      void reportPlan('members', () => prepareMemberChange(services, effect.change, effect.contextName));
      return;
    case 'plan-load':
      void reportPlan('check-perf', () => prepareLoad(services, effect.options, effect.contextName));
      return;
    case 'plan-rescue':
      // The promise rejects when the inspector ends.
      reportPlan('rescue', () => planRescue(services)).catch(() => undefined);
      return;
    case 'plan-keys': {
      const signal = beginReading(services);
      void import('./keys.js').then(({ planKeys }) => planKeys(effect, services, signal, dispatch));
      return;
    }
    case 'plan-undo': {
      const signal = beginReading(services);
      void reportPlan('undo', async () => (await import('./undo.js')).planUndo(effect, services, signal));
      return;
    }
    case 'measure-space':
      void measureForecast(effect, services).then((forecast) =>
        dispatch({ type: 'space-measured', forecast }),
      );
      return;
    case 'check-history': {
      const { client, signal } = services;
      void findProvenRevision(
        (request) => client.kv.range(request, { signal, unexplained: true }),
        effect.writes,
      )
        .catch(() => undefined)
        .then((provenRevision) => dispatch({ ...effect, type: 'history-checked', provenRevision }));
      return;
    }
    case 'renew-plan':
      void renewPlan(effect.plan).then((planned) => dispatch({ type: 'plan-renewed', planned }));
      return;
    case 'describe-recovery':
      dispatch({
        type: 'recovery-described',
        guide: describeRecovery(effect.evidence, effect.advice),
      });
      return;
    case 'stop-reading':
      reads.get(services)?.abort();
      return;
    case 'write-report': {
      const signal = beginReading(services);
      void import('./report.js')
        .then(({ writeReport }) => writeReport(effect, services, signal))
        .then((event) => signal.aborted || dispatch(event));
      return;
    }
    case 'plan-repair':
    case 'confirm-repair':
    case 'stop-repair':
      runRepairEffect(effect, services, dispatch);
      return;
    case 'run-plan':
      void executePlan(effect.plan, services, dispatch);
      return;
    case 'stop-run':
      stops
        .get(services)
        ?.abort(effect.isHangup ? new HangupError() : effect.found && new PlanDroppedError(effect.found));
  }
};

function createHistoryPorts(services: Services, clock: RevisionClock): HistoryPorts {
  const { client, signal, readHost, registryRoot, environment } = services;
  return {
    client,
    signal,
    readHost,
    nowMs: () => services.nowMs(),
    clock,
    addBackups: (evidence) => new LocalEvidence({ environment, endpoints: client.endpoints }).add(evidence),
    registryRoots: likelyRoots(registryRoot),
    reads: getStoredReads(services),
  };
}

async function prepareMemberChange(
  services: Services,
  change: MemberChange | 'add-own',
  contextName: string,
): Promise<PlanResult> {
  const { client, signal, readHost } = services;
  const ports = {
    client,
    signal,
    readHost,
    nowMs: () => services.nowMs(),
    pause: (ms: number) => new Promise<void>((done) => services.after(ms, done)),
    readAuditLog: () => readAuditLog(findAuditLog(services)),
  };
  const facts = await collectMembershipFacts(ports, contextName);
  const wanted: MemberChange =
    change === 'add-own' ? { kind: 'add', member: await chooseOwnMember(facts.evidence) } : change;
  return describeOwnStart(planMemberChange(facts, wanted), services.ownMembers);
}

async function planRescue(services: Services): Promise<PlanResult> {
  const { prepareRescue } = await import('../../../actions/rescue/prepare-rescue.js');
  const { client, signal, readHost, environment } = services;
  const ports = { client, signal, readHost, environment, nowMs: () => services.nowMs() };
  return prepareRescue(
    { again: ['rescue'] },
    { ...ports, fetcher: services.fetcher, onProgress: () => undefined },
  );
}

/** Runs a plan. If the inspector ends, the run ends after the current step. */
async function executePlan(plan: MaintenancePlan, services: Services, dispatch: Dispatch): Promise<void> {
  const stop = new AbortController();
  stops.set(services, stop);
  const either = AbortSignal.any([stop.signal, services.signal]);
  const [step] = plan.steps;
  const meter = step?.kind === 'load-test' ? new LoadMeter(services) : undefined;
  await meter?.begin();
  const ports = createPorts(services);
  const result = await runWithOwnMembers(plan, services.ownMembers, stop, (onEvent) =>
    runPlan(plan, ports, either, (event) => {
      dispatch({ type: 'run-progressed', event });
      onEvent(event);
    }).catch((error: unknown) => ({
      outcome: 'failed',
      message: safeText(explainError(error)),
      steps: [],
      auditPath: ports.audit.path,
    })),
  );
  const figures = result.outcome === 'done' ? result.steps[0]?.load : undefined;
  const load =
    figures === undefined || step?.kind !== 'load-test' ? undefined : await meter?.judge(step, figures);
  dispatch({ type: 'run-ended', result, load });
}

function createPorts(services: Services): MaintenancePorts {
  const { environment } = services;
  return {
    client: services.client,
    readHost: services.readHost,
    commandFlags: services.commandFlags ?? noCommandFlags,
    collect: (silentEndpoints) => collectHostEvidence({ ...services, silentEndpoints }),
    audit: openAuditLog(findAuditLog(services), machineFiles),
    actor: machineActor(environment),
    rememberSnapshot: (clusterId, path) => rememberSnapshot(environment, clusterId, path),
    isReadOnly: services.isWritable !== true,
    nowMs: () => services.nowMs(),
    pause: (ms) => new Promise((done) => services.after(ms, done)),
  };
}
