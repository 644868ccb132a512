/** Finds listed members that Raft does not have. A restore by etcd 3.4 leaves them in the database. */

import { readdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { readV2Member } from '../../../../node-core/formats/v2-store.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import type { HostFiles } from '../../../host/host-files.js';
import { compareMembers, findDataPaths, readMemberData } from '../../../host/member-data/member-data.js';
import { type RaftSnapshot, readRaftSnapshot } from '../../../host/member-data/membership.js';
import { observe } from '../../../host/observe.js';
import { scaleTimeout } from '../../../host/probe-budget.js';
import type { ProbeResult } from '../../../host/probe-result.js';
import type { LeftOverMembers } from '../../evidence/cluster/evidence.js';

const timeoutMs = 10_000;

/**
 * Never rejects.
 * @param silentIds the listed members that do not respond
 * @returns the value undefined when there are none
 */
export function findLeftOverMembers(
  host: HostFiles,
  etcd: HostEtcd,
  silentIds: readonly bigint[],
): Promise<ProbeResult<LeftOverMembers | undefined>> {
  const gap = { probe: 'the search for left-over members', hides: 'membership' } as const;
  return observe(gap, search(host, etcd, silentIds), timeoutMs);
}

async function search(
  host: HostFiles,
  { dataDirectory, walDirectory }: HostEtcd,
  silentIds: readonly bigint[],
): Promise<LeftOverMembers | undefined> {
  if (dataDirectory === undefined) {
    return undefined;
  }
  const paths = await findDataPaths(host, dataDirectory, walDirectory);
  const names = await readdir(paths.snap);
  const newest = await readRaftSnapshot(paths.snap, names);
  // A member that is merely down costs no reading of the WAL. A restore always writes a snapshot.
  if (newest.index === 0 || silentIds.every((id) => newest.members.some((member) => member.id === id))) {
    return undefined;
  }
  const signal = AbortSignal.timeout(scaleTimeout(timeoutMs));
  const data = await readMemberData(paths, () => ({ signal }));
  const ids = compareMembers(data).leftOver.map(({ id }) => id);
  const hasAll = ({ v2Store }: RaftSnapshot): boolean =>
    ids.every((id) => readV2Member(v2Store, id).peerUrls.length > 0);
  const isLoaded = hasAll(await readStartSnapshot(paths.snap, names));
  const inV2Store = isLoaded ? 'now' : hasAll(data.snapshot) ? 'after-restart' : 'after-snapshot';
  return ids.length === 0 ? undefined : { ids, inV2Store };
}

/**
 * Reads the Raft snapshot that etcd loaded at its start, unless it was purged. Each start creates and removes a file in
 * `member/`, so the mtime of that directory is the time of the start.
 */
async function readStartSnapshot(directory: string, names: readonly string[]): Promise<RaftSnapshot> {
  const startedAtMs = (await stat(dirname(directory))).mtimeMs;
  const times = await Promise.all(names.map((name) => stat(join(directory, name)).catch(() => undefined)));
  return readRaftSnapshot(
    directory,
    names.filter((_, index) => (times[index]?.mtimeMs ?? Infinity) < startedAtMs),
  );
}
