/** Takes out of a mirror pod what admission plugins and webhooks have done to it. They have no effect on a static pod. */

import { findYamlValue, itemsOf, textOf, type YamlMap, type YamlValue } from '../yaml/yaml-value.js';

/** The API server notes the fields of a request before admission. Empty before Kubernetes 1.18. */
export function listSentFields(mirror: YamlValue): readonly YamlValue[] {
  const sets = itemsOf(findYamlValue(mirror, 'metadata', 'managedFields')).map(
    (each) => findYamlValue(each, 'fieldsV1') ?? null,
  );
  return sets.some((each) => findYamlValue(each, 'f:spec', 'f:containers')) ? sets : [];
}

/** The kubelet sends these even if they are empty. Any other field without children is managed as a whole. */
const alwaysSent = ['resources', 'securityContext'];

/** @param field such as `k:{"containerPort":2381,"protocol":"TCP"}` */
const isItem = (field: string, item: YamlValue): boolean =>
  [...field.matchAll(/"(\w+)":(?:"([^"\\]*)"|(\d+))/gu)].every(
    ([, key = '', text, number]) => findYamlValue(item, key) === (text ?? number),
  );

function keepSent(value: YamlValue, sets: readonly YamlValue[], name = ''): YamlValue {
  const fields = sets.flatMap((set): [string, YamlValue][] => (set instanceof Map ? [...set] : []));
  const select = (fits: (field: string) => boolean) =>
    fields.filter(([field]) => fits(field)).map(([, set]) => set);
  if (value instanceof Map && (fields.length > 0 || alwaysSent.includes(name))) {
    return new Map(
      [...value].flatMap(([key, inner]) => {
        const own = select((field) => field === `f:${key}`);
        return own.length === 0 ? [] : [[key, keepSent(inner, own, key)] as const];
      }),
    );
  }
  return Array.isArray(value) && fields.some(([field]) => field.startsWith('k:'))
    ? value.flatMap((item) => {
        const own = select((field) => field.startsWith('k:') && isItem(field, item));
        return own.length === 0 ? [] : [keepSent(item, own)];
      })
    : value;
}

/** Returns the value at a path, without the fields and items that admission has added. */
export function findSent(mirror: YamlValue, ...path: readonly string[]): YamlValue {
  const [value, all] = [findYamlValue(mirror, ...path) ?? null, listSentFields(mirror)];
  const sets = all.flatMap((set) => findYamlValue(set, ...path.map((key) => `f:${key}`)) ?? []);
  return all.length === 0 ? value : sets.length === 0 ? null : keepSent(value, sets);
}

export const findNamed = (list: YamlValue | undefined, name: YamlValue | undefined): YamlValue | undefined =>
  itemsOf(list).find((each) => findYamlValue(each, 'name') === name);

const splitImage = (image: string): readonly string[] => /^(.*\/)?(.*)$/su.exec(image)?.slice(1) ?? [];

export const isOtherRegistry = (one: string, other: string): boolean =>
  one !== other && splitImage(one)[1] === splitImage(other)[1];

/**
 * Undoes the two values that admission commonly replaces: AlwaysPullImages sets the pull policy, and webhooks point
 * images at another registry. The kubelet's status has the image that really ran.
 * @param readOwn reads a field of this container in the file
 */
export function undoReplacements(
  container: YamlMap,
  mirror: YamlValue,
  readOwn: (key: string) => string | undefined,
): YamlMap {
  const undone = new Map(container);
  const policy = readOwn('imagePullPolicy') ?? '';
  // A misspelled `Always` still begins like it.
  if (container.get('imagePullPolicy') === 'Always' && !/^a/iu.test(policy)) {
    undone.delete('imagePullPolicy');
    if (policy !== '') {
      undone.set('imagePullPolicy', policy === 'Never' ? policy : 'IfNotPresent');
    }
  }
  const status = findNamed(findYamlValue(mirror, 'status', 'containerStatuses'), container.get('name'));
  const [stored = '', ran = ''] = [container, status].map((each) => textOf(findYamlValue(each, 'image')));
  // The runtime may also report another name of the same image.
  if (isOtherRegistry(stored, ran) && splitImage(readOwn('image') ?? '')[0] !== splitImage(stored)[0]) {
    undone.set('image', ran);
  }
  return undone;
}
