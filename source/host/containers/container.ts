import type { LogSource } from '../logs/log-source.js';
import type { Variables } from '../shell-words.js';

/** Names a container for its runtime's commands. It has no secrets. */
export interface ContainerHandle {
  readonly runtime: 'docker' | 'podman' | 'nerdctl' | 'ctr';
  readonly name: string;
  /** containerd's namespace. */
  readonly namespace?: string;
  readonly log: LogSource;
  /** False if a stop would delete the container and its anonymous volumes, or the runtime would undo the stop. */
  readonly canStop: boolean;
}

export interface PublishedPort {
  readonly inside: number;
  /** Empty for all addresses. */
  readonly host: string;
  readonly port: number;
}

/** A runtime's record of a container, running or not. Only root can write it. It can hold secrets. */
export interface Container {
  readonly handle: ContainerHandle;
  readonly id: string;
  /** Its first process, which may have ended. 0 if there is none. */
  readonly pid: number;
  readonly image: string;
  readonly command: readonly string[];
  readonly variables: Variables;
  readonly workingDirectory: string;
  /** `outside` is undefined for a volume that is no path of the host. */
  readonly mounts: readonly { readonly inside: string; readonly outside: string | undefined }[];
  /** Lists the `inside` of the volumes that a plugin mounts. */
  readonly listPluginMounts?: () => Promise<readonly string[]>;
  readonly hasHostNetwork: boolean;
  /** Only TCP. */
  readonly ports: readonly PublishedPort[];
}
