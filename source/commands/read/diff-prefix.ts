import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { isLargeRead } from '../../base/large-read.js';
import { bytesField, type Json, versionFields } from '../../base/text/json-output.js';
import { duration, formatCount, formatKnown, formatNumber } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import {
  hasSameValue,
  type KeyChange,
  KeysAt,
  KeysDiff,
  type KeyVersion,
} from '../../keyspace/history/keys-diff.js';
import { UnknownPastError } from '../../keyspace/history/log/past-errors.js';
import {
  describeDiff,
  diffLines,
  diffStoredValues,
  diffValues,
  diffWithoutManagers,
  isAboutEncryption,
  type ValueDiff,
} from '../../keyspace/history/value-diff.js';
import { createPacedReads } from '../../keyspace/paced-reads.js';
import { unaskedKeysMax } from '../../keyspace/tree/budget.js';
import type { ListingPorts } from '../../keyspace/tree/listing.js';
import { detectNature } from '../../keyspace/values/document.js';
import { maskPair } from '../../keyspace/watch/masked-pair.js';
import { type FlagValues, type Invocation, UsageError } from '../shared/command.js';
import { prefixRange } from '../shared/key-range.js';
import { parseCountFlag } from '../shared/numbers.js';
import { createPrinter } from '../shared/output/printer.js';
import { showsManagedFields } from '../shared/output/stored-value.js';
import { write } from '../shared/output/write.js';
import type { CommandPast } from '../shared/past.js';
import { dropRewrites, type JudgedChange } from './diff-rewrites.js';

/** One of the two states that are compared. */
export interface DiffSide {
  /** The client of `past`, decrypting. */
  readonly client: EtcdClient;
  readonly past: CommandPast;
  /** Undefined: the newest. */
  readonly revision: number | undefined;
  /** The file, or the cluster. Undefined while both sides are of one cluster. */
  readonly source?: string | undefined;
}

export interface DiffSides {
  readonly from: DiffSide;
  readonly to: DiffSide;
  /** True if the sides are two files, or a file and a cluster. Then all values are read, because revisions show nothing. */
  readonly areApart: boolean;
}

/** Prints the keys of a prefix that differ between two states, as they are found. @returns true when any does */
export async function diffPrefix(
  { from, to, areApart }: DiffSides,
  prefix: Uint8Array,
  { flags, io }: Invocation,
): Promise<boolean> {
  const limit = parseCountFlag(flags, 'limit', Number.NaN);
  const startMs = io.now();
  if (Number.isNaN(limit)) {
    await refuseManyKeys([from, to], prefix, io.signal);
  }
  const findRevision = ({ client, revision }: DiffSide) =>
    revision ?? readNewestRevision(client, prefix, io.signal);
  const sides = { from: await findRevision(from), to: await findRevision(to) };
  const reads = createPacedReads(from.client, io);
  const keysAt = (revision: number, ports: ListingPorts) =>
    new KeysAt({ prefix: fromBytes(prefix), revision, withValues: areApart }, ports);
  const diff = new KeysDiff(
    keysAt(sides.from, reads),
    keysAt(sides.to, areApart ? createPacedReads(to.client, io) : reads),
    areApart ? hasSameValue : undefined,
  );
  const keysMax = limit > 0 ? limit : Number.POSITIVE_INFINITY;
  const showsSecrets = flags.has('show-secrets');
  const list = await createPrinter({ flags, io }).beginList<JudgedChange>({
    name: 'changes',
    head: { ...bytesField('prefix', prefix), ...sides },
    json: (change) => changeJson(change, showsSecrets),
    text: (change) => changeLine(change, flags),
  });
  const tally = { added: 0, removed: 0, changed: 0, unchanged: 0 };
  const next = () => readPage(diff, keysMax, io.signal);
  for (let page = await next(); page.length > 0; page = await next()) {
    const changes = areApart ? page : await dropRewrites(page, sides, { reads, signal: io.signal });
    tally.unchanged += page.length - changes.length;
    for (const change of changes) {
      if (await isProven(change, { from, to }, areApart, io.signal)) {
        tally[classifyChange(change)] += 1;
        await list.add([change]);
      }
    }
  }
  tally.unchanged += diff.unchanged;
  const isWhole = diff.isDone;
  const complete = isWhole && from.past.gaps.isEmpty && to.past.gaps.isEmpty;
  await list.end({
    tail: { unchanged: tally.unchanged, complete, ...(await readHistoryFields(from, to)) },
  });
  await write(io.stderr, summaryText(diff, sides, tally, io.now() - startMs));
  const isDifferent = tally.added + tally.removed + tally.changed > 0;
  if (!isDifferent && !isWhole) {
    throw new ExpectedError(
      `nothing differs in the first ${formatCount(keysMax, 'key')}, and the rest was not compared; raise --limit`,
    );
  }
  return isDifferent;
}

