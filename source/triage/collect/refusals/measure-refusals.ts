import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { isHarmful } from '../../evidence/refusals/count.js';
import { findLastingRefusals, hasOutage } from '../../evidence/refusals/lasting.js';
import { isStillRefusing, mayBeRefusing } from '../../evidence/refusals/suspect.js';
import type { MetricsReader } from '../cluster/metrics-reader.js';
import type { WritePorts } from '../writes/recent-writes.js';

const usual = { pauseMs: 3_000, readingsMax: 6 };
const brief = { pauseMs: 2_000, readingsMax: 3 };

/** Reads the metrics until suspected refusals have lasted or stopped. The report of an outage does not wait for that. */
export async function measureRefusals(
  ports: Pick<WritePorts, 'pause' | 'report' | 'signal'>,
  metrics: MetricsReader,
  first: ClusterEvidence,
  isBrief = false,
): Promise<ClusterEvidence> {
  const { pauseMs, readingsMax } = isBrief ? brief : usual;
  let evidence = first;
  let isSuspected = !hasOutage(first) && mayBeRefusing(first);
  for (let left = readingsMax; isSuspected && left > 0; left -= 1) {
    if (ports.signal.aborted || findLastingRefusals(evidence).some(isHarmful)) {
      break;
    }
    ports.report?.(`requests were refused: counting for up to ${(left * pauseMs) / 1000} s`);
    await ports.pause(pauseMs);
    evidence = await metrics.addMetrics(evidence, { isNow: true });
    isSuspected = isStillRefusing(evidence);
  }
  return evidence;
}
