/** Rewinds a copy of a member's current data to an earlier revision. etcd keeps a history only for keys. */

import { KeyValue } from '../../../proto/generated/mvccpb.js';
import type { BucketName } from '../../formats/schema/buckets.js';
import { encodeLease, leaseKey } from '../../formats/schema/lease-record.js';
import { AuthStore } from '../../storage/auth/auth-store.js';
import { noTokens } from '../../storage/auth/no-tokens.js';
import { readChanges } from '../../storage/mvcc/revision-log.js';
import type { CommittedLog } from '../history/committed-log.js';
import { minLeaseTtlSeconds } from '../replay/replay.js';
import { decodeRequest, type Request } from '../salvage/log/requests.js';
import { type Base, reachBack } from './base.js';
import { canWrite, findLastPut, listPuts } from './logged-put.js';
import type { MomentKeys } from './moment-keys.js';
import type { Pace } from './pace.js';

export interface Rewinding {
  readonly present: Base;
  readonly revision: number;
  readonly keys: MomentKeys;
  readonly log: CommittedLog | undefined;
  readonly pace: Pace;
}

/**
 * Gives the backend the leases of the keys of that revision, and proves that its users have not changed since.
 * @returns what is not known of that moment. The backend is unchanged then.
 */
export async function rewind(rewinding: Rewinding): Promise<'leases' | 'users' | undefined> {
  const { present, keys } = rewinding;
  const { backend } = present;
  // The first user or role raises the revision above 1.
  const hasUsers = new AuthStore(backend, noTokens).revision > 1;
  const logged = keys.leases.size > 0 || hasUsers ? await searchLog(rewinding) : undefined;
  const exists = (id: bigint): boolean => backend.get('lease', leaseKey(id)) !== undefined;
  const isKnown = (id: bigint): boolean =>
    logged?.ttls.has(id) === true ? logged.ttls.get(id) !== undefined : exists(id);
  if (![...keys.leases].every(isKnown)) {
    return 'leases';
  }
  if (hasUsers && logged?.hasSameUsers !== true) {
    return 'users';
  }
  const remove = (bucket: BucketName, isKept: (key: Buffer) => boolean): void => {
    for (const { key } of [...backend.range(bucket, {})].filter(({ key }) => !isKept(Buffer.from(key)))) {
      backend.delete(bucket, key);
    }
  };
  remove('lease', (key) => keys.leases.has(key.readBigInt64BE()));
  remove('alarm', () => false);
  for (const [id, ttlSeconds = 0] of [...(logged?.ttls ?? [])].filter(([id]) => !exists(id))) {
    backend.put('lease', leaseKey(id), encodeLease({ id, ttlSeconds, remainingTtlSeconds: 0 }));
  }
  // The entry of that moment is not known, and no WAL may be applied to the result.
  backend.setConsistent({ index: 0, term: backend.consistent.term });
  return undefined;
}

interface Logged {
  /** The TTL in seconds of each lease of the moment that the WAL names. Undefined if the WAL does not prove it. */
  readonly ttls: ReadonlyMap<bigint, number | undefined>;
  readonly hasSameUsers: boolean;
}

/** The first entry that asks for the moment's last put is no later than the moment, if the WAL has all such entries. */
async function searchLog({
  present: { backend, revision: newest },
  revision,
  keys,
  log,
  pace,
}: Rewinding): Promise<Logged | undefined> {
  if (log === undefined) {
    return undefined;
  }
  log.follow(backend.consistent);
  await reachBack(log, 0, pace);
  const put = findLastPut(backend, revision);
  const ttls = new Map<bigint, number | undefined>();
  const puts: number[] = [];
  let lastAuthIndex = 0;
  for (const entry of log.firstIndex <= log.lastIndex ? log.read(log.firstIndex, log.lastIndex) : []) {
    const request = decodeRequest(entry);
    if ((request.kind === 'grant' || request.kind === 'revoke') && keys.leases.has(request.lease)) {
      noteTtl(ttls, request);
    } else if (request.kind === 'auth') {
      lastAuthIndex = entry.index;
    } else if (put !== undefined && listPuts(request).some((each) => canWrite(each, put))) {
      puts.push(entry.index);
    }
    if (pace.isDue) {
      await pace.pause(
        'searching the WAL',
        (entry.index - log.firstIndex) / (log.lastIndex - log.firstIndex),
      );
    }
  }
  const repeats = put === undefined ? 0 : countRepeats(put, readChanges(backend, revision + 1, newest));
  const coversMoment = puts.length > repeats && log.lastIndex >= backend.consistent.index;
  return { ttls, hasSameUsers: coversMoment && lastAuthIndex < (puts[0] ?? 0) };
}

/** A client can ask for an id again, so a TTL is proven only if a grant comes first, and all grants agree. */
function noteTtl(
  ttls: Map<bigint, number | undefined>,
  request: Extract<Request, { kind: 'grant' | 'revoke' }>,
): void {
  const ttl = request.kind === 'grant' ? Math.max(request.ttlSeconds, minLeaseTtlSeconds) : undefined;
  if (!ttls.has(request.lease)) {
    ttls.set(request.lease, ttl);
  } else if (ttl !== undefined && ttl !== ttls.get(request.lease)) {
    ttls.set(request.lease, undefined);
  }
}

function countRepeats({ key, value }: KeyValue, later: Iterable<{ readonly bytes: Uint8Array }>): number {
  let count = 0;
  for (const { bytes } of later) {
    const other = KeyValue.decode(bytes);
    count += Number(Buffer.compare(key, other.key) === 0 && Buffer.compare(value, other.value) === 0);
  }
  return count;
}
