/** The table of peers: each member as this host sees it. */

import type { KnownMember } from '../../../etcd/distributions/known-members.js';
import type { CertificateEvidence } from '../cluster/certificate.js';
import type { BlockingRule, InputFilter } from '../network/firewall.js';

/** One side's refusal of the other side's peer certificate. */
export interface CertificateRefusal {
  readonly by: 'this-host' | 'peer';
  /** `address`: the SANs lack the member's address. `name`: the allowed common names or host names exclude it. */
  readonly reason: 'authority' | 'expired' | 'address' | 'usage' | 'name' | 'missing' | 'unknown';
}

/** The result of a request for the member list at a peer URL. Its texts are safe. */
export type PeerResponse =
  /** `isFinal` is false if the resolver itself has failed. */
  | { readonly kind: 'unknown-name'; readonly isFinal: boolean }
  | { readonly kind: 'no-route' }
  | { readonly kind: 'refused' }
  /** A rejection by ICMP counts as silence, because Linux limits its ICMP errors to about one a second. */
  | { readonly kind: 'silent' }
  /** The connection is accepted, and nothing follows. A frozen process does that too. */
  | { readonly kind: 'stalls'; readonly losesLargePackets: boolean }
  | { readonly kind: 'other-scheme'; readonly served: 'http' | 'https' }
  | { readonly kind: 'tls-fails'; readonly refusal: CertificateRefusal; readonly detail: string }
  /** etcd does that to a caller whose certificate is revoked, or lacks the source address. */
  | { readonly kind: 'hangs-up' }
  | { readonly kind: 'no-peer-port'; readonly detail: string }
  | { readonly kind: 'other-cluster'; readonly clusterId: bigint; readonly members: readonly KnownMember[] }
  /** A member of this cluster, or of any cluster if this host knows no cluster id. */
  | { readonly kind: 'member'; readonly members: readonly KnownMember[] }
  /** This process lacks the peer certificate, so its handshake is not the handshake of etcd. */
  | { readonly kind: 'untested' };

/** A sign that the host of a member is up, although its peer URL accepts no connection. */
export type HostSign =
  /** This port of the same address responds. `clientPort` is set if the client port does not. */
  | { readonly kind: 'port'; readonly port: number; readonly clientPort?: number | undefined }
  /** The member serves clients at another address. */
  | { readonly kind: 'client-url'; readonly url: string };

/** The calls from one address that this host's member has recently rejected for one reason. */
export interface RejectedCalls {
  readonly source: string;
  /** True if the member has not listed `source` as its address. */
  readonly isOtherSource: boolean;
  /** Undefined if the caller does not use TLS. */
  readonly refusal: CertificateRefusal | undefined;
  readonly count: number;
  /** The last line, quoted. */
  readonly line: string;
}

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

/** An error with which etcd keeps failing to call a peer. */
export interface DialError {
  readonly line: string;
  readonly refusal?: CertificateRefusal | undefined;
  readonly proxy?: PeerProxy | undefined;
}

/** The settings of a member that its peer port shows. */
export interface PeerSettings {
  readonly certificate?: CertificateEvidence | undefined;
  /** Only read if the member has returned no status. */
  readonly versions?: { readonly server: string; readonly cluster: string | undefined } | undefined;
}

export interface PeerRow extends PeerSettings {
  /** Undefined for an address that only this host's settings have. */
  readonly member: KnownMember | undefined;
  /** The URL that works best, because etcd tries each. */
  readonly url: string;
  readonly response: PeerResponse;
  /** Wall time in milliseconds. */
  readonly askedAtMs: number;
  /** Whether etcd itself has a live connection to that URL. Undefined if the sockets do not show it. */
  readonly hasConnection?: boolean | undefined;
  /** Whether the member has a live connection to this host's peer port. Undefined if the sockets do not show it. */
  readonly isCalling?: boolean | undefined;
  readonly sign?: HostSign | undefined;
  readonly blockingRule?: BlockingRule | undefined;
  /** The URL in this host's settings at which the cluster responds instead. */
  readonly movedTo?: string | undefined;
  /** Set if its name leads to this address, which belongs to another member too. */
  readonly sharedAddress?: string | undefined;
  readonly rejected?: RejectedCalls | undefined;
  readonly dialError?: DialError | undefined;
}

/** The listed peer URL of this host's member. It is asked only while no peer is connected to it. */
export interface OwnRow extends Pick<PeerRow, 'url' | 'movedTo'>, PeerSettings {
  readonly isCalled?: boolean;
  readonly response?: PeerResponse | undefined;
  /** Why it accepts no connection, if this host shows that. */
  readonly closure?: 'blocked' | 'not-listening' | 'other-address' | undefined;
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

/** The client and peer ports of the members, and the filters of this host that the members' packets must pass. */
export interface MemberAccess {
  readonly ports: readonly number[];
  readonly filters: readonly InputFilter[];
}

export interface PeerTable {
  readonly own?: OwnRow | undefined;
  /** The other members. */
  readonly rows: readonly PeerRow[];
  /** Set only if a firewall can explain a response. */
  readonly access?: MemberAccess | undefined;
  readonly calls?: OwnCalls | undefined;
}
