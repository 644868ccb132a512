/** The step of a takeover that adds the last writes from the log. */

import { AuthUserAddRequest, AuthUserChangePasswordRequest } from '../../../proto/generated/etcdserverpb.js';
import { type Entry, EntryType } from '../../../proto/generated/raftpb.js';
import type { Clock } from '../../ports/clock.js';
import { Turns } from '../../ports/turns.js';
import { decodeProposal, encodeProposal } from '../../server/proposals/proposal-codec.js';
import type { Passwords } from '../../storage/auth/passwords.js';
import type { Backend } from '../../storage/backend/types.js';
import { openStores } from '../open/open-state.js';
import { isWithoutData, Replay } from '../open/replay.js';
import { findSetVersion } from './cluster-version.js';
import type { StoppedEtcd } from './stopped-etcd.js';

export interface ReplayOptions {
  readonly clock: Clock;
  readonly passwords: Passwords;
  readonly signal: AbortSignal;
}

const maxFragmentBytes = 2 << 20;
const bytesPerCommit = 8 << 20;

/**
 * Applies the entries of etcd's log that its database lacks, as etcd does when it starts.
 * @param backend has what is in the database
 * @returns the number of those entries
 */
export async function replayInto(
  backend: Backend,
  { log, stored }: StoppedEtcd,
  { clock, passwords, signal }: ReplayOptions,
): Promise<number> {
  const missing = log.entries.filter(({ index }) => index > stored);
  if (missing.length === 0) {
    return 0;
  }
  const before = log.entries.find(({ index }) => index === stored);
  backend.setConsistent({ index: stored, term: before?.term ?? 0 });
  const turns = new Turns(clock, setImmediate);
  const state = openStores(backend, { turns, maxFragmentBytes });
  try {
    const replay = new Replay(state);
    let gatheredBytes = 0;
    for (const entry of missing) {
      signal.throwIfAborted();
      replay.apply(await hashPassword(entry, passwords));
      const version = findSetVersion(entry);
      if (version !== undefined) {
        state.cluster.setVersion(version);
      }
      gatheredBytes += entry.data.length;
      if (gatheredBytes >= bytesPerCommit) {
        gatheredBytes = 0;
        await backend.commit();
      }
    }
  } finally {
    state.watches.close();
    await state.store.close();
  }
  return missing.length;
}

/** etcd 3.4 writes passwords to its log as they are, and each member hashes them. Later versions write hashes. */
async function hashPassword(entry: Entry, passwords: Passwords): Promise<Entry> {
  if (entry.type !== EntryType.EntryNormal || isWithoutData(entry.data)) {
    return entry;
  }
  const request = decodeProposal(entry.data);
  const codec =
    request.kind === 'authUserAdd'
      ? AuthUserAddRequest
      : request.kind === 'authUserChangePassword'
        ? AuthUserChangePasswordRequest
        : undefined;
  const { password = '', hashedPassword = '' } = codec?.decode(request.body) ?? {};
  if (codec === undefined || password === '' || hashedPassword !== '') {
    return entry;
  }
  const hashed = {
    ...codec.decode(request.body),
    password: '',
    hashedPassword: await passwords.hash(password),
  };
  return { ...entry, data: encodeProposal({ ...request, body: codec.encode(hashed) }) };
}
