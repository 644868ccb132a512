import type { Firewall } from './firewall.js';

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
