/** Generates rule sets as shell commands. This host is 10.9.0.1 and fd00::1 on eth0, and its peer ends in 2. */

import type { SeededRandom } from '../../support/seeded-random.js';

const words = (text: string) => text.trim().split(/\s*[;\n]\s*/u);
const repeat = <T>(count: number, make: () => T) => Array.from({ length: count }, make);

const nftMatches = words(`
  ip saddr ! 10.9.0.2; ip daddr ! 10.9.0.0/24; ip daddr ! 10.9.0.2-10.9.0.9; ip saddr ! { 10.9.0.1, 10.7.0.0/16 }
  ip saddr ! @hosts; ip daddr ! @empty; ip daddr @seen; ip6 saddr ! fd00::2; ip6 daddr ! fd00::/64
  tcp dport ! 22; tcp dport ! { 2379, 2380 }; tcp sport ! 2380; tcp dport ! 1024-65535; th dport ! 40000-50000
  udp dport ! 53; tcp dport > 1023; icmp type echo-request; icmpv6 type != echo-request
  ct state ! new; ct state ! established,related; ct state ! { invalid, untracked }; ct status snat
  iif ! lo; iifname ! "eth0"; oifname ! "eth*"; oif ! eth1; meta nfproto ! ipv4; meta protocol ! ip6
  meta l4proto ! tcp; meta l4proto ! { udp, icmp }; ip protocol ! tcp; ip6 nexthdr ! tcp
  fib daddr type ! local; fib saddr type ! unicast; meta mark ! 0x10; meta mark & 0x30 != 0; meta mark & 0x20 == 0x20
  ip daddr . tcp dport ! { 10.9.0.2 . 2380, 10.9.0.3 . 22 }; ip saddr & 0.0.0.255 == 0.0.0.2
  tcp flags ack; meta skuid 0; limit rate 1000/second; counter; log prefix "ip saddr 10.9.0.2 drop "`);
const nftActions = words(`
  accept; accept; drop; drop; drop; reject; reject with tcp reset; reject with icmp type host-prohibited
  reject with icmpv6 type admin-prohibited; return; counter; drop comment "accept"; meta mark set 0x10
  meta mark set meta mark | 0x20; add @seen { ip saddr }; notrack; ip daddr set 10.9.0.2
  ct state vmap { established : accept, invalid : drop }; tcp dport vmap { 22 : accept, 2380 : drop }
  jump { tcp dport 22 drop, accept, }`);

/** One command for each rule, because nft refuses some of them. */
export function generateNftables(random: SeededRandom): string {
  const table = `${random.pick(['inet', 'inet', 'ip', 'ip6'])} ${random.pick(['filter', 'site'])}`;
  const negate = (match: string) => match.replace('! ', random.chance(25) ? '!= ' : '');
  const bases = ['input', 'output', random.pick(['prerouting', 'postrouting'])];
  const chains = [...bases, 'a', 'b'];
  const name = random.chance(25) ? (chain: string) => chain.toUpperCase() : (chain: string) => chain;
  const counter = random.pick(['', 'counter']);
  const rules = chains.flatMap((chain, at) =>
    repeat(random.below(4), () => {
      const later = chains.slice(Math.max(at + 1, 3)).map(name);
      const action =
        later.length > 0 && random.chance(30)
          ? `${random.pick(['jump', 'goto'])} ${random.pick(later)}`
          : random.pick(nftActions).replace(/(?<=jump.*),/gu, ';');
      const matches = repeat(random.below(3), () => negate(random.pick(nftMatches)));
      return `add rule ${table} ${name(chain)} ${matches.join(' ')} ${counter} ${action}`;
    }),
  );
  const declared = bases.map(
    (hook) =>
      `chain ${name(hook)} { type filter hook ${hook} priority ${random.pick([0, 0, 10, -300])}; policy ${random.chance(25) ? 'drop' : 'accept'}; };`,
  );
  const sets = `set hosts { type ipv4_addr; flags interval; elements = { 10.1.0.0/16, 10.2.0.1, 10.3.0.1, 10.9.0.2 }; };
    set empty { type ipv4_addr; }; set seen { type ipv4_addr; flags dynamic; };`;
  const nat = random.pick(['dnat to 10.9.0.2:2379', 'snat to 10.9.0.7']);
  return [
    `table ${table} { ${random.chance(70) ? sets : ''} ${declared.join(' ')} chain ${name('a')} { }; chain ${name('b')} { }; }`,
    ...rules,
    ...(random.chance(15)
      ? [
          `table ip n { chain n { type nat hook ${nat.startsWith('d') ? 'output' : 'postrouting'} priority -100; tcp dport 2380 ${nat}; }; }`,
        ]
      : []),
    ...(random.chance(5) ? [`add table ${table} { flags dormant; }`] : []),
  ]
    .map((line) => `nft '${line}'`)
    .join('\n');
}

