/** Holds a history against the truth. What it says must be right, and what it lacks must be marked. */

import assert from 'node:assert/strict';
import { fromBytes } from '../../../../../node-core/formats/schema/byte-string.js';
import type {
  ChangesRequest,
  LoggedChange,
  LoggedRevision,
  LogHistory,
} from '../../../../../node-core/offline/history/log-history.js';
import { contains, keyRange } from '../../../../../node-core/storage/mvcc/key-range.js';
import type { KeyValue } from '../../../../../proto/generated/mvccpb.js';
import type { RecordedCluster, TrueChange } from './recorded-cluster.js';

export interface Span {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

export const everything: Span = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };

const show = ({ key, value, ...numbers }: KeyValue) => ({
  key: fromBytes(key),
  value: fromBytes(value),
  ...numbers,
});

/** @returns true if nothing is lacking */
function checkVersion(got: KeyValue, truth: KeyValue | undefined, hasValue: boolean): boolean {
  assert.ok(truth, `${fromBytes(got.key)} did not exist`);
  const known = {
    ...truth,
    createRevision: got.createRevision && truth.createRevision,
    version: got.version && truth.version,
    ...(!hasValue && {
      value: new Uint8Array(0),
      modRevision: got.modRevision && truth.modRevision,
      lease: got.lease && truth.lease,
    }),
  };
  assert.deepEqual(show(got), show(known));
  return got.createRevision === truth.createRevision && got.version === truth.version;
}

function checkChange(got: LoggedChange, truth: TrueChange, values: ChangesRequest['values']): boolean {
  const isWhole = checkVersion(got.kv, truth.kv, values !== 'none');
  if (got.previous === 'absent') {
    assert.equal(truth.previous, undefined);
  }
  return typeof got.previous === 'string'
    ? isWhole && got.previous === 'absent'
    : checkVersion(got.previous, truth.previous, values === 'both') && isWhole;
}

export interface Tally {
  changes: number;
  found: number;
  /** The revisions of which anything is lacking. */
  readonly inexact: number[];
}

async function readChanges(history: LogHistory, request: ChangesRequest) {
  const listed = new Map<number, LoggedRevision>();
  const holes = new Set<number>();
  for (let from: number | undefined = request.fromRevision; from !== undefined;) {
    const page = await history.changes({ ...request, fromRevision: from });
    for (const one of page.revisions) {
      assert.ok(one.revision >= from && one.revision <= request.toRevision && !listed.has(one.revision));
      listed.set(one.revision, one);
    }
    for (const { fromRevision, toRevision } of page.holes) {
      assert.ok(fromRevision >= from && toRevision <= request.toRevision);
      for (let revision = fromRevision; revision <= toRevision; revision += 1) {
        holes.add(revision);
      }
    }
    from = page.nextRevision;
  }
  return { listed, holes };
}

export async function auditChanges(
  history: LogHistory,
  cluster: RecordedCluster,
  request: ChangesRequest,
): Promise<Tally> {
  const { listed, holes } = await readChanges(history, request);
  const range = keyRange(request.key, request.rangeEnd);
  const tally: Tally = { changes: 0, found: 0, inexact: [] };
  for (let revision = Math.max(2, request.fromRevision); revision <= request.toRevision; revision += 1) {
    const truth = cluster.revisions.get(revision);
    const changes = (truth?.changes ?? []).filter(({ kv }) => contains(range, fromBytes(kv.key)));
    const got = listed.get(revision);
    assert.ok(
      got === undefined || (got.index === truth?.index && !holes.has(revision)),
      `entry of revision ${revision}`,
    );
    const isMarked = holes.has(revision) || got?.isComplete === false;
    assert.ok(isMarked || changes.length === (got?.changes.length ?? 0), `changes of revision ${revision}`);
    tally.changes += changes.length;
    tally.found += got?.changes.length ?? 0;
    if (!checkInOrder(got?.changes ?? [], changes, request.values) || isMarked) {
      tally.inexact.push(revision);
    }
  }
  return tally;
}

function checkInOrder(
  got: readonly LoggedChange[],
  truth: readonly TrueChange[],
  values: ChangesRequest['values'],
): boolean {
  let at = -1;
  return got
    .map((change) => {
      at = truth.findIndex(
        ({ kv, isDeletion }, place) =>
          place > at && isDeletion === change.isDeletion && Buffer.compare(kv.key, change.kv.key) === 0,
      );
      const wanted = truth[at];
      assert.ok(wanted, `${fromBytes(change.kv.key)} did not change in revision ${change.kv.modRevision}`);
      return checkChange(change, wanted, values);
    })
    .every(Boolean);
}

/** Scans a range in pages. @returns true if nothing is lacking */
export async function auditRange(
  history: LogHistory,
  cluster: RecordedCluster,
  request: Span & {
    readonly revision: number;
    readonly limit: number;
    readonly keysOnly: boolean;
    readonly withUnplaced?: boolean;
  },
): Promise<boolean> {
  let isExact = true;
  for (let key: Uint8Array | undefined = request.key; key !== undefined;) {
    const result = await history.range({ ...request, key });
    if (result === undefined) {
      return false;
    }
    const { response, gaps } = result;
    const truth: Map<string, KeyValue> = new Map(
      cluster.keysAt(request.revision, key, request.rangeEnd).map((kv) => [fromBytes(kv.key), kv]),
    );
    const names = response.kvs.map((kv) => fromBytes(kv.key));
    const whole = response.kvs.map((kv) => {
      const real = truth.get(fromBytes(kv.key));
      const isUnplaced = request.withUnplaced === true && kv.modRevision === 0;
      return (
        checkVersion(kv, real && isUnplaced ? { ...real, modRevision: 0 } : real, !request.keysOnly) &&
        !isUnplaced
      );
    });
    assert.deepEqual(names, [...names].sort());
    assert.ok(gaps.withoutValue.every((name) => truth.has(fromBytes(name))));
    const named = new Set([
      ...names,
      ...[...gaps.withoutValue, ...gaps.undecided].map((name) => fromBytes(name)),
    ]);
    const due = [...truth.keys()].filter((name) => !response.more || name <= (names.at(-1) ?? ''));
    assert.ok(response.count <= truth.size && (request.limit === 0 || names.length <= request.limit));
    if (gaps.unnamedDeletions === 0) {
      assert.deepEqual(
        due.filter((name) => !named.has(name)),
        [],
        `keys at revision ${request.revision}`,
      );
      assert.ok(response.count + gaps.undecidedCount >= truth.size);
    }
    isExact &&=
      whole.every(Boolean) && gaps.withoutValueCount + gaps.undecidedCount + gaps.unnamedDeletions === 0;
    key = response.more ? Buffer.from(`${names.at(-1)}\0`, 'latin1') : undefined;
  }
  return isExact;
}
