import { byteSize } from '../../base/text/quantities.js';
import { KeyScan } from '../../keyspace/search/key-scan.js';
import { sampleUsage, surveyUsage } from '../../keyspace/search/usage.js';
import { defaultSeparator } from '../../keyspace/tree/separator.js';
import { acceptsRequest } from '../plans/effects/server-refusal.js';
import {
  addVolumes,
  measureWrite,
  measureWrites,
  noWrites,
  type WriteVolume,
} from '../plans/effects/write-volume.js';
import type { CopySide } from './copy-side.js';

interface Ports {
  readonly signal: AbortSignal;
  onPhase(text: string): Promise<void>;
}

/** etcd's default of `--max-request-bytes`, and the distance at which it is probed. */
const usualRequestBytes = 1.5 * 1024 ** 2;
const probeDistanceBytes = 1_000;

/**
 * Measures the source of a copy by a sample. It reads all values only if one could be too large for the target.
 * @throws EtcdError
 */
export async function measureSource(
  { source, target }: { readonly source: CopySide; readonly target: CopySide },
  keys: number,
  ports: Ports,
): Promise<{ readonly bytes: number; readonly volume: WriteVolume }> {
  const { signal } = ports;
  if (keys === 0) {
    return { bytes: 0, volume: noWrites };
  }
  const bytes = await estimateBytes(source, signal);
  const haveUsualLimits =
    (await acceptsRequest({ ...target, signal }, usualRequestBytes - probeDistanceBytes)) &&
    !(await acceptsRequest({ ...source, signal }, usualRequestBytes + probeDistanceBytes));
  if (haveUsualLimits) {
    return { bytes, volume: measureWrites(keys, bytes / keys) };
  }
  await ports.onPhase(
    `reading about ${byteSize(bytes)} of the source, which may allow larger values than the target`,
  );
  const scan = new KeyScan(
    { prefix: source.prefix, from: source.prefix, revision: 0, total: keys, withValues: true },
    source.reads,
  );
  let volume = noWrites;
  while (!scan.done) {
    for (const { key, value } of await scan.next(signal)) {
      volume = addVolumes(volume, measureWrite(key, value?.length));
    }
  }
  return { bytes, volume };
}

/** Estimates the bytes of keys and values from a sample. */
async function estimateBytes({ prefix, reads }: CopySide, signal: AbortSignal): Promise<number> {
  const ports = { ...reads, signal };
  const question = { by: 'prefix', prefix, separator: defaultSeparator, depth: 1 } as const;
  const rows = await sampleUsage(await surveyUsage(question, ports), false, ports);
  return rows.reduce((sum, { estimate }) => sum + (estimate?.bytes ?? 0), 0);
}
