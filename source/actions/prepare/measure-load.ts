import { placeSettings } from '../../messages/render.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findHostEtcd } from '../../triage/evidence/host/own-member.js';
import { MetricsReader, type ObservePorts } from '../../triage/probe.js';
import { findLimit, type LoadLimit, type MemberSpeed } from '../plans/load/find-limit.js';
import { judgeFigures, type LoadFigures } from '../plans/load/load-figures.js';
import { measureSpeeds, measureWritePath } from '../plans/load/member-speeds.js';
import { failedChecks, type LoadStep, type PlanCheck } from '../plans/plan.js';
import { collectHostEvidence } from './prepare-plan.js';

/** The result of a load test, with the reason for it. */
export interface JudgedLoad {
  readonly step: LoadStep;
  readonly figures: LoadFigures;
  readonly checks: readonly PlanCheck[];
  readonly isPassed: boolean;
  readonly limit: LoadLimit;
  readonly speeds: readonly MemberSpeed[];
}

/** Reads how fast the members are right before a load test and after it, and finds out what limited the writes. */
export class LoadMeter {
  readonly #ports: ObservePorts;
  readonly #metrics: MetricsReader;
  #before: ClusterEvidence | undefined;

  constructor(ports: ObservePorts) {
    this.#ports = ports;
    this.#metrics = new MetricsReader(ports);
  }

  /** Call it right before the test. */
  async begin(): Promise<void> {
    this.#before = await this.#collect();
  }

  /** Call it right after the test. */
  async judge(step: LoadStep, figures: LoadFigures): Promise<JudgedLoad> {
    const after = await this.#collect();
    const probes = [this.#before ?? after, after] as const;
    const checks = judgeFigures(figures, step);
    const isPassed = failedChecks(checks).length === 0;
    const speeds = measureSpeeds(...probes);
    const limit = findLimit({
      figures,
      members: speeds,
      path: measureWritePath(...probes),
      isPassed,
    });
    const help = limit.help.map((text) => placeSettings(text, findHostEtcd(after)?.settingPlace));
    return { step, figures, checks, isPassed, limit: { ...limit, help }, speeds };
  }

  async #collect(): Promise<ClusterEvidence> {
    const withHost = await collectHostEvidence(this.#ports);
    return this.#metrics.addMetrics(withHost, { isNow: true });
  }
}
