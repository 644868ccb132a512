/** The entrance for the second round of probes, which only a host with a problem needs. */

import { collectFailedReads } from '../host/failed-reads.js';
import { observe } from '../host/observe.js';
import { describeGaps } from '../host/probe-budget.js';
import { buildProbeFailure } from '../host/probe-result.js';
import { type ChangePorts, observeChanges, searchMaxMs } from './collect/changes/observe.js';
import { findKubernetes } from './evidence/observations.js';
import type { Examined } from './result/diagnosis.js';
import { explainDiagnosis, listExplainable } from './rules/changes/explain.js';
import { joinJudgements } from './rules/join-judgements.js';

/**
 * Compares the failing parts of this host with their last working state, and adds the changes to the findings. A
 * healthy host is not compared.
 */
export async function addChanges(examined: Examined, ports: ChangePorts): Promise<Examined> {
  const { observations } = examined;
  const observed = { etcd: observations.etcd, kubernetes: findKubernetes(observations) };
  const parts = listExplainable(examined, observed).map((each) => each.parts);
  if (parts.length === 0) {
    return examined;
  }
  const { value: changes, failed } = await collectFailedReads(() =>
    observe(
      'the comparison with the last working state',
      observeChanges(observed, parts, ports),
      searchMaxMs + 5_000,
    ),
  );
  if (failed.length === 0) {
    return explainDiagnosis({ ...examined, observations: { ...observations, changes } });
  }
  // After a failed read no change is reported, because an unread file would look deleted or empty.
  const gaps = [...observations.gaps, ...failed];
  return {
    ...examined,
    ...joinJudgements(examined.ofEtcd, examined.ofKubernetes, gaps),
    observations: { ...observations, gaps, changes: buildProbeFailure('failed', describeGaps(failed)) },
  };
}
