/** The states that make a mirror pod differ from the manifest that worked, for fixed cases and random seeds. */

import type { RealHost } from '../../support/real-hosts/lab.js';
import { runWhenPossible } from './repair/changes.js';

/** Each new mirror pod gets a memory limit of 128Mi, which has no effect on its static pod. */
export function addLimitRange(host: RealHost): Promise<string> {
  const limits = [{ type: 'Container', default: { memory: '128Mi' } }];
  const metadata = { name: 'defaults', namespace: 'kube-system' };
  return host.run(
    'kubectl apply -f -',
    JSON.stringify({ apiVersion: 'v1', kind: 'LimitRange', metadata, spec: { limits } }),
  );
}

export const refuseMirrorPods = (host: RealHost): Promise<string> =>
  host.run('kubectl label namespace kube-system pod-security.kubernetes.io/enforce=baseline');

export const getMirrorPod = (program: string): string =>
  `kubectl --request-timeout 10s get pod -n kube-system ${program}-m1`;

/** Waits until the mirror pod with this flag is ready. @returns the kubelet's hash of the manifest */
export async function waitForRecord(
  host: RealHost,
  flag: string,
  program = 'kube-apiserver',
): Promise<string> {
  const fields =
    '{.spec.containers[0].command} {.status.conditions[?(@.type=="Ready")].status} {.metadata.annotations.kubernetes\\.io/config\\.hash}';
  const line = await runWhenPossible(
    host,
    `${getMirrorPod(program)} -o 'jsonpath=${fields}' | grep -e '${flag}.* True '`,
  );
  return line.trim().slice(-32);
}

/** An edit without a mirror pod has served once the leases have been renewed for a minute. */
export async function serveForMinute(host: RealHost): Promise<void> {
  const later = Number(await host.run('date +%s')) + 60;
  const renewal = "kubectl get lease -n kube-system kube-controller-manager -o 'jsonpath={.spec.renewTime}'";
  await runWhenPossible(host, `sleep 5; test $(date +%s -d "$(${renewal})") -gt ${later}`);
}

/** Returns the kubelet's hash of the manifest that runs. The container has its pod's hosts file, below that hash. */
export async function readRunningHash(host: RealHost, program: string): Promise<string | undefined> {
  const { stdout } = await host.ssh(`sudo cat /proc/$(pidof -s ${program})/mountinfo`);
  return /\/pods\/([0-9a-f]{32})\//u.exec(stdout)?.[1];
}

const policyPath = '/etc/kubernetes/pki/audit.yaml';

/** The scripts are for root. The typo has no effect until the API server restarts. */
export const auditPolicy = {
  path: policyPath,
  flags: [`--audit-policy-file=${policyPath}`, '--audit-log-path=/tmp/audit.log'],
  write: `printf 'apiVersion: audit.k8s.io/v1\\nkind: Policy\\nrules:\\n- level: Metadata\\n' > ${policyPath}`,
  misspell: `sed -i s/Metadata/MetaData/ ${policyPath}`,
} as const;
