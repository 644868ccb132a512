/** Decides whether this host has moved from a lost address, and to which address. Repairs and advice both ask here. */

import { isIP } from 'node:net';
import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import type { HostFiles } from '../../../host/host-files.js';
import {
  familyOf,
  type HostAddress,
  type HostNetwork,
  isInSubnet,
  listDefaultDevices,
  readNetwork,
} from '../../../host/network/addresses.js';
import { parseUrls } from '../../../host/network/flag-urls.js';
import {
  type AddressHolder,
  type MoveObstacle,
  type MoveVerdict,
  mayBeServed,
} from '../../evidence/network/move.js';
import { type AddressFiles, readAddressFiles } from './address-files.js';
import { findHolder, type PortProbe } from './address-holder.js';

interface AddressFacts extends AddressFiles, HostNetwork {
  /** The address that the host no longer has. */
  readonly lost: string;
  readonly holder: AddressHolder | undefined;
  /** The hosts in etcd's own URLs. Undefined on a master with an external etcd. */
  readonly ofEtcd: readonly string[] | undefined;
}

/**
 * The new address is the only address that can be this host's own in the subnet of the lost address, or else on the
 * interface of the default route.
 * @param etcd undefined on a master with an external etcd
 */
export async function findMove(
  host: HostFiles,
  etcd: HostEtcd | undefined,
  lost: string,
  probe?: PortProbe,
): Promise<MoveVerdict> {
  const facts = await readAddressFacts(host, etcd, lost, probe);
  return { ...chooseAddress(facts, await listDefaultDevices(host, familyOf(lost))), holder: facts.holder };
}

/** @param devices the interfaces of the default route */
function chooseAddress(facts: AddressFacts, devices: readonly string[]): MoveVerdict {
  const { lost } = facts;
  const neighbours = facts.addresses.filter((each) => isInSubnet(lost, each));
  const routed = facts.addresses.filter(({ device }) => devices.includes(device));
  const isOwn = (each: HostAddress): boolean => ruleOutAddress(each, facts) === undefined;
  const candidates = (neighbours.some(isOwn) ? neighbours : routed).filter(isOwn);
  const [only = neighbours[0] ?? routed[0]] = candidates;
  if (only !== undefined && candidates.length <= 1) {
    return judge(only, facts);
  }
  const why =
    only === undefined
      ? 'it has no address in the same subnet or on the interface of the default route'
      : `it may be ${formatList(candidates.map(({ address }) => address))}`;
  return ruleOutMove(facts) ?? { kind: 'ambiguous', lost, reason: `its new address is not certain: ${why}` };
}

/** Judges a move that was planned, and that may be partly done. */
export async function judgeMove(
  host: HostFiles,
  etcd: HostEtcd | undefined,
  lost: string,
  address: string,
  probe: PortProbe | undefined,
): Promise<MoveVerdict> {
  const facts = await readAddressFacts(host, etcd, lost, probe);
  const present = facts.addresses.find((each) => each.address === address);
  if (present !== undefined) {
    return { ...judge(present, facts), holder: facts.holder };
  }
  const holder = await findHolder(host, etcd, address, probe);
  return { kind: 'absent', lost, candidate: address, holder, reason: `this host does not have ${address}` };
}

async function readAddressFacts(
  host: HostFiles,
  etcd: HostEtcd | undefined,
  lost: string,
  probe: PortProbe | undefined,
): Promise<AddressFacts> {
  const [files, { addresses, links }] = await Promise.all([readAddressFiles(host), readNetwork()]);
  const isBack = addresses.some(({ address }) => address === lost);
  const flags = [...(etcd?.settings ?? [])].flatMap(([flag, urls]) => (flag.endsWith('-urls') ? urls : []));
  return {
    ...files,
    addresses: addresses.filter(({ address }) => isIP(address) === isIP(lost)),
    links,
    lost,
    holder: isBack ? undefined : await findHolder(host, etcd, lost, probe),
    ofEtcd: etcd && parseUrls('', [...etcd.peerUrls, ...flags].join()).map((url) => url.host),
  };
}

function judge(candidate: HostAddress, facts: AddressFacts): MoveVerdict {
  const ofAddress = ruleOutAddress(candidate, facts);
  // A load balancer is expected to respond.
  const isOfBalancer = ofAddress?.kind === 'lost-is-endpoint' && facts.holder !== undefined;
  const obstacle = isOfBalancer ? ofAddress : (ruleOutMove(facts) ?? ofAddress);
  const doubt = explainDoubt(candidate, facts);
  return obstacle === undefined
    ? { address: candidate.address, doubt: doubt && safeText(doubt) }
    : { ...obstacle, reason: safeText(obstacle.reason) };
}

