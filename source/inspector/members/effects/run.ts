import { resolve } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { minuteMs } from '../../../base/text/quantities.js';
import { isS3Url, parseS3Url, type S3Location } from '../../../etcd/s3/location.js';
import type { Gap } from '../../../host/probe-budget.js';
import type { ClusterEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { isMeasurable } from '../../../triage/evidence/cluster/measured-members.js';
import { hasFailedStart } from '../../../triage/evidence/host/own-member.js';
import { showsRefusals } from '../../../triage/evidence/refusals/lasting.js';
import { judge } from '../../../triage/judge.js';
import {
  addResults,
  MetricsReader,
  type Probe,
  type ProbeFields,
  probeCluster,
  probes,
} from '../../../triage/probe.js';
import { LocalEvidence, StoreChecks } from '../../../triage/probe-backups.js';
import { perSession } from '../../effects/per-session.js';
import { runProbe } from '../../effects/probe-timeouts.js';
import type { Services } from '../../effects/services.js';
import { sharedTicks } from '../../effects/shared-ticks.js';
import { createSleep } from '../../effects/sleep.js';
import type { RunEffect } from '../../state/step.js';
import type { MembersEffect, MembersEvent, ProbeEffect } from '../reduce.js';
import { checkSteadiness, type SteadyCheck } from './steady-check.js';

type Dispatch = (event: MembersEvent) => void;

export const runMembersEffect: RunEffect<MembersEffect, MembersEvent, Services> = (
  effect,
  services,
  dispatch,
) => {
  if (effect.type !== 'probe') {
    // Only a cluster that this program has started needs the code.
    void import('./own-cluster.js').then(({ runOwnEffect }) => runOwnEffect(effect, services, dispatch));
    return;
  }
  void refresh(effect, services, (event) => services.signal.aborted || dispatch(event));
};

function findStore(place: string): S3Location | undefined {
  try {
    return isS3Url(place) ? parseS3Url(place) : undefined;
  } catch {
    // A malformed URL must not end the session. It is reported as a place without a backup.
    return undefined;
  }
}

const findHostPause = (services: Services): number => sharedTicks(services).stretchPause(minuteMs);

const getProbing = perSession((services) => {
  const { client, signal, readHost, environment } = services;
  const pause = (ms: number) => createSleep(services)(ms, signal).catch(() => undefined);
  const ports = { client, signal, readHost, pause, nowMs: () => services.nowMs() };
  const named = findStore(services.backups ?? '');
  const backups = services.backups && named === undefined ? resolve(services.backups) : undefined;
  const local = new LocalEvidence({ environment, endpoints: client.endpoints, backups, client });
  return {
    local,
    stores: new StoreChecks({ ...services, ...ports, local, named }),
    metrics: new MetricsReader(ports, { isBackground: true }),
    /** Later refreshes reuse what was read from this host, so a gap stays open until all of that is read again. */
    open: { gaps: [] as readonly Gap[], retryAtMs: 0 },
    latest: new Map<Probe, Run>(),
    running: new Set<Probe>(),
    read({ read, windowMs = 0 }: Probe, evidence: ClusterEvidence, previous: ClusterEvidence | undefined) {
      return read(evidence, {
        ...ports,
        previous,
        hostPauseMs: findHostPause(services),
        later: () => wait(services, windowMs).then(() => evidence),
      });
    },
  };
});

interface Run {
  readonly input: ClusterEvidence;
  readonly value: ProbeFields;
  readonly gaps: readonly Gap[];
}

/** Never ends after the session has ended. */
const wait = (services: Services, ms: number) => new Promise<void>((resolve) => services.after(ms, resolve));

/** The first retry is the next refresh. A disk that hangs must not slow down every refresh after it. */
const retryMs = 60_000;
/** Metrics that take longer are shown after the next refresh, so that they delay nothing. */
const metricsTimeoutMs = 100;

const getRefresh = perSession((): { running?: AbortController | undefined } => ({}));

async function refresh(effect: ProbeEffect, services: Services, dispatch: Dispatch): Promise<void> {
  const { open, metrics, stores } = getProbing(services);
  const isRetry = open.gaps.length > 0 && services.nowMs() >= open.retryAtMs;
  const isFresh = effect.rereadsCertificates || isRetry;
  const current = getRefresh(services);
  current.running?.abort();
  current.running = new AbortController();
  const signal = AbortSignal.any([current.running.signal, services.signal]);
  const check = checkSteadiness(effect, services);
  const read = check && (await check.steadyRead);
  if (signal.aborted) {
    return;
  }
  if (read !== undefined) {
    current.running = undefined;
    dispatch({ type: 'cluster-steady', read, nowMs: services.nowMs() });
    return;
  }
  const { value: all, gaps } = await runProbe(services, () =>
    observe(effect, { isFresh, signal, startedRead: check?.reading }, services, dispatch),
  );
  if (signal.aborted) {
    return;
  }
  current.running = undefined;
  open.gaps = isFresh
    ? gaps
    : [...open.gaps, ...gaps.filter((gap) => !open.gaps.some(({ probe }) => probe === gap.probe))];
  open.retryAtMs = isRetry ? services.nowMs() + retryMs : open.retryAtMs;
  if (effect.previous === undefined) {
    dispatch({ type: 'probed', judge, evidence: all, gaps, nowMs: services.nowMs() });
    // Opening the connections takes CPU time, which the frame with the verdict gets first.
    await nextTurn();
    dispatch({ type: 'metrics-read', of: all.members, members: (await metrics.addMetrics(all)).members });
    return;
  }
  const runs = renewInBackground(all, services, isFresh);
  // A store may have responded meanwhile.
  const results = [...runs.map(({ value }) => value), { stores: all.stores && stores.evidence }];
  const allGaps = [open, ...runs].flatMap((each) => each.gaps);
  dispatch({
    type: 'probed',
    judge,
    evidence: addResults(all, results),
    gaps: allGaps,
    nowMs: services.nowMs(),
  });
}

interface Attempt {
  readonly isFresh: boolean;
  readonly signal: AbortSignal;
  readonly startedRead: SteadyCheck['reading'] | undefined;
}

/** The first verdict waits for no walk over all pages, no metrics and no probe of the list. */
async function observe(
  { previous, rereadsCertificates: isNow, isLive }: ProbeEffect,
  { isFresh, signal, startedRead }: Attempt,
  services: Services,
  dispatch: Dispatch,
): Promise<ClusterEvidence> {
  const { read, local, stores, metrics } = getProbing(services);
  const probed = await probeCluster({ ...services, signal }, previous, {
    start: hasFailedStart(previous) ? 'thorough' : 'quick',
    ...(previous === undefined && { split: 'suspected' }),
    isFresh,
    startedRead,
  });
  if (signal.aborted) {
    return probed;
  }
  const awaited = probes.filter(({ pace }) => previous !== undefined && pace === undefined);
  const results = awaited.map((probe) => read(probe, probed, isFresh ? undefined : previous));
  let evidence = addResults({ ...probed, isRepeated: true }, await Promise.all(results));
  // A file that is shown in place of a cluster has no host to read.
  if (services.readHost !== undefined) {
    evidence = await local.add(evidence, findHostPause(services));
    // No refresh waits for a store: its response is an event of its own.
    const onResult = () => dispatch({ type: 'stores-read', stores: stores.evidence });
    await stores.start(evidence, { isNow, onResult });
    evidence = { ...evidence, stores: stores.evidence };
  }
  if (previous === undefined) {
    return evidence;
  }
  // The first figures of the load need a second reading, which should not take twelve seconds.
  const lacksLoad = previous.members.some((member) => isMeasurable(member) && !member.loadSamples?.length);
  const deadline = wait(services, metricsTimeoutMs);
  return metrics.addMetrics(evidence, {
    isNow,
    isLive: isLive || lacksLoad || showsRefusals(previous),
    deadline,
  });
}

/** Starts the probes that are due, and returns the runs that are still valid. */
function renewInBackground(input: ClusterEvidence, services: Services, isAsked: boolean): readonly Run[] {
  const { read, latest, running } = getProbing(services);
  const hostPauseMs = findHostPause(services);
  for (const probe of probes) {
    const run = latest.get(probe);
    const last = run && addResults(run.input, [run.value]);
    const ageMs = input.probedAtMs - (last?.probedAtMs ?? -Infinity);
    const pace = probe.pace?.(input, last, {
      ageMs,
      hasGaps: Boolean(run?.gaps.length),
      isAsked,
      hostPauseMs,
    });
    if (!pace?.isValid) {
      latest.delete(probe);
    }
    if (pace?.isDue && !running.has(probe)) {
      running.add(probe);
      void runProbe(services, () => read(probe, input, last)).then((result) => {
        latest.set(probe, { input, ...result });
        running.delete(probe);
      });
    }
  }
  return [...latest.values()];
}
