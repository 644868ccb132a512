import { findMember } from '../../../../etcd/connect/discovery/discover.js';
import type { StaticPodEvidence } from '../../../evidence/kubernetes/evidence.js';
import { adviceMaxMs, chooseMovedManifest } from '../../start/prove-manifest.js';
import type { KubernetesHost } from './read-host.js';

/** Adds to each missing manifest the copy that fits the record of its last run best. */
export async function judgeMovedCopies(own: KubernetesHost, signal: AbortSignal): Promise<KubernetesHost> {
  const { files: host, evidence } = own;
  const judge = async (pod: StaticPodEvidence): Promise<StaticPodEvidence> => {
    if (pod.state.kind !== 'missing' || pod.state.copies.length === 0 || evidence.node === undefined) {
      return pod;
    }
    const task = { host, etcd: await findMember(host), signal, readMaxMs: adviceMaxMs };
    const chosen = await chooseMovedManifest(task, pod.program);
    return {
      ...pod,
      state: { ...pod.state, best: chosen && { path: chosen.manifest.path, proof: chosen.proof } },
    };
  };
  return { ...own, evidence: { ...evidence, staticPods: await Promise.all(evidence.staticPods.map(judge)) } };
}
