import type { HostEtcd } from '../../../../etcd/distributions/installation.js';
import type { HostFiles } from '../../../../host/host-files.js';
import type { Run } from '../../../../host/logs/runs.js';

/** The input of the checks of etcd's supervisor: systemd, or the kubelet and the container runtime. */
export interface SupervisorContext {
  readonly host: HostFiles;
  readonly etcd: HostEtcd;
  /** The runs of etcd, the oldest first. */
  readonly runs: readonly Run[];
  readonly nowMs: number;
  /** The timeout for each call of `journalctl`. */
  readonly timeoutMs: number;
}
