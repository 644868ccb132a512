import type { FieldSelection } from '../codec/field-selection.js';
import { isSecretKind, type Masks, markUnread, maskedName, maskText, maskTree } from '../codec/mask.js';
import { isSecretValue } from '../codec/secret-value.js';
import { type KubeMap, type KubeTree, mapAt, textAt } from '../codec/tree.js';
import { apiVersionOf, type ObjectKind } from '../objects/kind.js';
import type { StoredObject } from '../objects/object-source.js';
import { explainPartialObject, readStoredObject } from '../objects/read-stored-object.js';
import { toServedObject } from '../objects/served-form.js';

/** The annotation that tells a client why an object could not be read. */
const problemAnnotation = 'etcdscope/problem';

/** Says why a served object has only its name. A stored object has a `uid`, whatever its annotations are. */
export function findProblem(served: KubeMap): string | undefined {
  const problem = textAt(served, 'metadata', 'annotations', problemAnnotation);
  return problem === '' || textAt(served, 'metadata', 'uid') !== '' ? undefined : problem;
}

/**
 * An object as an API server serves it. An object that is encrypted or damaged is served with its name and
 * the reason, so that it does not hide all others, as it does with a real API server.
 */
export function readObject(
  kind: ObjectKind,
  stored: StoredObject,
  showsSecrets: boolean,
  selection?: FieldSelection,
): KubeMap {
  const reading = readStoredObject(kind, stored, selection);
  if (reading.object === undefined) {
    return createStandIn(kind, stored, reading.problem);
  }
  const { object } = reading;
  const damage = explainPartialObject(object);
  // A client would take the fields before the damage for the whole object.
  if (damage !== undefined) {
    return createStandIn(kind, stored, damage);
  }
  const served = toServedObject(kind, stored, object);
  const mayHaveSecret = isSecretKind(object.objectKind) || isSecretValue('', stored.value);
  return showsSecrets || !mayHaveSecret ? served : maskServed(served, object.objectKind);
}

function createStandIn(kind: ObjectKind, stored: StoredObject, problem: string): KubeMap {
  const { namespace, name } = stored;
  const metadata = new Map<string, KubeTree>([
    ['name', name],
    ...(namespace === '' ? [] : [['namespace', namespace] as const]),
    ['annotations', new Map([[problemAnnotation, problem]])],
  ]);
  const tree = new Map<string, KubeTree>([
    ['apiVersion', apiVersionOf(kind)],
    ['kind', kind.kind],
    ['metadata', metadata],
  ]);
  return markUnread(toServedObject(kind, stored, { tree }));
}

const stars = (value: KubeTree): KubeTree =>
  typeof value === 'string'
    ? Buffer.alloc(Buffer.byteLength(value, 'base64'), '*').toString('base64')
    : value;

/** A field of bytes must stay base64, or clients refuse the object. They also show its size. */
const masks: Masks = {
  bytes: stars,
  privateKey: (value) => (/^[\w+/]+=*$/u.test(String(value)) ? stars(value) : maskText(value)),
};

/** People remove the annotations of a Secret before they copy it, so its data gets an invalid name too. */
function maskServed(served: KubeMap, kind: string): KubeMap {
  const masked = maskTree(served, kind, masks);
  const data = mapAt(masked, 'data');
  return kind === 'Secret' && data.size > 0
    ? new Map([...masked, ['data', new Map([...data, [maskedName, '']])]])
    : masked;
}
