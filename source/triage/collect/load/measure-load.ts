import { readFile } from 'node:fs/promises';
import type { MemberMetrics } from '../../../etcd/metrics/member-metrics.js';
import { summarizeReadings } from '../../../etcd/metrics/summarize-readings.js';
import { findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { findLocalOf, hasSeveralLocal } from '../../evidence/host/own-member.js';
import { findBusyMembers } from '../../evidence/load/busy-members.js';
import type { LoadEvidence } from '../../evidence/load/evidence.js';
import { listUnresponsive } from '../../evidence/load/failing-members.js';
import { growthSteps } from '../../evidence/load/growth.js';
import { planMeasurement } from '../../evidence/load/plan-measurement.js';
import type { MetricsReader } from '../cluster/metrics-reader.js';
import { requestMetrics } from '../requests.js';
import type { WritePorts } from '../writes/recent-writes.js';

type LoadPorts = Omit<WritePorts, 'pause'>;

/**
 * Starts to measure the load, and returns the function that ends the measurement. Neither rejects. A member whose status
 * times out may still serve its metrics, because they do not wait for the disk.
 */
export async function startLoadMeasurement(
  ports: LoadPorts,
  evidence: ClusterEvidence,
  isThorough: boolean,
): Promise<() => Promise<LoadEvidence>> {
  const unresponsive = listUnresponsive(evidence);
  const finishHost = await startLocalLoad(ports, evidence, isThorough);
  const busy = findBusyMembers(evidence).map(({ member }) => member);
  const [startMs, ioBefore] = [ports.nowMs(), await readOwnIo()];
  const wanted = evidence.members.filter((member) => unresponsive.includes(member) || busy.includes(member));
  const reading = wanted.map(async (member) => {
    const urls = [member.endpoint ?? [], findLocalOf(evidence, member)?.etcd?.metricsUrls ?? []].flat();
    return { member, first: await readMetrics(ports, member, urls) };
  });
  const started = await Promise.all(reading);
  return async () => {
    const members = await Promise.all(
      started.map(async ({ member, first }) => {
        const metrics = first && (await readMetrics(ports, member, [first.url], first));
        return metrics === undefined ? [] : { name: memberLabel(member), metrics };
      }),
    );
    const [seconds, io] = [Math.max(1, ports.nowMs() - startMs) / 1000, await readOwnIo()];
    return {
      own: {
        readBytes: (io.read - ioBefore.read) / seconds,
        writtenBytes: (io.written - ioBefore.written) / seconds,
      },
      members: members.flat(),
      ...(await finishHost()),
    };
  };
}

async function startLocalLoad(ports: LoadPorts, evidence: ClusterEvidence, isThorough: boolean) {
  const unresponsive = listUnresponsive(evidence);
  const running = evidence.members
    .filter((member) => member.status.known || unresponsive.includes(member))
    .flatMap((member) => findLocalOf(evidence, member) ?? []);
  const report = running.length > 0 ? await ports.readHost?.().catch(() => undefined) : undefined;
  const started = await Promise.all(
    running.map(async ({ key, etcd }) => ({
      key,
      finish: etcd && (await report?.startHostLoad(etcd, isThorough)),
    })),
  );
  return async (): Promise<Partial<LoadEvidence> | undefined> =>
    hasSeveralLocal(evidence)
      ? {
          installations: await Promise.all(
            started.map(async ({ key, finish }) => ({ key, ...(await finish?.()) })),
          ),
        }
      : started[0]?.finish?.();
}

/**
 * Measures the load again, for longer and with its processes and clients, if the first measurement shows signs of
 * slowness.
 */
export async function remeasureLoad(ports: WritePorts, metrics: MetricsReader, evidence: ClusterEvidence) {
  const watch = planMeasurement(evidence);
  if (watch === undefined || ports.signal.aborted) {
    return { load: evidence.load };
  }
  ports.report?.(`${watch.reason}: measuring for ${watch.durationMs / 1000} s`);
  const finish = await startLoadMeasurement(ports, evidence, true);
  let { members } = evidence;
  for (let step = 0; step < growthSteps && !ports.signal.aborted; step += 1) {
    await ports.pause(watch.durationMs / growthSteps);
    ({ members } = await metrics.addMetrics(evidence, { isNow: true }));
  }
  return { members, load: await finish() };
}

/** Returns the metrics of the first URL that serves them. */
export function readMetrics(
  ports: LoadPorts,
  { id }: MemberEvidence,
  urls: readonly string[],
  before?: MemberMetrics,
): Promise<MemberMetrics | undefined> {
  const attempts = urls.map(async (url) => {
    const reading = findValue(await requestMetrics(ports, url));
    return reading !== undefined && (id === undefined || reading.memberId === id)
      ? summarizeReadings(url, reading, before?.readings ?? [])
      : Promise.reject();
  });
  return Promise.any(attempts).catch(() => undefined);
}

/** Returns the bytes that this process has read and written, on all files and sockets. They are 0 except on Linux. */
async function readOwnIo(): Promise<{ readonly read: number; readonly written: number }> {
  const text = await readFile('/proc/self/io', 'latin1').catch(() => '');
  const [, read = 0, written = 0] = /^rchar: (\d+)\nwchar: (\d+)/u.exec(text) ?? [];
  return { read: Number(read), written: Number(written) };
}
