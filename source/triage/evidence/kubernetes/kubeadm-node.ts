export interface ApiEndpoint {
  /** An IP address, without brackets. */
  readonly address: string;
  readonly port: number;
}

/**
 * The settings of this node that kubeadm would otherwise guess when it writes a file again. Each is undefined if no
 * file has it.
 */
export interface KubeadmNode {
  /** The node's name in the kubelet's certificate. */
  readonly name: string | undefined;
  readonly hostname?: string | undefined;
  /** True if the kubelet is known to take the hostname as the name of its Node. */
  readonly usesHostname?: boolean;
  readonly apiEndpoint: ApiEndpoint | undefined;
  /** The URL at which the kubelet reaches the API. */
  readonly kubeletServer: string | undefined;
  /** True when this host can sign certificates. */
  readonly hasAuthorityKey: boolean;
  /** The values of flags. The first two are directories. */
  readonly paths?: {
    readonly certificates: string;
    readonly kubeletCertificates: string | undefined;
    readonly kubeletConfiguration: string | undefined;
  };
}
