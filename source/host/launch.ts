import type { HostPath } from './host-path.js';
import type { Settings } from './settings.js';
import type { Variables } from './shell-words.js';

/** A directory or file that a container sees. */
export interface VolumeMount {
  readonly inside: string;
  /** Undefined for a volume that is no path of the host. */
  readonly outside: string | undefined;
  readonly isReadOnly: boolean;
  /** True when the kubelet starts no container while `outside` is missing. */
  readonly mustExist: boolean;
}

/** How a unit or a static pod starts a program. It can hold secrets. */
export interface Launch {
  /** The manifest; or the unit, its drop-ins and its environment files. Later files override earlier files. */
  readonly files: readonly string[];
  readonly args: readonly string[];
  readonly variables: Variables;
  /** False when a script, or a variable that no file sets, may change the arguments. */
  readonly isLiteral: boolean;
  /** The program's path on the host. Undefined in a container, and when it is searched in `PATH`. */
  readonly program: string | undefined;
  /** Undefined outside a container. */
  readonly image: string | undefined;
  /** Undefined outside a pod. */
  readonly mounts: readonly VolumeMount[] | undefined;
  readonly hasHostNetwork: boolean;
  /** The groups that the files add to the user's own, as names or numbers. */
  readonly groups: readonly string[];
  /** True when modes of files do not decide: systemd or a command sets the owner first, or a capability overrides them. */
  readonly canOverrideModes: boolean;
  /** `WorkingDirectory=` of a unit, unless it is the root directory. */
  readonly workingDirectory?: string | undefined;
  /** Environment files that do not exist, although systemd needs them. */
  readonly missingFiles: readonly string[];
}

/** A program as its unit or its manifest starts it. */
export interface LaunchedProgram {
  /** The program's flags. For etcd, also its `ETCD_*` variables, which flags override. */
  readonly settings: Settings;
  readonly variables: Variables;
  /** Maps a path that the program sees to the path on the host. */
  readonly hostPath: HostPath;
  /** `runAsUser` or `User=`. Undefined for a container of a unit, which does not run as the unit's user. */
  readonly user: string | undefined;
  readonly launch: Launch;
}

/** All that a host's files say about the start of its member. Unlike `HostEtcd`, it can hold secrets. */
export interface MemberSetup {
  /** The settings that count: the configuration file's settings, or else flags and variables. */
  readonly settings: Settings;
  /** Maps a path in the settings to the host's path, because a pod sees files under other names. */
  readonly hostPath: HostPath;
  /** Undefined when no unit or manifest is known that starts etcd itself. */
  readonly launch?: Launch | undefined;
  /** The file that has the settings, when there is no `launch`. */
  readonly settingsFile?: string | undefined;
  /** True if `settingsFile` has variables. Otherwise it is YAML. */
  readonly hasVariables?: boolean | undefined;
}
