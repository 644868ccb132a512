/** Turns rows into key-values. A value comes from the WAL, else from the live cluster, else from a backup. */

import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { emptyBytes } from '../../../proto/wire.js';
import { fromBytes, toBytes } from '../../formats/schema/byte-string.js';
import type { Backup, Backups } from './backups.js';
import type { Base } from './solver/base.js';
import { type Facts, Row, unknownLease } from './solver/facts.js';
import { type Cluster, type LiveKeys, readRange } from './solver/live-keys.js';
import { Flag } from './solver/program.js';
import { no, yes } from './solver/truth.js';

export interface ValueSources {
  readonly facts: Facts;
  readonly live: LiveKeys;
  readonly cluster: Cluster;
  readonly backups: Backups;
  readonly baseState: (Base & { readonly backup: Backup | undefined }) | undefined;
  /** Caches the names of keys that change again and again. */
  readonly keyBytes: Map<number, Uint8Array>;
}

const livePageKeys = 200;

const cachedKeysMax = 10_000;

const keyBlockBytes = 4_096;
let keyBlock = new Uint8Array(0);
let keyBlockUsed = 0;

/**
 * A copy: a view would take all names with it to another thread. Copies share small blocks, because thousands of
 * buffers are slow to collect and to send.
 */
function copyKey({ program, key }: Facts, row: number): Uint8Array {
  const { view, start, length } = program.names.keys.locate(key.get(row));
  if (keyBlock.length - keyBlockUsed < length) {
    keyBlock = new Uint8Array(Math.max(keyBlockBytes, length));
    keyBlockUsed = 0;
  }
  const copy = keyBlock.subarray(keyBlockUsed, keyBlockUsed + length);
  copy.set(new Uint8Array(view.buffer, start, length));
  keyBlockUsed += length;
  return copy;
}

export function keyOf({ facts, keyBytes }: ValueSources, row: number): Uint8Array {
  let bytes = keyBytes.get(facts.key.get(row));
  if (bytes === undefined) {
    if (keyBytes.size === cachedKeysMax) {
      keyBytes.clear();
    }
    bytes = copyKey(facts, row);
    keyBytes.set(facts.key.get(row), bytes);
  }
  return bytes;
}

/** Returns the key-value of a row without its value. Unknown numbers are 0. */
export function describe(sources: ValueSources, row: number): KeyValue {
  const { facts, live } = sources;
  const key = facts.key.get(row);
  const known = facts.lease.get(row);
  const liveLease = live.keys.mod.get(key) === facts.modOf(row) ? live.keys.lease.get(key) : 0;
  return {
    key: keyOf(sources, row),
    createRevision: facts.created.get(row),
    modRevision: facts.modOf(row),
    version: facts.version.get(row),
    value: emptyBytes,
    lease: facts.program.names.leases.at(known === unknownLease ? liveLease : known - 1),
  };
}

/** Returns the value of a row if a file of this host has it. */
export function readLocalValue(sources: ValueSources, row: number): Uint8Array | undefined {
  const { facts } = sources;
  return (
    readLoggedValue(facts, row) ??
    (
      findInBackups(sources, row, findStoredRevision(sources, row)) ??
      findInBackups(sources, facts.sourceOf(row))
    )?.value
  );
}

/** A value that has stayed the same across the base is the base's, whichever put before it has made it. */
function findStoredRevision({ facts, baseState }: ValueSources, row: number): number {
  if (baseState === undefined) {
    return facts.modOf(row);
  }
  const position = facts.program.positionOf(baseState.index);
  const spansBase = facts.beginOf(facts.sourceOf(row)) <= position && position < facts.beginOf(row);
  return spansBase ? baseState.keys.mod.get(facts.key.get(row)) : facts.modOf(row);
}

const isLoggedPut = (facts: Facts, row: number): boolean =>
  facts.kind.get(row) === Row.put &&
  facts.isChange.get(row) === yes &&
  (facts.program.flags.get(facts.op.get(row)) & Flag.ignoresValue) === 0;

function readLoggedValue(facts: Facts, row: number): Uint8Array | undefined {
  const source = facts.sourceOf(row);
  return isLoggedPut(facts, source)
    ? facts.program.readValue(facts.step.get(source), facts.op.get(source))
    : undefined;
}

/** Returns true if the WAL proves the value and the lease of a row, but not the revision of its put. */
export const isUnplacedPut = (facts: Facts, row: number): boolean =>
  facts.modOf(row) === 0 && facts.lease.get(row) !== unknownLease && isLoggedPut(facts, facts.sourceOf(row));

export function readUnplaced(sources: ValueSources, row: number): KeyValue | undefined {
  const value = isUnplacedPut(sources.facts, row) ? readLoggedValue(sources.facts, row) : undefined;
  return value && { ...describe(sources, row), value };
}

const findInBackups = (
  { facts, backups, baseState }: ValueSources,
  row: number,
  revision = facts.modOf(row),
): KeyValue | undefined =>
  revision === 0 ? undefined : backups.find(copyKey(facts, row), revision, baseState?.backup);

