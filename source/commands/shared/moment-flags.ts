import { ExpectedError } from '../../../node-core/ports/expected-error.js';
import { formatPastRevision } from '../../base/text/format-past-revision.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { findMoment } from '../../keyspace/history/find-moment.js';
import { parseMoment, type RequestedMoment } from '../../keyspace/history/parse-moment.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import { createDecryptingClient } from '../../kubernetes/encryption/decrypting-client.js';
import { type CommandIo, type FlagSpec, type FlagValues, UsageError } from './command.js';
import type { ConnectionTarget } from './connection.js';
import { parseCountFlag } from './numbers.js';
import { write } from './output/write.js';
import { createPacedReads } from './paced-reads.js';

/** The flags that read an earlier state of the keys. `--rev` is etcdctl's. */
export const momentFlags: readonly FlagSpec[] = [
  { name: 'rev', type: 'string', placeholder: 'REVISION', description: 'read the state at this revision' },
  {
    name: 'at',
    type: 'string',
    placeholder: 'TIME',
    description:
      'read the state at this time: 10m (ago), 10:32 or 2026-11-21T10:32:00Z; estimated from the Leases and Events of Kubernetes',
  },
];

/** undefined: now. @throws UsageError */
export function parseMomentFlags(
  flags: FlagValues,
  nowMs: number,
): Exclude<RequestedMoment, { kind: 'now' }> | undefined {
  const at = flags.get('at');
  const revision = parseCountFlag(flags, 'rev', 0);
  if (typeof at !== 'string') {
    return revision === 0 ? undefined : { kind: 'revision', revision };
  }
  if (flags.has('rev')) {
    throw new UsageError('use only one of --rev and --at');
  }
  const parsed = parseMoment(at, nowMs);
  if (parsed.kind === 'refused') {
    throw new UsageError(`--at ${JSON.stringify(at)}: ${parsed.reason}`);
  }
  return parsed.wanted.kind === 'now' ? undefined : parsed.wanted;
}

/**
 * Finds the revision to read at; 0 is the current one. The revision of a time is an estimate, which is
 * printed on stderr. @throws Error with a sentence when that revision is compacted or cannot be estimated
 */
export async function findRevision(
  wanted: Exclude<RequestedMoment, { kind: 'now' }> | undefined,
  storedClient: EtcdClient,
  io: CommandIo,
  { registryRoot, openKeyring }: Pick<ConnectionTarget, 'registryRoot' | 'openKeyring'>,
): Promise<number> {
  if (wanted === undefined) {
    return 0;
  }
  if (wanted.kind === 'revision') {
    return wanted.revision;
  }
  const client = createDecryptingClient(storedClient, openKeyring);
  const found = await findMoment(wanted, {
    client,
    clock: [],
    nowMs: io.now(),
    signal: io.signal,
    registryRoots: likelyRoots(registryRoot),
    reads: createPacedReads(client, io),
  });
  if (found.kind === 'refused') {
    throw new ExpectedError(found.reason);
  }
  await write(io.stderr, `as of ${formatPastRevision(found.moment, io.now())}\n`);
  return found.moment.revision;
}
