import { isMap, type KubeMap, type KubeTree, listAt, textAt, valueAt } from '../codec/tree.js';
import { apiVersionOf, type ObjectKind } from '../objects/kind.js';

/** The document of each group and version, where kubectl finds it. */
export function schemaIndex(kinds: readonly ObjectKind[]): unknown {
  const names = new Set(kinds.map(pathOf));
  const paths = Array.from(names, (name) => [name, { serverRelativeURL: `/openapi/v3/${name}` }]);
  return { paths: Object.fromEntries(paths) };
}

const pathOf = (kind: ObjectKind): string => `${kind.group === '' ? 'api' : 'apis'}/${apiVersionOf(kind)}`;

const missingSchema: KubeMap = new Map([
  ['type', 'object'],
  ['description', 'etcd has no schemas of built-in kinds: an API server explains them.'],
]);

const checkedByServer: KubeTree = ['dryRun', 'fieldValidation'].map(
  (name) =>
    new Map([
      ['name', name],
      ['in', 'query'],
    ]),
);

/** The schema of the served version; a definition in v1beta1 may have one for all versions. */
function schemaOf({ definition, version }: ObjectKind): KubeTree | undefined {
  const own = listAt(definition, 'spec', 'versions').find((each) => textAt(each, 'name') === version);
  return (
    valueAt(own, 'schema', 'openAPIV3Schema') ?? valueAt(definition, 'spec', 'validation', 'openAPIV3Schema')
  );
}

/**
 * The document of one group and version. It has the schemas of custom kinds, which `kubectl explain` shows; etcd has
 * none of others. For all kinds it says that the server checks the fields of what is written: kubectl then sends each
 * change, and shows the sentence with which it is refused. Without it `edit` and `apply` only miss the schemas.
 */
export function schemaDocument(kinds: readonly ObjectKind[]): KubeTree {
  const schemas = new Map<string, KubeTree>();
  const paths = new Map<string, KubeTree>();
  for (const kind of kinds) {
    const identity = new Map([
      ['group', kind.group],
      ['version', kind.version],
      ['kind', kind.kind],
    ]);
    const operation = new Map<string, KubeTree>([['x-kubernetes-group-version-kind', identity]]);
    const path = `/${pathOf(kind)}${kind.isNamespaced ? '/namespaces/{namespace}' : ''}/${kind.plural}`;
    const change = new Map<string, KubeTree>([...operation, ['parameters', checkedByServer]]);
    paths.set(`${path}/{name}`, new Map([['patch', change]]));
    const schema = schemaOf(kind);
    const name = `${kind.group}.${kind.version}.${kind.kind}`;
    schemas.set(
      name,
      new Map([...(isMap(schema) ? schema : missingSchema), ['x-kubernetes-group-version-kind', [identity]]]),
    );
    paths.set(path, new Map([['get', operation]]));
  }
  return new Map<string, KubeTree>([
    ['openapi', '3.0.0'],
    [
      'info',
      new Map([
        ['title', 'Kubernetes, from etcd'],
        ['version', 'v1'],
      ]),
    ],
    ['paths', paths],
    ['components', new Map([['schemas', schemas]])],
  ]);
}
