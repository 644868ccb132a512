/** Names the fields in which a manifest differs from a mirror pod. */

import { maskQuote, mayBeCredential } from '../../base/credentials/mask-text.js';
import { mask } from '../../base/credentials/masker.js';
import { listDifferences, nameItem, type YamlDifference } from '../yaml/differences.js';
import { itemsOf, type YamlValue } from '../yaml/yaml-value.js';
import { podSchema, toManifest } from './mirror-pod.js';

/** The values have no secret. Undefined stands for a field that is not set. */
export interface Difference {
  /** A flag such as `--data-dir`, or a path such as `volumes.etcd-data.hostPath.path`. */
  readonly field: string;
  readonly inManifest: string | undefined;
  readonly inMirror: string | undefined;
}

export const hiddenValue = '(not shown)';

export const comparePod = (manifest: YamlValue, mirror: YamlValue): readonly Difference[] =>
  listDifferences(manifest, toManifest(mirror, manifest), podSchema)
    .filter(({ names }) => names[0] === 'spec')
    .flatMap(splitList)
    .map(describe);

/** A list that only one side has differs in each of its items. */
function splitList(difference: YamlDifference): readonly YamlDifference[] {
  const { names, own, wanted } = difference;
  const items = own === undefined || wanted === undefined ? itemsOf(own ?? wanted) : [];
  return items.length === 0
    ? [difference]
    : items.map((item, index) => ({
        ...difference,
        names: [...names, nameItem(item) ?? String(index)],
        own: own && item,
        wanted: wanted && item,
      }));
}

function describe({ names: [, ...names], own, wanted }: YamlDifference): Difference {
  const last = names.at(-1) ?? '';
  const isFlag = last.startsWith('--');
  // Any other argument may be a script with a secret.
  const isHidden = !isFlag && (last === 'value' || /^(?:command|args)$/u.test(names.at(-2) ?? ''));
  const show = (value: YamlValue | undefined): string | undefined => {
    if (typeof value !== 'string') {
      return value ? 'set' : undefined;
    }
    const shown = isFlag ? maskQuote(value).slice(last.length + 1) || 'set' : maskQuote(value);
    return isHidden || (isFlag && (shown.includes(mask) || mayBeCredential(last, shown)))
      ? hiddenValue
      : shown;
  };
  // The only container of a control plane's pod needs no name.
  const path = names[0] === 'containers' && names.length > 2 ? names.slice(2) : names;
  return { field: isFlag ? last : path.join('.'), inManifest: show(own), inMirror: show(wanted) };
}
