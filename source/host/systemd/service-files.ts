import type { HostFiles } from '../host-files.js';
import { listUnitFiles } from './read-unit.js';

/** Lists the names and the files of the wanted services. A template is replaced by its instances. */
export async function listServiceFiles(
  host: HostFiles,
  isWanted: (name: string, path: string) => boolean,
): Promise<readonly (readonly [name: string, path: string])[]> {
  const files = await listUnitFiles(host);
  const wanted = [...files].filter(([name, path]) => name.endsWith('.service') && isWanted(name, path));
  const expanding = wanted.map(async ([name, path]) => {
    if (!name.endsWith('@.service')) {
      return [[name, path] as const];
    }
    const { listTemplateInstances } = await import('./template-instances.js');
    const instances = await listTemplateInstances(host, name, path);
    return instances.map((instance) => [instance, files.get(instance) ?? path] as const);
  });
  return [...new Map((await Promise.all(expanding)).flat())];
}
