/** Lists the proven changes of a range of keys, and the revisions that are not proven. */

import { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type KeyRange, keyRange } from '../../storage/mvcc/key-range.js';
import type { ChangesPage, ChangesRequest, LoggedChange, LoggedRevision } from './log-history.js';
import { type Facts, Row, unknownLease } from './solver/facts.js';
import { listIds, rangeOf } from './solver/key-order.js';
import { Flag, Op, type Program } from './solver/program.js';
import { no, yes } from './solver/truth.js';
import { listBlindSteps } from './unnamed.js';
import { describe, keyOf, readLogged, readVersions, type ValueSources } from './versions.js';

const pageChanges = 5_000;
const pageBytes = 4 << 20;

type Hole = ChangesPage['holes'][number];

/** A revision with the rows of the range that it may have changed. */
interface Found {
  readonly step: number;
  readonly rows: readonly number[];
  readonly isBlind: boolean;
  readonly omittedChanges?: number;
}

export async function listChanges(
  sources: ValueSources,
  request: ChangesRequest,
  signal: AbortSignal | undefined,
): Promise<ChangesPage> {
  const { facts } = sources;
  const holes: Hole[] = [];
  const page = new Page(sources, request);
  let nextRevision: number | undefined;
  for (const item of walk(facts, request)) {
    if ('step' in item) {
      if (page.isFull) {
        nextRevision = facts.low.get(item.step + 1);
        break;
      }
      page.add(limitRows(facts, item, request.revisionLimit));
    } else {
      const fromRevision =
        holes.at(-1)?.toRevision === item.fromRevision - 1 ? holes.pop()?.fromRevision : undefined;
      holes.push({ ...item, fromRevision: fromRevision ?? item.fromRevision });
    }
  }
  return { revisions: await page.finish(signal), holes, nextRevision };
}

/** Keeps both ends, which show the prefix that the keys share. */
function limitRows(facts: Facts, found: Found, limit = Number.POSITIVE_INFINITY): Found {
  const { rows } = found;
  if (rows.length <= limit) {
    return found;
  }
  const half = Math.ceil(limit / 2);
  const omittedChanges = rows.slice(half, -half).filter((row) => facts.isChange.get(row) === yes).length;
  return { ...found, rows: [...rows.slice(0, half), ...rows.slice(-half)], omittedChanges };
}

/**
 * Walks from one exact position to the next. A stretch without an exact position is a hole if it may have
 * touched the range.
 */
function* walk(facts: Facts, request: ChangesRequest): Generator<Found | Hole, void> {
  // Revision 1 is the empty store.
  const first = Math.max(2, request.fromRevision);
  const last = request.toRevision;
  const start = Math.max(0, facts.findLastUpTo(first - 1));
  const find = createFinder(facts, request, start);
  let done = first - 1;
  let mayHaveChanged = facts.high.get(start) > done;
  for (let position = start; position <= facts.stepCount && done < last; position += 1) {
    const found = position > start ? find(position - 1) : undefined;
    mayHaveChanged ||= found !== undefined;
    if (!facts.isExact(position)) {
      continue;
    }
    const revision = facts.low.get(position);
    if (found !== undefined && facts.isExact(position - 1)) {
      yield found;
    } else if (mayHaveChanged && revision > done) {
      yield { fromRevision: done + 1, toRevision: Math.min(revision, last) };
    }
    done = Math.max(done, revision);
    mayHaveChanged = false;
  }
  if (done < last) {
    yield { fromRevision: done + 1, toRevision: last };
  }
}

/** Returns a function that tells what a step may have changed in the range. */
function createFinder(
  facts: Facts,
  request: ChangesRequest,
  start: number,
): (step: number) => Found | undefined {
  const { keys } = facts.program.names;
  const range = keyRange(request.key, request.rangeEnd);
  const isEveryKey = range.start <= '\0' && range.end === undefined;
  const ids = isEveryKey ? [] : listIds(keys, range);
  const isWanted = new Uint8Array(keys.count).fill(Number(isEveryKey));
  for (const id of ids) {
    isWanted[id] = 1;
  }
  const blind = new Set(listBlindSteps(facts, range, start));
  const [only = 0] = range.single ? ids : [];
  return (step) => {
    let rows: number[] | undefined;
    for (let row = facts.firstRow.get(step), end = facts.endRow(step); row < end; row += 1) {
      const key = facts.key.get(row);
      if (
        key !== 0 &&
        isWanted[key] === 1 &&
        facts.kind.get(row) >= Row.put &&
        facts.isChange.get(row) !== no
      ) {
        rows ??= [];
        rows.push(row);
      }
    }
    const isBlind = blind.has(step) && !isSpared(facts, only, step);
    return facts.wrote.get(step) !== no && (rows || isBlind)
      ? { step, rows: rows ?? [], isBlind }
      : undefined;
  };
}

