/** Reads the state of a systemd service from the files of systemd, without asking it. */

import { lstat } from 'node:fs/promises';
import { errorCode } from '../../node-core/shared/disk-error.js';
import { noteFailedRead } from './failed-reads.js';
import { type HostFiles, hasAny, listNames, oncePerHost } from './host-files.js';
import { nameTemplate, unitDirectories } from './systemd/read-unit.js';

/** systemd keeps a link here for each unit that runs. */
const stateDirectory = '/run/systemd/units';

export interface UnitActivity {
  readonly isActive: boolean;
  readonly startedAtMs?: number;
}

/** Undefined when the host has no such unit, or its `/run` does not belong to a running systemd. */
export const readUnitActivity = oncePerHost(async (host, unit: string): Promise<UnitActivity | undefined> => {
  // The drop-ins stay when the file of the unit is lost.
  const files = [nameTemplate(`${unit}.service`), `${unit}.service.d`];
  const paths = unitDirectories.flatMap((at) => files.map((file) => `${at}/${file}`));
  if (!(await hasAny(host, paths)) || !(await host.exists(stateDirectory))) {
    return undefined;
  }
  const name = `invocation:${unit}.service`;
  const reading = lstat(`${await host.actualPath(stateDirectory)}/${name}`);
  return noteFailedRead(`${stateDirectory}/${name}`, reading).then(
    ({ mtimeMs }) => ({ isActive: true, startedAtMs: mtimeMs }),
    (error) => (errorCode(error) === 'ENOENT' ? { isActive: false } : undefined),
  );
});

/** True if another unit starts this unit at the next boot. */
export async function isUnitEnabled(host: HostFiles, unit: string): Promise<boolean> {
  // A link below /run is gone after a boot.
  const lasting = unitDirectories.filter((at) => !at.startsWith('/run/'));
  const links = lasting.map(async (at) =>
    (await listNames(host, at, /\.(?:wants|requires)$/u)).map((name) => `${at}/${name}/${unit}.service`),
  );
  return hasAny(host, (await Promise.all(links)).flat());
}

/** True if systemd runs, and the unit is not enabled. */
export async function isUnitDisabled(host: HostFiles, unit: string): Promise<boolean> {
  return !(await isUnitEnabled(host, unit)) && host.exists('/run/systemd/system');
}
