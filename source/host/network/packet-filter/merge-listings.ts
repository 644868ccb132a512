/**
 * nft and iptables-nft list the same tables, but neither lists the other's rules exactly: nft does not know each
 * extension of iptables, and iptables silently leaves out a set of nft.
 */

import type { Rule, Table } from './listings.js';

/** Lists each table once. A table that iptables can manage keeps its program. */
export function mergeListings(ofNft: readonly Table[], ofIptables: readonly Table[]): readonly Table[] {
  const findTwin = (tables: readonly Table[], { family, name }: Table) =>
    tables.find((other) => other.family === family && other.name === name);
  return [
    ...ofNft.map((table) => mergeTable(table, findTwin(ofIptables, table))),
    ...ofIptables.filter((table) => findTwin(ofNft, table) === undefined),
  ];
}

function mergeTable(table: Table, twin: Table | undefined): Table {
  const saved = new Map(twin?.chains.map((chain) => [chain.name, chain]));
  const isSame = table.chains.every(({ name, base, rules }) => {
    const other = saved.get(name);
    return other?.rules.length === rules.length && other.base?.hook === base?.hook;
  });
  if (twin === undefined || !isSame) {
    return table;
  }
  const chains = table.chains.map((chain) => ({
    ...chain,
    rules: chain.rules.map((rule, at) => chooseRule(rule, saved.get(chain.name)?.rules[at] ?? rule)),
  }));
  return { ...twin, chains };
}

function chooseRule(listed: Rule, saved: Rule): Rule {
  // Only iptables writes a rule with an extension. The excepted matches and targets exist in nft too.
  const hasExtension =
    /\bxt[ _]/u.test(listed.text) ||
    /-m (?!tcp |udp |limit |mark |pkttype )/u.test(saved.text) ||
    (/-j (?!(?:ACCEPT|DROP|RETURN)$)/u.test(saved.text) && saved.action.kind !== 'jump');
  if (hasExtension) {
    return saved;
  }
  const mayLackPart = listed.hasUnknownCondition || /[{@]/u.test(listed.text);
  return mayLackPart ? listed : { ...listed, text: saved.text };
}
