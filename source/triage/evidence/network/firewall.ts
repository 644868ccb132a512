export const listings = {
  firewalld: ['firewall-cmd', '--list-all'],
  ufw: ['ufw', 'status', 'verbose'],
  nftables: ['nft', 'list', 'ruleset'],
  iptables: ['iptables', '-S'],
} as const;

export type Firewall = keyof typeof listings;

/** The place at which an active firewall filters incoming packets. `source` and `sources` are IP addresses. */
export type InputFilter =
  | { readonly tool: 'ufw'; readonly source: string }
  | {
      readonly tool: 'firewalld';
      readonly source: string;
      readonly zone: string | undefined;
      /** False if no rich rule rejects or drops. */
      readonly mayDeny: boolean;
    }
  | ({ readonly tool: 'iptables' } & Senders)
  | ({
      readonly tool: 'nftables';
      readonly chain: readonly [family: string, table: string, name: string];
    } & Senders);

export interface Senders {
  readonly family: 'ip' | 'ip6';
  readonly sources: readonly string[];
}

/** A rule of this host that certainly discards a TCP connection to `address` and `port`, or the replies to it. */
export interface BlockingRule {
  readonly tool: Firewall;
  readonly direction: 'outgoing' | 'replies';
  /** Safe text, such as `chain input of inet filter has the policy drop`. */
  readonly rule: string;
  readonly address: string;
  readonly port: number;
  /** All chains that discard it, because a packet must pass each of them. */
  readonly chains: readonly BlockingChain[];
}

export interface BlockingChain extends Pick<BlockingRule, 'tool' | 'direction'> {
  /** The version of IP. The table's `family` may be `inet`, which has both. */
  readonly protocol: 'ip' | 'ip6';
  /** Such as `nft` or `iptables-legacy`. */
  readonly program: string;
  readonly family: string;
  readonly table: string;
  /** The chain at which the packet enters the table. */
  readonly base: string;
  /** The chain that discards the packet. */
  readonly name: string;
}