/** A key-value with a value has its true lease and mod_revision. */
const isDescribed = (facts: Facts, row: number): boolean =>
  facts.lease.get(row) !== unknownLease && facts.modOf(row) !== 0;

/** Returns the whole key-value of a row if it needs no request. */
export function readLogged(sources: ValueSources, row: number): KeyValue | undefined {
  const value = isDescribed(sources.facts, row) ? readLoggedValue(sources.facts, row) : undefined;
  return value && { ...describe(sources, row), value };
}

/** Returns the whole key-value of each row that anything still has. */
export async function readVersions(
  sources: ValueSources,
  rows: readonly number[],
  signal: AbortSignal | undefined,
): Promise<(KeyValue | undefined)[]> {
  const { facts, live } = sources;
  const versions = rows.map((row) => readLogged(sources, row));
  const isLive = (row: number) =>
    facts.modOf(row) !== 0 && facts.modOf(row) === live.keys.mod.get(facts.key.get(row));
  const nameOf = (row: number) => facts.program.names.keys.at(facts.key.get(row));
  const wanted = rows.filter((row, at) => versions[at] === undefined && isLive(row)).map(nameOf);
  const current = await readCurrent(sources.cluster, [...new Set(wanted)].sort(), signal);
  const known = rows.map((row, at) => {
    const kv = versions[at] ?? current.get(nameOf(row));
    return kv === versions[at] || kv?.modRevision === facts.modOf(row) ? kv : undefined;
  });
  if (known.includes(undefined)) {
    await sources.backups.open(live, signal);
  }
  const found = rows.map((row, at) => known[at] ?? readBackedUp(sources, row));
  const lacking = new Set(rows.filter((_, at) => found[at] === undefined));
  const replaced = await readReplaced(sources, [...lacking], signal);
  return rows.map((row, at) => found[at] ?? replaced.get(row));
}

function readBackedUp(sources: ValueSources, row: number): KeyValue | undefined {
  const stored = findInBackups(sources, row);
  const value = !stored && isDescribed(sources.facts, row) ? readLocalValue(sources, row) : undefined;
  return stored ?? (value && { ...describe(sources, row), value });
}

/** Reads versions at their last revision, newest first, until the cluster's compaction is reached. */
async function readReplaced(
  sources: ValueSources,
  rows: readonly number[],
  signal: AbortSignal | undefined,
): Promise<Map<number, KeyValue>> {
  const found = new Map<number, KeyValue>();
  const wanted = rows
    .map((row) => ({ row, revision: findLastRevision(sources, row) }))
    .filter(({ revision }) => revision > 0);
  for (const { row, revision } of wanted.sort((one, other) => other.revision - one.revision)) {
    signal?.throwIfAborted();
    const response = await readRange(sources.cluster, { key: keyOf(sources, row), revision }).catch(
      ignoreMissingRevision,
    );
    if (response === undefined) {
      break;
    }
    for (const kv of response.kvs) {
      found.set(row, kv);
    }
  }
  return found;
}

function ignoreMissingRevision(error: unknown): undefined {
  if (
    error instanceof Error &&
    'kind' in error &&
    (error.kind === 'compacted' || error.kind === 'future-revision')
  ) {
    return undefined;
  }
  throw error;
}

/** Returns the last revision at which a key is known to have had the state of a row, or 0. */
function findLastRevision({ facts, live }: ValueSources, row: number): number {
  const key = facts.key.get(row);
  let next = 0;
  for (let later = facts.lastRow.get(key); later !== row; later = facts.previous.get(later)) {
    next = facts.isChange.get(later) === no ? next : later;
  }
  if (next === 0) {
    return facts.modOf(row) === live.keys.mod.get(key) ? live.seenAt.get(key) : 0;
  }
  const step = facts.step.get(next);
  const isWithin = facts.kind.get(next) !== Row.decay && facts.beginOf(row) <= step && facts.isExact(step);
  return isWithin ? facts.low.get(step) : 0;
}

/** Reads sorted keys in pages. Each begins at a wanted key, and is short while most of its keys are not wanted. */
async function readCurrent(
  cluster: Cluster,
  keys: readonly string[],
  signal: AbortSignal | undefined,
): Promise<Map<string, KeyValue>> {
  const found = new Map<string, KeyValue>();
  for (let at = 0, limit = 16; at < keys.length;) {
    signal?.throwIfAborted();
    const wanted = keys.slice(at, at + limit);
    const range = { key: toBytes(wanted[0] ?? ''), rangeEnd: toBytes(`${wanted.at(-1)}\0`), limit };
    const { kvs, more } = await readRange(cluster, range);
    const page = new Map(kvs.map((kv) => [fromBytes(kv.key), kv]));
    const last = fromBytes(kvs.at(-1)?.key ?? emptyBytes);
    const covered = more ? wanted.filter((key, place) => key <= last || place === 0) : wanted;
    for (const key of covered) {
      const kv = page.get(key);
      if (kv !== undefined) {
        found.set(key, kv);
      }
    }
    at += covered.length;
    limit = Math.min(livePageKeys, 2 * covered.length);
  }
  return found;
}
