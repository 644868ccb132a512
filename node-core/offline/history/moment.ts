/** The keys at one past revision. After one pass over the rows, a count takes two binary searches. */

import { RangeRequest, type RangeResponse, ResponseHeader } from '../../../proto/generated/etcdserverpb.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { findFirst } from '../../shared/binary-search.js';
import { type KeyRange, keyRange } from '../../storage/mvcc/key-range.js';
import type { Gaps } from './log-history.js';
import { Row } from './solver/facts.js';
import { findSpan, listIds } from './solver/key-order.js';
import { no, yes } from './solver/truth.js';
import { listBlindSteps } from './unnamed.js';
import { describe, isUnplacedPut, keyOf, readUnplaced, readVersions, type ValueSources } from './versions.js';

const namedGapsMax = 100;
const valuesPerRead = 1_000;

export class Moment {
  readonly #sources: ValueSources;
  readonly #revision: number;
  readonly #position: number;
  readonly #sorted: Uint32Array;
  /** Rows in the order of their keys, and the places of these in `#sorted`. */
  readonly #present = { rows: [] as number[], places: [] as number[] };
  readonly #undecided = { rows: [] as number[], places: [] as number[] };
  /** By key: its row at this moment, or 0. */
  readonly #rows: Int32Array;
  /** The revisions between the end of the WAL and the live keys. A base names all keys without these. */
  readonly #unread: number;

  /**
   * @param revision within the exact positions of the facts
   * @param single limits the moment to one key, which needs no pass over all rows
   */
  constructor(
    sources: ValueSources,
    revision: number,
    hasBase: boolean,
    withUnplaced: boolean,
    single?: KeyRange,
  ) {
    const { facts, live } = sources;
    const from = facts.findLastUpTo(revision);
    const to = Math.max(from, facts.findFirstFrom(revision));
    this.#sources = sources;
    this.#revision = revision;
    this.#position = from;
    const { keys } = facts.program.names;
    this.#sorted = single === undefined ? keys.sort() : listIds(keys, single);
    this.#unread = hasBase ? 0 : Math.max(0, live.highestRevision - facts.low.get(facts.stepCount));
    this.#rows = new Int32Array(keys.count);
    const nextRows = new Int32Array(keys.count);
    const newest = single === undefined ? facts.rowCount - 1 : facts.lastRow.get(this.#sorted[0] ?? 0);
    for (let row = newest; row > 0; row = single === undefined ? row - 1 : facts.previous.get(row)) {
      const key = facts.key.get(row);
      if (key !== 0 && this.#rows[key] === 0) {
        (facts.beginOf(row) > to ? nextRows : this.#rows)[key] = row;
      }
    }
    this.#sorted.forEach((key, at) => {
      const row = this.#rows[key] ?? 0;
      const next = nextRows[key] ?? 0;
      const isSteady = row !== 0 && facts.isSteady(row, next, from, to);
      if (row !== 0 && !(isSteady && facts.exists.get(row) === no) && !facts.hasDecayed(row, next, from)) {
        const isKnown =
          facts.modOf(row) !== 0 ||
          facts.kind.get(facts.sourceOf(row)) === Row.initial ||
          (withUnplaced && isUnplacedPut(facts, row));
        const list = isSteady && isKnown && facts.exists.get(row) === yes ? this.#present : this.#undecided;
        list.rows.push(row);
        list.places.push(at);
      }
    });
  }

  async range(
    fields: Partial<RangeRequest>,
    signal: AbortSignal | undefined,
  ): Promise<{ readonly response: RangeResponse; readonly gaps: Gaps }> {
    const { facts, live, cluster } = this.#sources;
    const request = RangeRequest.create(fields);
    const range = keyRange(request.key, request.rangeEnd);
    const span = findSpan(facts.program.names.keys, this.#sorted, range);
    const within = ({ places }: { places: number[] }) =>
      [span.from, span.to].map((end) => findFirst(places.length, (at) => (places[at] ?? 0) < end));
    const [from = 0, to = 0] = within(this.#present);
    const [firstUndecided = 0, endUndecided = 0] = within(this.#undecided);
    const { kvs, withoutValue, more } = await this.#readPage(
      request,
      from,
      request.countOnly ? from : to,
      signal,
    );
    const row = range.single && span.to > span.from ? (this.#rows[this.#sorted[span.from] ?? 0] ?? 0) : 0;
    const isNamed = row !== 0 && (facts.kind.get(row) !== Row.initial || facts.exists.get(row) === yes);
    const name = (rows: number[]) => rows.slice(0, namedGapsMax).map((one) => keyOf(this.#sources, one));
    const revision = Math.max(this.#revision, live.highestRevision, facts.low.get(facts.stepCount));
    return {
      response: {
        header: ResponseHeader.create({ clusterId: cluster.id, revision }),
        kvs,
        more,
        count: to - from,
      },
      gaps: {
        withoutValue: name(withoutValue),
        withoutValueCount: withoutValue.length,
        undecided: name(
          this.#undecided.rows.slice(firstUndecided, Math.min(endUndecided, firstUndecided + namedGapsMax)),
        ),
        undecidedCount: endUndecided - firstUndecided,
        unnamedDeletions: isNamed ? 0 : listBlindSteps(facts, range, this.#position).length + this.#unread,
      },
    };
  }

  /**
   * Reads until the limit is reached. The keys without a value are limited to the keys before the last key of
   * the page, so that a scan meets each of them once.
   */
  async #readPage(
    request: RangeRequest,
    from: number,
    to: number,
    signal: AbortSignal | undefined,
  ): Promise<{ readonly kvs: KeyValue[]; readonly withoutValue: number[]; readonly more: boolean }> {
    const sources = this.#sources;
    const limit = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY;
    const kvs: KeyValue[] = [];
    const withoutValue: number[] = [];
    let at = from;
    while (at < to && kvs.length < limit) {
      const candidates = this.#present.rows.slice(
        at,
        Math.min(to, at + Math.min(valuesPerRead, limit - kvs.length)),
      );
      const rows = candidates.filter((row) => this.#passes(row, request));
      const versions = request.keysOnly
        ? rows.map((row) => describe(sources, row))
        : (await readVersions(sources, rows, signal)).map(
            (kv, place) => kv ?? readUnplaced(sources, rows[place] ?? 0),
          );
      kvs.push(...versions.filter((kv) => kv !== undefined));
      withoutValue.push(...rows.filter((_, place) => versions[place] === undefined));
      at += candidates.length;
    }
    while (at < to && !this.#passes(this.#present.rows[at] ?? 0, request)) {
      at += 1;
    }
    return { kvs, withoutValue, more: at < to };
  }

  /** A key passes a filter unless it is known not to. A bound of 0 is none. */
  #passes(row: number, request: RangeRequest): boolean {
    const { modLow, modHigh, created } = this.#sources.facts;
    const fits = (low: number, high: number, min: number, max: number) =>
      high >= min && (max === 0 || low <= max);
    return (
      fits(modLow.get(row), modHigh.get(row), request.minModRevision, request.maxModRevision) &&
      fits(
        created.get(row),
        created.get(row) || modHigh.get(row),
        request.minCreateRevision,
        request.maxCreateRevision,
      )
    );
  }
}