/** The values of this many keys are held at once. */
const pageChanges = 128;

async function readPage(diff: KeysDiff, keysMax: number, signal: AbortSignal): Promise<readonly KeyChange[]> {
  const page: KeyChange[] = [];
  while (page.length < pageChanges) {
    const change = await diff.next(keysMax, signal);
    if (change === undefined) {
      break;
    }
    page.push(change);
  }
  return page;
}

/** The field `history` of the older side, or else of the newer. */
export async function readHistoryFields(from: DiffSide, to: DiffSide): Promise<{ readonly history?: Json }> {
  const fields = await from.past.readJsonFields();
  return fields.history === undefined ? to.past.readJsonFields() : fields;
}

/** False for a key that one side lacks only because the WAL does not have it: it was neither added nor removed. */
async function isProven(
  { key, before, after }: KeyChange,
  { from, to }: Pick<DiffSides, 'from' | 'to'>,
  withValues: boolean,
  signal: AbortSignal,
): Promise<boolean> {
  const side = before === undefined ? from : after === undefined ? to : undefined;
  if (side?.past.gaps.mayLack(key) !== true) {
    return true;
  }
  const request = {
    key: toBytes(key),
    revision: side.revision ?? 0,
    keysOnly: !withValues,
    serializable: true,
  };
  try {
    await side.client.kv.range(request, { signal });
    return true;
  } catch (error) {
    if (!(error instanceof UnknownPastError)) {
      throw error;
    }
    return false;
  }
}

/** @throws UsageError when the prefix has so many keys that `--limit` is required */
async function refuseManyKeys(
  sides: readonly DiffSide[],
  prefix: Uint8Array,
  signal: AbortSignal,
): Promise<void> {
  const request = { ...prefixRange(prefix), countOnly: true, serializable: true };
  const responses = await Promise.all(
    sides.map(({ client, revision = 0 }) => client.kv.range({ ...request, revision }, { signal })),
  );
  const keys = Math.max(...responses.map(({ count }) => count));
  if (keys > unaskedKeysMax) {
    throw new UsageError(
      `${formatNumber(keys)} keys would be read on both sides; set a limit with --limit N, or compare all with --limit 0`,
    );
  }
}

async function readNewestRevision(
  client: EtcdClient,
  prefix: Uint8Array,
  signal: AbortSignal,
): Promise<number> {
  const key = prefix.length === 0 ? Uint8Array.of(0) : prefix;
  const { header } = await client.kv.range({ key, keysOnly: true, serializable: true }, { signal });
  return header?.revision ?? 0;
}

type ChangeKind = 'added' | 'removed' | 'changed';

function classifyChange({ before, after }: KeyChange): ChangeKind {
  if (before === undefined) {
    return 'added';
  }
  return after === undefined ? 'removed' : 'changed';
}

const signs: Readonly<Record<ChangeKind, string>> = { added: '+', removed: '-', changed: '~' };

