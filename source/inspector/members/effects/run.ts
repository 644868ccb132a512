import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Gap } from '../../../host/probe-budget.js';
import { readHostLog } from '../../../triage/collect/host-log.js';
import { MetricsReader } from '../../../triage/collect/metrics-reader.js';
import { probeCluster } from '../../../triage/collect/probe-cluster.js';
import type { ClusterEvidence } from '../../../triage/etcd/evidence.js';
import { isMeasurable } from '../../../triage/etcd/measured-members.js';
import { LocalEvidence } from '../../../triage/host/local-evidence.js';
import { StoreChecks } from '../../../triage/host/stores/store-checks.js';
import { perSession } from '../../effects/per-session.js';
import { runProbe } from '../../effects/probe-timeouts.js';
import type { Services } from '../../effects/services.js';
import type { RunEffect } from '../../state/step.js';
import type { MembersEffect, MembersEvent, ProbeEffect } from '../reduce.js';
import { takeBackgroundChecks } from './background-checks.js';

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
  void probe(effect, services, dispatch);
};

/** Later probes reuse what was read from this host, so a gap stays open until all of that is read again. */
const openGaps = perSession(() => ({ gaps: [] as readonly Gap[], retryAtMs: 0 }));
/** The first retry is the next probe. A disk that hangs must not slow down every probe after it. */
const retryMs = 60_000;

async function probe(
  effect: ProbeEffect,
  services: Services,
  dispatch: (event: MembersEvent) => void,
): Promise<void> {
  const open = openGaps(services);
  const isRetry = open.gaps.length > 0 && services.nowMs() >= open.retryAtMs;
  const isFresh = effect.rereadsCertificates || isRetry;
  const { value: all, gaps } = await runProbe(services, () => observe(effect, isFresh, services, dispatch));
  open.gaps = isFresh
    ? gaps
    : [...open.gaps, ...gaps.filter((gap) => !open.gaps.some(({ probe }) => probe === gap.probe))];
  open.retryAtMs = isRetry ? services.nowMs() + retryMs : open.retryAtMs;
  if (services.signal.aborted) {
    return;
  }
  if (effect.previous === undefined) {
    dispatch({ type: 'probed', evidence: all, gaps, nowMs: services.nowMs() });
    await readFirstMetrics(all, services, dispatch);
    return;
  }
  // A store may have responded meanwhile.
  const stores = all.stores && storeChecks(services).evidence;
  const { gaps: ofChecks = [], ...checks } = takeBackgroundChecks(all, services, isFresh);
  const evidence = { ...all, ...checks, stores };
  dispatch({ type: 'probed', evidence, gaps: [...open.gaps, ...ofChecks], nowMs: services.nowMs() });
}

/** The first verdict waits for no walk over all pages, no former members, no metrics and no log. */
async function observe(
  { previous, rereadsCertificates: isNow, isLive }: ProbeEffect,
  isFresh: boolean,
  services: Services,
  dispatch: (event: MembersEvent) => void,
): Promise<ClusterEvidence> {
  const withHost = await probeCluster(services, previous, {
    start: previous?.start === undefined ? 'quick' : 'thorough',
    split: previous === undefined ? 'suspected' : 'always',
    isFresh,
  });
  // A file that is shown in place of a cluster has no host to read.
  const recalled =
    services.readHost === undefined ? withHost : await recall(withHost, services, isNow, dispatch);
  if (previous === undefined) {
    return recalled;
  }
  // The first figures of the load need a second reading, which should not take twelve seconds.
  const lacksLoad = previous.members.some((member) => isMeasurable(member) && !member.loadSamples?.length);
  const all = await addMetrics(recalled, services, { isNow, isLive: isLive || lacksLoad });
  return {
    ...all,
    hostLog: await readHostLog(all, isFresh ? undefined : previous.hostLog, services.readHost),
  };
}

/** No probe waits for a store: its response is an event of its own. */
async function recall(
  probed: ClusterEvidence,
  services: Services,
  isNow: boolean,
  dispatch: (event: MembersEvent) => void,
): Promise<ClusterEvidence> {
  const evidence = await localEvidence(services).add(probed);
  const checks = storeChecks(services);
  const onResult = () =>
    services.signal.aborted || dispatch({ type: 'stores-read', stores: checks.evidence });
  await checks.start(evidence, { isNow, onResult });
  return { ...evidence, stores: checks.evidence };
}

async function readFirstMetrics(
  evidence: ClusterEvidence,
  services: Services,
  dispatch: (event: MembersEvent) => void,
): Promise<void> {
  // Opening the connections takes CPU time, which the frame with the verdict gets first.
  await nextTurn();
  const { members } = await metricsReader(services).addMetrics(evidence);
  if (!services.signal.aborted) {
    dispatch({ type: 'metrics-read', of: evidence.members, members });
  }
}

export const localEvidence = perSession(
  (services) =>
    new LocalEvidence({
      environment: services.environment,
      endpoints: services.client.endpoints,
      client: services.client,
    }),
);

const storeChecks = perSession(
  (services) =>
    new StoreChecks({ ...services, nowMs: () => services.nowMs(), local: localEvidence(services) }),
);

const metricsReader = perSession(
  (services) =>
    new MetricsReader(
      { client: services.client, signal: services.signal, nowMs: () => services.nowMs() },
      { isBackground: true },
    ),
);

/** Metrics that take longer are shown after the next probe, so that they delay nothing. */
const metricsTimeoutMs = 100;

async function addMetrics(
  evidence: ClusterEvidence,
  services: Services,
  options: { readonly isNow: boolean; readonly isLive: boolean },
): Promise<ClusterEvidence> {
  let stopWaiting = () => {};
  const deadline = new Promise<void>((resolve) => {
    stopWaiting = services.after(metricsTimeoutMs, resolve);
  });
  const complete = await metricsReader(services).addMetrics(evidence, { ...options, deadline });
  stopWaiting();
  return complete;
}
