/** A host's disk for hundreds of examinations that differ in a few files. Tests must use it one after the other. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { fileBytesMax, type HostFiles, machineHostFiles } from '../../../source/host/host-files.js';

export type Files = ReadonlyMap<string, string | Buffer>;

export const treeRoot = mkdtempSync(join(tmpdir(), 'etcdscope-host-'));
process.once('exit', () => rmSync(treeRoot, { recursive: true, force: true }));

let written: { readonly files: Files; readonly paths: ReadonlySet<string> } = {
  files: new Map(),
  paths: new Set(),
};

const listWithParents = (path: string): readonly string[] =>
  path === '/' ? [] : [...listWithParents(dirname(path)), path];

/** Makes the tree have exactly these files. The host reads them from memory, which takes a third of the time. */
export function fillTree(files: Files): HostFiles {
  const paths = new Set([...files.keys()].flatMap(listWithParents));
  // A path may be a file in one examination, and a directory in the next.
  const isOutdated = (path: string): boolean =>
    !paths.has(path) || written.files.has(path) !== files.has(path);
  // Children come first, because a path below a file cannot be removed.
  for (const path of [...written.paths].filter(isOutdated).toReversed()) {
    rmSync(treeRoot + path, { recursive: true, force: true });
  }
  for (const [path, content] of [...files].filter(([each, now]) => written.files.get(each) !== now)) {
    mkdirSync(dirname(treeRoot + path), { recursive: true });
    writeFileSync(treeRoot + path, content, { mode: 0o600 });
  }
  written = { files: new Map(files), paths };
  const onDisk = machineHostFiles(treeRoot);
  const children = Map.groupBy(paths, dirname);
  const lacks = (path: string) => Promise.reject(Object.assign(new Error(`no ${path}`), { code: 'ENOENT' }));
  const read = async (path: string): Promise<Buffer> => {
    const content = files.get(path);
    if (content !== undefined && content.length <= fileBytesMax) {
      return Buffer.from(content);
    }
    return paths.has(path) ? onDisk.read(path) : lacks(path);
  };
  return {
    read,
    readEnd: async (path, bytes) => (await read(path)).subarray(-bytes),
    list: async (path) =>
      (children.get(path)?.map((each) => basename(each)) ?? (await lacks(path))).toSorted(),
    exists: async (path) => paths.has(path),
    actualPath: async (path) => join(treeRoot, path),
  };
}
