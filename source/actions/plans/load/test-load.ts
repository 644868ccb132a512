import { duration, formatCount, formatNumber } from '../../../base/text/quantities.js';
import type { LoadStep } from '../plan.js';
import type { LoadFigures } from './load-figures.js';
import { keyBytes, valueBytes } from './load-size.js';
import { type LoadPorts, writeLoad } from './write-load.js';

const writeBytes = keyBytes + valueBytes;

/** Performs a load test as the step of a plan. A slow cluster is a result, and no failure. @throws EtcdError */
export async function testLoad(
  step: LoadStep,
  ports: LoadPorts,
  stop: AbortSignal,
  onProgress: (progress: {
    readonly doneBytes: number;
    readonly ofBytes: number;
    readonly inWords: string;
  }) => void,
): Promise<{
  readonly outcome: 'done' | 'failed';
  readonly message: string;
  readonly load: LoadFigures;
}> {
  const ofBytes = ((step.perSecond * step.durationMs) / 1_000) * writeBytes;
  const { figures, leftForMs } = await writeLoad(step, ports, stop, ({ writes, elapsedMs }) =>
    onProgress({
      doneBytes: writes * writeBytes,
      ofBytes,
      inWords: `${duration(elapsedMs)} of ${duration(step.durationMs)}, ${formatNumber((writes * 1_000) / Math.max(1, elapsedMs))} writes a second`,
    }),
  );
  const removed =
    leftForMs === 0
      ? 'all are removed again'
      : `no member responded to remove them, so etcd does it itself within ${duration(leftForMs)}`;
  return {
    outcome: stop.aborted ? 'failed' : 'done',
    message: `${stop.aborted ? 'stopped: ' : ''}wrote ${formatCount(figures.writes, 'key')}, ${formatNumber(figures.perSecond)} a second; ${removed}`,
    load: figures,
  };
}
