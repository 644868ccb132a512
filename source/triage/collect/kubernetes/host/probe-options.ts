import type { Environment } from '../../../../host/credentials/caller-kubeconfig.js';

export interface HostProbeOptions {
  /** The time after which a component counts as not responding. */
  readonly timeoutMs: number;
  /** The caller's variables, which name a kubeconfig. */
  readonly environment: Environment;
  readonly nowMs: number;
  readonly signal: AbortSignal;
}
