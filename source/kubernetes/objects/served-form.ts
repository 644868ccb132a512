import type { KubeObject } from '../codec/describe.js';
import { isList, isMap, type KubeMap, type KubeTree, listAt, mapAt, textAt } from '../codec/tree.js';
import { needsConversion } from './conversion.js';
import { apiVersionOf, type ObjectKind } from './kind.js';
import type { StoredObject } from './object-source.js';

/**
 * An object as an API server returns it, from what it stores: with its `resourceVersion`, and in the version that is
 * served. An object that needs a conversion keeps its stored `apiVersion` and fields.
 */
export function toServedObject(
  kind: ObjectKind,
  { revision }: Pick<StoredObject, 'revision'>,
  { tree }: Pick<KubeObject, 'tree'>,
): KubeMap {
  const served = new Map([
    ...convertForm(kind, tree),
    ['apiVersion', needsConversion(kind, tree) ? textAt(tree, 'apiVersion') : apiVersionOf(kind)],
    ['kind', kind.kind],
  ]);
  served.set('metadata', new Map([...mapAt(tree, 'metadata'), ['resourceVersion', String(revision)]]));
  return served;
}

function convertForm(kind: ObjectKind, tree: KubeMap): KubeMap {
  switch (`${kind.group}/${kind.plural}`) {
    case 'apiextensions.k8s.io/customresourcedefinitions':
      return convertDefinition(tree);
    case 'events.k8s.io/events':
      return new Map([...renameMembers(tree, eventMembers)].filter(([, value]) => value !== ''));
    case '/persistentvolumeclaims':
    case '/persistentvolumes':
      return addPhase(tree);
    case 'apps/statefulsets':
      return nameClaimTemplates(dropEmptyTimes(tree));
    default:
      return kind.definition === undefined ? dropEmptyTimes(tree) : tree;
  }
}

/** Events are stored in the form of the core group. */
const eventMembers: Readonly<Record<string, string>> = {
  involvedObject: 'regarding',
  message: 'note',
  source: 'deprecatedSource',
  firstTimestamp: 'deprecatedFirstTimestamp',
  lastTimestamp: 'deprecatedLastTimestamp',
  count: 'deprecatedCount',
  reportingComponent: 'reportingController',
};

const storedEventMembers: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(eventMembers).map(([stored, served]) => [served, stored]),
);

/** Returns the field names of the stored form, which tables and selectors read. They differ only for events. */
export const withStoredNames = ({ group, plural }: ObjectKind, served: KubeMap): KubeMap =>
  group === 'events.k8s.io' && plural === 'events' ? renameMembers(served, storedEventMembers) : served;

function renameMembers(tree: KubeMap, names: Readonly<Record<string, string>>): KubeMap {
  return new Map(Array.from(tree, ([name, value]) => [names[name] ?? name, value]));
}

/** Volumes and claims that no controller has seen yet are pending. */
function addPhase(tree: KubeMap): KubeMap {
  const status = mapAt(tree, 'status');
  return textAt(status, 'phase') === ''
    ? new Map([...tree, ['status', new Map([...status, ['phase', 'Pending']])]])
    : tree;
}

/** An API server adds the kind to the claims of a StatefulSet when it reads them. */
function nameClaimTemplates(tree: KubeMap): KubeMap {
  const spec = mapAt(tree, 'spec');
  const claims = listAt(spec, 'volumeClaimTemplates');
  if (claims.length === 0) {
    return tree;
  }
  const type = [
    ['apiVersion', 'v1'],
    ['kind', 'PersistentVolumeClaim'],
  ] as const;
  const named = claims.map((claim) => new Map([...type, ...mapAt(claim)]));
  return new Map([...tree, ['spec', new Map([...spec, ['volumeClaimTemplates', named]])]]);
}

/** Pod templates have no time of creation: the decoder prints null there, API servers since 1.34 nothing. */
function dropEmptyTimes(tree: KubeMap): KubeMap {
  const spec = tree.get('spec') ?? tree.get('template');
  const name = tree.has('spec') ? 'spec' : 'template';
  const kept = isMap(spec) ? dropFromTemplates(spec) : spec;
  return kept === undefined || kept === spec ? tree : new Map([...tree, [name, kept]]);
}

function dropFromTemplates(tree: KubeTree): KubeTree {
  if (isList(tree)) {
    const items = tree.map(dropFromTemplates);
    return items.some((item, index) => item !== tree[index]) ? items : tree;
  }
  if (!isMap(tree)) {
    return tree;
  }
  let isChanged = false;
  const members = new Map<string, KubeTree>();
  for (const [name, value] of tree) {
    if (name === 'creationTimestamp' && value === null) {
      isChanged = true;
    } else {
      const kept = dropFromTemplates(value);
      isChanged ||= kept !== value;
      members.set(name, kept);
    }
  }
  return isChanged ? members : tree;
}

/** Members that a v1beta1 definition has once for all versions, and a v1 definition in each version. */
const sharedMembers = ['subresources', 'additionalPrinterColumns', 'selectableFields'];
const v1beta1Members = new Set([...sharedMembers, 'validation', 'version', 'versions', 'conversion']);

/** CustomResourceDefinitions are stored as v1beta1 by every API server, and only v1 is served since 1.22. */
function convertDefinition(tree: KubeMap): KubeMap {
  const spec = mapAt(tree, 'spec');
  const versions = listAt(spec, 'versions');
  const all =
    versions.length > 0
      ? versions
      : [
          new Map<string, KubeTree>([
            ['name', textAt(spec, 'version')],
            ['served', true],
            ['storage', true],
          ]),
        ];
  const converted = new Map([...spec].filter(([name]) => !v1beta1Members.has(name)));
  if (converted.get('preserveUnknownFields') === false) {
    converted.delete('preserveUnknownFields');
  }
  converted.set('conversion', convertConversion(mapAt(spec, 'conversion')));
  converted.set(
    'versions',
    all.map((version) => (isMap(version) ? convertVersion(version, spec) : version)),
  );
  return new Map([...tree, ['spec', converted]]);
}

function convertVersion(version: KubeMap, spec: KubeMap): KubeMap {
  const converted = new Map(version);
  for (const name of sharedMembers) {
    const value = version.get(name) ?? spec.get(name);
    if (value !== undefined) {
      converted.set(name, name === 'additionalPrinterColumns' ? convertColumns(value) : value);
    }
  }
  const schema = version.get('schema') ?? spec.get('validation');
  return schema === undefined ? converted : converted.set('schema', schema);
}

function convertColumns(columns: KubeTree): KubeTree {
  return isList(columns)
    ? columns.map((column) => (isMap(column) ? renameMembers(column, { JSONPath: 'jsonPath' }) : column))
    : columns;
}

function convertConversion(conversion: KubeMap): KubeMap {
  const strategy = textAt(conversion, 'strategy') || 'None';
  const clientConfig = conversion.get('webhookClientConfig');
  const versions = conversion.get('conversionReviewVersions');
  if (strategy === 'None' || clientConfig === undefined) {
    return new Map([['strategy', strategy]]);
  }
  const webhook = new Map([
    ['clientConfig', clientConfig],
    ...(versions === undefined ? [] : [['conversionReviewVersions', versions] as const]),
  ]);
  return new Map<string, KubeTree>([
    ['strategy', strategy],
    ['webhook', webhook],
  ]);
}
