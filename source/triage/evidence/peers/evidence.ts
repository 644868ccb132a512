import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import type { InputFilter } from '../network/firewall.js';

/** A fault between this host and a member's peer URL that a stopped member or a lost host cannot explain. */
export type PathFault =
  /** The name does not resolve, and the resolver or the name of this host's member fails too. */
  | { readonly step: 'name' }
  /** This host has no route to the address. */
  | { readonly step: 'route' }
  /**
   * The peer port cannot be reached, although another port of the same address responds. A rejection cannot be told
   * from a drop, because Linux limits its ICMP errors to about one a second. `clientPort` is set if the client port
   * cannot be reached either.
   */
  | { readonly step: 'tcp'; readonly otherPort: number; readonly clientPort?: number | undefined }
  /** The server responds with small packets, but its TLS handshake never arrives. */
  | { readonly step: 'tls' }
  /** The member responds at the URL in this host's configuration, and not at its URL in the member list. */
  | { readonly step: 'moved'; readonly to: string }
  /** The peer port serves this scheme, and the member list has the other scheme. */
  | { readonly step: 'scheme'; readonly served: 'http' | 'https' }
  /** The TLS handshake with this host's peer certificate fails with this error code. */
  | { readonly step: 'certificate'; readonly error: string }
  /** The member responds to this process, but etcd logs this line about it. */
  | { readonly step: 'dial'; readonly line: string; readonly proxy?: PeerProxy | undefined }
  /** The peer port of this host's own member is closed to the others. */
  | { readonly step: 'inbound'; readonly reason: 'blocked' | 'not-listening' | 'no-callers' };

/** The proxy through which etcd calls its peers. It has no secrets. */
export interface PeerProxy {
  /** The name of the environment variable, such as `HTTPS_PROXY`. */
  readonly name: string;
  readonly address: string;
  /** `NO_PROXY`, as etcd's environment spells it. */
  readonly exemptions: string;
  /** `FILE:LINE`. Undefined if only the process has the variable. */
  readonly place: string | undefined;
}

export interface BrokenPath {
  readonly name: string;
  readonly url: string;
  readonly isLearner: boolean;
  readonly fault: PathFault;
  /** Wall time in milliseconds. */
  readonly seenAtMs: number;
}

/**
 * The result of test connections from this host to the peer ports of the working voters. Only made while this host's
 * member does not serve.
 */
export interface OwnCalls {
  /** The IP address in the member's peer URL. */
  readonly advertised: string;
  /** The source address of this host's connections to the peers. */
  readonly source: string;
  /** True if each voter closes the connection, and the peer certificate lacks `source`. */
  readonly isRejected: boolean;
  /** True if a voter accepts a connection from `advertised`, so that its packets reach that address. */
  readonly isReached: boolean;
}

/** A member that was added and has never started, and whose peer URL does not lead to its host. */
export interface UnreachedMember {
  readonly url: string;
  /** True if a connection to that URL is neither accepted nor refused. */
  readonly isSilent: boolean;
  /** The source address of a connection with this member's certificate that etcd has rejected. */
  readonly caller: string | undefined;
}

/** The client and peer ports of the members, and the filters of this host that the members' packets must pass. */
export interface MemberAccess {
  readonly ports: readonly number[];
  readonly filters: readonly InputFilter[];
}

/** The member list that another member has returned at its peer port. */
export interface PeerList {
  readonly peerUrls: readonly string[];
  readonly members: readonly KnownMember[];
}

export interface PeerPaths {
  /** Set only if a firewall can explain a broken path. */
  readonly access?: MemberAccess | undefined;
  /** Only kept while this host's member does not serve. */
  readonly lists?: readonly PeerList[];
  readonly broken: readonly BrokenPath[];
  /** The other members that have responded at a peer URL as members of this cluster. */
  readonly proven: readonly string[];
  /** The members whose peer ports accept no connection from this host. */
  readonly closed?: readonly string[];
  readonly calls?: OwnCalls | undefined;
  readonly unreached?: readonly UnreachedMember[];
}
