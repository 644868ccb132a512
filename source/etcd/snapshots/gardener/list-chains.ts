import { formatCount } from '../../../base/text/quantities.js';
import type { ListedSnapshot } from '../listed-file.js';
import { findRoute, groupChains } from './chain.js';
import type { BackupPart } from './stores.js';

/**
 * Makes one row of each full snapshot with its deltas, by their names and sizes alone. A row has the path, revision and time of
 * its `last` part before any gap, so that its path opens what it describes.
 */
export function listChains<Listed extends BackupPart>(
  parts: readonly Listed[],
): readonly { readonly last: Listed; readonly row: ListedSnapshot }[] {
  const { chains, orphans } = groupChains(parts);
  const describe = ({ path, savedAtMs }: BackupPart, all: readonly BackupPart[]) => ({
    path,
    savedAtMs,
    bytes: all.reduce((sum, { bytes }) => sum + bytes, 0),
  });
  const rows = chains.map((chain) => {
    if (chain.full.bytes === 0) {
      const row = { ...describe(chain.full, []), kind: 'broken', reason: 'it is empty' } as const;
      return { last: chain.full, row };
    }
    const empty = chain.deltas.filter(({ bytes }) => bytes === 0);
    const { steps, last, broken } = findRoute(
      chain,
      new Map(empty.map((delta) => [delta, `${delta.name} is empty`])),
    );
    const deltas = steps.flat();
    const facts = {
      revision: last.lastRevision,
      full: { ...describe(chain.full, [chain.full]), revision: chain.full.lastRevision },
      deltas: deltas.length,
      reason: broken,
    };
    return { last, row: { ...describe(last, [chain.full, ...deltas]), kind: 'chain', ...facts } as const };
  });
  const reason = `${formatCount(orphans.length, 'delta')} without a full snapshot`;
  return [
    ...rows,
    ...orphans
      .slice(-1)
      .map((last) => ({ last, row: { ...describe(last, orphans), kind: 'broken', reason } as const })),
  ];
}
