/** Plans `make-mirror --rev`, which repeats changes from a revision on, and copies no older key. */

import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber, hexId } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { EtcdError, UnknownOutcomeError } from '../../etcd/client/errors.js';
import { isCompacted } from '../../etcd/client/read-failure.js';
import { KeysDiff } from '../../keyspace/history/keys-diff.js';
import { admitWatch } from '../../keyspace/history/replay/plan-replay.js';
import { describeMissingMembers } from '../../triage/evidence/cluster/responding-members.js';
import { confirmationFor } from '../plans/confirmation.js';
import { CheckFailure } from '../plans/effects/batch-checks.js';
import { createKeys } from '../plans/effects/effect.js';
import { measureWrite, noWrites, sumVolumes } from '../plans/effects/write-volume.js';
import { type CopyStep, type PlanResult, refusePlan } from '../plans/plan.js';
import { cautionCheck, failCheck } from '../plans/plan-checks.js';
import { collectPlanEvidence } from '../prepare/prepare-plan.js';
import { describeLeases, describeTitle, kubernetesCautions } from './copy-plan.js';
import { type CopySide, hasCopiedLease, NamesAt, rangeOf, readRevision } from './copy-side.js';
import { mirrorChanges } from './mirror.js';
import { type CopyPlanningPorts, type CopyRequest, findWriteLimit, hasObjects } from './prepare-copy.js';
import { Retrier } from './retrier.js';
import { SourceHistory } from './source-history.js';
import { isOneCluster } from './source-identity.js';
import { describeExpiry, ignoreEtcdError, TargetLeases } from './target-leases.js';

type MirrorRequest = CopyRequest & { readonly startRevision: number };

/** @throws EtcdError */
export async function prepareMirror(request: MirrorRequest, ports: CopyPlanningPorts): Promise<PlanResult> {
  const { source, target, startRevision, registryRoots } = request;
  const { signal, nowMs } = ports;
  const evidence = await collectPlanEvidence({ client: target.client, signal, nowMs });
  if (evidence.clusterId === undefined) {
    return refusePlan(describeMissingMembers(evidence));
  }
  const { header } = await source.client.kv.range({ key: rangeOf(source).key, countOnly: true }, { signal });
  const { clusterId = 0n, revision = 0 } = header ?? {};
  const overlaps = source.prefix.startsWith(target.prefix) || target.prefix.startsWith(source.prefix);
  if (overlaps && clusterId === evidence.clusterId && (await isOneCluster(source, target, signal))) {
    return refusePlan(
      'source and target are the same keys of one cluster; name another cluster or --dest-prefix',
    );
  }
  const rev = `revision ${formatNumber(startRevision)}`;
  if (startRevision <= revision && (await hasCompacted(source, startRevision, signal))) {
    return refusePlan(`the source has compacted ${rev}; leave out --rev to copy its keys as they are now`);
  }
  const { count, header: now } = await target.client.kv.range(
    { ...rangeOf(target), countOnly: true },
    { signal },
  );
  const writeLimit = await findWriteLimit(target);
  const confirmation = confirmationFor(target.name, evidence);
  const names = { sourceName: source.name, sourcePrefix: source.prefix, targetPrefix: target.prefix };
  const cautions = [
    count > 0 && `the target has ${formatCount(count, 'key')} there, which the changes may replace or delete`,
    startRevision > revision + 1 &&
      `the source is at revision ${formatNumber(revision)}: its changes before ${rev} are left out`,
  ];
  // The changes are not known yet, so only the checks between the batches measure them.
  const effect = { ...createKeys(noWrites), wayBack: { revision: now?.revision ?? 0, isOnlyCopy: false } };
  const details = {
    source: safeText(source.name),
    source_cluster: hexId(clusterId),
    prefix: keyText(toBytes(source.prefix)),
    to_prefix: keyText(toBytes(target.prefix)),
    revision: startRevision,
  };
  return {
    kind: 'plan',
    plan: {
      action: 'copy',
      title: `${describeTitle(names, confirmation)}, from ${rev} on`,
      happens: [
        `Repeats each change and deletion of the source from ${rev} on, until you press control-C.`,
        'Keys that were last written before are not copied, and the two sides are not compared.',
        describeLeases(request),
        'Not copied: revisions, users and roles.',
      ],
      sameAs: [],
      checks: [
        ...(writeLimit === undefined ? [] : [failCheck(writeLimit)]),
        ...cautions.flatMap((text) => (text === false ? [] : [cautionCheck(text)])),
        ...((await hasObjects(source, registryRoots, signal)) ||
        (await hasObjects(target, registryRoots, signal))
          ? kubernetesCautions
          : []),
      ],
      undo: `Revision ${formatNumber(now?.revision ?? 0)} of ${confirmation} has its keys as they are now, until it is compacted; save a snapshot of it first. The source is only read.`,
      confirmation,
      clusterId: evidence.clusterId,
      evidence,
      steps: [{ kind: 'copy-keys', details, effect, perform: createRun(request, ports) }],
    },
  };
}

