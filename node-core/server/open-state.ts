/** Builds the state of a member from its backend. */

import { AlarmStore } from '../alarm/alarm-store.js';
import { AuthStore } from '../auth/auth-store.js';
import type { TokenProvider } from '../auth/types.js';
import type { Backend } from '../backend/types.js';
import { createLessor } from '../lease/lessor.js';
import type { LessorOptions } from '../lease/types.js';
import { Cluster } from '../membership/cluster.js';
import { type MvccOptions, openMvccStore } from '../mvcc/store.js';
import { createWatchHub, type WatchHubOptions } from '../watch/hub.js';
import type { MemberState } from './state.js';

export interface StateOptions {
  readonly tokens: TokenProvider;
  readonly leases: LessorOptions;
  readonly mvcc: MvccOptions;
  readonly watching: WatchHubOptions;
}

/** Opens the stores of a member. It reads all keys. @throws DamagedStoreError, MalformedRevisionKeyError */
export function openState(backend: Backend, options: StateOptions): MemberState {
  const lessor = createLessor(backend, options.leases);
  const store = openMvccStore(backend, lessor, options.watching.clock, options.mvcc);
  return {
    backend,
    store,
    lessor,
    watches: createWatchHub(store, options.watching),
    alarms: new AlarmStore(backend),
    cluster: new Cluster(backend),
    auth: new AuthStore(backend, options.tokens),
  };
}
