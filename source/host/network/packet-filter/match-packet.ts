/** Decides whether a rule matches a TCP packet. Undefined means that it may match. */

import { BlockList, isIP } from 'node:net';
import type { Condition, Rule } from './listings.js';

type Match = boolean | undefined;

export interface PacketEnd {
  readonly address: string;
  /** The kernel chooses the port of this host's end from a range. */
  readonly ports: readonly [first: number, last: number];
  readonly type: 'local' | 'unicast';
  /** The interface of this host that leads to this end. Empty for this host's end. */
  readonly device: string;
}

export interface Packet {
  readonly source: PacketEnd;
  readonly destination: PacketEnd;
  /** Undefined before connection tracking. */
  readonly state: 'new' | 'established' | undefined;
  /** The bits of its mark that may be set. */
  readonly markBits: number;
}

function matchAll(matches: readonly Match[]): Match {
  return matches.includes(false) ? false : matches.every(Boolean) || undefined;
}

const negate = (match: Match): Match => (match === undefined ? undefined : !match);

export function matchRule({ conditions, hasUnknownCondition }: Rule, packet: Packet): Match {
  const matches = conditions.map((condition) => matchCondition(condition, packet));
  return matchAll(hasUnknownCondition ? [...matches, undefined] : matches);
}

function matchCondition({ fields, isNegated, values }: Condition, packet: Packet): Match {
  // A rule about a header that the packet lacks does not match, even if it is negated.
  const otherFamily = isIP(packet.source.address) === 4 ? 'ip6 ' : 'ip ';
  if (fields.some((field) => field.startsWith(otherFamily) || field.startsWith('udp '))) {
    return false;
  }
  const differences = values.map((parts) =>
    negate(matchAll(fields.map((field, at) => matchValue(field, parts[at] ?? '', packet)))),
  );
  if (!isNegated) {
    return negate(matchAll(differences));
  }
  // Kernels differ in how they compare the interface that a packet does not have.
  const lacksDevice = fields.some((field) => /^[io]if/u.test(field) && findEnd(field, packet).device === '');
  return lacksDevice ? undefined : matchAll(differences);
}

const findEnd = (field: string, { source, destination }: Packet): PacketEnd =>
  /saddr|sport|iif/u.test(field) ? source : destination;

function matchValue(field: string, value: string, packet: Packet): Match {
  const { address, ports, type, device } = findEnd(field, packet);
  const isOneOf = (...names: readonly string[]): Match =>
    /^(?:[a-z][\w-]*|\d+)$/u.test(value) ? names.includes(value) : undefined;
  if (field.endsWith('addr')) {
    return matchAddress(value, address);
  }
  if (field.endsWith('port')) {
    return matchPorts(value, ports);
  }
  if (/^[io]if/u.test(field)) {
    const isSame = value.endsWith('*') ? device.startsWith(value.slice(0, -1)) : device === value;
    return /[\s\\]|^\*$/u.test(value) ? undefined : isSame;
  }
  switch (field) {
    case 'meta mark':
      return matchMark(value, packet.markBits);
    case 'ct state':
      return /^(?:new|established|related|invalid|untracked)$/u.test(value)
        ? packet.state && packet.state === value
        : undefined;
    case 'meta nfproto':
    case 'meta protocol':
      return isIP(address) === 4 ? isOneOf('ipv4', 'ip') : isOneOf('ipv6', 'ip6');
    case 'fib saddr type':
    case 'fib daddr type':
      return isOneOf(type);
    default:
      return isOneOf('tcp', '6');
  }
}

/** @param value an address, a subnet or a range */
function matchAddress(value: string, address: string): Match {
  const [, first = '', length, last = first] = /^([^/-]+)(?:\/(\d+)|-(.+))?$/u.exec(value) ?? [];
  const family = isIP(address) === 4 ? 'ipv4' : 'ipv6';
  const list = new BlockList();
  try {
    if (length === undefined) {
      list.addRange(first, last, family);
    } else {
      list.addSubnet(first, Number(length), family);
    }
  } catch {
    return undefined;
  }
  return list.check(address, family);
}

function matchPorts(value: string, [lowest, highest]: PacketEnd['ports']): Match {
  const [, first, last = first] = /^(\d+)(?:[-:](\d+))?$/u.exec(value) ?? [];
  if (Number(last) < lowest || Number(first) > highest) {
    return false;
  }
  return (Number(first) <= lowest && Number(last) >= highest) || undefined;
}

function matchMark(value: string, possible: number): Match {
  const [bits = 0, mask = -1] = value.split('/').map(Number);
  if ((bits & ~possible) !== 0) {
    return false;
  }
  return (bits === 0 && (mask & possible) === 0) || undefined;
}
