/** Lists the configuration files of a container runtime, in the order in which they apply. */

import { posix } from 'node:path';
import { type HostFiles, listNames, readText } from './host-files.js';
import { HostReader } from './host-reader.js';

export const containerdFile = '/etc/containerd/config.toml';

export async function listRuntimeFiles(host: HostFiles, unit: string): Promise<readonly string[]> {
  switch (unit) {
    case 'containerd':
      return (await readContainerdFiles(host)).map(({ path }) => path);
    case 'crio':
      return ['/etc/crio/crio.conf', ...(await new HostReader(host).walk('/etc/crio/crio.conf.d'))];
    default:
      return unit === 'docker' ? ['/etc/docker/daemon.json'] : [];
  }
}

const filesMax = 100;

/** containerd reads `conf.d` only if a file has it in `imports`, as the default configuration of 2.2 does. */
export async function readContainerdFiles(
  host: HostFiles,
): Promise<readonly { readonly path: string; readonly text: string }[]> {
  const files = [];
  const paths = new Set([containerdFile]);
  for (const path of paths) {
    const text = await readText(host, path);
    files.push({ path, text });
    const imports = /^[ \t]*imports *= *\[([^\]]{0,2000})/mu.exec(text)?.[1]?.replaceAll(/#.*/gu, '') ?? '';
    for (const [, pattern = ''] of imports.matchAll(/["']([^"'\n]+)["']/gu)) {
      const found = await expandName(host, posix.resolve(posix.dirname(path), pattern));
      for (const each of found.slice(0, filesMax - paths.size)) {
        paths.add(each);
      }
    }
  }
  return files;
}

/** Expands one `*` in the name of a file. */
async function expandName(host: HostFiles, pattern: string): Promise<readonly string[]> {
  const { dir, base } = posix.parse(pattern);
  const [start = '', end] = base.split('*');
  return end === undefined
    ? [pattern]
    : (await listNames(host, dir))
        .filter((name) => name.startsWith(start) && name.slice(start.length).endsWith(end))
        .map((name) => posix.join(dir, name));
}