/** Returns true if the rows of a key show all that a step has done to it. */
function isSpared(facts: Facts, key: number, step: number): boolean {
  const row = facts.lastRow.get(key) === 0 ? 0 : facts.findSteadyRow(key, step + 1, step + 1);
  const kind = facts.kind.get(row);
  return kind === Row.initial || kind === Row.decay
    ? row !== 0 && (facts.exists.get(row) === yes || (kind === Row.decay && facts.isChange.get(row) === no))
    : true;
}

/** Returns the range that a step begins to delete. Behind a comparison, the deletion may not have been carried out. */
function findDeletedRange(program: Program, step: number): KeyRange | undefined {
  const op = program.firstOp.get(step) + 1;
  const isDeletion = op < program.firstOp.get(step + 1) && program.kind.get(op) === Op.delete;
  const isRun = (program.flags.get(op) & Flag.isInFailure) === 0;
  return isDeletion && isRun && program.end.get(op) !== 0 ? rangeOf(program, op) : undefined;
}

class Page {
  readonly #sources: ValueSources;
  readonly #values: ChangesRequest['values'];
  readonly #limit: number;
  readonly #isPreviousOptional: boolean;
  readonly #found: Found[] = [];
  /** By row. Undefined for a row whose value the WAL lacks. */
  readonly #versions = new Map<number, KeyValue | undefined>();
  /** The rows whose values `finish` looks for outside the WAL. */
  readonly #lacking = new Set<number>();
  #changeCount = 0;
  #bytes = 0;

  constructor(
    sources: ValueSources,
    { values, limit = pageChanges, isPreviousOptional = false }: ChangesRequest,
  ) {
    this.#isPreviousOptional = isPreviousOptional;
    this.#limit = Math.min(limit, pageChanges);
    this.#sources = sources;
    this.#values = values;
  }

  get isFull(): boolean {
    return this.#changeCount >= this.#limit || this.#bytes >= pageBytes;
  }

  get #hasValues(): boolean {
    return this.#values === 'new' || this.#values === 'both';
  }

  add(found: Found): void {
    const { facts } = this.#sources;
    this.#found.push(found);
    this.#changeCount += Math.max(1, found.rows.length);
    if (!this.#hasValues) {
      return;
    }
    for (const row of found.rows.filter((one) => facts.isChange.get(one) === yes)) {
      if (facts.kind.get(row) === Row.put) {
        this.#read(row, true);
      }
      if (this.#values === 'both' && facts.exists.get(facts.previous.get(row)) === yes) {
        this.#read(facts.previous.get(row), !this.#isPreviousOptional);
      }
    }
  }

  async finish(signal: AbortSignal | undefined): Promise<LoggedRevision[]> {
    const { facts } = this.#sources;
    const { program } = facts;
    const lacking = [...this.#lacking];
    const versions = await readVersions(this.#sources, lacking, signal);
    for (const [at, row] of lacking.entries()) {
      this.#versions.set(row, versions[at]);
    }
    return this.#found.map(({ step, rows, isBlind, omittedChanges = 0 }) => {
      const blindRange = isBlind ? findDeletedRange(program, step) : undefined;
      const changes = rows.map((row) => this.#describeChange(row)).filter((change) => change !== undefined);
      const logged = {
        revision: facts.low.get(step + 1),
        index: program.index.get(step),
        user: program.callerOf(step).username,
        isLeaseEnd: program.kind.get(program.firstOp.get(step)) === Op.revoke,
        changes,
        isComplete: !isBlind && changes.length === rows.length,
        ...(omittedChanges > 0 && { omittedChanges }),
      };
      return blindRange === undefined ? logged : { ...logged, blindRange };
    });
  }

  #read(row: number, isNeeded: boolean): void {
    if (!this.#versions.has(row)) {
      const kv = readLogged(this.#sources, row);
      this.#versions.set(row, kv);
      this.#bytes += kv?.value.length ?? 1024;
    }
    if (isNeeded && this.#versions.get(row) === undefined) {
      this.#lacking.add(row);
    }
  }

  #describeChange(row: number): LoggedChange | undefined {
    const { facts } = this.#sources;
    if (facts.isChange.get(row) !== yes) {
      return undefined;
    }
    const isDeletion = facts.kind.get(row) !== Row.put;
    const modRevision = facts.low.get(facts.step.get(row) + 1);
    const kv = isDeletion
      ? KeyValue.create({ key: keyOf(this.#sources, row), modRevision })
      : this.#describePut(row);
    return kv && { isDeletion, kv, previous: this.#describePrevious(facts.previous.get(row)) };
  }

  #describePut(row: number): KeyValue | undefined {
    if (this.#hasValues) {
      return this.#versions.get(row);
    }
    return this.#sources.facts.lease.get(row) === unknownLease ? undefined : describe(this.#sources, row);
  }

  #describePrevious(row: number): LoggedChange['previous'] {
    const { facts } = this.#sources;
    if (this.#values === 'keys') {
      return 'unknown';
    }
    if (facts.exists.get(row) === no) {
      return 'absent';
    }
    if (this.#values === 'both') {
      return this.#versions.get(row) ?? 'unknown';
    }
    return facts.exists.get(row) === yes && facts.modOf(row) !== 0 ? describe(this.#sources, row) : 'unknown';
  }
}
