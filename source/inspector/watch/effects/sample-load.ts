import { LoadSampler } from '../../../triage/probe.js';
import type { LoadDimension } from '../../../triage/report/load-table.js';
import type { Services } from '../../effects/services.js';
import type { WatchEvent } from '../state.js';

/** Samples the load until `closed` fires or the session ends. */
export function sampleLoad(
  by: LoadDimension,
  services: Services,
  closed: AbortSignal,
  dispatch: (event: WatchEvent) => void,
): void {
  const { client, readHost, environment } = services;
  const signal = AbortSignal.any([closed, services.signal]);
  const sampler = new LoadSampler(
    { client, readHost, environment, signal, nowMs: () => services.nowMs() },
    by,
  );
  const repeat = async (): Promise<void> => {
    const step = signal.aborted ? undefined : await sampler.takeSample();
    if (step !== undefined && !signal.aborted) {
      dispatch({ type: 'load-sampled', step });
      services.after(sampler.pauseMs, () => void repeat());
    }
  };
  void repeat();
}
