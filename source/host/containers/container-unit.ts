import { type HostFiles, oncePerHost, readText } from '../host-files.js';
import { loadUnit } from '../systemd/read-unit.js';
import { listServiceFiles } from '../systemd/service-files.js';
import { readUnitActivity } from '../units.js';
import type { Container } from './container.js';

/**
 * Finds the systemd unit that runs this container alone. A unit that is inactive while the container runs has not
 * started it, and would not stop it.
 */
export async function findContainerUnit(
  host: HostFiles,
  { handle, unit: labelled }: Container,
  isRunning: boolean,
): Promise<string | undefined> {
  const unit = labelled ?? (await listContainerUnits(host)).get(`${handle.runtime} ${handle.name}`);
  const activity = unit !== undefined && isRunning ? await readUnitActivity(host, unit) : undefined;
  return activity?.isActive === false ? undefined : unit;
}

/** A later `--name` is the flag of etcd. */
const runPattern = /\b(docker|podman|nerdctl) (?:container )?run (?:\S+ )*?--name[= ]([\w.-]+)/u;
const startPattern = /\b(docker|podman|nerdctl) (?:container )?start (?:-\S+ )*([\w.-]+)$/u;

/** Returns the units by `RUNTIME NAME`. The hundreds of units of packages are not read, unless they have etcd's name. */
const listContainerUnits = oncePerHost(async (host): Promise<ReadonlyMap<string, string>> => {
  const files = await listServiceFiles(
    host,
    (name, path) => name.includes('etcd') || /^\/(?:etc|run)\//u.test(path),
  );
  const read = (path: string) => readText(host, path);
  const entries = files.map(async ([name, path]) => {
    const line = (await loadUnit(host, name, await read(path), read)).argv.join(' ');
    const [, runtime, container] = runPattern.exec(line) ?? startPattern.exec(line) ?? [];
    const unit = name.replace(/\.service$/u, '');
    return container === undefined ? [] : [[`${runtime} ${container}`, unit] as const];
  });
  return new Map((await Promise.all(entries)).flat());
});
