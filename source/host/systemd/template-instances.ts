import { filterAsync } from '../../base/collections.js';
import { compareHostNames } from '../../base/text/natural-order.js';
import { type HostFiles, listNames, readText } from '../host-files.js';
import { listDropIns, loadUnit, unitDirectories } from './read-unit.js';

/**
 * Lists the units of a template such as `etcd@.service`. systemd forgets a stopped instance that is not enabled, so the
 * files that the template names with `%i` count too. Such instances come last, because they may never have run.
 */
export async function listTemplateInstances(
  host: HostFiles,
  template: string,
  path: string,
): Promise<readonly string[]> {
  const prefix = template.slice(0, -'.service'.length);
  const read = (file: string) => readText(host, file);
  const text = await read(path);
  const dropIns = await Promise.all((await listDropIns(host, template)).map(read));
  const toUnits = (instances: readonly string[]) =>
    instances.toSorted(compareHostNames).map((instance) => `${prefix}${instance}.service`);
  const ofFiles = await filterAsync(toUnits(await listByFiles(host, [text, ...dropIns])), async (name) => {
    const { unit } = await loadUnit(host, name, text, read);
    return (await Promise.all(unit.requiredFiles.map((file) => host.exists(file)))).every(Boolean);
  });
  return [...new Set([...toUnits(await listKnown(host, prefix)), ...ofFiles])];
}

/** Lists the instances that run, are enabled, or have a drop-in. */
async function listKnown(host: HostFiles, prefix: string): Promise<readonly string[]> {
  const wanting = unitDirectories.map(async (at) =>
    (await listNames(host, at, /\.(?:wants|requires)$/u)).map((name) => `${at}/${name}`),
  );
  const directories = ['/run/systemd/units', ...unitDirectories, ...(await Promise.all(wanting)).flat()];
  const names = (await Promise.all(directories.map((at) => listNames(host, at)))).flat();
  return names.flatMap((name) => {
    const [, own, instance = ''] = /^(?:invocation:)?([^@]+@)(.+)\.service(?:\.d)?$/u.exec(name) ?? [];
    return own === prefix ? instance : [];
  });
}

async function listByFiles(host: HostFiles, texts: readonly string[]): Promise<readonly string[]> {
  const paths = texts.join('\n').matchAll(/(?<=[\s="':]-?)(\/[\w./-]*\/)([\w.@-]*)%[iI]([\w.-]*)/gu);
  const listing = [...paths].map(async ([, directory = '', before = '', after = '']) =>
    (await listNames(host, directory))
      .filter((name) => name.startsWith(before) && name.endsWith(after))
      .map((name) => name.slice(before.length, name.length - after.length)),
  );
  return (await Promise.all(listing)).flat().filter((instance) => /^[\w-]+$/u.test(instance));
}
