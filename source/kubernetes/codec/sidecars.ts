import { type KubeTree, textAt } from './tree.js';

/** The names of the init containers that continue running. */
export function findSidecars(initContainers: readonly KubeTree[]): ReadonlySet<string> {
  return new Set(
    initContainers.flatMap((each) =>
      textAt(each, 'restartPolicy') === 'Always' ? [textAt(each, 'name')] : [],
    ),
  );
}
