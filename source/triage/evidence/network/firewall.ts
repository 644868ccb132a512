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
