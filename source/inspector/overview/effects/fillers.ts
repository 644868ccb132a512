/** Measures what fills the database as `du` does, but within limits, because nobody has asked for it. */

import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import type { ByteString } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { safeText } from '../../../base/text/safe-text.js';
import {
  listRows,
  sampleUsage,
  surveyUsage,
  type UsagePorts,
  type UsageRow,
} from '../../../keyspace/search/usage.js';
import type { UsageSurvey } from '../../../keyspace/search/usage-groups.js';
import { Budget, unaskedKeysMax } from '../../../keyspace/tree/budget.js';
import { RangeBatch } from '../../../keyspace/tree/range-batch.js';
import { getBackgroundReads } from '../../effects/background-reads.js';
import type { Services } from '../../effects/services.js';
import type { Filler, Usage } from '../state.js';

interface Limit {
  readonly requests: number;
  /** Keys that the server walks over. Bytes that it sends count, too: `bytesOfVisit`. */
  readonly visits: number;
}

const countingLimit: Limit = { requests: 300, visits: 4_000_000 };
const samplingLimit: Limit = { requests: 600, visits: 500_000 };

/** Never rejects. Of a large database it only counts the keys, and reads no values. */
export async function measureFillers(root: ByteString | undefined, services: Services): Promise<Usage> {
  const atMs = services.nowMs();
  try {
    const surveys = await runWithin(countingLimit, services, (ports) => survey(root, ports));
    if (surveys === undefined) {
      return { kind: 'failed', reason: 'too many keys to count unasked' };
    }
    const isSmall = surveys.reduce((sum, { keys }) => sum + keys, 0) <= unaskedKeysMax;
    const sampled = isSmall
      ? await runWithin(samplingLimit, services, (ports) => sample(surveys, ports))
      : undefined;
    const fillers = (sampled ?? surveys.flatMap(listRows)).map(toFiller);
    return { kind: 'measured', fillers: fillers.toSorted((a, b) => weigh(b) - weigh(a)), atMs };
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

/** Counts the top-level directories, and the kinds in place of the registry: other programs may fill it, too. */
async function survey(root: ByteString | undefined, ports: UsagePorts): Promise<readonly UsageSurvey[]> {
  const all = await surveyUsage({ by: 'prefix', prefix: '', separator: '/', depth: 1 }, ports);
  const directories = all.groups.map((group) => ({ ...group, name: group.path ?? group.name }));
  const registry = directories.find(({ path }) => path === root);
  if (root === undefined || registry === undefined) {
    return [{ ...all, groups: directories }];
  }
  const kinds = await surveyUsage({ by: 'kind', prefix: root, separator: '/', depth: 1 }, ports);
  const groups = directories.filter((group) => group !== registry);
  return [kinds, { ...all, groups, keys: all.keys - registry.keys, isPart: true }];
}

async function sample(surveys: readonly UsageSurvey[], ports: UsagePorts): Promise<readonly UsageRow[]> {
  const rows: UsageRow[] = [];
  for (const each of surveys) {
    rows.push(...(await sampleUsage(each, false, ports)));
  }
  return rows;
}

const weigh = ({ bytes, keys }: Filler): number => bytes ?? keys;

function toFiller({ group: { name, path, keys }, estimate }: UsageRow): Filler {
  return { name, path, keys, bytes: estimate?.bytes, isEstimate: (estimate?.sampled ?? keys) < keys };
}
