import type { AlarmStore } from '../storage/alarm/alarm-store.js';
import type { AuthStore } from '../storage/auth/auth-store.js';
import type { Backend } from '../storage/backend/types.js';
import type { Lessor } from '../storage/lease/types.js';
import type { Cluster } from '../storage/membership/cluster.js';
import type { MvccStore } from '../storage/mvcc/types.js';
import type { StoreWatchHub } from '../storage/watch/hub.js';

/** The state that a member builds from its log: the backend, and the stores that use it. */
export interface MemberState {
  readonly backend: Backend;
  readonly store: MvccStore;
  readonly lessor: Lessor;
  readonly watches: StoreWatchHub;
  readonly alarms: AlarmStore;
  readonly cluster: Cluster;
  readonly auth: AuthStore;
}
