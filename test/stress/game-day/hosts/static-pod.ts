/** Finds the manifest of a static pod as the kubelet does, and makes the command that runs its container. */

import { readdirSync, statSync } from 'node:fs';
import { parse } from 'yaml';
import type { Host } from './host.js';

export const manifestDirectory = '/etc/kubernetes/manifests';

/** The content of the images: one program for each pod, with the pod's name. It is not on the host's PATH. */
export const imageDirectory = '/opt/image';

export interface Pod {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly containers: [
      {
        command: string[];
        env?: { name: string; value?: string }[];
        volumeMounts: { name: string; mountPath: string }[];
      },
    ];
    volumes: { name: string; hostPath: { path: string; type?: string } }[];
  };
}

export interface Manifest {
  readonly path: string;
  readonly text: string;
  readonly pod: Pod;
  /** Also changes when the file is moved away and back. */
  readonly changedMs: number;
}

const podsByText = new Map<string, Pod | undefined>();

/** Undefined for a file that the kubelet rejects, such as one with a mount that names no volume. */
function parsePod(text: string): Pod | undefined {
  try {
    const pod = parse(text) as Pod;
    const { containers, volumes } = pod.spec;
    const hasVolumes = containers[0].volumeMounts.every(({ name }) =>
      volumes.some((each) => each.name === name),
    );
    return hasVolumes ? pod : undefined;
  } catch {
    return undefined;
  }
}

function readManifest(host: Host, path: string): Manifest | undefined {
  try {
    const text = host.read(path);
    const pod = podsByText.get(text) ?? parsePod(text);
    podsByText.set(text, pod);
    return pod && { path, text, pod, changedMs: statSync(host.locate(path)).ctimeMs };
  } catch {
    // It is a directory, or it was moved while it was read.
    return undefined;
  }
}

/**
 * The kubelet reads every file whose name does not begin with a dot, in the order of the names. The last one with the
 * pod's name wins, so etcd.yaml.bak replaces etcd.yaml.
 */
export function findManifest(host: Host, podName: string): Manifest | undefined {
  try {
    return readdirSync(host.locate(manifestDirectory))
      .filter((name) => !name.startsWith('.'))
      .toSorted()
      .map((name) => readManifest(host, `${manifestDirectory}/${name}`))
      .findLast((manifest) => manifest?.pod.metadata.name === podName);
  } catch {
    // The directory was moved away.
    return undefined;
  }
}

/**
 * The container has a root of its own: of the host's files it sees only its volumes, and /usr for libraries. Volumes
 * are bind mounts: a running container keeps its directory when the host renames it.
 */
export function buildContainerCommand({ pod }: Manifest): readonly string[] {
  const [{ command, volumeMounts }] = pod.spec.containers;
  const mounts = volumeMounts.map(({ name, mountPath }) => {
    const { path, type } = pod.spec.volumes.find((volume) => volume.name === name)?.hostPath ?? {};
    const create = type === 'DirectoryOrCreate' ? `mkdir -p ${path}; ` : '';
    return `${create}bind ${path} ${mountPath}`;
  });
  const script = `bind() {
      if [ -d $1 ]; then mkdir -p .$2; else install -D /dev/null .$2; fi
      mount --rbind $1 .$2
    }
    mount -t tmpfs container /mnt; cd /mnt; mkdir .old tmp; ln -s usr/bin usr/sbin usr/lib usr/lib64 .
    for path in /usr /dev /proc /etc/hosts ${imageDirectory}; do bind $path $path; done
    ${mounts.join('\n')}
    pivot_root . .old; umount -l /.old; cd /; PATH=${imageDirectory} exec "$@"`;
  return ['unshare', '--mount', 'sh', '-ec', script, 'container', ...command];
}
