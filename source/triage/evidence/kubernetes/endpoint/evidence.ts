/** The observations of the address at which nodes and kubectl reach the API servers. */

export interface EndpointEvidence {
  /** A URL. */
  readonly server: string;
  /** `own`: the endpoint is this host's API server. `unknown`: it was not probed, or the result was inconclusive. */
  readonly state: 'own' | 'works' | 'unknown' | 'broken';
  /** Node's error code, `HTTP 500`, or the reason why the state is unknown. */
  readonly detail: string;
  /** Only for a broken endpoint. */
  readonly outage?: EndpointOutage;
}

export interface EndpointOutage {
  /** The API servers that are ready at their own address. `isCertified`: the certificate names that address. */
  readonly ready: readonly { readonly endpoint: string; readonly isCertified: boolean }[];
  /** True if this host has the endpoint's address now. */
  readonly isOnHost: boolean;
  /** True if a process of this host listens on its port, and no connection reaches the process. */
  readonly isBlocked: boolean;
  /** The master that has or had the endpoint's address, if the cluster has no load balancer. */
  readonly master: string | undefined;
  readonly balancers: readonly Balancer[];
}

/** A program of this host that may provide the endpoint. */
export interface Balancer {
  /** The name of its unit or its static pod. */
  readonly name: string;
  /** keepalived and kube-vip hold the `address`. HAProxy and nginx are a `proxy`. */
  readonly role: 'address' | 'proxy';
  /** A unit that has `failed` has exited with an error. The state of a static `pod` is not read. */
  readonly state: 'running' | 'stopped' | 'failed' | 'frozen' | 'pod';
  /** True if the unit's configuration names the endpoint's address or port. */
  readonly isConfigured: boolean;
  readonly isDisabled: boolean;
  /** The last error or state change in its log, or else the last line. */
  readonly line: string | undefined;
}
