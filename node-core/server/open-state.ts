import { AlarmStore } from '../storage/alarm/alarm-store.js';
import { AuthStore } from '../storage/auth/auth-store.js';
import type { TokenProvider } from '../storage/auth/types.js';
import type { Backend } from '../storage/backend/types.js';
import { createLessor } from '../storage/lease/lessor.js';
import type { LessorOptions } from '../storage/lease/types.js';
import { Cluster } from '../storage/membership/cluster.js';
import { type MvccOptions, openMvccStore } from '../storage/mvcc/store.js';
import { createWatchHub, type WatchHubOptions } from '../storage/watch/hub.js';
import type { MemberState } from './state.js';

export interface StateOptions {
  readonly tokens: TokenProvider;
  readonly leases: LessorOptions;
  readonly mvcc: MvccOptions;
  readonly watching: WatchHubOptions;
  /** A detached hub whose watches continue on this state. */
  readonly watches?: MemberState['watches'] | undefined;
}

/** Opens the stores of a member. It reads all keys. @throws DamagedStoreError, MalformedRevisionKeyError */
export function openState(backend: Backend, options: StateOptions): MemberState {
  const lessor = createLessor(backend, options.leases);
  const store = openMvccStore(backend, lessor, options.watching.clock, options.mvcc);
  options.watches?.attach(store, options.watching);
  return {
    backend,
    store,
    lessor,
    watches: options.watches ?? createWatchHub(store, options.watching),
    alarms: new AlarmStore(backend),
    cluster: new Cluster(backend),
    auth: new AuthStore(backend, options.tokens),
  };
}
