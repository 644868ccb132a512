import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  datascaleKeys,
  datascaleMaxMs,
  type LoadName,
  loadSizes,
  passCriteria,
} from '../../../actions/plans/load/load-size.js';
import { TestLeases } from '../../../actions/plans/load/test-leases.js';
import { writeLoad } from '../../../actions/plans/load/write-load.js';
import { createSeriesParser } from '../../../etcd/metrics/parse-series.js';
import { renderForCaller } from '../../../messages/caller.js';
import { onExamined } from '../../../messages/typed-command.js';
import { type KeyRange, prefixRange } from '../../shared/key-range.js';
import { withProgress } from '../../shared/progress.js';
import type { Cluster } from '../cluster/cluster.js';
import { confirmWrites } from '../cluster/confirm-writes.js';
import { describeError } from '../cluster/describe-error.js';
import type { Context } from '../context.js';
import { badFeature, ExitError, exitCodes } from '../exit-error.js';
import { quote } from '../go/format.js';

const longNames: Readonly<Record<LoadName, string>> = { s: 'small', m: 'medium', l: 'large', xl: 'xLarge' };
/** Bytes of each key after the prefix, and of each value. */
const datascaleBytes = 512;
/** The first of these bytes, which all keys of one run share. */
const runIdBytes = 32;
const perfDurationMs = 60_000;
const memoryMetric = 'process_resident_memory_bytes';

interface Test {
  readonly cluster: Cluster;
  readonly load: LoadName;
  readonly prefix: string;
  readonly range: KeyRange;
}

async function prepareTest(context: Context): Promise<Test> {
  const [name, prefix] = [context.flags.string('load'), context.flags.string('prefix')];
  const load = (Object.keys(longNames) as LoadName[]).find(
    (each) => name === each || name === longNames[each],
  );
  if (load === undefined) {
    throw badFeature(`unknown load option ${name}`);
  }
  const cluster = await context.connect();
  const range = prefixRange(Buffer.from(prefix));
  const { kvs, header } = await cluster.request(
    (client, options) => client.kv.range({ ...range, limit: 1 }, options),
    'half-minute',
  );
  if (kvs.length > 0) {
    // The drop-in keeps etcdctl's line, whose command goes to the default address.
    const advice =
      context.connection === undefined
        ? `'etcdctl del --prefix ${prefix}' first\nFor this cluster, that is: ${renderForCaller({ program: 'etcdctl', words: ['del', '--prefix', prefix] })}`
        : `"${renderForCaller(onExamined('del', '--prefix', prefix))}" first`;
    throw new ExitError(exitCodes.invalidInput, `prefix ${quote(prefix)} has keys. Delete with ${advice}`);
  }
  await confirmWrites(cluster, [range], context.io);
  await cluster.record('confirmed', { load, prefix }, header?.clusterId ?? 0n);
  return { cluster, load, prefix, range };
}

/** Compacts and defragments, if the flags ask for it. */
async function reclaimSpace({ cluster, range }: Test, context: Context): Promise<void> {
  if (context.flags.bool('auto-compact')) {
    const { header } = await cluster.request((client, options) =>
      client.kv.range({ key: range.key }, options),
    );
    const revision = header?.revision ?? 0;
    await context.say(`Compacting with revision ${revision}`);
    await cluster.change(
      { compact_revision: revision },
      (client, options) => client.kv.compact({ revision, physical: true }, options),
      'half-minute',
    );
    await context.say(`Compacted with revision ${revision}`);
  }
  for (const endpoint of context.flags.bool('auto-defrag') ? cluster.settings.endpoints : []) {
    await context.say(`Defragmenting ${quote(endpoint)}`);
    await cluster
      .only(endpoint)
      .change({ step: 'defrag' }, (client, options) => client.maintenance.defragment(options), 'half-minute');
    await context.say(`Defragmented ${quote(endpoint)}`);
  }
}

const describeFailure = (reason: string): string => `FAIL: too many errors\nFAIL: ERROR(${reason}) -> 1`;

