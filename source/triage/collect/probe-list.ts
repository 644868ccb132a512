/** The probes that add to the result of `probeCluster`. A command runs them once, and the inspector repeats them. */

import { minuteMs, secondMs } from '../../base/text/quantities.js';
import type { ClusterEvidence } from '../evidence/cluster/evidence.js';
import { findLocal } from '../evidence/host/own-member.js';
import { diskWindowMs, showsSlowness } from '../evidence/load/plan-measurement.js';
import { findPacketLoss } from '../evidence/load/read-stalls.js';
import { needsReadSeries } from '../evidence/load/round-trips.js';
import { readFromEachMember } from './cluster/member-reads.js';
import type { Probe } from './define-probe.js';
import { probeEachInstallation } from './host/each-installation.js';
import { checkHost, readHostLog, showsTrouble } from './host/host-checks.js';
import { remeasureLoad, startLoadMeasurement } from './load/measure-load.js';
import { hasSlowRead, measureReadSeries, sampleReads } from './load/read-series.js';
import { runsProbe } from './logs/runs-probe.js';
import { addSplitEvidence } from './split-brain/add-split.js';
import { leasesProbe } from './writes/probe-leases.js';
import { hasNewWrites, measureWriteRates, readRecentWrites } from './writes/recent-writes.js';

const describeMembers = ({ members, quorumRead, installations = [] }: ClusterEvidence): string =>
  [
    quorumRead.known,
    ...installations.map(({ key, start }) => `${key} ${start === undefined}`),
    ...members.map(({ id, status }) => `${id} ${status.known}`),
  ].join();

export const probes: readonly Probe[] = [
  {
    input: 'members',
    read: (evidence, { previous, readHost, hostPauseMs }) =>
      probeEachInstallation(evidence, previous, async (view, before) => ({
        log: await readHostLog(view, findLocal(before)?.log, readHost, hostPauseMs),
      })),
  },
  runsProbe,
  {
    input: 'host',
    async read(evidence, session) {
      const [checked, memberReads] = await Promise.all([
        probeEachInstallation(evidence, session.previous, async (view, before) => ({
          checks: await checkHost(view, findLocal(before)?.checks, session.readHost),
        })),
        readFromEachMember(session, evidence),
      ]);
      return { ...checked, memberReads };
    },
    pace(evidence, last, { ageMs, hasGaps, isAsked, hostPauseMs }) {
      const isValid = last !== undefined && describeMembers(last) === describeMembers(evidence);
      // A finding goes away soon after the operator has corrected its cause.
      const ageMaxMs = hasGaps || showsTrouble(evidence, last) ? 10 * secondMs : hostPauseMs;
      return { isValid, isDue: isAsked || !isValid || ageMs >= ageMaxMs };
    },
  },
  {
    input: 'members',
    windowMs: 0,
    async read(evidence, { previous, readHost, signal, later, once, hostPauseMs }) {
      const found = await addSplitEvidence(evidence, previous, readHost, signal, hostPauseMs);
      // The members may change during a command.
      const last = once ? await addSplitEvidence(await later('members'), found, readHost, signal) : found;
      return { split: last.split, hostFiles: last.hostFiles };
    },
  },
  {
    input: 'members',
    windowMs: diskWindowMs,
    async read(evidence, { once, later, ...ports }) {
      const finish = await startLoadMeasurement(ports, evidence, once === undefined);
      const load = await later('members').then(finish);
      return once ? remeasureLoad(ports, once.metrics, { ...(await later('metrics')), load }) : { load };
    },
    pace(evidence, last, { ageMs }) {
      const isRecent = ageMs < 30 * secondMs;
      const isDue = !isRecent && showsSlowness({ ...evidence, load: last?.load });
      return { isValid: isRecent || isDue, isDue };
    },
  },
  {
    input: 'members',
    windowMs: secondMs,
    async read(evidence, { once, later, ...ports }) {
      if (once && !(await sampleReads(ports, evidence, later('metrics')))) {
        return {};
      }
      return { readSeries: await measureReadSeries(ports, once ? await later('metrics') : evidence) };
    },
    // Only another series ends the finding, because most single reads are fast.
    pace(evidence, last, { ageMs }) {
      const wasLossy = last !== undefined && findPacketLoss(last) !== undefined;
      const isDue =
        wasLossy || needsReadSeries(evidence)
          ? ageMs >= 30 * secondMs
          : ageMs >= minuteMs && hasSlowRead(evidence);
      return { isValid: ageMs < minuteMs, isDue };
    },
  },
  {
    input: 'members',
    windowMs: 5 * secondMs,
    async read(evidence, session) {
      const replayed = await readRecentWrites(session, evidence, session.once?.measuring);
      return measureWriteRates(session, await session.later('metrics'), replayed);
    },
    // A cluster at rest gets no request, and a steady load gets one replay in ten minutes.
    pace(evidence, last, { ageMs }) {
      const isValid = ageMs < 10 * minuteMs;
      return { isValid, isDue: ageMs >= 30 * secondMs && hasNewWrites(evidence, isValid ? last : undefined) };
    },
  },
  leasesProbe,
];
