/** Finds the static pod of a program, and reads as few manifests as possible, because every command starts here. */

import { basename, dirname } from 'node:path';
import type { HostFiles } from '../../../host/host-files.js';
import { configFile } from '../../../host/kubelet/kubeadm-paths.js';
import {
  findManifestDirectory,
  listManifestPaths,
  manifestDirectory,
} from '../../../host/manifests/directory.js';
import { isValid, type Manifest, readManifest, selectRunning } from '../../../host/manifests/manifest.js';
import { findProgram, type PodProgram } from '../../../host/manifests/pod.js';
import { loadYamlFile } from '../../../host/yaml/yaml-file.js';
import { findYamlValue } from '../../../host/yaml/yaml-value.js';
import { findFirst, ignoreUnreadable } from './optional-files.js';
import { findYamlFailure } from './settings-file.js';

/** A program of a static pod, and the pod's manifest. */
export type StaticPod = PodProgram & Manifest;

export function toStaticPod(manifest: Manifest, program: string): StaticPod | undefined {
  const found = findProgram(manifest, program);
  return found && { ...manifest, ...found };
}

const isNamedAfter = (path: string, program: string): boolean => basename(path).startsWith(program);

/** A file with another name is parsed only if it contains the program's name. */
const readIfAbout = (host: HostFiles, path: string, program: string): Promise<Manifest> =>
  readManifest(host, path, isNamedAfter(path, program) ? '' : program);

/** Reads one manifest. undefined when it does not exist, or runs another program. @throws ConnectionError */
export async function readStaticPod(
  host: HostFiles,
  path: string,
  program: string,
  source: string,
): Promise<StaticPod | undefined> {
  const manifest = await readIfAbout(host, path, program);
  const failure = findYamlFailure(manifest, source);
  if (failure !== undefined && failure.fault !== 'missing') {
    throw failure;
  }
  return toStaticPod(manifest, program);
}

/**
 * Finds the static pod that runs the program, and prefers the usual name.
 * @throws ConnectionError when there is none, but a file that is named after the program cannot be read or
 * understood.
 */
export async function findStaticPod(
  host: HostFiles,
  program: string,
  source: string,
  isPassedOver: (name: string) => boolean = () => false,
): Promise<StaticPod | undefined> {
  return findFirst(listLikelyPaths(host, program), async (path) => {
    if (isPassedOver(basename(path))) {
      return undefined;
    }
    const reading = readStaticPod(host, path, program, source);
    return isNamedAfter(path, program) ? reading : ignoreUnreadable(reading);
  });
}

/**
 * Like `findStaticPod`, but a copy such as `kube-apiserver.yaml.bak` wins if the kubelet runs it in place of
 * the original.
 */
export async function findRunningPod(
  host: HostFiles,
  program: string,
  source: string,
): Promise<StaticPod | undefined> {
  const first = await findStaticPod(host, program, source);
  if (first?.id === undefined) {
    return first;
  }
  const paths = await listManifestPaths(host, dirname(first.path));
  const rivals = paths.filter((path) => path > first.path || !isValid(first));
  const manifests = await Promise.all(rivals.map((path) => readIfAbout(host, path, program)));
  const running = selectRunning(manifests.filter(({ id }) => id === first.id));
  return (running && toStaticPod(running, program)) ?? first;
}

/** The usual name comes first, even if this user may not list the directory. An etcd for events comes last. */
async function* listLikelyPaths(host: HostFiles, program: string): AsyncIterable<string> {
  const rank = (path: string) =>
    Number(!isNamedAfter(path, program)) + 2 * Number(basename(path).includes('events'));
  const listIn = async (directory: string) => {
    const paths = await listManifestPaths(host, directory);
    return new Set([`${directory}/${program}.yaml`, ...paths.toSorted((a, b) => rank(a) - rank(b))]);
  };
  const usual = await listIn(manifestDirectory);
  yield* usual;
  // The kubelet's settings are spread over many files, so they are read only after a sign of another directory.
  const { document } = await loadYamlFile(host, configFile, 'staticPodPath');
  const named = findYamlValue(document, 'staticPodPath') ?? manifestDirectory;
  if (named !== manifestDirectory || (usual.size === 1 && (await host.exists(configFile)))) {
    yield* await listIn(await findManifestDirectory(host));
  }
}
