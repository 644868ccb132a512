import { filterAsync } from '../../../../base/collections.js';
import type { HostReader } from '../../../../host/host-reader.js';
import { readKubeletSettings } from '../../../../host/kubelet/settings.js';
import { readManifests } from '../../../../host/manifests/directory.js';
import { baseName } from '../../../../host/shell-words.js';
import type { StaticPods } from './static-pods.js';

/** Only the names of files are compared, because a path may be relative, or inside a container. */
function omitNamed(paths: readonly string[], texts: readonly string[]): readonly string[] {
  return paths.filter((path) => {
    const name = baseName(path).replaceAll(/\W/gu, '.');
    const word = new RegExp(`(?<![\\w.-])${name}(?![\\w.-])`, 'u');
    return !texts.some((text) => word.test(text));
  });
}

/**
 * Returns the paths that are named by no manifest, no file that a flag of the control plane names, no kubeconfig and no
 * file of the kubelet.
 */
export async function findUnusedFiles(
  host: HostReader,
  paths: readonly string[],
  programs: StaticPods['programs'],
  kubeconfigs: readonly string[],
): Promise<readonly string[]> {
  const manifests = (await readManifests(host.files)).map(({ text }) => text);
  const unnamed = omitNamed(paths, manifests);
  if (unnamed.length === 0) {
    return [];
  }
  const { files, flagFiles } = await readKubeletSettings(host.files);
  const ofFlags = [...programs.values()]
    .flatMap((program) => program?.neededFiles ?? [])
    .flatMap(({ path, namedBy }) => (/^--(?!.*key(?:-?file)?$)/u.test(namedBy) ? path : []));
  const sources = new Set([...ofFlags, ...kubeconfigs, ...files, ...flagFiles]);
  const texts = await Promise.all([...sources].map((path) => host.readOrEmpty(path)));
  // A flag may name a link to the file.
  return filterAsync(
    omitNamed(unnamed, texts),
    async (path) => !texts.includes(await host.readOrEmpty(path)),
  );
}
