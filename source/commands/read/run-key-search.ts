import { setTimeout as sleep } from 'node:timers/promises';
import { toBytes } from '../../base/bytes/byte-string.js';
import { isLargeRead } from '../../base/large-read.js';
import { keyText } from '../../base/text/safe-text.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { describeReadingCost } from '../../keyspace/search/describe-usage.js';
import {
  type KeyMatch,
  type KeySearch,
  measureExtent,
  type SearchExtent,
  type SearchOptions,
  type SearchReport,
} from '../../keyspace/search/key-search.js';
import type { ListingPorts } from '../../keyspace/tree/listing.js';
import { confirmCost } from '../shared/ask-line.js';
import type { CommandIo, Invocation } from '../shared/command.js';
import { writeHint } from '../shared/output/hint.js';

/** Measures how much a search has to read, and asks for confirmation when that is a lot. */
export async function confirmExtent(
  options: SearchOptions,
  reads: ListingPorts,
  { flags, io }: Invocation,
): Promise<SearchExtent> {
  const extent = await measureExtent(options, reads, io.signal, flags.has('yes'));
  if (extent.keys === 0 && options.prefix !== '') {
    await writeHint(io, `no key begins with "${keyText(toBytes(options.prefix))}"\n`);
  } else if (isLargeRead(extent)) {
    const cost = `Searching ${describeReadingCost(extent.keys, extent, reads.budget)}.`;
    await confirmCost(cost, flags.has('yes'), io);
  }
  return extent;
}

/** The maximum number of consecutive retries while the cluster is unreachable. */
const retriesMax = 5;
const retryDelayMs = 1_000;

/** Searches to the end. @returns the error that ended the search early; undefined when it is complete */
export async function searchToEnd(
  search: KeySearch,
  found: (matches: readonly KeyMatch[], report: SearchReport) => Promise<void>,
  signal: AbortSignal,
): Promise<unknown> {
  let retries = 0;
  while (!search.report.isDone) {
    try {
      const matches = await search.searchPage(signal);
      retries = 0;
      await found(matches, search.report);
    } catch (error) {
      retries += 1;
      if (signal.aborted || !isTransient(error) || retries > retriesMax) {
        return error;
      }
      await sleep(retryDelayMs, undefined, { signal }).catch(() => undefined);
    }
  }
  return undefined;
}

const isTransient = (error: unknown): boolean =>
  error instanceof EtcdError && ['unreachable', 'timeout', 'no-leader'].includes(error.kind);

/** As in grep: some keys were not searched. */
export const unfinishedExitCode = 2;

/** Gives a failed search its own exit code, so that a script does not take it for a result. */
export async function reportSearchFailure(error: unknown, io: CommandIo): Promise<number> {
  if (!(error instanceof EtcdError) || io.signal.aborted) {
    throw error;
  }
  await writeHint(io, `etcdscope: ${error.message}\n`);
  return unfinishedExitCode;
}
