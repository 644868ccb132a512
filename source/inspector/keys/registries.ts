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

/** Cached, because the tabs ask after each event, and each command in each frame of the palette. */
const listedCache = new WeakMap<Directories, readonly ByteString[]>();

/** Returns the directories whose children are named like kinds. */
export function findListedRegistries(directories: Directories): readonly ByteString[] {
  const roots =
    listedCache.get(directories) ??
    [...directories.values()]
      .filter(({ path, children }) => isRegistry((name) => children.find(path + name) !== undefined))
      .map(({ path }) => path);
  listedCache.set(directories, roots);
  return roots;
}

/** Returns the usual roots that exist, whatever they hold, and the listed registries. */
export function findRegistryRoots(directories: Directories): readonly ByteString[] {
  const top = directories.get('');
  const usual = usualRoots.filter((path) => top?.children.find(path.slice(0, -1)) !== undefined);
  return [...usual, ...findListedRegistries(directories)];
}

/** Kinds with a directory of their own below their group's directory. */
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
