/** LMDB's statistics of one tree. */
export interface TreeStats {
  readonly pages: number;
  readonly entries: number;
}

/** LMDB's statistics of a tree and of the file that holds it. */
export interface FileStats {
  readonly tree: TreeStats;
  readonly rootTree: TreeStats;
  readonly freeListTree: TreeStats;
  readonly pageBytes: number;
  readonly lastPage: number;
}

/** Converts the result of lmdb's `getStats`, which has no type. */
export function readStats(stats: object): FileStats {
  return {
    tree: treeStats(stats),
    rootTree: treeStats(requireObject(stats, 'root')),
    freeListTree: treeStats(requireObject(stats, 'free')),
    pageBytes: requireNumber(stats, 'pageSize'),
    lastPage: requireNumber(stats, 'lastPageNumber'),
  };
}

function treeStats(stats: object): TreeStats {
  const pages =
    requireNumber(stats, 'treeBranchPageCount') +
    requireNumber(stats, 'treeLeafPageCount') +
    requireNumber(stats, 'overflowPages');
  return { pages, entries: requireNumber(stats, 'entryCount') };
}

function requireObject(stats: object, name: string): object {
  const value: unknown = Reflect.get(stats, name);
  if (typeof value !== 'object' || value === null) {
    throw new TypeError(`lmdb reports no ${name}`);
  }
  return value;
}

function requireNumber(stats: object, name: string): number {
  const value: unknown = Reflect.get(stats, name);
  if (typeof value !== 'number') {
    throw new TypeError(`lmdb reports no ${name}`);
  }
  return value;
}