/** The comparison for text. JSON has all fields. */
export const chooseTextDiff = (flags: FlagValues): typeof diffValues =>
  showsManagedFields(flags) ? diffValues : diffWithoutManagers;

function changeLine(change: JudgedChange, flags: FlagValues): string {
  const showsSecrets = flags.has('show-secrets');
  const compare = chooseTextDiff(flags);
  const exact = diffChangedValues(change, showsSecrets, compare);
  const values = showsSecrets || exact === undefined ? exact : maskDiff(change, exact, compare);
  const fields = values === undefined ? '' : `  ${safeText(describeDiff(values))}`;
  const doubt = change.mayBeEqual ? '  may be equal: the WAL lacks a value' : '';
  return `${signs[classifyChange(change)]} ${keyText(toBytes(change.key))}  ${changeText(change)}${fields}${doubt}\n`;
}

/** Nobody has asked for the credentials in the rows of many keys. */
function maskDiff(
  { key, before, after }: KeyChange,
  exact: ValueDiff,
  compare: typeof diffValues,
): ValueDiff | undefined {
  const pair = maskPair(key, before?.value, after?.value);
  if (pair.kind === 'harmless' || isAboutEncryption(exact)) {
    return exact;
  }
  return pair.kind === 'masked' ? compare(pair.before, pair.after) : undefined;
}

/** Compares the values of a changed key. Undefined if they were not read, or may be secret. */
function diffChangedValues(
  { key, before, after }: KeyChange,
  showsSecrets: boolean,
  compare: typeof diffValues,
): ValueDiff | undefined {
  if (before?.value === undefined || after?.value === undefined) {
    return undefined;
  }
  const isSecret = [before.value, after.value].some((value) => detectNature(key, value).isSecret);
  const diff = compare(before.value, after.value);
  return isSecret && !showsSecrets && !isAboutEncryption(diff) ? undefined : diff;
}

function changeText({ before, after }: KeyChange): string {
  if (before === undefined || after === undefined) {
    return `rev ${formatKnown((before ?? after)?.modRevision ?? 0)}`;
  }
  const again = isCreatedAgain(before, after) ? '  deleted and created again' : '';
  return `rev ${formatKnown(before.modRevision)} → ${formatKnown(after.modRevision)}  version ${formatKnown(before.version)} → ${formatKnown(after.version)}${again}`;
}

/** A revision of creation that the WAL does not show is 0. */
const isCreatedAgain = (before: KeyVersion, after: KeyVersion): boolean =>
  before.createRevision === 0
    ? before.modRevision > 0 && after.createRevision > before.modRevision
    : after.createRevision !== 0 && after.createRevision !== before.createRevision;

function changeJson(change: JudgedChange, showsSecrets: boolean): Json {
  const values = diffChangedValues(change, showsSecrets, diffStoredValues);
  return {
    ...bytesField('key', toBytes(change.key)),
    change: classifyChange(change),
    before: change.before && versionFields(change.before),
    after: change.after && versionFields(change.after),
    mayBeEqual: change.mayBeEqual,
    ...(values === undefined ? {} : { lines: diffLines(values) }),
  };
}

function summaryText(
  { cost, isDone }: KeysDiff,
  { from, to }: { readonly from: number; readonly to: number },
  { added, removed, changed, unchanged }: Readonly<Record<ChangeKind | 'unchanged', number>>,
  tookMs: number,
): string {
  const counts = `${formatNumber(added)} added, ${formatNumber(removed)} removed, ${formatNumber(changed)} changed, ${formatNumber(unchanged)} the same`;
  const rest = isDone ? '' : '; the rest was not compared (--limit)';
  const read = isLargeRead({ requests: cost.requests, keys: cost.keysRead })
    ? `${formatCount(cost.requests, 'request')}, ${formatCount(cost.keysRead, 'key')} read, ${duration(tookMs)}\n`
    : '';
  return `rev ${formatNumber(from)} to ${formatNumber(to)}: ${counts}${rest}\n${read}`;
}
