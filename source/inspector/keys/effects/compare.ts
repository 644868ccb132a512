/** Compares two marked keys or directories at one revision, by their decrypted values. */

import { chooseStricterName, previewChange } from '../../../actions/edit/preview.js';
import { nameKey, selectKey, selectPrefix } from '../../../actions/edit/selection.js';
import { toBytes } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { isLargeRead } from '../../../base/large-read.js';
import { formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import {
  hasSameValue,
  type KeyChange,
  KeysAt,
  KeysDiff,
  stripPrefix,
} from '../../../keyspace/history/keys-diff.js';
import { diffWithoutManagers } from '../../../keyspace/history/value-diff.js';
import { limitEstimate } from '../../../keyspace/search/database-bytes.js';
import { describeReadingCost } from '../../../keyspace/search/describe-usage.js';
import { measureExtent, type SearchExtent } from '../../../keyspace/search/key-search.js';
import type { ListingPorts } from '../../../keyspace/tree/listing.js';
import { detectNature } from '../../../keyspace/values/document.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import type { Services } from '../../effects/services.js';
import type { Mark } from '../../state/intent.js';
import type { Comparison, ComparisonStage, Difference, KeysEffect } from '../state.js';

type Request = Extract<KeysEffect, { type: 'compare-marks' }>;
type Ports = ListingPorts & { readonly signal: AbortSignal };
type Report = (stage: ComparisonStage) => void;

/** Differences beyond this many lines are only counted. */
const linesMax = 1_000;
/** Keys that are compared between two looks at the clock. */
const sliceKeys = 200;
const reportMs = 250;

/** Never rejects. */
export async function compareMarks(
  request: Request,
  services: Services,
  ports: Ports,
  report: Report,
): Promise<void> {
  try {
    const extent = await measure(request, ports);
    const { keys, bytes, revision } = extent;
    const cost = describeReadingCost(keys, extent, ports.budget);
    if (isLargeRead({ keys, bytes }) && !request.isAgreed) {
      report({ kind: 'offered', cost });
      return;
    }
    const { kv } = getDecryptingClient(services);
    // Both sides are read in turns, so a stream would stay open while the other side is read.
    const { stream: _, ...paged } = ports;
    const reads: Ports = { ...paged, range: (range, options) => kv.range(range, options) };
    const onProgress = (read: number) =>
      report({ kind: 'reading', progress: `Read ${formatCount(read, 'key')} of ${cost}` });
    report(await compare(request.sides, revision, reads, onProgress));
  } catch (error) {
    report({ kind: 'failed', reason: safeText(explainError(error)) });
  }
}

async function measure({ sides: [first, second], revision }: Request, ports: Ports): Promise<SearchExtent> {
  const { signal } = ports;
  if (!first.isDirectory) {
    const request = { key: toBytes(first.path), countOnly: true, serializable: true };
    const at = revision ?? (await ports.range(request, { signal })).header?.revision ?? 0;
    return { keys: 2, bytes: 0, revision: at };
  }
  const all = { mode: 'fuzzy', pattern: '', value: Buffer.alloc(0), kept: 0 } as const;
  const one = await measureExtent({ ...all, prefix: first.path, revision }, ports, signal);
  const other = await measureExtent({ ...all, prefix: second.path, revision: one.revision }, ports, signal);
  const size = await limitEstimate(one.bytes + other.bytes, ports, signal);
  return { keys: one.keys + other.keys, ...size, revision: one.revision };
}

async function compare(
  sides: Comparison['sides'],
  revision: number,
  ports: Ports,
  onProgress: (keysRead: number) => void,
): Promise<ComparisonStage> {
  const read = ({ path, isDirectory }: Mark) => {
    const { from, to } = (isDirectory ? selectPrefix : selectKey)(path);
    return stripPrefix(new KeysAt({ prefix: path, from, to, revision, withValues: true }, ports), path);
  };
  const diff = new KeysDiff(read(sides[0]), read(sides[1]), hasSameValue);
  const counts = { '-': 0, '+': 0, '~': 0 };
  const differences: Difference[] = [];
  let [lines, reportedMs] = [0, Number.NEGATIVE_INFINITY];
  while (!diff.isDone) {
    ports.signal.throwIfAborted();
    if (ports.nowMs() - reportedMs >= reportMs) {
      reportedMs = ports.nowMs();
      onProgress(diff.cost.keysRead);
    }
    const change = await diff.next(diff.unchanged + diff.changed + sliceKeys, ports.signal);
    if (change === undefined) {
      continue;
    }
    counts[signOf(change)] += 1;
    if (lines < linesMax) {
      const difference = describeDifference(change, sides);
      differences.push(difference);
      lines += 1 + difference.lines.length;
      await ports.pause?.();
    }
  }
  return { kind: 'done', revision, counts: { ...counts, '=': diff.unchanged }, differences };
}

const signOf = ({ before, after }: KeyChange): Difference['sign'] =>
  before === undefined ? '+' : after === undefined ? '-' : '~';

function describeDifference(change: KeyChange, [first, second]: Comparison['sides']): Difference {
  const { key } = change;
  const [before, after] = [change.before?.value, change.after?.value];
  const name = key === '' && first.isDirectory ? '(the directory’s own key)' : nameKey(key);
  if (before === undefined || after === undefined) {
    return { name, sign: signOf(change), lines: [] };
  }
  const [one, other] = [first.path + key, second.path + key];
  const { lines, revealed } = previewChange(
    chooseStricterName(one, other),
    before,
    after,
    diffWithoutManagers,
  );
  // This also knows the records of Helm, and needs only one line.
  if (detectNature(one, before).isSecret || detectNature(other, after).isSecret) {
    const masked = ['~ masked, because it may be a secret'];
    return { name, sign: '~', lines: masked, revealed: condense(revealed ?? lines) };
  }
  return { name, sign: '~', lines: condense(lines), ...(revealed && { revealed: condense(revealed) }) };
}

/** Turns the diff of two short values into one line, such as `10 → 20`. White space that would not be seen is pointed out. */
function condense(lines: readonly string[]): readonly string[] {
  const [head, removed = '', added = ''] = lines;
  const isShort = head === '@@ -1,1 +1,1 @@' && lines.length === 3 && removed.length + added.length <= 50;
  if (isShort) {
    const sides = [removed.slice(1), added.slice(1)];
    const needsQuotes = sides.some((side) => /^$|^\s|\s$|\s\s/u.test(side));
    return [`~ ${sides.map((side) => (needsQuotes ? `"${side}"` : side)).join(' → ')}`];
  }
  const isPadding = (line: string, at: number): boolean =>
    line.startsWith('+') && lines[at - 1]?.trimEnd() === `-${line.slice(1)}`.trimEnd();
  return lines.flatMap((line, at) =>
    isPadding(line, at) ? [line, ' (white space differs at the end of the line)'] : line,
  );
}
