import { type ByteString, fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber, hexLease } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import { mayChange } from '../../etcd/client/granted-keys.js';
import { parseLockKey } from '../../keyspace/leases/locks.js';
import { formatSeconds, type Lease, readLease } from '../../keyspace/leases/read-lease.js';
import { type ProbeOptions, RegistryProbe } from '../../kubernetes/objects/registry-probe.js';
import { message, type Text } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import type { AccessStep } from '../plans/access-step.js';
import { createKeys } from '../plans/effects/effect.js';
import { measureWrite, noWrites, sumVolumes } from '../plans/effects/write-volume.js';
import { refusePlan } from '../plans/plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import type { LeaseChange } from './change.js';
import type { DraftContext, Drafted } from './draft.js';
import { draftKeylessRevocation } from './keyless-leases.js';

export async function draftLeaseChange(change: LeaseChange, context: DraftContext): Promise<Drafted> {
  if (change.kind === 'grant-lease') {
    return draftGrant(change.ttlSeconds, context);
  }
  if (change.kind === 'revoke-leases') {
    return draftKeylessRevocation(change.sparesRenewed, context);
  }
  const lease = await readLease(context.client.lease, change.id, Number.POSITIVE_INFINITY, context.signal);
  if (lease === undefined) {
    return refusePlan(describeMissingLease(change.id));
  }
  return change.kind === 'renew-lease'
    ? draftRenewal(lease, change.isRepeated, context)
    : draftRevocation(lease, change.bypasses, context);
}

export const describeMissingLease = (id: bigint): Text =>
  message`lease ${hexLease(id)} has expired, was revoked or never existed; ${onExamined('lease', 'list')} shows all`;

function draftGrant(ttl: number, { client }: DraftContext): Drafted {
  const perform: AccessStep['perform'] = async () => {
    const response = await client.lease.grant({ ttl });
    // etcd raises a TTL that is shorter than an election.
    const message = `lease ${hexLease(response.id)} is granted with a TTL of ${formatSeconds(response.ttl)}`;
    return { outcome: 'done', message, response };
  };
  return {
    kind: 'draft',
    title: `Grant a lease of ${formatSeconds(ttl)}`,
    happens: [
      'etcd creates a lease without keys. When it expires, etcd deletes the keys that were put with it.',
    ],
    undo: 'Revoke the lease, or let it expire.',
    words: ['lease', 'grant', String(ttl)],
    steps: [
      {
        kind: 'change-access',
        action: 'grant-lease',
        effects: [createKeys(noWrites)],
        details: { ttl_seconds: ttl },
        perform,
      },
    ],
  };
}

function draftRenewal(lease: Lease, isRepeated: boolean, { client }: DraftContext): Drafted {
  const name = hexLease(lease.id);
  const perform: AccessStep['perform'] = async () => {
    const response = await client.lease.keepAliveOnce(lease.id);
    return response.ttl > 0
      ? { outcome: 'done', message: `lease ${name} is renewed for ${formatSeconds(response.ttl)}`, response }
      : { outcome: 'failed', message: describeMissingLease(lease.id) };
  };
  return {
    kind: 'draft',
    title: `Keep lease ${name} alive`,
    happens: [
      `The time left, ${formatSeconds(lease.remainingSeconds)}, is reset to the TTL of ${formatSeconds(lease.ttlSeconds)}.`,
      ...(isRepeated ? ['That is repeated until this command is stopped.'] : []),
    ],
    checks: lease.keys.some((key) => isLockKey(key, lease))
      ? [cautionCheck('a lock or election of this lease stays taken, also if its owner is dead')]
      : [],
    undo: 'The lease expires after its TTL unless it is renewed again.',
    words: ['lease', 'keep-alive', ...(isRepeated ? [] : ['--once']), name],
    steps: [
      {
        kind: 'change-access',
        action: 'renew-lease',
        effects: [{ kind: 'proposes' }],
        details: { lease: name },
        perform,
      },
    ],
  };
}

const isLockKey = (key: Uint8Array, { id }: Lease): boolean => parseLockKey(fromBytes(key)) === id;

/** The plan and the audit log name at most this many keys. */
const namedKeysMax = 20;

