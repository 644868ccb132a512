/** The name of a file of Gardener's etcd-backup-restore, such as `Incr-00004712-00004790-1767225600.gz`. */
export interface PartName {
  readonly name: string;
  /** False for a delta. */
  readonly isFull: boolean;
  readonly firstRevision: number;
  /** A full snapshot may reach further, because its revision is read before it is taken. */
  readonly lastRevision: number;
  readonly savedAtMs: number;
  readonly compression: 'gzip' | 'zlib' | 'LZW' | undefined;
}

const pattern = /^(Full|Incr)-(\d{1,15})-(\d{1,15})-(\d{1,11})(?:\.(gz|zlib|Z))?(?:\.final)?$/u;
const compressions: Readonly<Record<string, PartName['compression']>> = {
  gz: 'gzip',
  zlib: 'zlib',
  Z: 'LZW',
};

/** @returns undefined for any other name */
export function parsePartName(name: string): PartName | undefined {
  const [, kind, first, last, seconds, suffix = ''] = pattern.exec(name) ?? [];
  if (kind === undefined || Number(first) > Number(last)) {
    return undefined;
  }
  return {
    name,
    isFull: kind === 'Full',
    firstRevision: Number(first),
    lastRevision: Number(last),
    savedAtMs: Number(seconds) * 1000,
    compression: compressions[suffix],
  };
}

/** Gardener's order: by revision, then by time. A delta comes before a full snapshot that covers it. */
export const compareParts = (a: PartName, b: PartName): number =>
  a.lastRevision - b.lastRevision || Number(a.isFull) - Number(b.isFull) || a.savedAtMs - b.savedAtMs;

export const splitPath = (path: string): readonly [directory: string, name: string] => {
  const start = path.lastIndexOf('/') + 1;
  return [path.slice(0, start), path.slice(start)];
};

/** Takes a path or a URL. */
export const isDeltaPath = (path: string): boolean => parsePartName(splitPath(path)[1])?.isFull === false;

/** The layouts are `v2/NAME` and `v1/Backup-TIME/NAME`. */
export const isLayoutName = (name: string): boolean => /^(?:v[12]|Backup-\d+)$/u.test(name);
