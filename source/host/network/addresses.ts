import { BlockList, isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { readEnvironment } from '../../base/current-run.js';
import { type HostFiles, readText } from '../host-files.js';
import { readOutput } from '../programs.js';
import { isLoopback } from './address-syntax.js';

export interface HostAddress {
  readonly device: string;
  readonly address: string;
  readonly prefixLength: number;
  /** Such as `eth0:vip`. */
  readonly label: string | undefined;
  /** True if DHCP or a router has assigned it. */
  readonly isLeased: boolean;
}

export interface HostNetwork {
  /** The addresses at which other hosts may reach this host. */
  readonly addresses: readonly HostAddress[];
  /** The links that are up or have been used, and are no part of a bond, bridge or VLAN. Undefined without `ip`. */
  readonly links: readonly string[] | undefined;
}

/** A link in the output of `ip -json -statistics address`. */
interface IpLink {
  readonly ifname: string;
  readonly flags: readonly string[];
  readonly master?: string;
  /** The parent of a VLAN. */
  readonly link?: string | null;
  readonly stats64?: { readonly tx: { readonly packets: number } };
  readonly addr_info: readonly {
    readonly local: string;
    readonly prefixlen: number;
    readonly label?: string;
    readonly dynamic?: boolean;
    readonly temporary?: boolean;
    readonly valid_life_time?: number;
  }[];
}

const ofContainers =
  /^(?:docker|br-[\da-f]{12}|cni|flannel|cali|cilium|lxc|veth|kube-|tunl|vxlan|nodelocaldns|weave|vip-)/u;
const isReachable = ({ device, address }: HostAddress): boolean =>
  !ofContainers.test(device) && !isLoopback(address) && !address.startsWith('fe80:');

/** kube-vip gives its address this lifetime, and renews it. */
const floatingLifetimeSeconds = 60;

/** Leaves out container networks. Only `ip` shows leases, and links that are down. Never rejects. */
export async function readNetwork(): Promise<HostNetwork> {
  const links = await readLinks().catch(() => undefined);
  if (links === undefined) {
    return { addresses: listInterfaceAddresses().filter(isReachable), links: undefined };
  }
  const addresses = links.flatMap(({ ifname: device, addr_info: entries }) =>
    entries
      .filter(({ temporary }) => temporary !== true)
      .map(({ local, prefixlen, label = device, dynamic = false, valid_life_time: seconds = 0 }) => ({
        device,
        address: local,
        prefixLength: prefixlen,
        label: label === device ? undefined : label,
        isLeased: dynamic && seconds > floatingLifetimeSeconds,
      })),
  );
  const used = links
    .filter(({ flags, stats64 }) => flags.includes('UP') || (stats64?.tx.packets ?? 0) > 0)
    .filter(({ flags, master }) => !flags.includes('LOOPBACK') && master === undefined)
    .filter(({ ifname }) => !ofContainers.test(ifname) && !links.some(({ link }) => link === ifname));
  return { addresses: addresses.filter(isReachable), links: used.map(({ ifname }) => ifname) };
}

async function readLinks(): Promise<readonly IpLink[] | undefined> {
  const output = await readOutput(['ip', '-json', '-statistics', 'address'], readEnvironment(), 3_000);
  return output === undefined
    ? undefined
    : (JSON.parse(output) as readonly IpLink[]).filter(({ addr_info }) => Array.isArray(addr_info));
}

const listInterfaceAddresses = (): readonly HostAddress[] =>
  Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) =>
    addresses.map(({ address, cidr }) => ({
      device: name.replace(/:.*/u, ''),
      address,
      prefixLength: Number(cidr?.split('/')[1] ?? 0),
      label: name.includes(':') ? name : undefined,
      isLeased: false,
    })),
  );

const defaultRoutes = {
  ipv4: ['/proc/net/route', /^(\S+)\t0{8}(?:\t\S+){5}\t0{8}\t/gmu],
  ipv6: ['/proc/net/ipv6_route', /^0{32} 00 .* (\S+)$/gmu],
} as const;

export async function listDefaultDevices(
  host: HostFiles,
  family: 'ipv4' | 'ipv6',
): Promise<readonly string[]> {
  const [path, pattern] = defaultRoutes[family];
  return [...(await readText(host, path)).matchAll(pattern)].flatMap(([, device]) => device ?? []);
}

export const familyOf = (address: string) => (isIP(address) === 6 ? 'ipv6' : 'ipv4');

export function isInSubnet(other: string, { address, prefixLength }: HostAddress): boolean {
  const subnet = new BlockList();
  subnet.addSubnet(address, prefixLength, familyOf(other));
  return subnet.check(other, familyOf(other));
}
