import type { HostReader } from '../../host/host-reader.js';
import type { Text } from '../../messages/message.js';
import type { Script } from '../../messages/script.js';
import type { TypedCommand } from '../../messages/typed-command.js';
import type { Setting } from './etcd-settings.js';
import type { ManagedCluster } from './manager-store.js';
import type { LostQuorum, NewHost, Procedure } from './procedures/script.js';
import type { SupervisedMember, Supervisor } from './supervisors/supervisor.js';

/** How to renew certificates and have etcd use them. */
export interface Renewal {
  /** Follows "it has expired:". */
  readonly text: Text;
  /** The same for several certificates, if it differs. */
  readonly pluralText?: Text;
  /** A line for a shell. Undefined if the installation is not known. */
  readonly command?: string;
}

/** The facts that follow from the tool that installed a host. Without an optional field, it is like a plain etcd. */
export interface Distribution {
  supervise(member: SupervisedMember): Supervisor;
  /** True if it creates, starts and restores the members, so that their files must be left to it. */
  readonly isManaged: boolean;
  /** True if only a container runtime knows the member. A host can have several, so printed commands name the data. */
  readonly isContainer?: boolean;
  readonly controlPlane?: ControlPlane;
  /** Matches the name of etcd's process in the kernel's log. */
  readonly processName?: RegExp;

  /** The place where `--quota-backend-bytes` is set. */
  readonly quota: Text;
  /** A sentence about another place in which a corrected flag has to be written. */
  readonly flagsHint?: string;
  /** The program that writes etcd's settings at each start, from its own flags and the host's present address. */
  readonly rancherProgram?: 'k3s' | 'rke2';
  /** True if it chooses the member's name, data directory and peer listener, so that etcd's defaults do not apply. */
  readonly derivesSettings?: boolean;
  /** The hosts from which the advertised client URL works by design. */
  readonly clientReach?: 'everywhere' | 'own-host';
  /** True if `repair` can move the member to a new address. */
  readonly canMove?: boolean;

  readonly renewal: Renewal;
  /** Set if `renewal` does not cover the files of etcd's clients. */
  readonly clientRenewal?: Renewal;
  /** Says how to renew one certificate, by its name. */
  describeRenewal?(name: string): Text;
  /** True if the certificates follow `host/credentials/kubeadm.ts`, so that `repair` can issue them again. */
  readonly canIssueCertificates?: boolean;
  /** True if the server certificate is always from the trusted CA, and covers the member's own URLs. */
  readonly hasStrictCertificates?: boolean;

  /** Patterns of the data directory, for a member whose files do not name it. */
  readonly dataPlaces?: readonly string[];
  /** The pattern of the directory to which it moves the data of a removed member that starts again. */
  readonly removedDataPlace?: string;
  /** Set if it restores by copying keys into an empty cluster: the patterns of the data of its earlier clusters. */
  readonly trashPlaces?: readonly string[];
  /** A directory that has scheduled backups if it exists. */
  readonly backupDirectory?: string;
  readonly uploader?: 'k3s' | 'rke2' | 'kops';
  /** The clusters whose managers log the loss of their control files. */
  readonly managedClusters?: readonly ManagedCluster[];
  /** True if its own restore raises the revision. */
  readonly bumpsRevision?: boolean;
  /** The advice about `force-new-cluster`, if the distribution's own recovery sets and removes that flag. */
  readonly forcedClusterAdvice?: Text;
  /** True if its join adds the member to etcd, although it does not manage the member afterwards. */
  readonly addsMembers?: boolean;
  describeJoin?(host: NewHost, settings: readonly Setting[]): Script;
  /** The vendor's procedure. A distribution that manages etcd would undo any other, or be broken by it. */
  describeRecovery?(lost: LostQuorum): Procedure;
}

/** The layout of Kubernetes on a host. */
export interface ControlPlane {
  /** Any of these paths shows a node of this distribution. */
  readonly nodeMarkers: readonly string[];
  readonly masterMarkers: readonly string[];
  /** The least privileged first. */
  readonly kubeconfigs: readonly string[];
  /** The kubeconfig for changes, if every master has it. */
  readonly adminKubeconfig?: string;
  listCertificateDirectories(host: HostReader, clientCa: string | undefined): Promise<readonly string[]>;
  /** Missing if the renewal of etcd's certificates covers the control plane too. */
  readonly renewal?: Renewal;
  /** Missing if the kubelet's settings name it. */
  readonly manifestDirectory?: string;
  /** Returns the name of a program's manifest, if other files show that this host must have that manifest. */
  findExpectedManifest?(host: HostReader, program: string): Promise<string | undefined>;
  /** The commands that stop and start only the API server of a host. */
  readonly apiServer?: { readonly stop: readonly TypedCommand[]; readonly start: TypedCommand };
  /** True if the kubelet has the files of `host/kubelet/kubeadm-paths.ts`. */
  readonly hasKubeletFiles?: boolean;
  /** The unit that runs the control plane without static pods. */
  readonly unit?: string;
  /** The unit that runs the kubelet on a worker, if the kubelet has none. */
  readonly agentUnit?: string;
  /** The command of crictl, if every host has it. */
  readonly crictl?: readonly string[];
}
