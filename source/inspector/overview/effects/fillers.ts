/** Measures what fills the database as `du` does, but within limits, because nobody has asked for it. */

import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { type ByteString, endOfKeys, rangeEnd, rangeStart } from '../../../base/bytes/byte-string.js';
import { sumOf } from '../../../base/collections.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { safeText } from '../../../base/text/safe-text.js';
import { RangeBatch } from '../../../etcd/ranges/range-batch.js';
import {
  listRows,
  sampleUsage,
  surveyUsage,
  type UsagePorts,
  type UsageRow,
} from '../../../keyspace/search/usage.js';
import type { UsageSurvey } from '../../../keyspace/search/usage-groups.js';
import { Budget, unaskedKeysMax } from '../../../keyspace/tree/budget.js';
import { getBackgroundReads } from '../../effects/background-reads.js';
import type { Services } from '../../effects/services.js';
import type { Filler, Usage } from '../state.js';
import { isPrefix, type Measurement, nameDirectory, type Scope } from './key-counts.js';

interface Limit {
  readonly requests: number;
  /** Keys that the server walks over. Bytes that it sends count, too: `bytesOfVisit`. */
  readonly visits: number;
}

const countingLimit: Limit = { requests: 300, visits: 4_000_000 };
const samplingLimit: Limit = { requests: 600, visits: 500_000 };

type Outcome =
  | Extract<Usage, { kind: 'failed' }>
  /** `isShifted`: a compaction came in between, so that the counts are from several revisions. */
  | (Measurement & { readonly kind: 'measured'; readonly isShifted: boolean });

/** Never rejects. Of a large database it only counts the keys, and reads no values. */
export async function measureFillers(scope: Scope, services: Services): Promise<Outcome> {
  try {
    const counted = await runWithin(countingLimit, services, (ports) => count(scope, ports));
    if (counted === undefined) {
      return { kind: 'failed', reason: 'too many keys to count unasked' };
    }
    const { surveys, otherKeys, revision } = counted;
    const canSample = otherKeys === 0 && sumOf(surveys, ({ keys }) => keys) <= unaskedKeysMax;
    const sampled = canSample
      ? await runWithin(samplingLimit, services, (ports) => sample(surveys, ports))
      : undefined;
    const estimates = new Map(sampled?.map(({ group, estimate }) => [group.spans, estimate]));
    const fillers = surveys.flatMap((survey) =>
      listRows(survey).map(({ group }) => toFiller({ group, estimate: estimates.get(group.spans) }, survey)),
    );
    const others = { ...nameDirectory(''), keys: otherKeys, bytes: undefined, isEstimate: false };
    return {
      kind: 'measured',
      fillers: [...fillers, others].filter(({ keys }) => keys > 0),
      hasBytes: sampled !== undefined,
      revision,
      isShifted: surveys.some(({ isShifted }) => isShifted),
    };
  } catch (error) {
    return { kind: 'failed', reason: services.signal.aborted ? '' : safeText(explainError(error)) };
  }
}

/** Returns undefined if the work reached the limit. Its budget never refills, because its clock stands still. */
async function runWithin<Result>(
  { requests, visits }: Limit,
  services: Services,
  work: (ports: UsagePorts) => Promise<Result>,
): Promise<Result | undefined> {
  const kv = getBackgroundReads(services);
  const reached = new ExpectedError('The limit of the measurement was reached.');
  const budget = new Budget(
    { requestsPerSecond: requests, keysPerSecond: visits, savedSeconds: 1 },
    { nowMs: () => 0, sleep: () => Promise.reject(reached) },
  );
  try {
    return await work({
      range: kv.range,
      batch: new RangeBatch(kv),
      budget,
      pause: () => new Promise((resolve) => services.after(0, resolve)),
      nowMs: () => services.nowMs(),
      signal: services.signal,
    });
  } catch (error) {
    if (error === reached) {
      return undefined;
    }
    throw error;
  }
}

/** Counts at one revision. `otherKeys` are in the readable ranges that are not prefixes. */
async function count({ root, spans = [{ from: '', to: endOfKeys }] }: Scope, ports: UsagePorts) {
  const surveys: UsageSurvey[] = [];
  for (const { from } of spans.filter(isPrefix)) {
    surveys.push(...(await survey(from, root, surveys[0]?.revision, ports)));
  }
  let [revision, otherKeys] = [surveys[0]?.revision ?? 0, 0];
  for (const { from, to } of spans.filter((span) => !isPrefix(span))) {
    await ports.budget.waitForRequest(ports.signal);
    const range = { key: rangeStart(from), rangeEnd: rangeEnd(to), countOnly: true, serializable: true };
    const response = await ports.range({ ...range, revision }, { signal: ports.signal });
    ports.budget.countKeysVisited(response.count);
    revision ||= response.header?.revision ?? 0;
    otherKeys += response.count;
  }
  return { surveys, otherKeys, revision };
}

/** Counts the directories of a prefix, and the kinds in place of the registry: other programs may fill etcd, too. */
async function survey(
  prefix: ByteString,
  root: ByteString | undefined,
  revision: number | undefined,
  ports: UsagePorts,
): Promise<readonly UsageSurvey[]> {
  const by = prefix === root ? 'kind' : 'prefix';
  const all = await surveyUsage({ by, prefix, separator: '/', depth: 1, revision }, ports);
  const registry = all.groups.find(({ path }) => path === root);
  if (root === undefined || registry === undefined) {
    return [all];
  }
  const kinds = await survey(root, root, all.revision, ports);
  const groups = all.groups.filter((group) => group !== registry);
  return [...kinds, { ...all, groups, keys: all.keys - registry.keys, isPart: true }];
}

async function sample(surveys: readonly UsageSurvey[], ports: UsagePorts): Promise<readonly UsageRow[]> {
  const rows: UsageRow[] = [];
  for (const each of surveys) {
    rows.push(...(await sampleUsage(each, false, ports)));
  }
  return rows;
}

function toFiller({ group: { name, path, keys }, estimate }: UsageRow, { by, prefix }: UsageSurvey): Filler {
  return {
    ...(by === 'kind' && path !== undefined ? { name, path } : nameDirectory(path ?? prefix)),
    keys,
    bytes: estimate?.bytes,
    isEstimate: (estimate?.sampled ?? keys) < keys,
  };
}
