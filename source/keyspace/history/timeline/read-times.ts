/** Reads the times of a block of revisions from the values of a few of them. */

import type { ByteString } from '../../../base/bytes/byte-string.js';
import { selectFields } from '../../../kubernetes/codec/field-selection.js';
import { timeAt } from '../../../kubernetes/tail/object-facts.js';
import { readChangeTime } from '../log/log-clock.js';
import type { RevisionClock, RevisionSample } from '../revision-clock.js';
import type { ClockReadings } from './build-clock.js';
import type { ChangeReader } from './change-reader.js';
import type { RevisionRange } from './timeline.js';

export interface Put {
  readonly revision: number;
  readonly key: ByteString;
}

const leaseFields = selectFields(['spec.renewTime']);

/** The number of Leases that take over from each other in one block. */
const clocksMax = 4;
/** A Lease stood still if another one was renewed this often in the meantime. */
const renewalsMin = 3;
const checksMax = 3;
const stampsMax = 256;
/** Objects are asked for the time where the Leases stand still for this long. */
const pauseMs = 20_000;

/** `leases` are the puts of Leases in the block, and `objects` are the puts of all other objects. Both ascend. */
export async function readTimes(
  reader: ChangeReader,
  leases: readonly Put[],
  objects: readonly Put[],
): Promise<ClockReadings> {
  let renewals: RevisionClock = [];
  const used = new Set<ByteString>();
  let open = leases;
  while (used.size < clocksMax) {
    const key = chooseLease(open.filter((put) => !used.has(put.key)));
    if (key === undefined) {
      break;
    }
    used.add(key);
    const more = await readRenewals(reader, key, open);
    renewals = [...renewals, ...more].sort((one, other) => one.revision - other.revision);
    open = splitAtSamples(leases, renewals).flatMap(({ puts }) => (hasRunningLease(puts) ? puts : []));
  }
  const untimed = splitAtSamples(objects, renewals).flatMap(({ puts, spanMs }) =>
    renewals.length < renewalsMin || spanMs > pauseMs ? puts : [],
  );
  const others = [...Map.groupBy(leases, ({ key }) => key)].flatMap(([key, puts]) =>
    used.has(key) ? [] : (puts[puts.length >>> 1] ?? []),
  );
  return {
    renewals,
    stamps: await readChangedTimes(reader, spread(untimed, stampsMax)),
    checks: await readChangedTimes(reader, spread(others, checksMax)),
  };
}

/** Chooses a Lease that is renewed often. Names decide between similar Leases, so that blocks agree on one clock. */
function chooseLease(puts: readonly Put[]): ByteString | undefined {
  const counts = [...Map.groupBy(puts, ({ key }) => key)].map(([key, own]) => ({ key, count: own.length }));
  const most = counts.reduce((best, { count }) => Math.max(best, count), 0);
  return counts
    .flatMap(({ key, count }) => (count >= 0.8 * most ? [key] : []))
    .sort()
    .at(0);
}

const hasRunningLease = (puts: readonly Put[]): boolean =>
  [...Map.groupBy(puts, ({ key }) => key).values()].some(({ length }) => length >= renewalsMin);

/** Groups puts by the two samples between which they lie. `spanMs` is 0 before the first and after the last. */
function splitAtSamples(puts: readonly Put[], samples: RevisionClock) {
  let next = 0;
  const groups = Map.groupBy(puts, ({ revision }) => {
    while ((samples[next]?.revision ?? Number.POSITIVE_INFINITY) <= revision) {
      next += 1;
    }
    return next;
  });
  return [...groups].map(([index, between]) => {
    const [before, after] = [samples[index - 1], samples[index]];
    return { puts: between, spanMs: before && after ? after.atMs - before.atMs : 0 };
  });
}

const spread = (puts: readonly Put[], count: number): readonly Put[] =>
  puts.filter((_, index) => index % Math.ceil(puts.length / count) === 0);

async function readRenewals(
  reader: ChangeReader,
  key: ByteString,
  among: readonly Put[],
): Promise<RevisionClock> {
  const revisions = among.flatMap((put) => (put.key === key ? [put.revision] : []));
  const range: RevisionRange = { fromRevision: revisions[0] ?? 0, toRevision: revisions.at(-1) ?? 0 };
  const wanted = new Set(revisions);
  const samples: RevisionSample[] = [];
  for await (const { revision, changes } of reader.readRevisions({ key }, range, 'new')) {
    const kv = wanted.has(revision) ? changes[0]?.kv : undefined;
    const atMs = kv && timeAt(await reader.decode(kv, leaseFields), 'spec', 'renewTime');
    if (atMs !== undefined && atMs !== samples.at(-1)?.atMs) {
      samples.push({ revision, atMs });
    }
  }
  return samples;
}

async function readChangedTimes(
  reader: ChangeReader,
  puts: readonly Put[],
): Promise<readonly (RevisionSample & Put)[]> {
  const samples: (RevisionSample & Put)[] = [];
  for (const { key, revision } of puts) {
    const range = { fromRevision: revision, toRevision: revision };
    for await (const { changes } of reader.readRevisions({ key }, range, 'both')) {
      for (const { isDeletion, kv, previous } of changes) {
        const before = typeof previous === 'string' ? previous : await reader.decrypt(previous);
        const atMs = readChangeTime({ isDeletion, kv: await reader.decrypt(kv), previous: before });
        if (atMs !== undefined) {
          samples.push({ key, revision, atMs });
        }
      }
    }
  }
  return samples;
}
