import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, keyAfter, toBytes } from '../../base/bytes/byte-string.js';
import { byteSize, formatCount, formatNumber, hexLease } from '../../base/text/quantities.js';
import { ignoreDenied } from '../../etcd/client/read-failure.js';
import { chooseStricterName, previewChange } from '../edit/preview.js';
import { nameKey } from '../edit/selection.js';
import { addVolumes, noWrites } from '../plans/effects/write-volume.js';
import type { PlanCheck, PlanPreview, PreviewPart } from '../plans/plan.js';
import { cautionCheck } from '../plans/plan-checks.js';
import type { KeyChange, KeyPut } from './key-change.js';
import { isSameContent, measureChange } from './key-change.js';
import { KeyReader } from './key-reader.js';
import type { KeysPorts } from './read-keys.js';

export type PutChange = KeyChange & { readonly put: KeyPut };

type PutPages = AsyncIterable<readonly PutChange[]> | Iterable<readonly PutChange[]>;

/** A put, and the key that it would replace. */
export interface ComparedPut {
  readonly change: PutChange;
  readonly found: KeyValue | undefined;
}

const isNeedless = ({ change, found }: ComparedPut): boolean => isSameContent(found, change.put);

/** Fewer keys are read in one request anyway. */
const countedKeysMin = 100;

/** Reads the keys that the puts would write. @param revision 0 for the newest */
export async function* compareWithTargets(
  ports: KeysPorts,
  pages: PutPages,
  revision: number,
): AsyncGenerator<readonly ComparedPut[]> {
  const reader = new KeyReader(ports);
  // A count visits all keys of its range, so the first range that has a key ends the counting.
  let mayBeEmpty = true;
  for await (const page of pages) {
    if (mayBeEmpty && page.length >= countedKeysMin) {
      mayBeEmpty = await isRangeEmpty(ports, page, revision);
      if (mayBeEmpty) {
        yield page.map((change) => ({ change, found: undefined }));
        continue;
      }
    }
    for await (const part of reader.read(page, ({ put }) => [put.key, revision])) {
      yield part.map(([change, found]) => ({ change, found }));
    }
  }
}

/** True if the cluster has no key from the lowest to the highest target of the page. */
async function isRangeEmpty(
  { client, reads, signal }: KeysPorts,
  page: readonly PutChange[],
  revision: number,
): Promise<boolean> {
  const keys = page.map(({ put }) => put.key).sort();
  const range = { key: toBytes(keys[0] ?? ''), rangeEnd: toBytes(keyAfter(keys.at(-1) ?? '')) };
  await reads.budget.waitForRequest(signal);
  const counted = await client.kv
    .range({ ...range, revision, countOnly: true }, { signal, unexplained: true })
    .catch(ignoreDenied);
  reads.budget.countKeysVisited(counted?.count ?? 0);
  return counted?.count === 0;
}

const previewKeysMax = 20;
const previewDiffLinesMax = 12;

const nameLease = (id: bigint): string => (id === 0n ? 'no lease' : `lease ${hexLease(id)}`);

const indentDiff = (diff: readonly string[]): readonly string[] => [
  ...diff.slice(0, previewDiffLinesMax).map((line) => `    ${line}`),
  ...(diff.length > previewDiffLinesMax ? ['    …'] : []),
];

function previewReplacement({ source, put: { key, value } }: PutChange, found: KeyValue): PreviewPart {
  const { lines, revealed } = previewChange(chooseStricterName(key, source ?? key), found.value, value);
  return { lines: indentDiff(lines), isValue: true, ...(revealed && { revealed: indentDiff(revealed) }) };
}

/** Counts what puts would change, and keeps the first changes of each sort for the preview. */
export class PutTally {
  created = 0;
  replaced = 0;
  same = 0;
  removed = 0;
  leased = 0;
  volume = noWrites;
  readonly leases = new Set<bigint>();
  firstReplaced: ByteString | undefined;
  /** Existing keys that get another lease, or lose theirs. */
  #changedLeases = 0;
  /** The positions of the puts that would change neither a value nor a lease. */
  readonly #needless = new Set<number>();
  readonly #removedLines: string[] = [];
  readonly #createdLines: string[] = [];
  readonly #replacedParts: PreviewPart[] = [];

  get total(): number {
    return this.created + this.replaced + this.same;
  }

  add(compared: ComparedPut): void {
    const { change, found } = compared;
    const { key, value, lease } = change.put;
    // A move also writes a target that is equal.
    if (!isNeedless(compared) || change.remove !== undefined) {
      this.volume = addVolumes(this.volume, measureChange(change));
    }
    if (isNeedless(compared)) {
      this.#needless.add(this.total);
      this.same += 1;
      return;
    }
    this.leased += Number(lease !== 0n);
    this.leases.add(lease);
    if (found === undefined) {
      this.created += 1;
      if (this.created <= previewKeysMax) {
        this.#createdLines.push(`+ ${nameKey(key)}  ${byteSize(value.length)}`);
      }
      return;
    }
    this.replaced += 1;
    this.#changedLeases += Number(found.lease !== lease);
    this.firstReplaced ??= key;
    if (this.replaced <= previewKeysMax) {
      const lines = [
        `~ ${nameKey(key)}  ${byteSize(found.value.length)} → ${byteSize(value.length)}`,
        ...(found.lease === lease ? [] : [`    ${nameLease(found.lease)} → ${nameLease(lease)}`]),
      ];
      this.#replacedParts.push({ lines }, previewReplacement(change, found));
    }
  }

  /**
   * Leaves out the puts that the plan has found needless. That is how a copy or an import resumes.
   * @param pages the puts that were added, in the same order
   */
  async *selectNeeded(pages: PutPages): AsyncGenerator<readonly PutChange[]> {
    let position = 0;
    for await (const page of pages) {
      yield page.filter((_, index) => !this.#needless.has(position + index));
      position += page.length;
    }
  }

  addRemoval(key: ByteString): void {
    this.removed += 1;
    this.volume = addVolumes(this.volume, measureChange({ remove: key }));
    if (this.removed <= previewKeysMax) {
      this.#removedLines.push(`- ${nameKey(key)}`);
    }
  }

  describeCounts(): string {
    return `${formatCount(this.created, 'new key')}, ${formatNumber(this.replaced)} replaced, ${formatNumber(this.same)} with the same value already.`;
  }

  preview(): PlanPreview {
    const more = (count: number, sort: string) =>
      count > previewKeysMax ? [`… ${formatCount(count - previewKeysMax, `more ${sort} key`)}`] : [];
    const created = [...this.#createdLines, ...more(this.created, 'new')];
    const removed = [...this.#removedLines, ...more(this.removed, 'deleted')];
    return [...this.#replacedParts, { lines: [...more(this.replaced, 'replaced'), ...created, ...removed] }];
  }

  checkChangedLeases(): readonly PlanCheck[] {
    return this.#changedLeases === 0
      ? []
      : [
          cautionCheck(
            `this changes the lease of ${formatCount(this.#changedLeases, 'existing key')}, which decides when a key expires`,
          ),
        ];
  }
}
