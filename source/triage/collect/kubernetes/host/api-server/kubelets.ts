/** Checks the kubelets' health through the API server, on the same path that `kubectl logs` and `kubectl exec` use. */

import { kubeconfigPath } from '../../../../../host/credentials/kubeadm.js';
import { readKubeconfig } from '../../../../../host/credentials/kubeconfig.js';
import { dropKubernetesIfUnread } from '../../../../../host/failed-reads.js';
import type { HostFiles } from '../../../../../host/host-files.js';
import { HostReader } from '../../../../../host/host-reader.js';
import { isRepeatedProbe, noteGap } from '../../../../../host/probe-budget.js';
import type { KubeletRequests, KubernetesEvidence } from '../../../../evidence/kubernetes/evidence.js';
import { findOwnNodeName } from '../../../../evidence/kubernetes/host-state.js';
import { findServingRequest, listSettledNodes } from '../../../../evidence/kubernetes/node-lifecycle.js';
import type { HostProbeOptions } from '../read-host.js';
import { describeReply, openKubeconfig, type ReadPath } from '../request.js';

/** Each request is a TLS handshake on the API server. */
const kubeletsMax = 30;

/** An API server closes its connections to all kubelets when it loads a renewed client certificate, so it gets a retry. */
export async function findKubeletFailure(read: ReadPath, node: string): Promise<string | undefined> {
  const request = () => read(`/api/v1/nodes/${encodeURIComponent(node)}/proxy/healthz`);
  const first = await request();
  const second = 'status' in first && first.status === 503 ? await request() : first;
  const reply = 'status' in second ? second : first;
  // Another rule reports a missing Node, and a kubelet that calls itself unhealthy was reached.
  const isReached =
    'status' in reply && ([200, 404].includes(reply.status) || reply.body.includes('healthz check failed'));
  return isReached ? undefined : describeReply(reply);
}

/** Probes the kubelets of other nodes. Undefined if there are none, or if `admin.conf` does not work. */
export async function probeKubelets(
  evidence: KubernetesEvidence,
  files: HostFiles,
  ports: Pick<HostProbeOptions, 'signal' | 'timeoutMs'>,
): Promise<KubeletRequests | undefined> {
  const nodes = listSettledNodes(evidence).filter((node) => node !== findOwnNodeName(evidence));
  const works = evidence.kubeconfigs?.some(({ user, outcome }) => user === 'admin' && outcome === 'works');
  const config =
    works && nodes.length > 0
      ? await dropKubernetesIfUnread(() => readKubeconfig(new HostReader(files), kubeconfigPath('admin')))
      : undefined;
  const read = config && openKubeconfig(config, null, ports);
  if (read === undefined) {
    return undefined;
  }
  const { waiting = [], others = [] } = Object.groupBy(nodes, (node) =>
    findServingRequest(node, evidence) === undefined ? 'others' : 'waiting',
  );
  const chosen = [...waiting, ...others].slice(0, kubeletsMax);
  const asked = await Promise.all(
    chosen.map(async (node) => ({ node, failure: await findKubeletFailure(read, node) })),
  );
  const late = asked.find(({ failure }) => failure === 'ETIMEDOUT');
  if (late !== undefined) {
    noteGap({ probe: `the request to the kubelet of ${late.node}`, hides: 'api-server', isTentative: true });
  }
  return { asked, isPartial: nodes.length > kubeletsMax, isRepeated: isRepeatedProbe() };
}