async function draftRevocation(lease: Lease, bypasses: boolean, context: DraftContext): Promise<Drafted> {
  const { keys, keyCount } = lease;
  const name = hexLease(lease.id);
  const limits = await context.client.auth.limits();
  if (keyCount === undefined || keys.some((key) => limits !== undefined && !mayChange(limits.grants, key))) {
    return refusePlan(
      `lease ${name} has keys that this user may not read and write. ${limits?.inWords ?? ''}`.trim(),
    );
  }
  const kept = await findKubernetesKey(keys, context);
  if (kept !== undefined && !bypasses) {
    return refusePlan(
      message`Kubernetes manages ${keyText(kept)}, which would be deleted with this lease. To revoke it anyway, run ${onExamined('lease', 'revoke', name, '--bypass-kubernetes')}`,
    );
  }
  const named = keys.slice(0, namedKeysMax).map(keyText);
  const volume = sumVolumes(keys.map((key) => measureWrite(key, 0, 0)));
  const more = keyCount - named.length;
  return {
    kind: 'draft',
    title: `Revoke lease ${name}`,
    happens: [
      `The lease ends now, ${formatSeconds(lease.remainingSeconds)} before it would expire. ${keyCount === 0 ? 'It has no keys.' : `etcd deletes its ${formatCount(keyCount, 'key')}:`}`,
      ...named,
      ...(more > 0 ? [`… and ${formatNumber(more)} more; lease timetolive --keys lists all.`] : []),
    ],
    checks: [
      ...(kept === undefined
        ? []
        : [cautionCheck('this bypasses the API server: no finalizer or webhook runs')]),
      ...(keys.some((key) => isLockKey(key, lease))
        ? [cautionCheck('the owner loses its place in a lock or election, and may work on without noticing')]
        : []),
    ],
    undo: `The lease cannot be restored.${keyCount === 0 ? '' : ' Until the next compaction, undelete --drop-ended-leases brings its keys back without a lease.'}`,
    words: ['lease', 'revoke', name],
    steps: [
      {
        kind: 'change-access',
        action: 'revoke-lease',
        effects: [{ kind: 'deletes-keys', volume, leases: [], wayBack: 'none' }],
        details: { lease: name, count: keyCount, keys: named.join(' ') },
        perform: () => revoke(lease, context),
      },
    ],
  };
}

/** etcd cannot revoke a lease on a condition, so its keys are compared right before. */
async function revoke({ id, keys }: Lease, { client }: DraftContext): ReturnType<AccessStep['perform']> {
  const now = await readLease(client.lease, id, Number.POSITIVE_INFINITY, undefined);
  if (now === undefined) {
    return { outcome: 'failed', message: describeMissingLease(id) };
  }
  const planned = new Set(keys.map(fromBytes));
  if (now.keyCount === undefined || now.keys.some((key) => !planned.has(fromBytes(key)))) {
    const message = `lease ${hexLease(id)} has got keys that the plan does not name, so it was not revoked; plan again`;
    return { outcome: 'failed', message };
  }
  const response = await client.lease.revoke(id);
  const message = `lease ${hexLease(id)} is revoked, with ${formatCount(now.keyCount, 'key')}`;
  return { outcome: 'done', message, response };
}

/** The directories of which a value is read. It shows an API server also below an unusual root. */
const sampledDirectoriesMax = 50;

async function findKubernetesKey(
  keys: readonly Uint8Array[],
  { client, signal, registryRoots }: DraftContext,
): Promise<Uint8Array | undefined> {
  const range: ProbeOptions['range'] = (request) => client.kv.range(request, { signal });
  const probe = new RegistryProbe({ range, isDenialEvidence: true });
  const sampled = new Set<ByteString>();
  for (const key of keys.map(fromBytes)) {
    const directory = key.slice(0, key.lastIndexOf('/') + 1);
    const isSample = sampled.size < sampledDirectoriesMax && !sampled.has(directory);
    sampled.add(directory);
    const value = isSample ? (await range({ key: toBytes(key) })).kvs[0]?.value : undefined;
    if (await probe.isKept(key, value, registryRoots)) {
      return toBytes(key);
    }
  }
  return undefined;
}
