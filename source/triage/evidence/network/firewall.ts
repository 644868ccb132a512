export const listings = {
  firewalld: ['firewall-cmd', '--list-all'],
  ufw: ['ufw', 'status', 'verbose'],
  nftables: ['nft', 'list', 'ruleset'],
  iptables: ['iptables', '-S'],
} as const;

export type Firewall = keyof typeof listings;
