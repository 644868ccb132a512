import type { HostFiles } from '../host-files.js';
import { loadYamlFile, type YamlFile } from '../yaml/yaml-file.js';
import { type Container, findMountWithoutVolume, identifyPod, listContainers } from './pod.js';

/** The reason why the kubelet does not run a file. */
export type Rejection =
  | { readonly kind: 'invalid-yaml'; readonly problem: string }
  | { readonly kind: 'no-containers' }
  | { readonly kind: 'lacks-volume'; readonly mount: string };

export interface Manifest extends YamlFile {
  /** The pod's namespace and name. */
  readonly id: string | undefined;
  readonly containers: readonly Container[];
  /** Undefined for a valid pod, and when this process cannot read the file. */
  readonly rejection: Rejection | undefined;
}

/** Reads one manifest. A file that does not contain `word` is not parsed, and has no containers. */
export async function readManifest(host: HostFiles, path: string, word = ''): Promise<Manifest> {
  const file = await loadYamlFile(host, path, word);
  const containers = listContainers(file.document);
  return {
    ...file,
    id: identifyPod(file.document),
    containers,
    rejection: file.readError === undefined ? findRejection(file, containers) : undefined,
  };
}

function findRejection(
  { document, problem }: YamlFile,
  containers: readonly Container[],
): Rejection | undefined {
  if (containers.length === 0) {
    return problem === undefined ? { kind: 'no-containers' } : { kind: 'invalid-yaml', problem };
  }
  const mount = findMountWithoutVolume(document);
  return mount === undefined ? undefined : { kind: 'lacks-volume', mount };
}

export const isValid = ({ containers, rejection }: Manifest): boolean =>
  containers.length > 0 && rejection === undefined;

/**
 * Returns the manifest that the kubelet runs, given one pod's manifests in the order of their names. The kubelet
 * keeps the pods of its directory in a map by namespace and name, which it fills again every 20 s. So the last
 * valid manifest wins (kubelet: pkg/kubelet/config/file.go).
 */
export const selectRunning = (manifests: readonly Manifest[]): Manifest | undefined =>
  manifests.findLast(isValid);
