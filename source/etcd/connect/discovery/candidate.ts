import type { HostFiles } from '../../../host/host-files.js';
import type { MemberSetup } from '../../../host/launch.js';
import type { Text } from '../../../messages/message.js';
import type { HostEtcd, HostSqlStore, Installation } from '../../distributions/installation.js';

/** A client certificate for etcd and its key, as paths on the host. */
export interface ClientPair {
  /** The name that operators know: `healthcheck-client`. */
  readonly name: string;
  readonly certificate: string;
  readonly key: string;
  /** The command line that renews an expired certificate. */
  readonly renewal?: Text | undefined;
  /** Set if no client is known to use it. `guess`: only its name fits. `member`: it is the member's own pair. */
  readonly origin?: 'guess' | 'member';
}

/** An etcd that a host's files describe, and how to connect to it. */
export interface Candidate {
  /** The installation that runs it, in a word or two: `kubeadm`. */
  readonly source: string;
  /**
   * The file that describes it, as it follows "found": `kubeadm manifest
   * /etc/kubernetes/manifests/etcd.yaml`.
   */
  readonly evidence: string;
  /** The member that runs on this host; undefined when etcd runs elsewhere. */
  readonly etcd: HostEtcd | undefined;
  /** Set when the endpoint is a kine on this host. */
  readonly sqlStore?: HostSqlStore;
  /** Missing when etcd runs elsewhere, or its settings are a guess. */
  readonly setup?: MemberSetup;
  /**
   * `here`: `endpoints` are URLs of this host's member, the best first. `elsewhere`: they are one of each
   * member.
   */
  readonly members: 'here' | 'elsewhere';
  readonly endpoints: readonly string[];
  /** URLs of other members, to ask when this host's member does not respond. */
  readonly otherEndpoints: readonly string[];
  /** The certificate that the member shows to clients; undefined when it is not known. */
  readonly servingCertificate: string | undefined;
  /** CA files that may have signed the serving certificate, the most likely first. */
  readonly authorities: readonly string[];
  /** The CA file that must have signed client certificates; undefined when it is not known. */
  readonly clientAuthority: string | undefined;
  /** Client certificates, the least privileged first; undefined when the member asks for none. */
  readonly clients: readonly ClientPair[] | undefined;
}

/** A kind of installation, and how to find its etcd. */
export interface DiscoveryPlace {
  readonly source: string;
  /** The paths that are searched, for messages. */
  readonly searchedPaths: string;
  /**
   * Detects the installation. undefined when the host has no files of it.
   * @throws ConnectionError when its files cannot be read or parsed.
   */
  detect(host: HostFiles): Promise<Candidate | undefined>;
  /** The installation that a Kubernetes node of this kind would have here, with or without a member. */
  identify?(host: HostFiles): Promise<Installation>;
}
