/** Facts about this host's components that several rules need. */

import { formatCount } from '../../../base/text/quantities.js';
import { findValue } from '../../../host/probe-result.js';
import { type Fact, quoteOwnLog } from '../facts.js';
import { findMemberOnHost } from '../host/own-member.js';
import type { RepeatedError } from '../logs/evidence.js';
import {
  type ApiServerLog,
  type ComponentUnit,
  type HostComponent,
  type HostEvidence,
  type KubernetesEvidence,
  stepMaxMs,
} from './evidence.js';

export const findComponent = (
  { components }: KubernetesEvidence,
  program: string,
): HostComponent | undefined => components?.find((each) => each.program === program);

export const findUnit = (host: HostEvidence | undefined, program: string): ComponentUnit | undefined =>
  host?.units?.find((each) => each.program === program);

export const findHostname = (host: HostEvidence | undefined): string | undefined =>
  host?.node?.hostname ?? host?.hostname;

/** The kubelet's certificate has the name. Without a certificate, the kubelet would use the host name. */
export const findOwnNodeName = ({ host }: KubernetesEvidence): string | undefined =>
  host?.node?.name ?? host?.node?.hostname;

/** The start time for a grace period. A crash-looping program has always just started, so it gets no grace period. */
const findGraceStart = (
  run: Partial<Pick<ApiServerLog, 'startedAtMs' | 'keepsRestarting'>> | undefined,
): number => (run?.keepsRestarting === true ? 0 : (run?.startedAtMs ?? 0));

/** True if the component is healthy, and started less than `withinMs` ago. */
export function hasJustStarted(evidence: KubernetesEvidence, program: string, withinMs: number): boolean {
  const component = findComponent(evidence, program);
  return component?.state === 'healthy' && evidence.probedAtMs - findGraceStart(component) < withinMs;
}

/**
 * The time since when a healthy component of this host can do its work: its own start, or a later start of this host's
 * API server. Undefined if that is longer ago than `leaseTakeoverMs`, unless the component is still reconnecting.
 */
export function findRecentStart(evidence: KubernetesEvidence, program: string): number | undefined {
  const component = findComponent(evidence, program);
  const startMs = Math.max(findGraceStart(component), findGraceStart(evidence.hostApiServer?.log));
  if (isReconnecting(evidence, program)) {
    return findApiReturn(evidence);
  }
  return component?.state === 'healthy' && evidence.probedAtMs - startMs < leaseTakeoverMs
    ? startMs
    : undefined;
}

/** The later start of this host's API server and its member. An API server can outlive an outage of etcd. */
function findApiReturn({ etcd, hostApiServer }: KubernetesEvidence): number {
  const metrics = etcd && findMemberOnHost(etcd)?.metrics;
  const uptimeMs = findValue(metrics)?.uptimeMs ?? Infinity;
  return Math.max(findGraceStart(hostApiServer?.log), (etcd?.probedAtMs ?? 0) - uptimeMs);
}

/**
 * True while a controller that ran without the API server may still be in its back-off, or has only just taken its
 * lease. The scheduler fills its caches before it asks for the lease.
 */
export function isReconnecting(evidence: KubernetesEvidence, program: string): boolean {
  const { probedAtMs, systemLeases } = evidence;
  const component = findComponent(evidence, program);
  const lease = systemLeases.items.find(({ name }) => name === program);
  const returnMs = findApiReturn(evidence);
  // Each pause is at most twice as long as all earlier pauses together.
  const backOffMs = Math.min(retryBackOffMaxMs, 2 * (returnMs - (component?.startedAtMs ?? 0)));
  return (
    component?.state === 'healthy' &&
    lease !== undefined &&
    backOffMs > 0 &&
    probedAtMs - returnMs < backOffMs + leaseTakeoverMs &&
    (lease.renewedAtMs < returnMs || probedAtMs - lease.acquiredAtMs < stepMaxMs.first)
  );
}

/** client-go's reflector doubles its pause after each failed list up to 30 s, and adds up to 100% of jitter. */
export const retryBackOffMaxMs = 60_000;

/** A component needs this time after its start to reach the API server and to take over its lease. */
export const leaseTakeoverMs = 45_000;

/** The end of a finding's title, after the component's name. */
export const componentStates: Readonly<Record<HostComponent['state'], string>> = {
  healthy: 'is healthy',
  unhealthy: 'is unhealthy',
  down: 'does not run',
  silent: 'does not respond',
  blocked: 'has a blocked health port',
};

/** A part of the evidence. */
export const describeRestarts = (
  run: Pick<HostComponent, 'keepsRestarting'> | undefined,
): readonly string[] => (run?.keepsRestarting === true ? ['it keeps restarting'] : []);

/** A part of the evidence. */
export const describeRepeatedError = (error: RepeatedError | undefined): readonly Fact[] =>
  error === undefined ? [] : [quoteOwnLog(error.line, `, ${formatCount(error.count, 'time')}`)];

/** True when `/readyz` fails, or could not be asked and the log ends with a failure or the unit is down. */
export function isHostApiServerDown({ host, hostApiServer }: KubernetesEvidence): boolean {
  const kind = hostApiServer?.readiness.kind ?? 'ready';
  return kind === 'unchecked'
    ? hostApiServer?.log?.fatal !== undefined || isUnitDown(findUnit(host, 'kube-apiserver'))
    : kind !== 'ready';
}

/** With these lines, a program gives up because etcd or the API server does not respond. */
const followsOutage = /leaderelection lost|storage (?:factory|backend)|PostStartHook|deadline exceeded/iu;

/** True if systemd does not start the unit by itself, and nothing shows that it would fail again. */
export const needsOnlyStart = ({ state, end, lastLogLine }: ComponentUnit): boolean =>
  state === 'stopped' &&
  (lastLogLine === undefined
    ? end === undefined || ['planned', 'signal', 'exit'].includes(end.reason)
    : followsOutage.test(lastLogLine));

export const isUnitDown = (unit: ComponentUnit | undefined): unit is ComponentUnit =>
  unit?.state === 'stopped' || unit?.state === 'restarting';
