/** Reads the flags and files of a program from the kubelet's manifests. */

import { ConnectionError } from '../connection-error.js';
import { isImageOf } from './container-run.js';
import type { HostFiles } from './host-files.js';
import { listNames } from './host-files.js';
import { type HostPath, inWorkingDirectory, mapDirectories } from './host-path.js';
import { ignoreMissing } from './optional-files.js';
import { findCall } from './program-call.js';
import { readYamlFile, type Settings, settingsFromArguments, settingsFromVariables } from './settings.js';
import { baseName, type Variables } from './shell-words.js';
import { findYamlValue, itemsOf, textOf, type YamlValue } from './yaml/yaml-value.js';

/** A container of a pod that runs one program. */
export interface PodProgram {
  /** The program's flags. For etcd, also its `ETCD_*` variables, which flags override. */
  readonly settings: Settings;
  readonly variables: Variables;
  /** Maps a path in the container to the path on the host. */
  readonly hostPath: HostPath;
  /** `runAsUser` */
  readonly user: string | undefined;
}

/** A program of a static pod, and the pod's manifest. */
export interface StaticPod extends PodProgram {
  readonly path: string;
}

export const manifestDirectory = '/etc/kubernetes/manifests';

/**
 * Finds the static pod that runs the program. The kubelet runs every file of its directory whose name does
 * not begin with a dot, whatever its ending.
 * @throws ConnectionError when there is none, but a file that is named after the program cannot be read or
 * understood.
 */
export async function findStaticPod(
  host: HostFiles,
  program: string,
  source: string,
  isPassedOver: (name: string) => boolean = () => false,
): Promise<StaticPod | undefined> {
  let problem: ConnectionError | undefined;
  for await (const path of listManifestPaths(host, program)) {
    if (isPassedOver(baseName(path))) {
      continue;
    }
    try {
      const pod = await readStaticPod(host, path, program, source);
      if (pod !== undefined) {
        return pod;
      }
    } catch (error) {
      if (!(error instanceof ConnectionError)) {
        throw error;
      }
      if (baseName(path).startsWith(program)) {
        problem ??= error;
      }
    }
  }
  if (problem !== undefined) {
    throw problem;
  }
  return undefined;
}

async function* listManifestPaths(host: HostFiles, program: string): AsyncIterable<string> {
  const listInDirectory = async (directory: string): Promise<readonly string[]> =>
    (await listManifestNames(host, directory, program)).map((name) => `${directory}/${name}`);
  yield* await listInDirectory(manifestDirectory);
  const configured = await readConfiguredDirectory(host);
  yield* configured === undefined ? [] : await listInDirectory(configured);
}

/** Reads one manifest. undefined when it does not exist, or runs another program. @throws ConnectionError */
export async function readStaticPod(
  host: HostFiles,
  path: string,
  program: string,
  source: string,
): Promise<StaticPod | undefined> {
  // A file with another name is parsed only if it contains the program's name.
  const word = baseName(path).startsWith(program) ? '' : program;
  const manifest = await ignoreMissing(readYamlFile(host, { value: path, source }, word));
  const pod = findProgramOfPod(manifest ?? null, program);
  return pod && { ...pod, path };
}

/**
 * Lists the names of manifests. The usual name comes first, even if this user may not list the directory. An
 * etcd for events comes last.
 */
async function listManifestNames(
  host: HostFiles,
  directory: string,
  program: string,
): Promise<readonly string[]> {
  const names = (await listNames(host, directory)).filter((name) => !name.startsWith('.'));
  const rank = (name: string): number =>
    Number(!name.startsWith(program)) + 2 * Number(name.includes('events'));
  return [...new Set([`${program}.yaml`, ...names.toSorted((one, other) => rank(one) - rank(other))])];
}

/** Reads the kubelet's directory for static pods. undefined when it is the usual one. */
export async function readConfiguredDirectory(host: HostFiles): Promise<string | undefined> {
  const file = { value: '/var/lib/kubelet/config.yaml', source: 'kubelet' };
  const configuration = await readYamlFile(host, file, 'staticPodPath').catch(() => null);
  const path = textOf(findYamlValue(configuration, 'staticPodPath'))?.replace(/\/+$/u, '');
  return path === manifestDirectory ? undefined : path;
}

function findProgramOfPod(manifest: YamlValue, program: string): PodProgram | undefined {
  for (const container of itemsOf(findYamlValue(manifest, 'spec', 'containers'))) {
    const variables = listVariables(container);
    const words = [
      ...itemsOf(findYamlValue(container, 'command')),
      ...itemsOf(findYamlValue(container, 'args')),
    ].flatMap((word) => textOf(word) ?? []);
    const command = words.map((word) => replaceReferences(word, variables));
    const isOwnImage =
      findYamlValue(container, 'command') === undefined &&
      isImageOf(program, textOf(findYamlValue(container, 'image')) ?? '');
    const call = findCall(program, isOwnImage ? [program, ...command] : command, variables);
    if (call !== undefined) {
      return {
        settings: new Map([...settingsFromVariables(call.variables), ...settingsFromArguments(call.args)]),
        variables: call.variables,
        hostPath: inWorkingDirectory(
          textOf(findYamlValue(container, 'workingDir')),
          mapMounts(manifest, container),
        ),
        user: textOf(
          findYamlValue(container, 'securityContext', 'runAsUser') ??
            findYamlValue(manifest, 'spec', 'securityContext', 'runAsUser'),
        ),
      };
    }
  }
  return undefined;
}

/** Replaces `$(NAME)` as the kubelet does: only when the variable is known. */
function replaceReferences(word: string, variables: Variables): string {
  return word.replaceAll(/\$\(([\w.-]+)\)/gu, (whole, name: string) => variables.get(name) ?? whole);
}

function listVariables(container: YamlValue): Variables {
  return new Map(
    itemsOf(findYamlValue(container, 'env')).flatMap((entry) => {
      const name = textOf(findYamlValue(entry, 'name'));
      const value = textOf(findYamlValue(entry, 'value'));
      return name === undefined || value === undefined ? [] : [[name, value] as const];
    }),
  );
}

function mapMounts(manifest: YamlValue, container: YamlValue): HostPath {
  const volumes = new Map(
    itemsOf(findYamlValue(manifest, 'spec', 'volumes')).map((volume) => [
      textOf(findYamlValue(volume, 'name')),
      textOf(findYamlValue(volume, 'hostPath', 'path')),
    ]),
  );
  return mapDirectories(
    itemsOf(findYamlValue(container, 'volumeMounts')).flatMap((mount) => {
      const inside = textOf(findYamlValue(mount, 'mountPath'));
      const outside = volumes.get(textOf(findYamlValue(mount, 'name')));
      const below = textOf(findYamlValue(mount, 'subPath'));
      return inside === undefined || outside === undefined
        ? []
        : [{ inside, outside: below === undefined ? outside : `${outside}/${below}` }];
    }),
  );
}
