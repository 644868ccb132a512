import type { ObjectName } from './evidence.js';

/** The health of all objects of one kind. */
export interface Census<Item> {
  readonly total: number;
  /** The objects whose health is known. If they are fewer than `total`, `unhealthy` is a lower bound. */
  readonly read: number;
  readonly unhealthy: number;
  /** Pods that failed, and whose work others have taken over. They count as neither healthy nor unhealthy. */
  readonly superseded?: number;
  /** Pods that are not ready, but still have time to start. They count as neither, too. */
  readonly starting?: number;
  /** The first few unhealthy objects, worst first. */
  readonly worst: readonly Item[];
  /** The reason why not all were read. */
  readonly problem: string | undefined;
}

export interface UnhealthyNode {
  readonly name: string;
  /** `NotReady`, `DiskPressure`, or `silent` if its lease is not renewed. */
  readonly status: string;
}

export interface UnreadyWorkload extends ObjectName {
  /** Otherwise its pods show why it is not ready. */
  readonly lacksPods: boolean;
  readonly kind: string;
  /** `0/3 ready, FailedCreate` */
  readonly status: string;
}

export interface UnhealthyPod extends ObjectName {
  /** Its key in etcd, as a ByteString. */
  readonly key: string;
  /** As `kubectl get pods` shows it, with what is wrong if that is not in it: `Running, not ready`. */
  readonly status: string;
  readonly severity: 'critical' | 'warning';
  readonly restarts: number;
  /** Set if it is the worst of several pods of one workload with one cause. */
  readonly group?: { readonly id: string; readonly workload: string; readonly pods: number };
}
