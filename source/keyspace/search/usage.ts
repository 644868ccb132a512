/** The steps of `du`: count keys, then sample or read their values. */

import type { ByteString } from '../../base/bytes/byte-string.js';
import { KeyScan } from '../../etcd/ranges/key-scan.js';
import type { UsageEstimate } from './usage-estimate.js';
import { GroupFinder, type UsageGroup, type UsageSurvey } from './usage-groups.js';
import { UsageSampler } from './usage-sample.js';
import { GroupDivider } from './usage-strata.js';
import { type SurveyPorts, type UsageQuery, UsageSurveyor } from './usage-survey.js';

export interface UsageRow {
  readonly group: UsageGroup;
  /** undefined while bytes are not known. */
  readonly estimate: UsageEstimate | undefined;
}

/** The progress of a count, a sample or a full read. */
export type UsageProgress =
  | { readonly kind: 'counting'; readonly keys: number }
  /** `done` of `of` groups have an estimate. */
  | { readonly kind: 'sampling'; readonly done: number; readonly of: number }
  | { readonly kind: 'reading'; readonly keys: number; readonly of: number; readonly bytes: number };

export interface UsagePorts extends SurveyPorts {
  readonly progress?: (progress: UsageProgress) => void;
  /** Called with every value, when all are read. */
  readonly onValue?: (key: ByteString, value: Uint8Array) => void;
}

/** Values to read of all groups together, and the least and most of one group. */
const valuesInAll = 6_000;
const valuesLeast = 6;
const valuesMost = 48;
/**
 * With at most this many keys all values are read. A sample would read nearly as many, and could miss large
 * values.
 */
const readWholeMax = 300;
/** Groups and values of each for a rough estimate. */
const roughGroups = 40;
const roughValues = 16;
/** Number of groups that are sampled at the same time. */
const concurrency = 3;

/** Counts keys with bounded requests. Reads no values. */
export function surveyUsage(query: UsageQuery, ports: UsagePorts): Promise<UsageSurvey> {
  return new UsageSurveyor(query, ports).survey();
}

/** Lists the groups of a survey without bytes. The rest comes last, if it has keys. */
export function listRows({ groups, rest }: UsageSurvey): readonly UsageRow[] {
  return [...groups, ...(rest.keys > 0 ? [rest] : [])].map((group) => ({ group, estimate: undefined }));
}

/**
 * Estimates the bytes of each group from a sample of its values. If the survey has few keys, reads all
 * values.
 */
export async function sampleUsage(
  survey: UsageSurvey,
  isPast: boolean,
  ports: UsagePorts,
): Promise<readonly UsageRow[]> {
  if (!survey.isPart && survey.keys <= readWholeMax) {
    return readUsage(survey, isPast, ports);
  }
  const rows = listRows(survey);
  const each = Math.floor(valuesInAll / Math.max(1, rows.length));
  const values = Math.max(valuesLeast, Math.min(valuesMost, each));
  const keysPerPart = survey.keys / valuesInAll;
  const start = { revision: survey.revision, isPast, values, keysPerPart };
  const sampler = new UsageSampler(start, ports, ports.signal);
  const divider = new GroupDivider(survey, isPast, ports);
  return estimateRows(rows, ports, async (group) => {
    const parts =
      group.keys <= values ? group.spans : await divider.divide(group, sampler.countParts(group.keys));
    return sampler.estimate(parts, group.keys);
  });
}

/** Estimates the bytes of a whole survey from its largest groups, to say what a read would cost. It lists no directory. */
export async function estimateRoughly(
  survey: UsageSurvey,
  isPast: boolean,
  ports: UsagePorts,
): Promise<number> {
  const start = { revision: survey.revision, isPast, values: roughValues, keysPerPart: survey.keys };
  const sampler = new UsageSampler(start, ports, ports.signal);
  const largest = listRows(survey).toSorted((one, other) => other.group.keys - one.group.keys);
  const rows = await estimateRows(largest.slice(0, roughGroups), ports, ({ spans, keys }) =>
    sampler.estimate(spans, keys),
  );
  const keys = rows.reduce((sum, { group }) => sum + group.keys, 0);
  const bytes = rows.reduce((sum, { estimate }) => sum + (estimate?.bytes ?? 0), 0);
  return keys === 0 ? 0 : Math.round((bytes * survey.keys) / keys);
}

async function estimateRows(
  rows: readonly UsageRow[],
  { progress }: UsagePorts,
  estimate: (group: UsageGroup) => Promise<UsageEstimate>,
): Promise<readonly UsageRow[]> {
  const sampled: UsageRow[] = [];
  const queue = rows.map(({ group }, index) => ({ group, index }));
  const sampleQueue = async (): Promise<void> => {
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
      const { group, index } = next;
      sampled[index] = { group, estimate: await estimate(group) };
      progress?.({ kind: 'sampling', done: rows.length - queue.length, of: rows.length });
    }
  };
  await Promise.all(Array.from({ length: concurrency }, sampleQueue));
  return sampled;
}

/** Measures the bytes of each group by reading every value, in pages. */
export async function readUsage(
  survey: UsageSurvey,
  isPast: boolean,
  ports: UsagePorts,
): Promise<readonly UsageRow[]> {
  const { prefix, otherPrefixes, revision, keys: total } = survey;
  const finder = new GroupFinder(survey);
  const read = new Map<UsageGroup, { keys: number; bytes: number }>();
  let [keysBefore, bytesBefore] = [0, 0];
  for (const each of [prefix, ...otherPrefixes]) {
    const scan = new KeyScan({ prefix: each, revision, isPast, withValues: true }, ports);
    while (!scan.done) {
      for (const { key, value } of await scan.next(ports.signal)) {
        const group = finder.find(key);
        const sum = read.get(group) ?? { keys: 0, bytes: 0 };
        sum.keys += 1;
        sum.bytes += key.length + (value?.length ?? 0);
        read.set(group, sum);
        if (value !== undefined) {
          ports.onValue?.(key, value);
        }
      }
      ports.progress?.({
        kind: 'reading',
        keys: keysBefore + scan.scanned,
        of: total,
        bytes: bytesBefore + scan.cost.bytes,
      });
    }
    keysBefore += scan.scanned;
    bytesBefore += scan.cost.bytes;
  }
  return [...read].map(([group, { keys, bytes }]) => ({
    group: { ...group, keys },
    estimate: { keys, bytes, errorBytes: 0, sampled: keys },
  }));
}
