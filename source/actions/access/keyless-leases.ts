/** Plans and runs the revocation of the leases that have no keys and a long TTL. */

import { explainError } from '../../base/errors/explain-error.js';
import { describeStop } from '../../base/errors/hangup.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { EtcdError, UnknownOutcomeError } from '../../etcd/client/errors.js';
import { revokeUnusedCommand } from '../../keyspace/leases/pile.js';
import {
  formatSeconds,
  type Lease,
  listLeaseIds,
  readLease,
  readLeases,
} from '../../keyspace/leases/read-lease.js';
import { longTtlSeconds } from '../../keyspace/leases/survey.js';
import { message } from '../../messages/message.js';
import { comment } from '../../messages/script.js';
import { onExamined } from '../../messages/typed-command.js';
import type { LeasesStep } from '../plans/access-step.js';
import { noWrites, type WriteVolume } from '../plans/effects/write-volume.js';
import { cautionCheck } from '../plans/plan-checks.js';
import { type DraftContext, type Drafted, skipPlan } from './draft.js';

/** The requests of a batch share the syncs of the WAL. A larger batch would delay each revocation after its check. */
const batchSize = 32;
/** etcd sorts all leases before it responds, and a pile may have millions. */
const listTimeoutMs = 120_000;
const namedTtlsMax = 3;
/** etcd rounds the remaining time down to whole seconds. The rest allows for drift between the clocks. */
const roundingMs = 1_100;

interface KeylessLease {
  readonly id: bigint;
  /** Without a renewal, the lease expires before this time. */
  readonly latestEndMs: number;
}

/** A revocation stores nothing in the database, but it is an entry in the WAL. */
const measureRevocations = (count: number): WriteVolume => ({ ...noWrites, requestBytes: count * 100 });

const revokeRenewedCommand = onExamined(...revokeUnusedCommand.words, '--include-renewed', '--yes');

const describeSpared = (count: number): string =>
  `${formatCount(count, 'lease')} without keys and with half of the TTL or more left, which live clients may hold`;

export async function draftKeylessRevocation(
  sparesRenewed: boolean,
  context: DraftContext,
): Promise<Drafted> {
  const found = await findKeylessLeases(sparesRenewed, context);
  const { leases, countByTtl, withKeys, short, unread, renewed } = found;
  const spared = `--yes keeps ${describeSpared(renewed)}. A leaked lease is revoked by a later run. To revoke them all now, run`;
  const others = `${formatCount(withKeys, 'lease')} with keys, ${formatNumber(short)} with a TTL under ${formatSeconds(longTtlSeconds)}${unread === 0 ? '' : `, and ${formatNumber(unread)} whose keys this user may not read`}`;
  if (leases.length === 0 && renewed > 0) {
    return { kind: 'needless', reason: message`${spared} ${revokeRenewedCommand}` };
  }
  if (leases.length === 0) {
    return skipPlan(`there is no long lease without keys: etcd has ${others}`);
  }
  const ttls = [...countByTtl]
    .toSorted(([, one], [, other]) => other - one)
    .slice(0, namedTtlsMax)
    .map(([ttl, count]) => `${formatSeconds(ttl)} (${formatCount(count, 'lease')})`);
  return {
    kind: 'draft',
    title: `Revoke ${formatCount(leases.length, 'lease')} without keys`,
    happens: [
      `Revokes these leases, ${batchSize} at a time. Their most common TTLs: ${ttls.join(', ')}.`,
      `Keeps ${others}.`,
      ...(renewed === 0 ? [] : [`Keeps ${describeSpared(renewed)}.`]),
      'Reads each lease again right before its revocation, and keeps it if it has got a key or was renewed since this plan.',
      'A leader change resets all TTLs, so it counts as a renewal.',
    ],
    checks: [
      cautionCheck(
        sparesRenewed
          ? 'a live client that renews its lease only after half of its TTL, or never, loses its session'
          : 'a live client may still hold such a lease, and renew it only every third of its TTL: unless you wait that long before you confirm, its session can end',
      ),
      cautionCheck(
        'etcd cannot revoke on a condition: a key that is put between the last read of its lease and the revocation is deleted',
      ),
    ],
    undo: 'The leases cannot be restored.',
    ...(renewed > 0 && { next: [comment(`${spared}:`), revokeRenewedCommand] }),
    words: undefined,
    steps: [
      {
        kind: 'revoke-leases',
        count: leases.length,
        effects: [
          { kind: 'deletes-keys', volume: measureRevocations(leases.length), leases: [], wayBack: 'none' },
        ],
        perform: (run) => revokeAll(context, leases, run),
      },
    ],
  };
}

