/** The results that the simple format prints with commas, and the table format in a frame. */

import { formatBytes } from '../go/format.js';
import type { Output } from './output.js';
import type { Printer } from './printer.js';

export interface Grid {
  readonly titles: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

type Columns<Item> = Readonly<Record<string, (item: Item) => string | number | boolean>>;

export function createGrid<Item>(items: readonly Item[], columns: Columns<Item>): Grid {
  const cells = Object.values(columns);
  return { titles: Object.keys(columns), rows: items.map((item) => cells.map((cell) => String(cell(item)))) };
}

export function createGridMethods(format: (grid: Grid) => Output) {
  const print = <Item>(items: readonly Item[], columns: Columns<Item>) => format(createGrid(items, columns));
  return {
    memberList: ({ members }) =>
      print(members, {
        ID: ({ id }) => id.toString(16),
        STATUS: ({ name }) => (name === '' ? 'unstarted' : 'started'),
        NAME: ({ name }) => name,
        'PEER ADDRS': ({ peerURLs }) => peerURLs.join(),
        'CLIENT ADDRS': ({ clientURLs }) => clientURLs.join(),
        'IS LEARNER': ({ isLearner }) => isLearner,
      }),
    endpointStatus: (endpoints) =>
      print(
        endpoints.map(({ endpoint, response }) => ({ endpoint, ...response })),
        {
          ENDPOINT: ({ endpoint }) => endpoint,
          ID: ({ header }) => (header?.memberId ?? 0n).toString(16),
          VERSION: ({ version }) => version,
          'STORAGE VERSION': ({ storageVersion }) => storageVersion,
          'DB SIZE': ({ dbSize }) => formatBytes(dbSize),
          'IN USE': ({ dbSizeInUse }) => formatBytes(dbSizeInUse),
          'PERCENTAGE NOT IN USE': ({ dbSize, dbSizeInUse }) =>
            `${100 - Math.floor((dbSizeInUse * 100) / Math.max(dbSize, 1))}%`,
          QUOTA: ({ dbSizeQuota }) => formatBytes(dbSizeQuota),
          'IS LEADER': ({ leader, header }) => leader === header?.memberId,
          'IS LEARNER': ({ isLearner }) => isLearner,
          'RAFT TERM': ({ raftTerm }) => raftTerm,
          'RAFT INDEX': ({ raftIndex }) => raftIndex,
          'RAFT APPLIED INDEX': ({ raftAppliedIndex }) => raftAppliedIndex,
          ERRORS: ({ errors }) => errors.join(', '),
          'DOWNGRADE TARGET VERSION': ({ downgradeInfo }) => downgradeInfo?.targetVersion ?? '',
          'DOWNGRADE ENABLED': ({ downgradeInfo }) => downgradeInfo?.enabled ?? false,
        },
      ),
    endpointHashKv: (endpoints) =>
      print(endpoints, {
        ENDPOINT: ({ endpoint }) => endpoint,
        HASH: ({ response }) => response.hash,
        'HASH REVISION': ({ response }) => response.hashRevision,
      }),
    snapshotStatus: (status) =>
      print([status], {
        HASH: ({ hash }) => hash.toString(16),
        REVISION: ({ revision }) => revision,
        'TOTAL KEYS': ({ totalKey }) => totalKey,
        'TOTAL SIZE': ({ totalSize }) => formatBytes(totalSize),
        VERSION: ({ version }) => version,
      }),
    fileHashKv: (result) =>
      print([result], {
        HASH: ({ hash }) => hash,
        'HASH REVISION': ({ hashRevision }) => hashRevision,
        'COMPACT REVISION': ({ compactRevision }) => compactRevision,
      }),
  } satisfies Partial<Printer>;
}
