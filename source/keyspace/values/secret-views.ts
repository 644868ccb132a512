/** The two forms of a secret object that are not stored: without its contents, and with its contents decoded. */

import { plainText } from '../../base/text/plain-text.js';
import type { KubeObject } from '../../kubernetes/codec/describe.js';
import { maskBase64, maskText, maskTree } from '../../kubernetes/codec/mask.js';
import { objectYaml } from '../../kubernetes/codec/object-text.js';
import { yamlText } from '../../kubernetes/codec/print-yaml.js';
import { type KubeMap, type KubeTree, mapAt } from '../../kubernetes/codec/tree.js';

type Member = readonly [string, KubeTree];

const listFilled = (name: string, map: KubeMap): readonly Member[] => (map.size === 0 ? [] : [[name, map]]);

const listTexts = (map: KubeMap, ...names: readonly string[]): readonly Member[] =>
  [...map].filter(([name, value]) => names.includes(name) && typeof value === 'string');

const listMasked = (map: KubeMap, name: string, mask: (value: KubeTree) => KubeTree): readonly Member[] =>
  listFilled(name, new Map([...mapAt(map, name)].map(([key, value]) => [key, mask(value)])));

/**
 * Prints the name, the labels and the keys. It copies only fields that are known to be harmless. All annotations
 * are masked, because kubectl, kapp and OpenShift keep copies of the data in theirs.
 * @throws TooLargeError
 */
export function outlineYaml({ tree, objectKind }: KubeObject): string {
  const metadata = mapAt(tree, 'metadata');
  const shownMetadata = new Map([
    ...listTexts(metadata, 'name', 'namespace', 'creationTimestamp'),
    ...listFilled('labels', mapAt(metadata, 'labels')),
    ...listMasked(metadata, 'annotations', maskText),
  ]);
  const outline = new Map([
    ...listTexts(tree, 'kind', 'type'),
    ['metadata', shownMetadata],
    ...listMasked(tree, 'data', objectKind === 'Secret' ? maskBase64 : maskText),
    ...listMasked(tree, 'binaryData', maskBase64),
    ...listMasked(tree, 'stringData', maskText),
  ]);
  return yamlText(maskTree(outline, ''));
}

function decodeText(value: KubeTree): string | undefined {
  const bytes = Buffer.from(typeof value === 'string' ? value : '', 'base64');
  return bytes.toString('base64') === value ? plainText(bytes) : undefined;
}

/**
 * Prints a Secret with its texts as `stringData`, at the top. Binary values stay in `data` as base64, so the result
 * is still a manifest of the same Secret.
 * @throws TooLargeError
 */
export function decodedYaml(secret: KubeObject): string {
  const texts = new Map<string, KubeTree>();
  const binary = new Map<string, KubeTree>();
  for (const [name, value] of mapAt(secret.tree, 'data')) {
    const text = decodeText(value);
    (text === undefined ? binary : texts).set(name, text ?? value);
  }
  if (texts.size === 0 || secret.tree.has('stringData')) {
    return objectYaml(secret);
  }
  const tree = new Map([
    ...[...secret.tree].filter(([name]) => name !== 'data'),
    ...listFilled('data', binary),
  ]);
  return yamlText(new Map([['stringData', texts]])) + objectYaml({ ...secret, tree });
}
