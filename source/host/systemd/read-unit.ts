import { type HostFiles, listNames, oncePerHost, readText } from '../host-files.js';
import { splitWords, type Variables } from '../shell-words.js';
import { parseEnvironmentFile } from './environment-file.js';
import { parseServiceUnit, type ServiceUnit } from './service-unit.js';

/** Returns undefined for a missing file. The caller decides what an unreadable file means. */
export type ReadOptional = (path: string) => Promise<string | undefined>;

export interface LoadedUnit {
  readonly unit: ServiceUnit;
  readonly dropIns: readonly string[];
  readonly variables: Variables;
  /** `ExecStart=` with the values of its variables. */
  readonly argv: readonly string[];
}

/** The most important first. A file hides files with the same name in later directories. */
export const unitDirectories = ['/etc', '/run', '/usr/local/lib', '/usr/lib', '/lib'].map(
  (at) => `${at}/systemd/system`,
);

/** Returns the paths by name. @param below a folder in each directory of units, such as `/etcd.service.d` */
export const listUnitFiles = oncePerHost(readUnitFiles, (...args) => args.join(' '));

async function readUnitFiles(
  host: HostFiles,
  below = '',
  directories = unitDirectories,
): Promise<ReadonlyMap<string, string>> {
  const paths = new Map<string, string>();
  const list = async (directory: string) => ({ directory, names: await listNames(host, directory + below) });
  for (const { directory, names } of await Promise.all(directories.toReversed().map(list))) {
    for (const name of names) {
      paths.set(name, `${directory}${below}/${name}`);
    }
  }
  return paths;
}

/** Returns `etcd@.service` for `etcd@1.service`, and any other name as it is. */
export const nameTemplate = (name: string): string => name.replace(/@.*(?=\.\w+$)/u, '@');

/** Finds the file of a unit, or of its template. */
export async function findUnitFile(host: HostFiles, name: string): Promise<string | undefined> {
  const paths = await listUnitFiles(host);
  return paths.get(name) ?? paths.get(nameTemplate(name));
}

/** Lists the drop-ins of a unit in the order in which they apply. */
export async function listDropIns(
  host: HostFiles,
  name: string,
  directories = unitDirectories,
): Promise<readonly string[]> {
  const owners = [...new Set([nameTemplate(name), name])];
  const listings = await Promise.all(owners.map((each) => listUnitFiles(host, `/${each}.d`, directories)));
  return [...new Map(listings.flatMap((paths) => [...paths]))]
    .filter(([file]) => file.endsWith('.conf'))
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([, path]) => path);
}

/** Adds the drop-ins and the environment files to the text of a unit. */
export async function loadUnit(
  host: HostFiles,
  name: string,
  text: string,
  read: ReadOptional,
): Promise<LoadedUnit> {
  const dropIns = await listDropIns(host, name);
  const texts = await Promise.all(dropIns.map(async (path) => (await read(path)) ?? ''));
  const unit = parseServiceUnit(name, [text, ...texts], await readHostname(host));
  const variables = new Map([...unit.environment, ...(await readVariables(unit.environmentFiles, read))]);
  return { unit, dropIns, variables, argv: splitWords(unit.execStart ?? '', variables) };
}

export async function readVariables(paths: readonly string[], read: ReadOptional): Promise<Variables> {
  const texts = await Promise.all(paths.map((path) => read(path)));
  return new Map(texts.flatMap((text) => [...parseEnvironmentFile(text ?? '', 'systemd')]));
}

/** Below another root directory, as in a debug pod, the kernel has the name of the pod. */
async function readHostname(host: HostFiles): Promise<string | undefined> {
  const path = (await host.actualPath('/')) === '/' ? '/proc/sys/kernel/hostname' : '/etc/hostname';
  return (await readText(host, path)).trim() || undefined;
}

/** Lists a service's own file, its drop-ins and its environment files, and finds the absolute path of its program. */
export async function readUnitSources(
  host: HostFiles,
  unit: string,
): Promise<{ readonly paths: readonly string[]; readonly program: string | undefined }> {
  const name = `${unit}.service`;
  const path = await findUnitFile(host, name);
  const read = (each: string) => readText(host, each);
  const loaded = await loadUnit(host, name, path === undefined ? '' : await read(path), read);
  return {
    paths: [path ?? [], loaded.dropIns, loaded.unit.environmentFiles].flat(),
    program: loaded.argv.slice(0, 1).find((word) => word.startsWith('/')),
  };
}
