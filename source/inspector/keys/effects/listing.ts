// Reads the children of one directory in portions, and sends them to the tree.

import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import {
  type ByteString,
  fromBytes,
  prefixEnd,
  rangeEnd,
  rangeStart,
} from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import { isCompacted } from '../../../etcd/client/read-failure.js';
import { addLockLeases, candidatesMax } from '../../../keyspace/leases/locks.js';
import { childOf, directoriesAbove } from '../../../keyspace/tree/child.js';
import type { Discovery } from '../../../keyspace/tree/discovery.js';
import { DirectoryListing, type ListingPorts } from '../../../keyspace/tree/listing.js';
import { defaultSeparator } from '../../../keyspace/tree/separator.js';
import { layoutAt, registrySign } from '../../../kubernetes/codec/registry-children.js';
import { usualRoots } from '../../../kubernetes/codec/resources.js';
import { startLeanHeap } from '../../effects/lean-heap.js';
import type { KeysEffect, KeysEvent } from '../reduce.js';
import type { DirectoryRead } from '../tree.js';

type Dispatch = (event: KeysEvent) => void;

/** Shortest time between two reports to the tree, in milliseconds. */
const reportMs = 80;

/** From this many children on, garbage is collected more eagerly while they are read. */
const manyChildren = 10_000;

/** A longer wait for the budget is shown to the user, in milliseconds. */
const pacedMs = 300;

/**
 * The maximum number of directories that are opened because the user's roles allow them. More would fill the
 * screen.
 */
const grantedMax = 5;

/** Finds directories that the user's roles allow to read, when reading the root was denied. */
function findReadableDirectories(failure: unknown, separator: ByteString): readonly ByteString[] {
  if (!(failure instanceof EtcdError) || separator === '') {
    return [];
  }
  const prefixes = (failure.grants ?? []).flatMap(({ mayRead, prefix }) =>
    mayRead && prefix ? [fromBytes(prefix)] : [],
  );
  const paths = prefixes.flatMap((prefix) => directoriesAbove(prefix, separator).at(-1) ?? []);
  return [...new Set(paths)].slice(0, grantedMax);
}

/** Reads as many children of a directory as were asked for, then pauses until the next call of `read`. */
export class ListingRun {
  readonly #path: ByteString;
  readonly #separator: ByteString;
  readonly #number: number;
  readonly #listing: DirectoryListing;
  readonly #ports: ListingPorts;
  readonly #dispatch: Dispatch;
  readonly #sessionEnd: AbortSignal;
  /** Set until the listing is stopped. It stays set in a pause, because requests may still be under way. */
  #stop: AbortController | undefined;
  #isReading = false;
  /** Found children that were not reported yet. */
  #found: Discovery[] = [];
  #reportedMs = Number.NEGATIVE_INFINITY;

  constructor(
    effect: Extract<KeysEffect, { type: 'list-directory' }>,
    ports: ListingPorts,
    sessionEnd: AbortSignal,
    dispatch: Dispatch,
    registryRoots: readonly ByteString[] = usualRoots,
  ) {
    const { path, separator, listing, total, revision, isPast } = effect;
    this.#path = path;
    this.#separator = separator;
    this.#number = listing;
    const layout = layoutAt(path, registryRoots, revision);
    const start = { prefix: path, separator, total, revision, isPast, layout, skipsDenied: true };
    this.#listing = new DirectoryListing(start, ports);
    this.#ports = ports;
    this.#sessionEnd = sessionEnd;
    this.#dispatch = dispatch;
  }

  catchUp(revision: number | undefined): void {
    this.#listing.changeRevision(revision);
  }

  stop(): void {
    this.#stop?.abort();
    this.#stop = undefined;
  }

  /** Reads this many more children, or up to the end. Does nothing if it is already reading. */
  async read(children: number): Promise<void> {
    if (this.#isReading) {
      return;
    }
    this.#isReading = true;
    this.#stop ??= new AbortController();
    const endLean = children > manyChildren ? startLeanHeap() : () => {};
    const error = await this.#readUntil(children, AbortSignal.any([this.#stop.signal, this.#sessionEnd]));
    endLean();
    this.#isReading = false;
    // The directory may have more children than this user can see, so it never counts as done.
    const failure = error ?? (this.#listing.done ? this.#listing.denial : undefined);
    if (failure === undefined) {
      this.#report({ kind: this.#listing.done ? 'done' : 'paused' });
    } else {
      this.#failed(failure);
    }
  }

  #failed(failure: unknown): void {
    const isDenied = failure instanceof EtcdError && failure.kind === 'permission-denied';
    this.#report({ kind: 'failed', reason: explainError(failure), isGone: isCompacted(failure), isDenied });
    const paths = this.#path === '' ? findReadableDirectories(failure, this.#separator) : [];
    if (paths.length > 0) {
      this.#dispatch({ type: 'directories-granted', paths });
    }
  }

  /** @returns the error that ended it; undefined if it read enough or was stopped. */
  async #readUntil(wanted: number, signal: AbortSignal): Promise<unknown> {
    try {
      for (let children = 0; children < wanted && !this.#listing.done && !signal.aborted;) {
        if (this.#ports.budget.waitMs > pacedMs) {
          this.#report({ kind: 'reading', isPaced: true });
        }
        const listed = await this.#listing.readDiscoveries(signal);
        const mayBeLock = this.#listing.cost.keysRead <= candidatesMax;
        const more = mayBeLock ? await addLockLeases(listed, (key) => this.#readKey(key, signal)) : listed;
        children += more.filter(({ kind }) => kind !== 'counted').length;
        this.#found.push(...more);
        const isDue = this.#ports.nowMs() - this.#reportedMs >= reportMs;
        if (isDue && this.#found.length > 0) {
          this.#report({ kind: 'reading' });
        }
      }
    } catch (error) {
      return signal.aborted ? undefined : error;
    }
    return undefined;
  }

  /** Never rejects, because the children that are already listed must reach the tree. */
  async #readKey(key: Uint8Array, signal: AbortSignal): Promise<KeyValue | undefined> {
    try {
      await this.#ports.budget.waitForRequest(signal);
      const request = { key, serializable: true, revision: this.#listing.revision ?? 0 };
      return (await this.#ports.range(request, { signal })).kvs[0];
    } catch {
      return undefined;
    }
  }

  #report(reading: DirectoryRead): void {
    const { frontier, revision, cost } = this.#listing;
    const discoveries = this.#found;
    this.#found = [];
    this.#reportedMs = this.#ports.nowMs();
    this.#dispatch({
      type: 'children-listed',
      path: this.#path,
      listing: this.#number,
      discoveries,
      frontier,
      reading,
      revision,
      cost,
    });
  }
}

/**
 * Finds top-level directories in which a Kubernetes API server keeps its objects. Every such registry has the
 * key range that this asks for, and it is small, so that they appear before the root is counted. The root's
 * listing later confirms or removes them.
 */
export async function findRegistries(
  roots: readonly ByteString[],
  revision: number | undefined,
  { range, budget }: ListingPorts,
  signal: AbortSignal,
): Promise<readonly ByteString[]> {
  const seen = new Set<ByteString>();
  for (const root of roots) {
    const sign = registrySign(root);
    await budget.waitForRequest(signal);
    const asked = { key: rangeStart(sign), rangeEnd: rangeEnd(prefixEnd(sign)), limit: 1, keysOnly: true };
    const { count } = await range({ ...asked, serializable: true, revision: revision ?? 0 }, { signal });
    budget.countKeysVisited(count);
    if (count > 0) {
      seen.add(childOf('', root, defaultSeparator).path);
    }
  }
  return [...seen];
}
