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

/** The Compose service that created a container. Anybody who creates a container can set these labels. */
export interface ComposeService {
  readonly project: string;
  readonly service: string;
  /** The Compose files, on the host where Compose ran. Empty if the labels lack them. */
  readonly files: readonly string[];
  /** The directory of relative paths. Empty if the labels lack it. */
  readonly directory: string;
  /** The files of `--env-file`. */
  readonly environmentFiles: readonly string[];
  /** Set once the files were read, and take no value from a variable or from another Compose file. */
  readonly isSelfContained?: boolean;
}

/** The facts about a container that can change while its name stays. They have no secrets. */
export interface ContainerFacts {
  /** A container in a restart loop is `running` for a moment in each round. */
  readonly state: 'running' | 'restarting' | 'paused' | 'stopped';
  /** `no`, `always`, `unless-stopped` or `on-failure` */
  readonly restartPolicy: string;
  /** The restarts by that policy since the operator last started it. */
  readonly restartCount: number;
  readonly hasOwnNetwork: boolean;
  /** The uid of its first process. Undefined if the runtime does not record the number, or maps it to another. */
  readonly uid?: number | undefined;
  readonly compose?: ComposeService | undefined;
  /** The systemd unit that runs this container alone, without `.service`. */
  readonly unit?: string | undefined;
  /** The host's path of etcd's data, if that is in no volume, but in the container's writable layer. It is only read. */
  readonly dataInLayer?: string | undefined;
}

/** A container's place in one network of its runtime. */
export interface NetworkAttachment {
  readonly network: string;
  /** The names and the IP addresses that lead to the container there. Only a static address outlasts a stop. */
  readonly hosts: readonly string[];
  /** True if the container was disconnected from this network, which erases its aliases. */
  readonly isDetached?: boolean;
}

/** The network namespace of a container. */
export interface ContainerNetwork {
  /** The id of the container that has the namespace. The containers of a pod share one. */
  readonly owner: string;
  readonly attachments: readonly NetworkAttachment[];
}

/** A runtime's record of a container, running or not. Only root can write it. It can hold secrets. */
export interface Container
  extends Pick<ContainerFacts, 'restartPolicy' | 'restartCount' | 'compose' | 'unit' | 'uid'> {
  readonly handle: ContainerHandle;
  readonly id: string;
  /** Its first process, which may have ended. 0 if there is none. */
  readonly pid: number;
  /** The record is outdated if the runtime or the host has crashed, so only a process proves that it runs. */
  readonly recordedState?: 'restarting' | 'paused' | undefined;
  readonly image: string;
  readonly command: readonly string[];
  readonly variables: Variables;
  readonly workingDirectory: string;
  /** `outside` is undefined for a volume that is no path of the host. */
  readonly mounts: readonly { readonly inside: string; readonly outside: string | undefined }[];
  /** Lists the `inside` of the volumes that a plugin mounts. */
  readonly listPluginMounts?: () => Promise<readonly string[]>;
  /** Finds the directory with the files that the container has written. Undefined for an unknown storage driver. */
  readonly findLayer?: () => Promise<string | undefined>;
  readonly hasHostNetwork: boolean;
  readonly network: ContainerNetwork;
  /** The entries of `--add-host`, as `NAME:ADDRESS`. */
  readonly extraHosts: readonly string[];
  /** Only TCP. */
  readonly ports: readonly PublishedPort[];
}
