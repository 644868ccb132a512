/** Masks the credentials in a decoded value. */

import type { ByteString } from '../../base/bytes/byte-string.js';
import { CredentialMasker } from '../../base/credentials/masker.js';
import { classifyField, classifyKey, classifyName, type NameKind } from '../../base/credentials/names.js';
import type { KubeObject, KubeValue } from '../../kubernetes/codec/describe.js';
import { isSecret, maskSecrets, preventApply } from '../../kubernetes/codec/mask.js';
import { isList, isMap, type KubeMap, type KubeTree, textAt } from '../../kubernetes/codec/tree.js';

/** Only the end of a longer path identifies a credential, which keeps the time linear. */
const placeMax = 200;

const readName = (tree: KubeTree): string =>
  textAt(tree, 'name') || textAt(tree, 'key') || textAt(tree, 'Name');

/** In a list of arguments, `--password` names the next item. */
function classifyArgument(flag: KubeTree | undefined, item: KubeTree): NameKind | undefined {
  const isNamed = typeof flag === 'string' && /^-[\w.-]+$/u.test(flag) && !String(item).startsWith('-');
  return isNamed ? classifyName(flag) : undefined;
}

function maskMap(map: KubeMap, masker: CredentialMasker, kind: NameKind | undefined, place: string): KubeMap {
  let masked: Map<string, KubeTree> | undefined;
  for (const [name, member] of map) {
    const own =
      name === 'value' || name === 'Value'
        ? (classifyName(readName(map)) ?? kind)
        : classifyField(name, () => place);
    const shown =
      name === 'managedFields'
        ? member
        : maskTree(member, masker, kind === 'collection' ? kind : own, `${place}.${name}`);
    if (shown !== member) {
      masked ??= new Map(map);
      masked.set(name, shown);
    }
  }
  return masked ?? map;
}

function maskTree(
  tree: KubeTree,
  masker: CredentialMasker,
  kind: NameKind | undefined,
  path: string,
): KubeTree {
  const place = path.length > placeMax ? path.slice(-placeMax) : path;
  if (isMap(tree)) {
    return maskMap(tree, masker, kind, place);
  }
  if (isList(tree)) {
    return tree.map((item, at) =>
      maskTree(item, masker, kind ?? classifyArgument(tree[at - 1], item), `${place}[${readName(item)}]`),
    );
  }
  const text = String(tree);
  const masked = masker.mask(text, kind, place);
  return masked === text ? tree : masked;
}

/** The key of a Kubernetes object is only its name, and says nothing about its fields. Secrets have their own mask. */
export function maskValue(key: ByteString, value: KubeValue, masker: CredentialMasker): KubeValue {
  switch (value.kind) {
    case 'object':
      return isSecret(value) ? value : { ...value, tree: maskMap(value.tree, masker, undefined, '') };
    case 'json': {
      const kind = classifyKey(key);
      return { ...value, tree: maskTree(value.tree, masker, kind === 'single' ? 'collection' : kind, '') };
    }
    case 'text':
      return { ...value, text: masker.mask(value.text, classifyKey(key)) };
    default:
      return value;
  }
}

/** Masks Secrets and credentials in an object that the operator has not asked for. Returns the same object if it has none. */
export function maskObject(object: KubeObject): KubeObject {
  const shown = maskSecrets(object);
  if (isSecret(object)) {
    return shown;
  }
  const masker = new CredentialMasker();
  const tree = maskMap(shown.tree, masker, undefined, '');
  return masker.hasMasked ? { ...shown, tree: preventApply(tree) } : shown;
}
