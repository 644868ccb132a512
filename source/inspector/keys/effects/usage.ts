import { explainError } from '../../../base/errors/explain-error.js';
import { measureKeyUsage } from '../../../keyspace/history/key-usage.js';
import { planKeyUsage } from '../../../keyspace/history/key-usage-plan.js';
import { listRows, sampleUsage, surveyUsage, type UsagePorts } from '../../../keyspace/search/usage.js';
import type { Services } from '../../effects/services.js';
import type { KeysEffect, KeysEvent } from '../reduce.js';
import type { LargestKeysStage } from '../usage.js';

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

  /** Stops the previous measurement, and returns the signal of the next measurement. */
  #restart(): AbortSignal {
    this.stop();
    this.#stop = new AbortController();
    return AbortSignal.any([this.#stop.signal, this.#services.signal]);
  }

  async measureKeys(
    { prefix, plan: accepted }: Extract<KeysEffect, { type: 'measure-keys' }>,
    dispatch: (event: KeysEvent) => void,
  ): Promise<void> {
    const signal = this.#restart();
    const ports = { ...this.#ports, client: this.#services.client, signal };
    const show = (stage: LargestKeysStage) =>
      signal.aborted || dispatch({ type: 'largest-keys-advanced', stage });
    try {
      const plan = accepted ?? (await planKeyUsage(prefix, false, ports));
      if (plan.needsConsent && accepted === undefined) {
        show({ kind: 'asking', plan });
        return;
      }
      const report = (progress: string) => show({ kind: 'reading', plan, progress });
      report('reading history');
      show({ kind: 'done', usage: await measureKeyUsage(plan, ports, report) });
    } catch (error) {
      show({ kind: 'failed', reason: explainError(error) });
    }
  }

  async measure(
    { question }: Extract<KeysEffect, { type: 'measure-usage' }>,
    dispatch: (event: KeysEvent) => void,
  ): Promise<void> {
    const signal = this.#restart();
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