export async function perf(context: Context): Promise<number> {
  const test = await prepareTest(context);
  const { load, prefix, cluster } = test;
  const members = cluster.client.endpoints.map((endpoint) => ({ id: 0n, name: '', endpoint }));
  const step = {
    kind: 'load-test',
    load,
    ...loadSizes[load],
    durationMs: perfDurationMs,
    prefix,
    members,
  } as const;
  const { figures } = await withProgress(context.io, ({ onProgress }) =>
    writeLoad(step, { client: cluster.client, pause: sleep }, context.io.signal, ({ elapsedMs }) =>
      onProgress(`${Math.floor(elapsedMs / 1_000)} / ${perfDurationMs / 1_000} s`),
    ),
  );
  context.io.signal.throwIfAborted();
  await reclaimSpace(test, context);
  const { failure, perSecond, slowestMs, deviationMs } = figures;
  const rate = `${Math.floor(perSecond) + 1} writes/s`;
  const [slowest, deviation] = [slowestMs, deviationMs].map((ms) => `${(ms / 1_000).toFixed(6)}s`);
  const verdicts = [
    ...(failure === undefined ? [] : [describeFailure(failure)]),
    perSecond / step.perSecond > passCriteria.rate
      ? `PASS: Throughput is ${rate}`
      : `FAIL: Throughput too low: ${rate}`,
    slowestMs <= passCriteria.slowestMs
      ? `PASS: Slowest request took ${slowest}`
      : `Slowest request took too long: ${slowest}`,
    deviationMs <= passCriteria.deviationMs
      ? `PASS: Stddev is ${deviation}`
      : `Stddev too high: ${deviation}`,
  ];
  const hasPassed = verdicts.every((verdict) => verdict.startsWith('PASS'));
  await context.say([...verdicts, hasPassed ? 'PASS' : 'FAIL'].join('\n'));
  return hasPassed ? 0 : exitCodes.error;
}

export async function datascale(context: Context): Promise<number> {
  const test = await prepareTest(context);
  const { load, cluster } = test;
  const before = await readMemory(cluster);
  if (before === undefined) {
    await context.say(`FAIL: Could not read ${memoryMetric} before the put operations.`);
    return exitCodes.error;
  }
  await context.say(
    `Start data scale check for work load [${datascaleKeys[load]} key-value pairs, ${2 * datascaleBytes} bytes per key-value, ${loadSizes[load].writers} concurrent clients].`,
  );
  // Another client may write below the prefix meanwhile, but not below this longer prefix.
  const prefix = test.prefix + randomBytes(runIdBytes / 2).toString('hex');
  const durationMs = datascaleMaxMs(load);
  const perSecond = (1_000 * datascaleKeys[load]) / durationMs;
  // The drop-in writes keys without leases, as etcdctl does.
  const leases = context.connection && (await TestLeases.grant(cluster.client, { perSecond, durationMs }));
  const failure = await writeKeys({ ...test, prefix }, leases, context);
  const after = await readMemory(cluster);
  // The keys are also removed after a signal.
  await cluster.client.kv.deleteRange(prefixRange(Buffer.from(prefix)));
  await leases?.revoke({ client: cluster.client, pause: sleep });
  context.io.signal.throwIfAborted();
  await reclaimSpace(test, context);
  if (failure !== undefined || after === undefined) {
    await context.say(
      failure === undefined
        ? `FAIL: Could not read ${memoryMetric} after the put operations.`
        : describeFailure(failure),
    );
    return exitCodes.error;
  }
  await context.say(`PASS: Approximate system memory used : ${((after - before) / 2 ** 20).toFixed(2)} MB.`);
  return 0;
}

/** Stops at the first write that fails. @returns its error */
function writeKeys(
  { cluster: { client }, load, prefix }: Test,
  leases: TestLeases | undefined,
  { io }: Context,
): Promise<string | undefined> {
  const value = Buffer.alloc(datascaleBytes);
  const deadlineMs = performance.now() + datascaleMaxMs(load);
  let sent = 0;
  let failure: string | undefined;
  return withProgress(io, async ({ onProgress }) => {
    const write = async (): Promise<void> => {
      while (sent < datascaleKeys[load] && failure === undefined && !io.signal.aborted) {
        sent += 1;
        onProgress(`${sent} / ${datascaleKeys[load]}`);
        const key = Buffer.from(prefix + randomBytes((datascaleBytes - runIdBytes) / 2).toString('hex'));
        await client.kv
          .put({ key, value, lease: leases?.leaseOf(sent - 1) ?? 0n })
          .catch((error: unknown) => {
            failure ??= describeError(error);
          });
        if (leases !== undefined && performance.now() > deadlineMs) {
          failure ??= 'the writes are so slow that the first keys would expire';
        }
      }
    };
    await Promise.all(Array.from({ length: loadSizes[load].writers }, write));
    return failure;
  });
}

async function readMemory({ client }: Cluster): Promise<number | undefined> {
  const page = await client.metricsPage(client.endpoints[0] ?? '').catch(() => '');
  return createSeriesParser([memoryMetric])(page)?.[0]?.value;
}
