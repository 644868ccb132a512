import { sumOf } from '../../base/collections.js';
import { perSecond } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { Load } from './load.js';
import type { CallCounts, MetricsReading } from './reading.js';

export interface CodeRate {
  /** A gRPC code. */
  readonly code: string;
  readonly rate: number;
}

/** Sums up failures by their code, the most frequent first. Each rate counts with its `share` of the time. */
export function sumCodes(
  calls: readonly (Pick<CallCounts, 'codes'> & { readonly share?: number })[],
): readonly CodeRate[] {
  const all = calls.flatMap(({ codes = [], share = 1 }) =>
    [...codes].map(([code, rate]) => ({ code, rate: rate * share })),
  );
  return [...Map.groupBy(all, ({ code }) => code)]
    .map(([code, own]) => ({ code: safeText(code), rate: sumOf(own, ({ rate }) => rate) }))
    .toSorted((one, other) => other.rate - one.rate);
}

/**
 * Returns the failures of other clients between two readings, by code. This program finds the oldest revision, for
 * example, with reads that fail.
 */
export function omitOwnFailures(
  { calls, seconds }: Load,
  earlier: MetricsReading,
  later: MetricsReading,
): ReadonlyMap<string, number> {
  const others = sumCodes([...(calls?.values() ?? [])]).map(({ code, rate }) => {
    const own = (later.ownRefusals?.after?.[code] ?? 0) - (earlier.ownRefusals?.before?.[code] ?? 0);
    return [code, (Math.round(rate * seconds) - own) / seconds] as const;
  });
  return new Map(others.filter(([, rate]) => rate > 0));
}

/** Names the most frequent code, and counts the other codes: `Unauthenticated +1`. */
export const formatCodes = ([first, ...others]: readonly CodeRate[]): string =>
  `${first?.code ?? ''}${others.length > 0 ? ` +${others.length}` : ''}`;

/** A lower rate would read `0.0/s`. */
const shownRateMin = 0.05;

/** `failures 6.5/s Unauthenticated`, or undefined without failures. The first word is left out if the text exceeds `width`. */
export function describeFailures(
  loads: readonly (Pick<CallCounts, 'codes'> | undefined)[],
  width: number,
): string | undefined {
  // A client that gives up is no failure of etcd.
  const codes = sumCodes(loads.flatMap((load) => load ?? [])).filter(({ code }) => code !== 'Canceled');
  const total = sumOf(codes, ({ rate }) => rate);
  if (total < shownRateMin) {
    return undefined;
  }
  const figures = `${perSecond(total)} ${formatCodes(codes)}`;
  const labelled = `failures ${figures}`;
  return labelled.length <= width ? labelled : figures;
}
