/** Reads etcd.service and its drop-ins, as far as the layouts need systemd.service(5). */

import { existsSync, readdirSync } from 'node:fs';
import type { Host } from './host.js';

export const unitPath = '/usr/lib/systemd/system/etcd.service';
export const dropInDirectory = '/etc/systemd/system/etcd.service.d';

/** Programs ask systemd about a unit only if its directory exists. The directory's time is the time of the boot. */
export const showSystemd = `mkdir -p /run/systemd/system /etc/systemd/system/multi-user.target.wants
touch -d "-$(cut -d . -f 1 /proc/uptime) seconds" /run/systemd/system
ln -s ${unitPath} /etc/systemd/system/multi-user.target.wants`;

/** The assignments of a unit, in their order. */
export type Unit = readonly (readonly [key: string, value: string])[];

const parseAssignments = (text: string): Unit =>
  [...text.matchAll(/^(\w+)=(.*)$/gmu)].map(([, key = '', value = '']) => [
    key,
    value.replace(/^(["'])(.*)\1$/u, '$2'),
  ]);

export function readUnit(host: Host): Unit {
  const directory = host.locate(dropInDirectory);
  const names = existsSync(directory) ? readdirSync(directory).filter((name) => name.endsWith('.conf')) : [];
  return [unitPath, ...names.toSorted().map((name) => `${dropInDirectory}/${name}`)].flatMap((path) =>
    parseAssignments(host.read(path).replaceAll('%H', host.name).replaceAll('%p', 'etcd')),
  );
}

export const findSetting = (unit: Unit, key: string): string | undefined =>
  unit.findLast(([name]) => name === key)?.[1];

/** Environment files are read at each start. They win over `Environment=`, which wins over the manager's variables. */
export function buildCommand(
  host: Host,
  unit: Unit,
  managerVariables: ReadonlyMap<string, string>,
): { readonly program: readonly string[]; readonly variables: readonly string[] } {
  const listValues = (key: string) => unit.filter(([name]) => name === key).map(([, value]) => value);
  const files = listValues('EnvironmentFile')
    .map((path) => path.replace(/^-/u, ''))
    .filter((path) => existsSync(host.locate(path)));
  const variables = new Map([
    ...managerVariables,
    ...listValues('Environment').flatMap(parseAssignments),
    ...files.flatMap((path) => parseAssignments(host.read(path))),
  ]);
  const words = (findSetting(unit, 'ExecStart') ?? '')
    .replaceAll(/\$(\w+)/gu, (_, name: string) => variables.get(name) ?? '')
    .split(' ')
    .filter((word) => word !== '');
  const user = findSetting(unit, 'User') ?? 'root';
  return {
    program: ['env', '--chdir=/', 'setpriv', `--reuid=${user}`, `--regid=${user}`, '--init-groups', ...words],
    variables: [...variables].map(([name, value]) => `${name}=${value}`),
  };
}
