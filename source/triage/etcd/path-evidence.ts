/** A fault between this host and a member's peer URL that a stopped member or a lost host cannot explain. */
export type PathFault =
  /** The name does not resolve, and the resolver or the name of this host's member fails too. */
  | { readonly step: 'name' }
  /** This host has no route to the address. */
  | { readonly step: 'route' }
  /**
   * The peer port cannot be reached, although another port of the same address responds. A rejection cannot be told
   * from a drop, because Linux limits its ICMP errors to about one a second.
   */
  | { readonly step: 'tcp'; readonly otherPort: number }
  /** The server responds with small packets, but its TLS handshake never arrives. */
  | { readonly step: 'tls' }
  /** The member responds at the URL in this host's configuration, and not at its URL in the member list. */
  | { readonly step: 'moved'; readonly to: string };

/** Names and URLs are hostile text. */
export interface BrokenPath {
  readonly name: string;
  readonly url: string;
  readonly isLearner: boolean;
  readonly fault: PathFault;
  /** Wall time in milliseconds. */
  readonly seenAtMs: number;
}
