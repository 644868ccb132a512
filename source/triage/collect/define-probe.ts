/** How a probe of the list in `probe-list.ts` is declared. */

import { observe } from '../../host/observe.js';
import type { Gap } from '../../host/probe-budget.js';
import type { ProbeResult } from '../../host/probe-result.js';
import type { ClusterEvidence } from '../evidence/cluster/evidence.js';
import { findHostEtcd, findLocal } from '../evidence/host/own-member.js';
import type { ClusterResults, LocalResults } from '../evidence/results.js';
import type { MetricsReader } from './cluster/metrics-reader.js';
import { type ProbeFields, probeEachInstallation } from './host/each-installation.js';
import type { ReadMember } from './host/host-report.js';
import type { WritePorts } from './writes/recent-writes.js';

export interface ProbeSession extends WritePorts {
  /**
   * Set when a command runs the probe. No later run follows, so a probe that needs a longer measurement reads the
   * metrics itself. `measuring` gives the evidence with the first metrics, which a command reads next to its probes.
   */
  readonly once?: { readonly metrics: MetricsReader; readonly measuring: Promise<ClusterEvidence> };
  /** The evidence with this probe's previous result, if that result is still valid. */
  readonly previous?: ClusterEvidence | undefined;
  /** The pause between two readings of this host's log and data. A minute by default. */
  readonly hostPauseMs?: number;
  /**
   * Waits until the probe's measurement window ends, and returns the evidence of that time. Only a probe with
   * `windowMs` may call it.
   */
  later(input: 'members' | 'metrics'): Promise<ClusterEvidence>;
}

interface PaceFacts {
  readonly ageMs: number;
  readonly hasGaps: boolean;
  readonly isAsked: boolean;
  /** The usual pause between two checks of this host. */
  readonly hostPauseMs: number;
}

export interface Probe {
  /**
   * The probe's input. `host`: only this host, so it also runs while etcd is down. `members`: the status of the
   * members.
   */
  readonly input: 'host' | 'members';
  /**
   * Set if the probe compares two points in time. The inspector waits this long between them. A command waits until its
   * other probes have ended.
   */
  readonly windowMs?: number;
  read(evidence: ClusterEvidence, session: ProbeSession): Promise<ProbeFields>;
  /**
   * Set if the inspector runs the probe in the background. It says whether the last result is still valid, and whether
   * a new run is due. Without it, every refresh waits for the probe, so the probe must reuse `previous`.
   * @param last the input and the result of the last run. `ageMs` is infinite if there was none
   */
  pace?(
    evidence: ClusterEvidence,
    last: ClusterEvidence | undefined,
    facts: PaceFacts,
  ): { readonly isValid: boolean; readonly isDue: boolean };
}

interface ClusterProbe<Key extends keyof ClusterResults> extends Pick<Probe, 'pace'> {
  readonly key: Key;
  /** Returns undefined if the probe does not apply. Each request has its own timeout. */
  read(
    evidence: ClusterEvidence,
    session: ProbeSession,
  ): Promise<ProbeResult<ClusterResults[Key]> | undefined>;
}

/** Declares a probe that asks the members. */
export const defineClusterProbe = <Key extends keyof ClusterResults>({
  key,
  read,
  ...rest
}: ClusterProbe<Key>): Probe => ({
  ...rest,
  input: 'members',
  read: async (evidence, session) => ({ [key]: await read(evidence, session) }),
});

interface LocalProbe<Key extends keyof LocalResults> {
  readonly key: Key;
  /** The name of the read, or its gap if a failure can hide a broken link. */
  readonly subject: Gap | string;
  readonly timeoutMs: number;
  /** True if the result in `previous` can be used again. Each refresh of the inspector waits for a new reading. */
  isCurrent(view: ClusterEvidence, previous: ClusterEvidence, ageMs: number): boolean;
  readonly read: ReadMember<ProbeResult<LocalResults[Key]>>;
}

/** Declares a probe of this host's files. It runs once for each local member, also while etcd is down. */
export const defineLocalProbe = <Key extends keyof LocalResults>(probe: LocalProbe<Key>): Probe => ({
  input: 'host',
  read: (evidence, { previous, readHost }) =>
    probeEachInstallation(evidence, previous, async (view, before) => {
      const { key, subject, timeoutMs } = probe;
      const etcd = findHostEtcd(view);
      if (readHost === undefined || etcd === undefined || findLocal(view)?.hungDisk !== undefined) {
        return { [key]: undefined };
      }
      const last = findLocal(before)?.[key];
      if (before && last && probe.isCurrent(view, before, view.probedAtMs - last.readAtMs)) {
        return { [key]: last };
      }
      const reading = readHost().then(({ readMember }) => readMember(etcd, probe.read));
      const observed = await observe(subject, reading, timeoutMs);
      return { [key]: { ...(observed.known ? observed.value : observed), readAtMs: view.probedAtMs } };
    }),
});
