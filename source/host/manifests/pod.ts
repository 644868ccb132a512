/** Reads a pod as the kubelet does: its containers, their commands and their mounts. */

import { basename } from 'node:path';
import { isImageOf } from '../container-run.js';
import { inWorkingDirectory, mapDirectories } from '../host-path.js';
import type { LaunchedProgram, VolumeMount } from '../launch.js';
import { findCall, isLiteralCommand, isWrapper } from '../program-call.js';
import { settingsFromArguments, settingsFromVariables } from '../settings.js';
import type { Variables } from '../shell-words.js';
import { findYamlValue, itemsOf, textOf, type YamlValue } from '../yaml/yaml-value.js';

export interface Container {
  /** Its entry in `spec.containers`. */
  readonly spec: YamlValue;
  /** `command` and `args`, with `$(NAME)` replaced. */
  readonly command: readonly string[];
  readonly variables: Variables;
  readonly mounts: readonly VolumeMount[];
  /** The name of its program. Undefined when a script or a wrapper hides it. */
  readonly processName: string | undefined;
}

/** A container of a pod that runs one program. */
export interface PodProgram extends LaunchedProgram {
  readonly container: Container;
}

const textAt = (value: YamlValue | undefined, ...path: string[]) => textOf(findYamlValue(value, ...path));
const itemsAt = (value: YamlValue | undefined, ...path: string[]) => itemsOf(findYamlValue(value, ...path));
const isTrue = (text = ''): boolean => /^(?:true|yes|on|y)$/iu.test(text);

/** The pod's namespace and name: `kube-system/etcd`. */
export function identifyPod(pod: YamlValue): string | undefined {
  const name = textAt(pod, 'metadata', 'name');
  return name && `${textAt(pod, 'metadata', 'namespace') ?? 'default'}/${name}`;
}

/** The name of the first mount, in any container, for which the pod has no volume. */
export function findMountWithoutVolume(pod: YamlValue): string | undefined {
  const volumes = new Set(listVolumes(pod).map(({ name }) => name));
  return [...itemsAt(pod, 'spec', 'initContainers'), ...itemsAt(pod, 'spec', 'containers')]
    .flatMap((container) => itemsAt(container, 'volumeMounts'))
    .map((mount) => textAt(mount, 'name'))
    .find((name) => name !== undefined && !volumes.has(name));
}

/** `path` is undefined for a volume that is no path of the host. */
export const listVolumes = (pod: YamlValue) =>
  itemsAt(pod, 'spec', 'volumes').map((volume) => ({
    name: textAt(volume, 'name'),
    path: textAt(volume, 'hostPath', 'path'),
    mustExist: /^(?:File|Directory)$/u.test(textAt(volume, 'hostPath', 'type') ?? ''),
  }));

export function listContainers(pod: YamlValue): readonly Container[] {
  const volumes = new Map(listVolumes(pod).map((volume) => [volume.name, volume]));
  return itemsAt(pod, 'spec', 'containers').map((spec) => {
    const variables = new Map(
      itemsAt(spec, 'env').flatMap((entry) => {
        const [name, value] = [textAt(entry, 'name'), textAt(entry, 'value')];
        return name === undefined || value === undefined ? [] : [[name, value] as const];
      }),
    );
    // The kubelet replaces `$(NAME)` only when the variable is known.
    const command = [...itemsAt(spec, 'command'), ...itemsAt(spec, 'args')]
      .flatMap((word) => textOf(word) ?? [])
      .map((word) => word.replaceAll(/\$\(([\w.-]+)\)/gu, (all, name: string) => variables.get(name) ?? all));
    const mounts = itemsAt(spec, 'volumeMounts').flatMap((mount) => {
      const [inside, below] = [textAt(mount, 'mountPath'), textAt(mount, 'subPath')];
      const { path, mustExist = false } = volumes.get(textAt(mount, 'name')) ?? {};
      const outside = path === undefined || below === undefined ? path : `${path}/${below}`;
      const isReadOnly = isTrue(textAt(mount, 'readOnly'));
      return inside === undefined ? [] : { inside, outside, isReadOnly, mustExist: mustExist && !below };
    });
    return { spec, command, variables, mounts, processName: findProcessName(spec, command, variables) };
  });
}

/** Without a `command`, the image's entry point runs, and it is usually named after the image. */
function findProcessName(
  spec: YamlValue,
  command: readonly string[],
  variables: Variables,
): string | undefined {
  const ofImage = basename(textAt(spec, 'image') ?? '').replace(/[:@].*/su, '');
  const first = itemsAt(spec, 'command').length === 0 ? ofImage : basename(command[0] ?? '');
  return first !== '' && !isWrapper(first)
    ? first
    : [textAt(spec, 'name'), ofImage].find(
        (name) => name && !isWrapper(name) && findCall(name, command, variables),
      );
}

/** Finds the container that runs the program. Undefined when the manifest runs another one. */
export function findProgram(
  { path, document }: { readonly path: string; readonly document: YamlValue },
  program: string,
): PodProgram | undefined {
  for (const container of listContainers(document)) {
    const { spec, command, variables, mounts } = container;
    const image = textAt(spec, 'image') ?? '';
    const isOwnImage = findYamlValue(spec, 'command') === undefined && isImageOf(program, image);
    const call = findCall(program, isOwnImage ? [program, ...command] : command, variables);
    if (call === undefined) {
      continue;
    }
    const findSecurity = (name: string) =>
      findYamlValue(spec, 'securityContext', name) ??
      findYamlValue(document, 'spec', 'securityContext', name);
    // A user that the image does not know has the group 0.
    const groups = [
      findSecurity('runAsGroup') ?? '0',
      findSecurity('fsGroup'),
      ...itemsOf(findSecurity('supplementalGroups')),
    ];
    const onHost = mounts.flatMap(({ inside, outside }) =>
      outside === undefined ? [] : { inside, outside },
    );
    return {
      container,
      settings: new Map([
        ...(program.startsWith('etcd') ? settingsFromVariables(call.variables) : []),
        ...settingsFromArguments(call.args),
      ]),
      variables: call.variables,
      hostPath: inWorkingDirectory(textAt(spec, 'workingDir'), mapDirectories(onHost)),
      user: textOf(findSecurity('runAsUser')),
      launch: {
        ...call,
        files: [path],
        isLiteral: isLiteralCommand(command) && !itemsAt(spec, 'env').some(isIndirect),
        program: undefined,
        image,
        mounts,
        hasHostNetwork: isTrue(textAt(document, 'spec', 'hostNetwork')),
        groups: groups.flatMap((group) => textOf(group) ?? []),
        canOverrideModes: itemsAt(document, 'spec', 'initContainers').length > 0,
        missingFiles: [],
      },
    };
  }
  return undefined;
}

/** True when the kubelet sets the variable to a value that the manifest does not show. */
const isIndirect = (variable: YamlValue): boolean =>
  findYamlValue(variable, 'valueFrom') !== undefined || textAt(variable, 'value')?.includes('$(') === true;
