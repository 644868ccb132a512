import { findLifetime, type ValueType } from '../../kubernetes/objects/versions/lifetime.js';
import type { ReadableTypes } from '../../kubernetes/objects/versions/readable-types.js';
import type { Counted, StorageSurvey } from './kind-storage.js';

/** Objects in a version that is gone, or that will go. */
export interface OldVersion extends Counted<ValueType> {
  readonly resource: string;
  readonly isUnreadable: boolean;
  /** Begins with `stored as`. It contains text from the cluster. */
  readonly problem: string;
}

export function listOldVersions({ kinds, types }: StorageSurvey): readonly OldVersion[] {
  return kinds
    .filter(({ directory }) => types.isListed(directory))
    .flatMap(({ resource, directory, types: stored }) =>
      stored.flatMap((type) => {
        const fault = types.findFault(directory, type);
        const problem = fault?.problem ?? foreseeProblem(types, directory, type);
        return problem === undefined
          ? []
          : [{ ...type, resource, problem, isUnreadable: fault?.isCertain === true }];
      }),
    );
}

function foreseeProblem(types: ReadableTypes, directory: string, type: ValueType): string | undefined {
  const current = types.findDefinition(directory)?.storageVersion;
  if (current !== undefined) {
    return current === type.apiVersion
      ? undefined
      : `stored as ${type.apiVersion}; their definition now stores ${current}, and its next release may drop the old version`;
  }
  const last = findLifetime(type)?.last ?? Number.POSITIVE_INFINITY;
  return Number.isFinite(last)
    ? `stored as ${type.apiVersion}, which Kubernetes cannot read from 1.${last + 1} on`
    : undefined;
}
