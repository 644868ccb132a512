import { type HostFiles, readText } from '../host-files.js';
import { findProcesses } from '../kernel-files.js';

/**
 * True if etcd can notify systemd, and is a child of the unit's main process, as behind a script without `exec`.
 * @param unit without `.service`
 * @param notifierPid the only process whose notifications systemd accepts
 */
export async function hasIgnoredNotifier(
  host: HostFiles,
  unit: string,
  notifierPid: number,
): Promise<boolean> {
  for (const { pid } of await findProcesses(await host.actualPath('/proc'), ['etcd'])) {
    const read = (name: string) => readText(host, `/proc/${pid}/${name}`);
    if (pid !== notifierPid && (await read('cgroup')).includes(`/${unit}.service\n`)) {
      return (await read('environ')).split('\0').some((variable) => variable.startsWith('NOTIFY_SOCKET='));
    }
  }
  return false;
}