const iptablesMatches = words(`
  ! -s PEER; ! -d PEER; ! -d NET; ! -i lo; ! -i eth+; ! -o eth0; ! -o eth1; ! -p tcp; -p udp ! --dport 53
  -p tcp ! --dport 22; -p tcp ! --dport 2379:2380; -p tcp ! --sport 2380; -p tcp ! --syn
  -p tcp -m multiport ! --dports 22,2380,30000:32767; -p tcp -m multiport --ports 2380
  -m state ! --state NEW; -m conntrack ! --ctstate RELATED,ESTABLISHED; -m conntrack ! --ctstate INVALID,SNAT
  -m addrtype ! --dst-type LOCAL; -m iprange ! --src-range PEER-PEER; -m mark ! --mark 0x10/0x10
  -m connmark ! --mark 0x10; -m limit --limit 1000/s; -m comment --comment 'a "b" -j DROP'`);
const iptablesTargets = words(`
  ACCEPT; ACCEPT; DROP; DROP; REJECT; RETURN; LOG --log-prefix ' -j DROP'; MARK --or-mark 0x10; CT --notrack`);

export function generateIptables(random: SeededRandom): string {
  const [family, peer, net] = random.pick([
    ['ip', '10.9.0.2', '10.9.0.0/24'],
    ['ip6', 'fd00::2', 'fd00::/64'],
  ] as const);
  const table = random.pick(['filter', 'filter', 'filter', 'mangle', 'raw']);
  const program = `${family}tables-${random.pick(['nft', 'legacy'])} -t ${table}`;
  const bases = [table === 'raw' ? 'PREROUTING' : 'INPUT', 'OUTPUT'];
  const chains = [...bases, 'a', 'b'];
  const rules = chains.flatMap((chain, at) =>
    repeat(random.below(4), () => {
      const later = chains.slice(Math.max(at + 1, 2));
      const target =
        later.length > 0 && random.chance(30)
          ? `${random.pick(['-j', '-g'])} ${random.pick(later)}`
          : `-j ${random.pick(iptablesTargets)}`;
      const matches = repeat(random.below(3), () =>
        random.pick(iptablesMatches).replace('! ', random.chance(25) ? '! ' : ''),
      );
      return `-A ${chain} ${matches.join(' ').replaceAll('PEER', peer).replace('NET', net)} ${target}`;
    }),
  );
  const policies = bases.filter(() => random.chance(30)).map((chain) => `-P ${chain} DROP`);
  return ['-N a', '-N b', ...rules, ...policies].map((line) => `${program} ${line}`).join('\n');
}

