import { type HostFiles, readText } from '../host-files.js';
import { findUnitFile, listDropIns, unitDirectories } from './read-unit.js';

/** `systemctl set-property` writes to the first two. Source: systemd.unit(5). */
const directories = ['/etc/systemd/system.control', '/run/systemd/system.control', ...unitDirectories];

/**
 * Finds the assignment that decides a setting of a unit, such as `MemoryMax=1G in FILE`.
 * @param names the name of the setting, and its former names
 */
export async function findUnitSetting(
  host: HostFiles,
  unit: string,
  names: readonly string[],
): Promise<string | undefined> {
  const own = (await findUnitFile(host, unit)) ?? [];
  const paths = [own, await listDropIns(host, unit, directories)].flat();
  const pattern = new RegExp(`^[ \\t]*(${names.join('|')})[ \\t]*=(.*)`, 'gmu');
  const assignments = await Promise.all(
    paths.map(async (path) =>
      [...(await readText(host, path)).matchAll(pattern)].map(([, name, value = '']) =>
        ['', 'infinity'].includes(value.trim()) ? undefined : `${name}=${value.trim()} in ${path}`,
      ),
    ),
  );
  return assignments.flat().at(-1);
}
