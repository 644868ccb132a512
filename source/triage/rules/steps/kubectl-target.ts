import { controlPlaneOf } from '../../../etcd/distributions/registry.js';
import { addKubeconfig, nameKubectlCluster } from '../../../messages/kubectl.js';
import type { KubernetesEvidence } from '../../evidence/kubernetes/evidence.js';
import { joinSteps, type Step } from '../../result/finding.js';

/** Gives each change by kubectl this master's kubeconfig. Elsewhere, the first such step names the cluster. */
export function addKubectlTarget(steps: readonly Step[], evidence: KubernetesEvidence): readonly Step[] {
  const first = steps.find(({ commands }) => commands.some(({ needsKubeconfig }) => needsKubeconfig));
  const path = first && findAdminKubeconfig(evidence);
  if (path !== undefined) {
    return steps.map(({ text, commands }) => ({
      text,
      commands: commands.map((each) => addKubeconfig(each, path)),
    }));
  }
  const node = first && evidence.nodes.items[0]?.name;
  const note = nameKubectlCluster(node && `with the node ${node}`);
  return steps.map((step) => (step === first ? { ...step, text: joinSteps(step.text, note) } : step));
}

/** Undefined if this user may not read the master's files, or the file was seen to fail. */
function findAdminKubeconfig({ host, kubeconfigs = [] }: KubernetesEvidence): string | undefined {
  const path =
    host?.isMaster && host.forbidden.length === 0 ? controlPlaneOf(host).adminKubeconfig : undefined;
  return kubeconfigs.some((each) => each.path === path && each.outcome !== 'works') ? undefined : path;
}
