import type { HostFiles } from '../../../host/host-files.js';
import type { Manifest } from '../../../host/manifests/manifest.js';
import { type StaticPod, staticPods } from '../../evidence/changes/evidence.js';
import type { Observed } from '../../evidence/changes/parts.js';
import type { KubernetesHost } from '../kubernetes/host/read-host.js';
import type { DataDirectory, ObjectHistory } from './object-history.js';

/** The inputs of all comparisons with the last working state in one diagnosis. Times are wall time in milliseconds. */
export interface Comparison extends Observed {
  readonly host: HostFiles;
  /** The manifests and certificates of this host. */
  readonly own: KubernetesHost;
  /** The name of this host's Node. */
  readonly node: string;
  readonly history: ObjectHistory;
  readonly dataDirectories: readonly DataDirectory[];
  /** The time of the first failure. Undefined if nothing shows it. */
  readonly failedAtMs: number | undefined;
  readonly nowMs: number;
}

export interface PodFile {
  readonly program: StaticPod;
  readonly manifest: Manifest;
  /** Undefined if the file is lost. */
  readonly changedAtMs: number | undefined;
}

export const podKey = (program: string, node: string): string => `pods/kube-system/${program}-${node}`;
export const nodeKey = (node: string): string => `minions/${node}`;
export const kubeletConfigKey = 'configmaps/kube-system/kubelet-config';
export const systemNamespaceKey = 'namespaces/kube-system';
export const mutatingWebhooksKey = 'mutatingwebhookconfigurations/';
export const mutatingPoliciesKey = 'mutatingadmissionpolicies/';

/** All keys and prefixes that a comparison asks for. */
export const listKeys = (node: string): readonly string[] => [
  ...staticPods.map((program) => podKey(program, node)),
  nodeKey(node),
  kubeletConfigKey,
  systemNamespaceKey,
  mutatingWebhooksKey,
  mutatingPoliciesKey,
];

/**
 * The time of a failure comes from the last renewal of a lease, which can be a little earlier than the change that
 * caused it.
 */
const slackMs = 20_000;
const windowMs = 15 * 60_000;

/** True if a change may be the cause of the failure, as far as the time shows it. */
export function isShortlyBefore(
  changedAtMs: number,
  { failedAtMs, nowMs }: Pick<Comparison, 'failedAtMs' | 'nowMs'>,
): boolean {
  const leadMs = (failedAtMs ?? nowMs) - changedAtMs;
  return leadMs > -slackMs && leadMs < windowMs;
}
