import type { ByteString } from '../../base/bytes/byte-string.js';

/** A child of a directory: a key, or another directory. */
export interface ChildPath {
  /** The whole path. A directory's path ends with the separator. */
  readonly path: ByteString;
  readonly directory: boolean;
}

function skipSeparators(key: ByteString, from: number, separator: ByteString): number {
  let at = from;
  while (key.startsWith(separator, at)) {
    at += separator.length;
  }
  return at;
}

/**
 * Returns the child of the directory `prefix` that contains `key`, which must begin with `prefix`. A name is
 * never empty: a separator after another separator belongs to the next name, so the children of the root are
 * `/registry/` and `//a/`, not `/`. With an empty separator every key is its own child.
 */
export function childOf(prefix: ByteString, key: ByteString, separator: ByteString): ChildPath {
  if (separator === '') {
    return { path: key, directory: false };
  }
  const nameStart = skipSeparators(key, prefix.length, separator);
  const nameEnd = nameStart < key.length ? key.indexOf(separator, nameStart) : -1;
  if (nameEnd < 0) {
    return { path: key, directory: false };
  }
  return { path: key.slice(0, nameEnd + separator.length), directory: true };
}

/** Lists the directories above `key`, the outermost first, without the root. */
export function directoriesAbove(key: ByteString, separator: ByteString): readonly ByteString[] {
  const above: ByteString[] = [];
  for (let prefix = ''; ;) {
    const child = childOf(prefix, key, separator);
    if (!child.directory) {
      return above;
    }
    above.push(child.path);
    prefix = child.path;
  }
}
