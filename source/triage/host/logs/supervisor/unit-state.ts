import { lstat } from 'node:fs/promises';
import { errorCode } from '../../../../base/files/error-code.js';
import type { HostFiles } from '../../../../etcd/connect/discovery/host-files.js';

const unitDirectories = ['/etc', '/usr/local/lib', '/usr/lib', '/lib'].map((at) => `${at}/systemd/system`);
const stateDirectory = '/run/systemd/units';

/**
 * Says whether a service runs, without asking systemd: it keeps a link for each unit that does. Undefined when
 * the host has no such unit, or its `/run` is not that of a running systemd.
 */
export async function isUnitActive(host: HostFiles, unit: string): Promise<boolean | undefined> {
  const files = await Promise.all(unitDirectories.map((at) => host.exists(`${at}/${unit}.service`)));
  if (!files.includes(true) || !(await host.exists(stateDirectory))) {
    return undefined;
  }
  return lstat(`${await host.actualPath(stateDirectory)}/invocation:${unit}.service`).then(
    () => true,
    (error) => (errorCode(error) === 'ENOENT' ? false : undefined),
  );
}
