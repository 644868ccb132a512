import { type ByteString, fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { byteSize } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { EtcdError, UnknownOutcomeError } from '../../etcd/client/errors.js';
import { mayChange } from '../../etcd/client/granted-keys.js';
import { KeyScan } from '../../etcd/ranges/key-scan.js';
import { sampleUsage, surveyUsage } from '../../keyspace/search/usage.js';
import { defaultSeparator } from '../../keyspace/tree/separator.js';
import { RegistryProbe } from '../../kubernetes/objects/registry-probe.js';
import { message } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import type { ObservePorts } from '../../triage/probe.js';
import { CheckFailure } from '../plans/effects/batch-checks.js';
import { acceptsRequest } from '../plans/effects/server-refusal.js';
import {
  addVolumes,
  measureWrite,
  measureWrites,
  noWrites,
  type WriteVolume,
} from '../plans/effects/write-volume.js';
import { type PlanResult, refusePlan } from '../plans/plan.js';
import { collectHostEvidence } from '../prepare/prepare-plan.js';
import { markName } from './copy-mark.js';
import { planCopy } from './copy-plan.js';
import { type CopySide, rangeOf, readRevision } from './copy-side.js';
import { describeCopyResult } from './describe-result.js';
import { type CopyPorts, type CopyResult, KeyCopy } from './key-copy.js';
import type { CopyCommands } from './lost-source.js';
import { SourceHistory } from './source-history.js';
import { isOneCluster, sampleSource } from './source-identity.js';
import { readPosition } from './source-position.js';
import { readTargetState } from './target-state.js';
import { CopyFailure } from './target-writer.js';

/** The source or the target cluster, with the operator's name for it. */
export type NamedSide = CopySide & { readonly name: string };

export interface CopyRequest {
  readonly source: NamedSide;
  readonly target: NamedSide;
  readonly commands: CopyCommands;
  readonly isOnce: boolean;
  /** True to replace and delete keys that the target has below its prefix. */
  readonly replaces: boolean;
  /** True to make the keys permanent on the target. */
  readonly dropsLeases: boolean;
  readonly operationsMax: number;
  /** Roots at which Kubernetes may keep its objects. */
  readonly registryRoots: readonly ByteString[];
}

export interface CopyPlanningPorts
  extends Omit<CopyPorts, 'onProgress' | 'checkBatch'>,
    Pick<ObservePorts, 'readHost'> {
  readonly signal: AbortSignal;
  /** Called with the comparison at the end. */
  readonly onResult: (result: CopyResult) => void;
}

/** Probes both clusters, and plans the copy. Writes nothing. @throws EtcdError */
export async function prepareCopy(request: CopyRequest, ports: CopyPlanningPorts): Promise<PlanResult> {
  const { source, target, replaces, isOnce, dropsLeases, operationsMax } = request;
  const { signal, nowMs, readHost } = ports;
  const evidence = await collectHostEvidence({ client: target.client, signal, nowMs, readHost });
  const options = { signal };
  const { header, count: keys } = await source.client.kv.range(
    { ...rangeOf(source), countOnly: true },
    options,
  );
  const history = new SourceHistory(source);
  const sourceClusterId = header?.clusterId ?? 0n;
  const isSameCluster =
    sourceClusterId === evidence.clusterId && (await isOneCluster(source, target, signal));
  if (isSameCluster) {
    return refusePlan(
      message`source and target are the same cluster; name another one with --to, and see ${onExamined('status')} for the ids. ${onExamined('cp', 'KEY', 'NEW_KEY')} copies inside a cluster`,
    );
  }
  const targetRevision = await readRevision(target);
  const position = await readPosition(source);
  const state = await readTargetState({ ...source, clusterId: sourceClusterId }, request, signal);
  const replaceUpTo = replaces ? targetRevision : 0;
  const facts = {
    evidence,
    targetName: target.name,
    sourceName: source.name,
    sourceClusterId,
    sourcePrefix: source.prefix,
    targetPrefix: target.prefix,
    keys,
    ...(await measureSource(request, keys, ports)),
    revision: header?.revision ?? 0,
    isKubernetes: await hasObjects(source, request.registryRoots, signal),
    hasTargetObjects:
      state.earlier !== undefined && (await hasObjects(target, request.registryRoots, signal)),
    commands: request.commands,
    targetRevision,
    target: state,
    writeLimit: await findWriteLimit(target),
    isOnce,
    replaces,
    dropsLeases,
    operationsMax,
  };
  const sample = await sampleSource(source, signal);
  const copyOptions = {
    source,
    target,
    sourceClusterId,
    targetClusterId: evidence.clusterId,
    sample,
    position,
    history,
    operationsMax,
    isOnce,
    dropsLeases,
    replaceUpTo,
  };
  return planCopy(facts, async (stop, onProgress, checkBatch) => {
    try {
      const result = await new KeyCopy(copyOptions, { ...ports, onProgress, checkBatch }, stop).run();
      ports.onResult(result);
      return { outcome: 'done', message: describeCopyResult(result) };
    } catch (error) {
      if (error instanceof CopyFailure) {
        return { outcome: 'failed', message: error.message };
      }
      if (error instanceof EtcdError || error instanceof CheckFailure) {
        const reason = dropPeriod(safeText(error.message));
        return {
          outcome: 'failed',
          mayBeApplied: error instanceof UnknownOutcomeError,
          message: `${reason}; after that, the same command continues from there`,
        };
      }
      throw error;
    }
  });
}

/** Returns true when an API server of Kubernetes keeps objects among these keys. Reads a key for each root. */
export async function hasObjects(
  { client, prefix }: CopySide,
  roots: readonly ByteString[],
  signal: AbortSignal,
): Promise<boolean> {
  const below = roots.flatMap((root) =>
    prefix.startsWith(root) ? [prefix] : root.startsWith(prefix) ? [root] : [],
  );
  const probe = new RegistryProbe({ range: (request) => client.kv.range(request, { signal }) });
  for (const each of new Set(below)) {
    const { kvs } = await client.kv.range({ ...rangeOf({ prefix: each }), limit: 1 }, { signal });
    const [kv] = kvs;
    const isKept = kv !== undefined && (await probe.isKept(fromBytes(kv.key), kv.value, roots));
    // An application's keys may come before the API server's keys.
    if (isKept || (roots.includes(each) && kv !== undefined && (await probe.hasApiServer(each)))) {
      return true;
    }
  }
  return false;
}

/** Returns the reason why the target's user may not write there. */
export async function findWriteLimit({ client, prefix }: CopySide): Promise<string | undefined> {
  const key = toBytes(prefix + markName);
  const limits = await client.auth.limits().catch((error: unknown) => {
    if (error instanceof EtcdError) {
      return undefined;
    }
    throw error;
  });
  return limits === undefined || mayChange(limits.grants, key)
    ? undefined
    : `${keyText(key)} may not be written by this user: ${safeText(limits.inWords)}`;
}

/** etcd's default of `--max-request-bytes`, and the distance at which it is probed. */
const usualRequestBytes = 1.5 * 1024 ** 2;
const probeDistanceBytes = 1_000;

/**
 * Measures the source of a copy by a sample. It reads all values only if one could be too large for the target.
 * @throws EtcdError
 */
async function measureSource(
  { source, target }: CopyRequest,
  keys: number,
  ports: CopyPlanningPorts,
): Promise<{ readonly bytes: number; readonly volume: WriteVolume }> {
  const { signal } = ports;
  if (keys === 0) {
    return { bytes: 0, volume: noWrites };
  }
  const bytes = await estimateBytes(source, signal);
  const haveUsualLimits =
    (await acceptsRequest({ ...target, signal }, usualRequestBytes - probeDistanceBytes)) &&
    !(await acceptsRequest({ ...source, signal }, usualRequestBytes + probeDistanceBytes));
  if (haveUsualLimits) {
    return { bytes, volume: measureWrites(keys, bytes / keys) };
  }
  await ports.onPhase(
    `reading about ${byteSize(bytes)} of the source, which may allow larger values than the target`,
  );
  const scan = new KeyScan({ prefix: source.prefix, withValues: true }, source.reads);
  let volume = noWrites;
  while (!scan.done) {
    for (const { key, value } of await scan.next(signal)) {
      volume = addVolumes(volume, measureWrite(key, value?.length));
    }
  }
  return { bytes, volume };
}

/** Estimates the bytes of keys and values from a sample. */
async function estimateBytes({ prefix, reads }: CopySide, signal: AbortSignal): Promise<number> {
  const ports = { ...reads, signal };
  const question = { by: 'prefix', prefix, separator: defaultSeparator, depth: 1 } as const;
  const rows = await sampleUsage(await surveyUsage(question, ports), false, ports);
  return rows.reduce((sum, { estimate }) => sum + (estimate?.bytes ?? 0), 0);
}
