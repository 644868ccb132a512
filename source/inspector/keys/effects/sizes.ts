import type { ByteString } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { KeyScan } from '../../../etcd/ranges/key-scan.js';
import { describeReadingCost } from '../../../keyspace/search/describe-usage.js';
import type { SearchExtent } from '../../../keyspace/search/key-search.js';
import { limitPorts, measureReadableExtent } from '../../../keyspace/search/readable-extent.js';
import { directoriesAbove } from '../../../keyspace/tree/child.js';
import type { ListingPorts } from '../../../keyspace/tree/listing.js';
import type { KeySizes } from '../sort.js';
import type { KeysEffect, SizingEvent, SizingStage } from '../state.js';
import { directoryName } from '../tree.js';

type Request = Extract<KeysEffect, { type: 'read-sizes' }>;
type Ports = ListingPorts & { readonly signal: AbortSignal };

/** The name and the size of each key stay in memory. */
const keysMax = 250_000;
const reportMs = 250;

/** Never rejects. */
export async function readSizes(
  request: Request,
  ports: Ports,
  dispatch: (event: SizingEvent) => void,
): Promise<void> {
  const report = (stage: SizingStage) => dispatch({ type: 'sizing-advanced', stage });
  try {
    if (request.extent === undefined) {
      report(await estimateCost(request, ports));
    } else {
      dispatch({ type: 'sizes-read', sizes: await scanSizes(request, request.extent, ports, report) });
    }
  } catch (error) {
    report({ kind: 'failed', reason: safeText(explainError(error)) });
  }
}

async function estimateCost({ prefix, moment }: Request, ports: Ports): Promise<SizingStage> {
  const all = { mode: 'fuzzy', pattern: '', value: Buffer.alloc(0), kept: 0 } as const;
  const extent = await measureReadableExtent({ ...all, prefix, revision: moment }, ports, ports.signal);
  if (extent.keys > keysMax) {
    const reason = `This directory has more than ${formatNumber(keysMax)} keys. Go into a smaller directory, or use :du.`;
    return { kind: 'failed', reason };
  }
  return { kind: 'offered', extent, cost: describeReadingCost(extent.keys, extent, ports.budget) };
}

async function scanSizes(
  { prefix, separator, moment }: Request,
  extent: SearchExtent,
  ports: Ports,
  report: (stage: SizingStage) => void,
): Promise<KeySizes> {
  const { keys: total, revision } = extent;
  const start = { prefix, revision, isPast: moment !== undefined, withValues: true };
  const scan = new KeyScan(start, limitPorts(ports, extent));
  const bytes = new Map<ByteString, number>();
  let reportedMs = ports.nowMs();
  while (!scan.done) {
    ports.signal.throwIfAborted();
    for (const { key, value } of await scan.next(ports.signal)) {
      const above = directoriesAbove(key, separator).filter((path) => path.length > prefix.length);
      for (const name of [key, ...above.map((path) => directoryName(path, separator))]) {
        bytes.set(name, (bytes.get(name) ?? 0) + (value?.length ?? 0));
      }
    }
    if (ports.nowMs() - reportedMs >= reportMs) {
      reportedMs = ports.nowMs();
      const progress = `Read ${formatNumber(scan.scanned)} of ${formatCount(total, 'key')}`;
      report({ kind: 'reading', progress });
    }
    await ports.pause?.();
  }
  return { prefix, revision, bytes };
}