function hasCompacted(side: CopySide, revision: number, signal: AbortSignal): Promise<boolean> {
  return side.client.kv.range({ key: rangeOf(side).key, countOnly: true, revision }, { signal }).then(
    () => false,
    (error: unknown) => (isCompacted(error) ? true : Promise.reject(error)),
  );
}

/** Finds the leases that an earlier run has granted, so that a mirror that continues renews them. */
async function adoptLeases(request: MirrorRequest, leases: TargetLeases, signal: AbortSignal): Promise<void> {
  const { source, target } = request;
  const onTarget = new NamesAt(target, await readRevision(target), '');
  const diff = new KeysDiff(new NamesAt(source, await readRevision(source), ''), onTarget, () => false);
  while (!signal.aborted && (await onTarget.peek(undefined)) !== undefined) {
    const { before, after } = (await diff.next()) ?? {};
    if (before?.lease && after?.lease && hasCopiedLease(before, after, request)) {
      leases.adopt({ name: before.key, sourceLease: before.lease }, after.lease);
    }
  }
}

async function readKeys({ client, prefix }: CopySide, names: readonly ByteString[]) {
  const found = new Map<ByteString, KeyValue>();
  for (const name of names) {
    const [kv] = (await client.kv.range({ key: toBytes(prefix + name) })).kvs;
    if (kv !== undefined) {
      found.set(name, kv);
    }
  }
  return found;
}

async function moveKeys({ client, prefix }: CopySide, names: readonly ByteString[], lease: bigint) {
  for (const name of names) {
    await client.kv.put({ key: toBytes(prefix + name), lease, ignoreValue: true });
  }
  return names;
}

function createRun(request: MirrorRequest, ports: CopyPlanningPorts): CopyStep['perform'] {
  const { source, target, startRevision, dropsLeases } = request;
  const { broken } = new SourceHistory(source);
  return async (stop, onProgress, checkBatch) => {
    const onWait = (reason: string) => ports.onPhase(`waiting for a response: ${reason}`);
    const retrier = new Retrier({ ...ports, onWait, stop });
    let [changes, next] = [0, startRevision];
    const describe = () => `${formatCount(changes, 'change')} written`;
    const leases = new TargetLeases(request, ports, retrier);
    const read = (names: readonly ByteString[]) => retrier.call(() => readKeys(source, names));
    try {
      if (!dropsLeases) {
        await retrier.call(() => adoptLeases(request, leases, stop));
      }
      const admitted = await admitWatch('requested', startRevision, { client: source.client, signal: stop });
      await ports.onPhase(`following from revision ${formatNumber(startRevision)}; control-C ends this`);
      const end = await mirrorChanges(
        {
          ...request,
          startRevision: admitted,
          broken,
          leases: dropsLeases ? undefined : { onTarget: leases, read },
          targetPrefix: target.prefix,
          commit: async (success, following) => {
            const writes = success.map(({ requestPut: put, requestDeleteRange: deletion }) =>
              measureWrite((put ?? deletion)?.key ?? '', put?.value.length),
            );
            await checkBatch(sumVolumes(writes));
            await retrier.call(() => target.client.kv.txn({ success }));
            [changes, next] = [changes + success.length, following];
            onProgress(`following, rev ${formatNumber(next - 1)}, ${describe()}`);
          },
        },
        stop,
      );
      // If a cluster does not respond, the leases keep the time that they have.
      await leases.settle((names, lease) => moveKeys(target, names, lease)).catch(ignoreEtcdError);
      return end === 'stopped'
        ? { outcome: 'done', message: `${describe()}; --rev ${next} continues from there` }
        : {
            outcome: 'failed',
            message: `${describe()}, then the source compacted changes that were not read yet; leave out --rev to compare all keys`,
          };
    } catch (error) {
      if (!(error instanceof EtcdError || error instanceof CheckFailure)) {
        throw error;
      }
      return {
        outcome: 'failed',
        mayBeApplied: error instanceof UnknownOutcomeError,
        message: `${dropPeriod(safeText(error.message))}; after that, --rev ${next} continues from there`,
      };
    } finally {
      const expiring = await leases.close();
      if (expiring.length > 0) {
        await ports.onPhase(
          `${describeExpiry(expiring, ports.nowMs())}; a run without --rev restores expired keys`,
        );
      }
    }
  };
}
