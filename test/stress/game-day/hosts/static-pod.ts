/** Finds etcd's manifest as the kubelet does, and makes the command that runs its container. */

import { readdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { parse } from 'yaml';
import type { Host } from './host.js';

export const manifestDirectory = '/etc/kubernetes/manifests';

/** The content of the image. It is not on the host's PATH. */
export const imageDirectory = '/opt/image';

interface Pod {
  readonly spec: {
    readonly containers: readonly {
      readonly command: readonly string[];
      readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
    }[];
    readonly volumes: readonly { readonly name: string; readonly hostPath: { readonly path: string } }[];
  };
}

export interface Manifest {
  readonly text: string;
  /** Also changes when the file is moved away and back. */
  readonly changedMs: number;
}

/** The kubelet reads every file whose name does not begin with a dot, also a copy such as etcd.yaml.bak. */
export function findManifest(host: Host): Manifest | undefined {
  try {
    return readdirSync(host.locate(manifestDirectory))
      .filter((name) => !name.startsWith('.'))
      .map((name) => `${manifestDirectory}/${name}`)
      .map((path) => ({ text: host.read(path), changedMs: statSync(host.locate(path)).ctimeMs }))
      .find(({ text }) => /^ {2}name: etcd$/mu.test(text));
  } catch {
    // The file was moved while it was read.
    return undefined;
  }
}

/** Volumes are bind mounts: a running container keeps its directory when the host renames it. */
export function buildContainerCommand({ text }: Manifest): readonly string[] {
  const { containers, volumes } = (parse(text) as Pod).spec;
  const mounts = (containers[0]?.volumeMounts ?? []).map(({ name, mountPath }) => {
    const source = volumes.find((volume) => volume.name === name)?.hostPath.path;
    return `mkdir -p ${source}; mount --bind ${source} /mnt; mount -t tmpfs pod ${dirname(mountPath)}
      mkdir ${mountPath}; mount --move /mnt ${mountPath}`;
  });
  const script = `${mounts.join('\n')}\ncd /; PATH=${imageDirectory} exec "$@"`;
  return ['unshare', '--mount', 'sh', '-ec', script, 'container', ...(containers[0]?.command ?? [])];
}
