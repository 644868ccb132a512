/** The loads of `etcdctl check perf` (etcd: etcdctl/ctlv3/command/check.go), and how it judges them. */

import { type ClusterEffect, createKeys, type Effects } from '../effects/effect.js';
import { addVolumes, measureWrites, type WriteVolume } from '../effects/write-volume.js';

export const loadNames = ['s', 'm', 'l', 'xl'] as const;
export type LoadName = (typeof loadNames)[number];

export interface LoadSize {
  /** The writes that begin in each second. */
  readonly perSecond: number;
  /** The writes that may be under way at the same time. */
  readonly writers: number;
}

export const loadSizes: Readonly<Record<LoadName, LoadSize>> = {
  s: { perSecond: 150, writers: 50 },
  m: { perSecond: 1_000, writers: 200 },
  l: { perSecond: 8_000, writers: 500 },
  xl: { perSecond: 15_000, writers: 1_000 },
};

/** Bytes of each key after the prefix, and of each value. */
export const keyBytes = 256;
export const valueBytes = 1_024;

/** A load passes with more than this part of its rate, and at most these times. */
export const passCriteria = { rate: 0.9, slowestMs: 500, deviationMs: 100 } as const;

/** The keys that `check datascale` writes. */
export const datascaleKeys: Readonly<Record<LoadName, number>> = {
  s: 10_000,
  m: 100_000,
  l: 1_000_000,
  xl: 3_000_000,
};

/** Measures the keys of a test, each with its deletion. */
export const measureLoad = (writes: number): WriteVolume =>
  addVolumes(measureWrites(writes, keyBytes + valueBytes), measureWrites(writes, keyBytes));

/** The space is checked only before the test starts, and not between its writes. */
export const describeLoadEffects = (writes: number): Effects<ClusterEffect> => [
  { ...createKeys(measureLoad(writes)), isTestLoad: true },
  { kind: 'involves-all-members' },
];

/** The time that `check datascale` has for its writes before their leases end: 500 writes a second, or ten minutes. */
export const datascaleMaxMs = (load: LoadName): number => Math.max(600_000, 2 * datascaleKeys[load]);
