import { explainError } from '../../../base/errors/explain-error.js';
import { safeText } from '../../../base/text/safe-text.js';
import { machineHostFiles } from '../../../etcd/connect/discovery/host-files.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { createDecryptingClient } from '../../../kubernetes/encryption/decrypting-client.js';
import { EtcdObjects } from '../../../kubernetes/objects/etcd-objects.js';
import { findObjectsRoot } from '../../../kubernetes/objects/find-root.js';
import type { KubernetesCheck } from '../../../triage/kubernetes/check.js';
import { collectKubernetesEvidence } from '../../../triage/kubernetes/collect.js';
import { judgeKubernetes } from '../../../triage/kubernetes/judge.js';
import { createLivePorts } from '../../../triage/kubernetes/live-ports.js';
import type { Services } from '../../effects/services.js';
import { createPaneProbe, keepSurvey } from './storage-probe.js';

/** The pane reads without being asked for it, so it reads less than `etcdscope kube triage`. */
const podsMax = 1_000;

/**
 * Judges the Kubernetes whose API server keeps its objects in this etcd. Calls `reportFound` before it reads
 * them.
 */
export async function checkKubernetes(services: Services, reportFound: () => void): Promise<KubernetesCheck> {
  const { client, signal, environment, readHost, registryRoot, isFile } = services;
  let isFound = false;
  try {
    const root = await findObjectsRoot(client, likelyRoots(registryRoot), signal);
    if (root === undefined) {
      return { kind: 'absent' };
    }
    isFound = true;
    reportFound();
    const evidence = await collectKubernetesEvidence({
      source: new EtcdObjects(createDecryptingClient(client, services.openKeyring), root),
      probeStorage: createPaneProbe(services, root),
      host: isFile ? undefined : machineHostFiles(environment['ETCDSCOPE_ROOT'] || '/'),
      live: isFile ? undefined : createLivePorts(client, readHost, () => services.nowMs(), signal),
      podsMax,
      isHostOfCluster: (await readHost?.())?.certificateFiles !== undefined,
      nowMs: () => services.dataTimeMs?.() ?? services.nowMs(),
      signal,
    });
    const { probedAtMs, objectsRead, bytesRead } = evidence;
    const findings = judgeKubernetes(evidence);
    keepSurvey(services, evidence, findings);
    return {
      kind: 'judged',
      root,
      findings,
      nodes: undefined,
      pods: undefined,
      probedAtMs,
      objectsRead,
      bytesRead,
      isReading: false,
    };
  } catch (error) {
    return { kind: 'failed', message: safeText(explainError(error)), isFound };
  }
}
