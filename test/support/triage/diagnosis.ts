import { cellWidth } from '../../../source/base/text/cells.js';
import { listAll, listMain } from '../../../source/commands/diagnose/diagnosis-text.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { diagnose } from '../../../source/triage/diagnose.js';
import type { ClusterEvidence } from '../../../source/triage/evidence/cluster/evidence.js';
import type { KubernetesEvidence } from '../../../source/triage/evidence/kubernetes/evidence.js';
import type { Diagnosis } from '../../../source/triage/result/diagnosis.js';
import type { RepairAdvice } from '../../../source/triage/result/repair-advice.js';

export const diagnoseEvidence = (etcd: ClusterEvidence, kubernetes?: KubernetesEvidence) =>
  diagnose({ etcd, kubernetes: { known: true, value: kubernetes }, gaps: [] }, []);

/** The lines that `triage` prints on a terminal of 80×24. */
export function printLines(
  diagnosis: Diagnosis,
  { isAll = false, advice = undefined as RepairAdvice | undefined } = {},
) {
  const view = {
    diagnosis,
    advice,
    subjects: { store: 'etcd', hasKubernetes: diagnosis.chain.some(({ id }) => id === 'api-server') },
    commandFlags: noCommandFlags,
    ignored: [],
    durationMs: 5,
  };
  return (isAll ? listAll : listMain)(view, { columns: 80, rows: 24 }).flatMap((text) => text.split('\n'));
}

export const countRows = (lines: readonly string[]) =>
  lines.reduce((sum, line) => sum + Math.ceil(cellWidth(line) / 80), 0);
