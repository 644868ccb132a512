import { explainError } from '../../../base/errors/explain-error.js';
import { listRows, sampleUsage, surveyUsage, type UsagePorts } from '../../../keyspace/search/usage.js';
import type { Services } from '../../effects/services.js';
import type { KeysEffect, KeysEvent } from '../reduce.js';

/** Measures usage: counts keys, then samples values. One measurement runs at a time. */
export class KeysUsageRun {
  readonly #services: Services;
  readonly #ports: UsagePorts;
  #stop = new AbortController();

  constructor(services: Services, ports: UsagePorts) {
    this.#services = services;
    this.#ports = ports;
  }

  stop(): void {
    this.#stop.abort();
  }

  /** Stops the previous measurement and starts a new measurement. */
  async measure(
    { question }: Extract<KeysEffect, { type: 'measure-usage' }>,
    dispatch: (event: KeysEvent) => void,
  ): Promise<void> {
    this.stop();
    this.#stop = new AbortController();
    const signal = AbortSignal.any([this.#stop.signal, this.#services.signal]);
    const ports: UsagePorts = {
      ...this.#ports,
      signal,
      progress: (progress) => {
        if (!signal.aborted) {
          dispatch({ type: 'usage-progressed', progress });
        }
      },
    };
    try {
      const survey = await surveyUsage(question, ports);
      const { revision } = survey;
      dispatch({ type: 'usage-measured', rows: listRows(survey), revision, isDone: false });
      const rows = await sampleUsage(survey, question.isPast === true, ports);
      if (!signal.aborted) {
        dispatch({ type: 'usage-measured', rows, revision, isDone: true });
      }
    } catch (error) {
      if (!signal.aborted) {
        dispatch({ type: 'usage-failed', reason: explainError(error) });
      }
    }
  }
}