const kubernetes = (iptables: string) => `${iptables}-restore <<E
*mangle
:cali-PREROUTING -
-A PREROUTING -m comment --comment "cali:6gwbT8clXdHdC1b1" -j cali-PREROUTING
-A cali-PREROUTING -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
COMMIT
*raw
-A PREROUTING -j MARK --set-xmark 0x0/0xf0000
-A PREROUTING -i cali+ -j MARK --set-xmark 0x40000/0x40000
-A OUTPUT -p udp -m udp --dport 4789 -j CT --notrack
COMMIT
*nat
:KUBE-SERVICES -
:KUBE-SVC -
:DOCKER -
-A OUTPUT -m comment --comment "kubernetes service portals" -j KUBE-SERVICES
-A OUTPUT ! -d 127.0.0.0/8 -m addrtype --dst-type LOCAL -j DOCKER
-A POSTROUTING -s 172.17.0.0/16 ! -o docker0 -j MASQUERADE
-A POSTROUTING -m mark ! --mark 0x4000/0x4000 -j RETURN
-A POSTROUTING -j MASQUERADE --random-fully
-A DOCKER ! -i docker0 -p tcp --dport 2380 -j DNAT --to-destination 172.17.0.2:2380
-A KUBE-SERVICES -d 10.96.0.1/32 -p tcp -m comment --comment "default/kubernetes:https cluster IP" -m tcp --dport 443 -j KUBE-SVC
-A KUBE-SVC ! -s 10.244.0.0/16 -j MARK --set-xmark 0x4000/0x4000
-A KUBE-SVC -p tcp -m statistic --mode random --probability 0.5 -j DNAT --to-destination 10.9.0.1:6443
COMMIT
*filter
:INPUT DROP
:cali-INPUT -
:KUBE-FIREWALL -
-A INPUT -m comment --comment "cali:Cz_u1IQiXIMmKD4c" -j cali-INPUT
-A INPUT -p tcp -m comment --comment "ingress/nginx health check node port" -m tcp --dport 31234 -j ACCEPT
-A INPUT -j KUBE-FIREWALL
-A INPUT -i lo -j ACCEPT
-A INPUT -p tcp -m state --state NEW -m tcp --dport 22 -j ACCEPT
-A KUBE-FIREWALL ! -s 127.0.0.0/8 -d 127.0.0.0/8 -m conntrack ! --ctstate RELATED,ESTABLISHED,DNAT -j DROP
-A cali-INPUT -p 4 -m addrtype --dst-type LOCAL -j ACCEPT
-A cali-INPUT -i cali+ -j ACCEPT
-A cali-INPUT -m mark --mark 0x10000/0x10000 -j ACCEPT
COMMIT
E`;

const chain = (hook: string, rules: string) =>
  `nft 'table inet site { chain ${hook} { type filter hook ${hook} priority 0; ${rules}; }; }'`;
const onlySsh = chain('input', 'policy drop; iif lo accept; tcp dport 22 accept');

/** Firewalls as people have them, and the direction that is blocked for IPv4 and for IPv6. */
export const commonFirewalls: readonly (readonly [string, string | undefined, string | undefined])[] = [
  [onlySsh, 'replies', 'replies'],
  [
    `${onlySsh}; ${chain('output', 'policy drop; oif lo accept; tcp sport 22 accept')}`,
    'outgoing',
    'outgoing',
  ],
  [chain('input', 'iifname eth0 tcp dport != 22 drop'), 'replies', 'replies'],
  [
    chain('input', 'policy drop; ct state vmap { established : accept, invalid : drop }'),
    undefined,
    undefined,
  ],
  [
    chain('output', 'ct state established,related accept; udp dport 53 accept; reject'),
    'outgoing',
    'outgoing',
  ],
  [chain('prerouting', 'ip saddr { 10.9.0.2, 10.9.0.3 } counter drop'), 'replies', undefined],
  ['ip6tables-nft -A OUTPUT -p tcp -m multiport --dports 2379,2380 -j REJECT', undefined, 'outgoing'],
  [
    'iptables-legacy -A INPUT -s 10.9.0.2 -j DROP; iptables-nft -A OUTPUT -d 10.9.0.2 -j DROP',
    'outgoing',
    undefined,
  ],
  [
    `iptables-nft -A OUTPUT -o lo -j ACCEPT; nft 'add rule ip filter OUTPUT ip daddr { 10.1.1.1, 10.1.1.2 } counter drop'`,
    undefined,
    undefined,
  ],
  [kubernetes('iptables-nft'), 'replies', undefined],
  [kubernetes('iptables-legacy'), 'replies', undefined],
  [`${onlySsh}; ${kubernetes('iptables-nft')}`, 'replies', 'replies'],
];
