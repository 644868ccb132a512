/** Lists the configuration files of a container runtime, in the order in which they apply. */

import { posix } from 'node:path';
import { errorCode } from '../../node-core/shared/disk-error.js';
import type { HostFiles } from './host-files.js';
import { HostReader } from './host-reader.js';

export const containerdFile = '/etc/containerd/config.toml';

export async function listRuntimeFiles(host: HostFiles, unit: string): Promise<readonly string[]> {
  switch (unit) {
    case 'containerd':
      return (await readContainerdFiles(host)).files.map(({ path }) => path);
    case 'crio':
      return ['/etc/crio/crio.conf', ...(await new HostReader(host).walk('/etc/crio/crio.conf.d'))];
    default:
      return unit === 'docker' ? ['/etc/docker/daemon.json'] : [];
  }
}

const filesMax = 100;

interface ContainerdFiles {
  readonly files: readonly { readonly path: string; readonly text: string }[];
  /** The first file or directory that exists and cannot be read. Its settings and its imports are unknown. */
  readonly unread: string | undefined;
}

/** containerd reads `conf.d` only if a file has it in `imports`, as the default configuration of 2.2 does. */
export async function readContainerdFiles(host: HostFiles): Promise<ContainerdFiles> {
  const files = [];
  const paths = new Set([containerdFile]);
  let unread: string | undefined;
  const noteFailure = (path: string, error: unknown): [] => {
    unread ??= errorCode(error) === 'ENOENT' ? undefined : path;
    return [];
  };
  const list = (directory: string) => host.list(directory).catch((error) => noteFailure(directory, error));
  for (const path of paths) {
    const text = String(await host.read(path).catch((error) => noteFailure(path, error)));
    files.push({ path, text });
    const imports = /^[ \t]*imports *= *\[([^\]]{0,2000})/mu.exec(text)?.[1]?.replaceAll(/#.*/gu, '') ?? '';
    for (const [, pattern = ''] of imports.matchAll(/["']([^"'\n]+)["']/gu)) {
      const found = await expandName(list, posix.resolve(posix.dirname(path), pattern));
      for (const each of found.slice(0, filesMax - paths.size)) {
        paths.add(each);
      }
    }
  }
  return { files, unread };
}

/** Expands one `*` in the name of a file. */
async function expandName(list: HostFiles['list'], pattern: string): Promise<readonly string[]> {
  const { dir, base } = posix.parse(pattern);
  const [start = '', end] = base.split('*');
  return end === undefined
    ? [pattern]
    : (await list(dir))
        .filter((name) => name.startsWith(start) && name.slice(start.length).endsWith(end))
        .map((name) => posix.join(dir, name));
}

/** Finds a directory in a runtime's TOML file. */
export const findTomlPath = (text: string, key: string): string | undefined =>
  new RegExp(`^[ \\t]*${key}[ \\t]*=[ \\t]*["'](/[^"'\\n]*)`, 'mu').exec(text)?.[1];

/** Plugins have keys of the same names, so only the keys before the first table count. An import overrides them. */
export async function readContainerdDirectories(host: HostFiles) {
  const { files, unread } = await readContainerdFiles(host);
  const find = (key: string) =>
    files.map(({ text }) => findTomlPath(text.split(/^[ \t]*\[/mu)[0] ?? '', key)).findLast(Boolean);
  return {
    root: find('root') ?? '/var/lib/containerd',
    state: find('state') ?? '/run/containerd',
    isCertain: unread === undefined,
  };
}
