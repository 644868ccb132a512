import { parseValidYaml } from '../../../../host/yaml/read-yaml.js';
import { findYamlValue, itemsOf, textOf } from '../../../../host/yaml/yaml-value.js';
import { readLastRun } from '../../../../kubernetes/codec/last-run.js';
import { type KubeMap, listAt, textAt } from '../../../../kubernetes/codec/tree.js';
import type { StoredObject } from '../../../../kubernetes/objects/object-source.js';
import {
  type ClusterConfiguration,
  type ControlPlanePod,
  configurationFields,
  parseImageVersion,
  parseVersion,
  upgradedPrograms,
} from '../../../evidence/kubernetes/upgrade/evidence.js';
import { readConditions, timeAt } from '../parse-objects.js';

/** Undefined for any other pod, and for an image without a version. */
export function readControlPlanePod(
  object: KubeMap,
  { namespace, name }: StoredObject,
): ControlPlanePod | undefined {
  const node = textAt(object, 'spec', 'nodeName');
  const program = upgradedPrograms.find((each) => namespace === 'kube-system' && name === `${each}-${node}`);
  const container = listAt(object, 'spec', 'containers').find((each) => textAt(each, 'name') === program);
  const version = program && parseImageVersion(program, textAt(container, 'image'));
  const lastRun = program && readLastRun(object, program);
  return (
    program &&
    version && {
      program,
      node,
      version,
      createdAtMs: timeAt(object, 'metadata', 'creationTimestamp'),
      isReady: readConditions(object).some(({ type, status }) => type === 'Ready' && status === 'True'),
      ...(lastRun && { lastRun }),
    }
  );
}

/** It keeps no value of a flag, because values may be secret. */
export function readClusterConfiguration(text: string): ClusterConfiguration {
  const document = text.includes('extraArgs') ? parseValidYaml(text) : undefined;
  const listFlags = (field: string): readonly string[] => {
    const args = findYamlValue(document, ...field.split('.'));
    // They are a map up to v1beta3, and a list since v1beta4.
    return args instanceof Map
      ? [...args.keys()]
      : itemsOf(args).flatMap((each) => textOf(findYamlValue(each, 'name')) ?? []);
  };
  return {
    version: parseVersion(/^kubernetesVersion: ["']?([^\s"']+)/mu.exec(text)?.[1] ?? ''),
    flags: Object.fromEntries(upgradedPrograms.map((each) => [each, listFlags(configurationFields[each])])),
  };
}