/** Finds the proof that the host has not moved, whichever other addresses it has. */
function ruleOutMove(facts: AddressFacts): MoveObstacle | undefined {
  const { lost, holder, floating, configured, addresses } = facts;
  if (floating.has(lost)) {
    const reason = `${lost} is a floating address in ${safeText(floating.get(lost) ?? '')}`;
    return { kind: 'lost-floats', lost, reason };
  }
  if (addresses.some(({ address }) => address === lost)) {
    return { kind: 'lost-is-back', lost, reason: `this host has ${lost} again` };
  }
  // A clone of a running host would take over its member, or become a second cluster.
  if (mayBeServed(holder)) {
    return {
      kind: holder.kind === 'member' ? 'lost-is-member' : 'lost-is-served',
      lost,
      reason: holder.reason,
    };
  }
  const path = configured.get(lost);
  return path === undefined
    ? undefined
    : { kind: 'lost-is-configured', lost, reason: `${safeText(path)} still assigns ${lost} to this host` };
}

/** Says why the address cannot be the new address of this host. */
function ruleOutAddress(candidate: HostAddress, facts: AddressFacts): MoveObstacle | undefined {
  const { address, label, prefixLength, isLeased } = candidate;
  const { lost, floating, endpoints, apiServer, ofEtcd } = facts;
  const refuse = (kind: MoveObstacle['kind'], reason: string) => ({ kind, lost, candidate: address, reason });
  if (floating.has(address)) {
    return refuse('not-own', `${address} is a floating address in ${floating.get(address)}`);
  }
  if (ofEtcd === undefined && apiServer.advertised === lost && apiServer.probed.has(address)) {
    const reason = `the probes in ${apiServer.probed.get(address)} use ${address} already, so ${lost} is not the address of this host`;
    return refuse('lost-is-endpoint', reason);
  }
  if (predatesLoss(address, facts)) {
    const reason = `${apiServer.certificate} names ${address} already, so that is the cluster's endpoint or a second address`;
    if (ofEtcd === undefined) {
      return refuse('not-own', reason);
    }
    return isDeclared(address, facts) ? undefined : refuse('undeclared', reason);
  }
  // An interrupted repair, or the operator, has begun to move the files.
  const isAdopted = ofEtcd?.includes(address) === true || apiServer.isCertified(address);
  if (isAdopted || isLeased || isDeclared(address, facts)) {
    return undefined;
  }
  // Clouds give every host a /32, but by DHCP or in its network configuration.
  const sign =
    (endpoints.has(address) && `is the cluster's endpoint in ${endpoints.get(address)}`) ||
    (label !== undefined && `has the label ${label}, like a floating address`) ||
    (prefixLength === (isIP(address) === 6 ? 128 : 32) &&
      `is a /${prefixLength} that neither DHCP nor the network configuration assigns, like a floating address`);
  return sign === false ? undefined : refuse('undeclared', `${address} ${sign}`);
}

const isDeclared = (address: string, { configured, ofHostname }: AddressFacts): boolean =>
  configured.has(address) || ofHostname.includes(address);

/**
 * True if the API server's certificate had the address before the old address was lost. A move replaces the old SAN, so
 * a certificate with both addresses is older than the loss.
 */
function predatesLoss(address: string, { lost, apiServer, ofEtcd }: AddressFacts): boolean {
  const isEtcdMoved = ofEtcd?.includes(address) === true && !ofEtcd.includes(lost);
  const hasOwnNetwork = ofEtcd?.includes(lost) === true && (apiServer.advertised ?? lost) !== lost;
  return apiServer.isCertified(address) && !isEtcdMoved && (apiServer.isCertified(lost) || hasOwnNetwork);
}

function explainDoubt(candidate: HostAddress, facts: AddressFacts): string | undefined {
  const { address } = candidate;
  const { lost, apiServer, ofEtcd = [], addresses, links } = facts;
  const consequence = `so ${address} may be a second address, and ${lost} may come back`;
  if (predatesLoss(address, facts)) {
    return `${apiServer.certificate} names ${address} already, ${consequence}`;
  }
  if (ofEtcd.includes(address)) {
    return ofEtcd.includes(lost) ? `the flags of etcd name both addresses, ${consequence}` : undefined;
  }
  if (isInSubnet(lost, candidate)) {
    return undefined;
  }
  if (links === undefined) {
    return `the ip command did not show whether a link is down, ${consequence}`;
  }
  const bare = links.find(
    (link) => !addresses.some((each) => each.device === link && ruleOutAddress(each, facts) === undefined),
  );
  return bare && `the link ${bare} has no address of its own, ${consequence}`;
}
