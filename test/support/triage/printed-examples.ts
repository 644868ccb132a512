/** The diagnoses of all recorded outages and example clusters. */

import { chmod } from 'node:fs/promises';
import { findRepairAdvice } from '../../../source/actions/repair/advice.js';
import { machineHostFiles } from '../../../source/host/host-files.js';
import { diagnose } from '../../../source/triage/diagnose.js';
import type { Diagnosis, Examined } from '../../../source/triage/result/diagnosis.js';
import { needsRepairAdvice, type RepairAdvice } from '../../../source/triage/result/repair-advice.js';
import { joinJudgements } from '../../../source/triage/rules/join-judgements.js';
import { createHostTree } from '../hosts/host-tree.js';
import { exampleFaults } from '../kubernetes/example-faults.js';
import { judgeFake } from '../kubernetes/fake-kubernetes.js';
import { nowMs } from '../kubernetes/objects.js';
import { machineRules } from '../real-hosts/outages.js';
import { type Recording, readRecordings } from '../real-hosts/recording.js';
import { diagnoseEvidence } from './diagnosis.js';
import { exampleClusters } from './example-clusters.js';

export interface Example {
  readonly name: string;
  /** The examples of Kubernetes have no observations. */
  readonly diagnosis: Diagnosis | Examined;
  readonly advice?: RepairAdvice | undefined;
}

export async function diagnoseRecording(name: string, { observations, files }: Recording): Promise<Example> {
  const diagnosis = diagnose(observations, machineRules);
  if (!needsRepairAdvice(diagnosis)) {
    return { name, diagnosis };
  }
  const tree = await createHostTree();
  try {
    await tree.write({ ...files, '/bin/systemctl': '', '/bin/pkill': '' });
    await Promise.all(['systemctl', 'pkill'].map((each) => chmod(`${tree.root}/bin/${each}`, 0o755)));
    const environment = { HOME: tree.root, PATH: `${tree.root}/bin` };
    const given = { host: machineHostFiles(tree.root), environment };
    return {
      name,
      diagnosis,
      advice: await findRepairAdvice(diagnosis, given, observations.etcd.probedAtMs),
    };
  } finally {
    await tree.remove();
  }
}

export async function listExamples(): Promise<readonly Example[]> {
  const examples: Example[] = [];
  for (const [name, recording] of readRecordings()) {
    examples.push(await diagnoseRecording(name, recording));
  }
  for (const [name, clusters] of Object.entries(exampleClusters)) {
    examples.push(...[clusters].flat().map((each) => ({ name, diagnosis: diagnoseEvidence(each) })));
  }
  for (const [name, fakes] of Object.entries(exampleFaults)) {
    for (const fake of [fakes].flat()) {
      const findings = await judgeFake(fake, nowMs);
      examples.push({ name, diagnosis: joinJudgements({ findings, chain: [] }, undefined) });
    }
  }
  return examples;
}
