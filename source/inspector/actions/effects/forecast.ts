import { chooseCompaction } from '../../../actions/plans/reclaim-target.js';
import { correctCurrentBytes } from '../../../actions/plans/space-estimate.js';
import { describeCompaction, measureKept } from '../../../actions/prepare/measure-kept.js';
import { findOldestRevision } from '../../../actions/prepare/prepare-plan.js';
import { safeText } from '../../../base/text/safe-text.js';
import { findValue } from '../../../host/probe-result.js';
import { listStatuses } from '../../../triage/evidence/cluster/responding-members.js';
import type { Services } from '../../effects/services.js';
import type { Forecast } from '../space-state.js';
import type { ActionsEffect } from '../state.js';
import { getStoredReads } from './stored-reads.js';

/** Chooses the compaction as Free space does. It reads values only where the overview has read them unasked, too. */
export async function measureForecast(
  { evidence, currentKeys }: Extract<ActionsEffect, { type: 'measure-space' }>,
  services: Services,
): Promise<Forecast> {
  const oldest = await findOldestRevision(services, evidence);
  if (!oldest.known) {
    return { kind: 'unknown', reason: safeText(oldest.why.message) };
  }
  const newest = Math.max(...listStatuses(evidence).map((status) => status.revision));
  const liveBytes = currentKeys.kind === 'measured' ? currentKeys.bytes : undefined;
  const revision = chooseCompaction({ evidence, liveBytes }, { oldest: oldest.value, newest }, undefined);
  if (revision === undefined) {
    return { kind: 'little-history' };
  }
  const { client, signal } = services;
  const compaction = describeCompaction(evidence, revision, findValue(evidence.leases));
  const kept =
    liveBytes === undefined
      ? undefined
      : await measureKept({ client, signal, reads: getStoredReads(services) }, compaction);
  const missedBytes = liveBytes === undefined ? 0 : correctCurrentBytes(kept, liveBytes) - liveBytes;
  return { kind: 'compaction', compaction: { keptRevisions: newest - revision, kept, missedBytes } };
}
