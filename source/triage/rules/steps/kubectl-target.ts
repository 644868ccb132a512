import { controlPlaneOf } from '../../../etcd/distributions/registry.js';
import { addKubeconfig, nameKubectlCluster } from '../../../messages/kubectl.js';
import type { KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import { type Advice, joinSteps, listSteps } from '../../result/finding.js';

/** Gives each change by kubectl this master's kubeconfig. Elsewhere, the first such step names the cluster. */
export function addKubectlTarget<T extends Advice>(advice: T, evidence: KubernetesEvidence): T {
  const { next, commands = [] } = advice;
  const first = commands.find(({ needsKubeconfig }) => needsKubeconfig);
  if (first === undefined) {
    return advice;
  }
  const path = findAdminKubeconfig(evidence);
  if (path !== undefined) {
    return { ...advice, commands: commands.map((each) => addKubeconfig(each, path)) };
  }
  const node = evidence.nodes.items[0]?.name;
  const note = nameKubectlCluster(node && `with the node ${node}`);
  const steps = listSteps(next);
  // A command without a step of its own follows the last step, at -1.
  const at = steps.indexOf(first.step ?? '');
  return { ...advice, next: steps.with(at, joinSteps(steps.at(at), note)) };
}

/** Undefined if this user may not read the master's files, or the file was seen to fail. */
function findAdminKubeconfig({ host, kubeconfigs = [] }: KubernetesEvidence): string | undefined {
  const path =
    host?.isMaster && host.forbidden.length === 0 ? controlPlaneOf(host).adminKubeconfig : undefined;
  return kubeconfigs.some((each) => each.path === path && each.outcome !== 'works') ? undefined : path;
}
