import { isTrue } from '../../../node-core/shared/go-boolean.js';
import { findYamlValue, textOf } from '../yaml/yaml-value.js';
import type { KubeletSettings } from './settings.js';

/** The kubelet's DefaultEvictionHard on Linux. */
const defaults = {
  'memory.available': '100Mi',
  'nodefs.available': '10%',
  'nodefs.inodesFree': '5%',
  'imagefs.available': '15%',
  'imagefs.inodesFree': '5%',
};

/**
 * Lists the hard eviction thresholds in the syntax of their flag. Undefined if a file was not read. The kubelet adds its
 * defaults while it loads `--config`. Drop-ins then change single signals, and the flag replaces them all.
 */
export function listEvictionThresholds({
  get,
  configuration,
  dropIns,
}: KubeletSettings): readonly string[] | undefined {
  const flag = get('evictionHard');
  if (flag.kind !== 'absent') {
    return flag.value?.split(',');
  }
  const documents = [configuration, ...dropIns].map((file) =>
    file?.kind === 'yaml' ? file.value : undefined,
  );
  const maps = documents.map((document) => findYamlValue(document, 'evictionHard'));
  const hasDefaults =
    !(maps[0] instanceof Map) || isTrue(textOf(findYamlValue(documents[0], 'mergeDefaultEvictionSettings')));
  const merged = new Map([
    ...(hasDefaults ? Object.entries(defaults) : []),
    ...maps.flatMap((map) => (map instanceof Map ? [...map] : [])),
  ]);
  return [...merged].flatMap(([signal, amount]) => (textOf(amount) ? `${signal}<${amount}` : []));
}
