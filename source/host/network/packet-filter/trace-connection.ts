/**
 * Follows the first two packets of a TCP connection through this host's chains. Where a rule may match, both ways are
 * followed. It assumes that the reply comes in where the request went out, and that only these chains mark packets.
 */

import { isIP } from 'node:net';
import type { Chain, Table } from './listings.js';
import { matchRule, type Packet, type PacketEnd } from './match-packet.js';

/** A base chain that discards the packet on every way through it. */
export interface Discard {
  readonly direction: 'outgoing' | 'replies';
  readonly table: Table;
  readonly base: string;
  /** The chain of the last rule that discards it. */
  readonly chain: string;
  /** Undefined for the policy. */
  readonly rule: string | undefined;
}

/** What the rules that a packet may reach do to it. */
interface Effects {
  markBits: number;
  hasSnat: boolean;
  isUnknown: boolean;
}

interface Outcome {
  canAccept: boolean;
  canReturn: boolean;
  drop?: Pick<Discard, 'chain' | 'rule'> | undefined;
}

/** Lists the chains that certainly discard a connection from `own` to `peer`, or its replies. */
export function traceConnection(
  tables: readonly Table[],
  own: PacketEnd,
  peer: PacketEnd,
): readonly Discard[] {
  const otherFamily = isIP(peer.address) === 4 ? 'ip6' : 'ip';
  const passed = tables.filter(({ family }) => family !== otherFamily && family !== 'arp');
  const request = tracePacket(passed, 'outgoing', { source: own, destination: peer, markBits: 0 });
  if (request.isUnknown) {
    return [];
  }
  const reply = tracePacket(passed, 'replies', { source: peer, destination: own, markBits: 0 });
  // Only these two hooks see this host's own address whether or not it is translated.
  return [...request.discards, ...(reply.isUnknown ? [] : reply.discards)]
    .filter(({ hook }) => !request.hasSnat || hook === 'output' || hook === 'input')
    .map(({ discard }) => discard);
}

const hooks = { outgoing: ['output', 'postrouting', 'egress'], replies: ['ingress', 'prerouting', 'input'] };

function tracePacket(
  tables: readonly Table[],
  direction: Discard['direction'],
  packet: Omit<Packet, 'state'>,
): Effects & { readonly discards: readonly { hook: string; discard: Discard }[] } {
  const effects: Effects = { markBits: packet.markBits, hasSnat: false, isUnknown: false };
  const state = direction === 'outgoing' ? 'new' : 'established';
  const discards = tables.flatMap((table) =>
    table.chains.flatMap(({ name, base }) => {
      // Only the first packet of a connection passes the chains of NAT.
      if (base === undefined || !hooks[direction].includes(base.hook) || (base.isNat && state !== 'new')) {
        return [];
      }
      const walk = createWalk(table, { ...packet, state: base.isRaw ? undefined : state }, effects);
      const { canAccept, canReturn, drop } = walk(name);
      const last = canReturn ? { chain: name, rule: undefined } : drop;
      const canPass = canAccept || (canReturn && !base.dropsByDefault);
      // The chains of a device or a bridge are not on every way, and a translation ends the chains of NAT.
      const isOnTheWay = table.family !== 'bridge' && !base.hook.endsWith('gress') && !base.isNat;
      return canPass || !isOnTheWay || last === undefined
        ? []
        : [{ hook: base.hook, discard: { direction, table, base: name, ...last } }];
    }),
  );
  // The order of the chains is ignored, so a mark that any of them sets may be seen by all.
  return effects.markBits === packet.markBits
    ? { ...effects, discards }
    : tracePacket(tables, direction, { ...packet, markBits: effects.markBits });
}

function createWalk(table: Table, packet: Packet, effects: Effects): (chain: string) => Outcome {
  const chains = new Map(table.chains.map((chain) => [chain.name, chain]));
  const outcomes = new Map<string, Outcome>();
  const walk = (name: string): Outcome => {
    const chain = chains.get(name);
    effects.isUnknown ||= chain === undefined;
    const outcome = outcomes.get(name) ?? walkChain(chain ?? { name, rules: [] }, packet, effects, walk);
    outcomes.set(name, outcome);
    return outcome;
  };
  return walk;
}

function walkChain(
  { name, rules }: Chain,
  packet: Packet,
  effects: Effects,
  walk: (chain: string) => Outcome,
): Outcome {
  const outcome: Outcome = { canAccept: false, canReturn: false };
  for (const rule of rules) {
    const match = matchRule(rule, packet);
    if (match === false) {
      continue;
    }
    const { action } = rule;
    const called = 'chain' in action ? walk(action.chain) : undefined;
    const comesBack = called?.canReturn === true;
    outcome.canAccept ||= action.kind === 'accept' || action.kind === 'snat' || called?.canAccept === true;
    outcome.canReturn ||= action.kind === 'return' || (action.kind === 'goto' && comesBack);
    outcome.drop = action.kind === 'drop' ? { chain: name, rule: rule.text } : (called?.drop ?? outcome.drop);
    effects.markBits |= action.kind === 'mark' ? action.bits : 0;
    effects.hasSnat ||= action.kind === 'snat';
    effects.isUnknown ||= action.kind === 'unknown';
    const continues =
      action.kind === 'continue' || action.kind === 'mark' || (action.kind === 'jump' && comesBack);
    if (match && !continues) {
      return outcome;
    }
  }
  return { ...outcome, canReturn: true };
}
