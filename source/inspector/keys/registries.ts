import type { ByteString } from '../../base/bytes/byte-string.js';
import {
  isInternalDirectory,
  isKindDirectory,
  isRegistry,
} from '../../kubernetes/codec/registry-children.js';
import { usualRoots } from '../../kubernetes/codec/resources.js';
import type { KeyTree } from './tree.js';

/** Finds the registries of Kubernetes among the loaded keys, and the kinds in them. */

type Directories = KeyTree['directories'];

/** At the usual roots, and in any directory whose children are named like kinds. */
function findLoadedRoots(directories: Directories): readonly ByteString[] {
  const top = directories.get('');
  const usual = usualRoots.filter((path) => top?.children.find(path.slice(0, -1)) !== undefined);
  const others = [...directories].filter(([path, { children }]) =>
    isRegistry((name) => children.find(path + name) !== undefined),
  );
  return [...usual, ...others.map(([path]) => path)];
}

/** Cached, because each command asks for the roots in each frame of the palette. */
const rootsCache = new WeakMap<Directories, readonly ByteString[]>();

export function findRegistryRoots(directories: Directories): readonly ByteString[] {
  const remembered = rootsCache.get(directories);
  if (remembered !== undefined) {
    return remembered;
  }
  const roots = findLoadedRoots(directories);
  rootsCache.set(directories, roots);
  return roots;
}

/** Kinds with a directory of their own below that of their group. */
const groupedKind = /^(?:services\/(?:specs|endpoints)|[a-z0-9-]+\.[a-z0-9.-]+\/[a-z][a-z0-9-]*)\/$/u;

function isKind(directory: ByteString): boolean {
  const [, name] = /^([^/.]+)\/$/u.exec(directory) ?? [];
  return name === undefined
    ? groupedKind.test(directory)
    : name !== 'services' && isKindDirectory(name) && !isInternalDirectory(name);
}

/** The registry and the directory in it, if a path is the directory of a kind. */
export function findKindAt(
  directories: Directories,
  path: ByteString,
): { readonly root: ByteString; readonly directory: ByteString } | undefined {
  const root = findRegistryRoots(directories).find((each) => path.startsWith(each));
  const directory = path.slice(root?.length ?? 0);
  return root !== undefined && isKind(directory) ? { root, directory } : undefined;
}