async function findKeylessLeases(
  sparesRenewed: boolean,
  { client, signal, onProgress, nowMs }: DraftContext,
) {
  const all = await listLeaseIds(client.lease, signal, Math.max(client.commandTimeoutMs, listTimeoutMs));
  const found = {
    leases: [] as KeylessLease[],
    countByTtl: new Map<number, number>(),
    withKeys: 0,
    short: 0,
    unread: 0,
    renewed: 0,
  };
  for (let from = 0; from < all.length; from += batchSize) {
    onProgress?.(`read ${formatNumber(from)} of ${formatCount(all.length, 'lease')}`);
    const leases = await readLeases(client.lease, all.slice(from, from + batchSize), 0, signal);
    for (const lease of leases) {
      const { id, ttlSeconds, remainingSeconds } = lease;
      const reason = explainKeeping(lease, sparesRenewed);
      if (reason === undefined) {
        found.leases.push({ id, latestEndMs: nowMs() + remainingSeconds * 1_000 + roundingMs });
        found.countByTtl.set(ttlSeconds, (found.countByTtl.get(ttlSeconds) ?? 0) + 1);
      } else {
        found[reason] += 1;
      }
    }
  }
  return found;
}

/** Returns undefined for a lease that is revoked. */
function explainKeeping({ keyCount, ttlSeconds, remainingSeconds }: Lease, sparesRenewed: boolean) {
  if (keyCount !== 0) {
    return keyCount === undefined ? 'unread' : 'withKeys';
  }
  if (ttlSeconds < longTtlSeconds) {
    return 'short';
  }
  // etcd's clients renew after a third of the TTL. Half leaves time for a late renewal.
  return sparesRenewed && remainingSeconds >= ttlSeconds / 2 ? 'renewed' : undefined;
}

async function revokeAll(
  context: DraftContext,
  leases: readonly KeylessLease[],
  { stop, onProgress, checkBatch }: Parameters<LeasesStep['perform']>[0],
): ReturnType<LeasesStep['perform']> {
  const counts = { revoked: 0, kept: 0, renewed: 0, ended: 0 };
  const errors: unknown[] = [];
  const describe = (): string =>
    [
      `revoked ${formatNumber(counts.revoked)} of ${formatCount(leases.length, 'lease')}`,
      ...(counts.kept === 0 ? [] : [`kept ${formatNumber(counts.kept)} with new or unreadable keys`]),
      ...(counts.renewed === 0
        ? []
        : [`kept ${formatNumber(counts.renewed)} that a client or a leader change has renewed`]),
      ...(counts.ended === 0 ? [] : [`${formatNumber(counts.ended)} had ended already`]),
    ].join('; ');
  const noteError = (error: unknown) => errors.push(error);
  const revoke = (lease: KeylessLease) =>
    revokeIfUnused(context, lease).then((result) => counts[result]++, noteError);
  for (let from = 0; from < leases.length; from += batchSize) {
    if (stop.aborted) {
      return { outcome: 'failed', message: `${describeStop(stop)}: ${describe()}` };
    }
    const batch = leases.slice(from, from + batchSize);
    // All requests of a batch end before its first error counts, so that the audit log has their results.
    await checkBatch(measureRevocations(batch.length)).then(() => Promise.all(batch.map(revoke)), noteError);
    if (errors.length > 0) {
      return {
        outcome: 'failed',
        mayBeApplied: errors.some((error) => error instanceof UnknownOutcomeError),
        message: `${describe()}, then failed: ${safeText(explainError(errors[0]))}`,
      };
    }
    onProgress(describe());
  }
  return { outcome: 'done', message: describe() };
}

async function revokeIfUnused(
  { client: { lease: api }, nowMs }: DraftContext,
  { id, latestEndMs }: KeylessLease,
): Promise<'revoked' | 'kept' | 'renewed' | 'ended'> {
  const askedMs = nowMs();
  const lease = await readLease(api, id, 0, undefined);
  if (lease?.keyCount !== 0) {
    return lease === undefined ? 'ended' : 'kept';
  }
  if (lease.remainingSeconds > 0 && askedMs + lease.remainingSeconds * 1_000 > latestEndMs) {
    return 'renewed';
  }
  return api.revoke(id).then(
    () => 'revoked' as const,
    (error: unknown) =>
      error instanceof EtcdError && error.kind === 'not-found' ? 'ended' : Promise.reject(error),
  );
}
