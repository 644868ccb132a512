/** Turns a mirror pod back into the manifest that it was made from. */

import { parseQuantity } from '../../base/text/parse-quantity.js';
import { isEmpty, listDifferences, type Schema } from '../yaml/differences.js';
import { findYamlValue, itemsOf, textOf, type YamlMap, type YamlValue } from '../yaml/yaml-value.js';
import { findNamed, findSent, undoReplacements } from './admission.js';

export interface MirrorPod {
  /** The hash of the manifest, which is the uid of the pod on its host. */
  readonly uid: string | undefined;
  readonly pod: YamlValue;
  readonly isReady: boolean;
}

export const parseMirrorPod = (pod: YamlValue): MirrorPod => ({
  uid: textOf(findYamlValue(pod, 'metadata', 'annotations', 'kubernetes.io/config.hash')),
  pod,
  isReady: itemsOf(findYamlValue(pod, 'status', 'conditions')).some(
    (each) => findYamlValue(each, 'type') === 'Ready' && findYamlValue(each, 'status') === 'True',
  ),
});

/** The defaults of the API server, from pkg/apis/core/v1/defaults.go and the admission plugin Priority. */
const defaults: ReadonlyMap<string, string> = new Map(
  Object.entries({
    dnsPolicy: 'ClusterFirst',
    enableServiceLinks: 'true',
    preemptionPolicy: 'PreemptLowerPriority',
    schedulerName: 'default-scheduler',
    terminationGracePeriodSeconds: '30',
    terminationMessagePath: '/dev/termination-log',
    terminationMessagePolicy: 'File',
    timeoutSeconds: '1',
    periodSeconds: '10',
    successThreshold: '1',
    failureThreshold: '3',
    scheme: 'HTTP',
    defaultMode: '420',
    priority: '0',
  }),
);

function isDefault(key: string, parent: YamlMap): boolean {
  const value = parent.get(key);
  switch (key) {
    case 'restartPolicy':
      // In an init container, it makes a sidecar.
      return value === 'Always' && parent.has('containers');
    case 'apiVersion':
      return parent.has('fieldPath');
    case 'protocol':
      // Kubernetes 1.38 gives a protocol to each HTTP probe.
      return value === (parent.has('port') ? 'HTTP1' : 'TCP');
    case 'hostPort':
      return value === parent.get('containerPort');
    case 'imagePullPolicy':
      return value === (/:(?!latest$)[^/]+$/u.test(String(parent.get('image'))) ? 'IfNotPresent' : 'Always');
    case 'requests':
      return listDifferences(parent.get('limits'), value, podSchema).length === 0;
    default:
      return value === defaults.get(key) || (isEmpty(value) && key !== 'emptyDir');
  }
}

/** The kubelet and the API server set these whatever the manifest says. */
const overwritten = ['tolerations', 'nodeName', 'resizePolicy'];

const isOfMetadata = (names: readonly string[]): boolean =>
  names[0] === 'metadata' && (names[1] === 'labels' || names[1] === 'annotations');

export const podSchema: Schema = {
  isIgnored: (names) => [...overwritten, 'priority', 'status'].includes(names.at(-1) ?? ''),
  isDefault,
  // A request that is left out gets the value of its limit.
  mayBeAdded: (names) => isOfMetadata(names) || names.at(-2) === 'requests',
  isText: (names) =>
    isOfMetadata(names) ||
    names.at(-1) === 'value' ||
    ['command', 'args', 'nodeSelector'].includes(names.at(-2) ?? ''),
  /** Protobuf stores no zero value, and the API server writes `0.1` as `100m`. */
  normalize(names, text) {
    if (podSchema.isText(names)) {
      return text;
    }
    return names.includes('resources')
      ? (parseQuantity(text)?.toPrecision(12) ?? text)
      : text.replace(/^(?:yes|on|true)$/iu, 'true').replace(/^(?:no|off|false|0)$/iu, '');
  },
};

const omitKeys = (value: YamlValue | undefined, isOmitted: (key: string) => boolean): YamlMap =>
  new Map(value instanceof Map ? [...value].filter(([key]) => !isOmitted(key)) : []);

/**
 * Returns the manifest, with the defaults that the API server has added, and without the known work of admission.
 * @param document the file that it is compared with, which decides where the mirror pod is ambiguous
 * @param text the text of that file, for a container that cannot be parsed
 */
export function toManifest(mirror: YamlValue, document: YamlValue = null, text = ''): YamlMap {
  const find = (...path: string[]) => findYamlValue(mirror, ...path) ?? null;
  const isOverwritten = (key: string): boolean => overwritten.includes(key);
  const spec = new Map(omitKeys(findSent(mirror, 'spec'), isOverwritten));
  for (const key of ['containers', 'initContainers'].filter((each) => spec.has(each))) {
    const containers = itemsOf(spec.get(key)).map((each) => {
      const own = findNamed(findYamlValue(document, 'spec', key), findYamlValue(each, 'name'));
      return undoReplacements(omitKeys(each, isOverwritten), mirror, (field) =>
        own === undefined
          ? new RegExp(`^[ -]*${field}: *["']?([^\\s"']+)`, 'mu').exec(text)?.[1]
          : textOf(findYamlValue(own, field)),
      );
    });
    spec.set(key, containers);
  }
  const [name = '', node] = [textOf(find('metadata', 'name')), textOf(find('spec', 'nodeName'))];
  const metadata = new Map<string, YamlValue>([
    [
      'annotations',
      omitKeys(findSent(mirror, 'metadata', 'annotations'), (key) => key.startsWith('kubernetes.io/config.')),
    ],
    ['labels', findSent(mirror, 'metadata', 'labels')],
    ['name', name.endsWith(`-${node}`) ? name.slice(0, -`-${node}`.length) : name],
    ['namespace', find('metadata', 'namespace')],
  ]);
  return new Map<string, YamlValue>(Object.entries({ apiVersion: 'v1', kind: 'Pod', metadata, spec }));
}
