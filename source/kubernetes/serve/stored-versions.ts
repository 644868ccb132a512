/** Finds the further versions that discovery must list: kubectl refuses an object of a version that it lacks. */

import { selectFields } from '../codec/field-selection.js';
import { listAt, textAt } from '../codec/tree.js';
import { builtInKinds } from '../objects/built-in-kinds.js';
import { hasConversionWebhook, needsConversion } from '../objects/conversion.js';
import type { ObjectKind } from '../objects/kind.js';
import type { ObjectSource } from '../objects/object-source.js';
import { readStoredObject } from '../objects/read-stored-object.js';

/** A kind in another version. Its objects are served as they are stored there, too. */
export interface KindAlias extends ObjectKind {
  readonly original: ObjectKind;
}

/** Groups with kinds whose fields have changed between versions since Kubernetes 1.16. */
const changedGroup =
  /^(?:autoscaling|policy|(?:discovery|flowcontrol\.apiserver|networking|resource)\.k8s\.io)$/u;
const sampledObjects = 200;

/** Reads the first objects of the built-in kinds that may be stored in an older form. */
export async function readBuiltInAliases(source: ObjectSource): Promise<readonly KindAlias[]> {
  const kinds = builtInKinds.filter(
    ({ group, earlierVersions = [] }) => changedGroup.test(group) || earlierVersions.length > 0,
  );
  return (await Promise.all(kinds.map((kind) => readAliases(source, kind)))).flat();
}

async function readAliases(source: ObjectSource, kind: ObjectKind): Promise<readonly KindAlias[]> {
  const selection = selectFields([]);
  const apiVersions = new Set<string>();
  for await (const { objects } of source.readPages({ kind }, { limit: sampledObjects })) {
    for (const { object } of objects.map((stored) => readStoredObject(kind, stored, selection))) {
      if (object !== undefined && needsConversion(kind, object.tree)) {
        apiVersions.add(object.apiVersion);
      }
    }
  }
  return [...apiVersions].flatMap((apiVersion) => {
    const [, group, version] = /^([a-z0-9.]+)\/(v[a-z0-9]+)$/u.exec(apiVersion) ?? [];
    return group === undefined || version === undefined ? [] : [{ ...kind, group, version, original: kind }];
  });
}

export function listWebhookAliases(kinds: readonly ObjectKind[]): readonly KindAlias[] {
  return kinds
    .filter(({ definition }) => hasConversionWebhook(definition))
    .flatMap((kind) =>
      listAt(kind.definition, 'spec', 'versions')
        .map((each) => ({ ...kind, version: textAt(each, 'name'), original: kind }))
        .filter(({ version }) => version !== kind.version),
    );
}
