import { isList, isMap, type KubeTree } from '../../../source/kubernetes/codec/tree.js';

/** Returns the paths at which two values differ. The order of an object's members does not matter. */
export function differences(
  got: KubeTree | undefined,
  want: KubeTree | undefined,
  path = '',
): readonly string[] {
  if (isMap(got) && isMap(want)) {
    const names = [...new Set([...got.keys(), ...want.keys()])];
    return names.flatMap((name) => differences(got.get(name), want.get(name), `${path}.${name}`));
  }
  if (isList(got) && isList(want)) {
    const length = Math.max(got.length, want.length);
    return Array.from({ length }, (_, index) =>
      differences(got[index], want[index], `${path}[${index}]`),
    ).flat();
  }
  return Object.is(got, want) ? [] : [`${path}: ${String(got)} is not ${String(want)}`];
}
