import type { GoPackage } from './go-module.js';
import { groupName } from './go-structs.js';

/** For each API version and each of its kinds, the minor versions of Kubernetes that have it, oldest first. */
export type KindReleases = Map<string, Map<string, number[]>>;

/** Records the kinds that a release registers with a list. No other kind is stored. */
export function addKinds(kinds: KindReleases, release: string, packages: readonly GoPackage[]): void {
  const minor = Number(release.split('.')[1]);
  for (const { name, goFiles } of packages) {
    const register = goFiles.find((file) => groupName(file) !== undefined) ?? '';
    const [group, version] = [groupName(register), name.slice(name.lastIndexOf('.') + 1)];
    const apiVersion = group === '' ? version : `${group}/${version}`;
    for (const [, kind = ''] of register.matchAll(/^\s*&(\w+)List\{\},/gmu)) {
      const ofVersion = kinds.get(apiVersion) ?? new Map<string, number[]>();
      kinds.set(apiVersion, ofVersion.set(kind, [...(ofVersion.get(kind) ?? []), minor]));
    }
  }
}

/** Returns the text of `source/kubernetes/objects/versions/kind-releases.ts`. */
export function kindReleasesModule(kinds: KindReleases, newestRelease: string): string {
  const newest = Number(newestRelease.split('.')[1]);
  const lines = [...kinds].flatMap(([apiVersion, ofVersion]) => {
    const spans = Map.groupBy(ofVersion, ([, minors]) => `${minors[0]} ${minors.at(-1)}`);
    return [...spans].map(
      ([span, group]) => `${apiVersion} ${span} ${group.map(([kind]) => kind).join(' ')}`,
    );
  });
  return `/** Made by scripts/generate-kube.ts from the kinds that Kubernetes' Go packages register; do not edit. */

/** The newest minor version of Kubernetes that the table covers. */
export const newestMinor = ${newest};

/**
 * Each line has an API version, the first and the last minor version of Kubernetes that can decode it, and its
 * kinds. An API server decodes a version for some releases after it has stopped serving it.
 */
export const kindReleases = \`
${lines.toSorted().join('\n')}
\`;
`;
}
