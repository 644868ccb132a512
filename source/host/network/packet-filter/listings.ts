/**
 * Parses the listings of nftables and iptables into one form. A rule is read from the left for as long as it is
 * understood, so its known conditions are necessary for a match, but not always sufficient.
 */

/** `fields` have the names of nft, such as `tcp dport`. Each value has one part for each field. */
export interface Condition {
  readonly fields: readonly string[];
  readonly isNegated: boolean;
  readonly values: readonly (readonly string[])[];
}

export type Action =
  /** `unknown` may accept or change the packet. */
  | { readonly kind: 'accept' | 'drop' | 'return' | 'continue' | 'snat' | 'unknown' }
  | { readonly kind: 'jump' | 'goto'; readonly chain: string }
  | { readonly kind: 'mark'; readonly bits: number };

export interface Rule {
  readonly text: string;
  readonly conditions: readonly Condition[];
  readonly hasUnknownCondition: boolean;
  readonly action: Action;
}

export interface Chain {
  readonly name: string;
  readonly rules: readonly Rule[];
  /** Set for a base chain. `isRaw`: it runs before connection tracking. */
  readonly base?: { hook: string; isNat: boolean; isRaw: boolean; dropsByDefault: boolean } | undefined;
}

export interface Table {
  /** The program that changes it, such as `nft` or `ip6tables-legacy`. */
  readonly program: string;
  readonly family: string;
  readonly name: string;
  readonly chains: readonly Chain[];
}

const nftField =
  '(?:ip6? [sd]addr|(?:tcp|udp|th) [sd]port|ip protocol|ip6 nexthdr|meta (?:l4proto|nfproto|protocol)|[io]if(?:name)?|ct state|fib [sd]addr type)';
const nftCondition = new RegExp(
  String.raw`^ (${nftField}(?: \. ${nftField})*) (!= )?(?!(?:set|v?map) )(\{[^{}]*\}|"[^"]*"|[\w:][\w:./,-]*)(?= |$)(?! [|&^/.])`,
  'u',
);
const nftMark = /^ meta mark (?:(?:&|and) (0x\w+) )?(?:== |(!= ))?(0x\w+)(?= |$)(?! [|&^/.])/u;
const nftIcmp = /^ (?:icmp|icmpv6|igmp) (?:type|code) /u;
const nftEffect =
  / (?:set|vmap|notrack|dnat|redirect|tproxy|queue|fwd|synproxy|accept|return|jump|goto|xt target|xt_[A-Z]+)\b/u;

/** @param ruleset the output of `nft list ruleset` */
export function parseNftables(ruleset: string): readonly Table[] {
  const joined = ruleset.replace(/ comment "[^"]*"/gu, '').replace(/\n\t\t(?=[\t}])\s*/gu, ' ');
  return [...joined.matchAll(/^table (\w+) (\S+) \{(.*?)^\}/gmsu)]
    .filter(([, , , body = '']) => !/^\tflags .*dormant/mu.test(body))
    .map(([, family = '', name = '', body = '']) => {
      const sets = readSets(body);
      const chains = [...body.matchAll(/^\tchain (\S+) \{$(.*?)^\t\}/gmsu)];
      return {
        program: 'nft',
        family,
        name,
        chains: chains.map(([, chain = '', lines = '']) => parseNftChain(chain, lines, sets)),
      };
    });
}

/** Returns the elements of each set and map, except the sets to which a packet can add itself. */
function readSets(table: string): ReadonlyMap<string, string> {
  const changing = new Set(table.match(/(?<=\b(?:add|update|delete) )@\S+/gu));
  const sets = [...table.matchAll(/^\t(?:set|map) (\S+) \{$(.*?)^\t\}/gmsu)].map(
    ([, name, body = '']) => [`@${name}`, /elements = (\{.*\})/u.exec(body)?.[1] ?? '{ }'] as const,
  );
  return new Map(sets.filter(([name]) => !changing.has(name)));
}

const splitList = (list: string): readonly string[] => list.match(/[^{},\s](?:[^{},]*[^{},\s])?/gu) ?? [];

function parseNftChain(name: string, body: string, sets: ReadonlyMap<string, string>): Chain {
  const [, type, hook, priority = '', policy] =
    /^\t\ttype (\w+) hook (\w+) .*priority ([^;]+);(?: policy (\w+))?/mu.exec(body) ?? [];
  const rules = (body.match(/(?<=^\t\t)(?!type |comment ).+/gmu) ?? []).flatMap((listed) => {
    const text = listed
      .replace(/ ?\bcounter packets \d+ bytes \d+/gu, '')
      .replace(/ +/gu, ' ')
      .trim();
    const rule = ` ${text}`
      .replace(/ prefix "[^"]*"/u, '')
      .replace(/(?<= )@\S+/gu, (set) => sets.get(set) ?? set);
    // A verdict map is one rule for each of its elements.
    const [, start, map] = /^(.*) vmap (\{[^{}]*\})$/u.exec(rule) ?? [];
    const cases =
      map === undefined
        ? [rule]
        : splitList(map).map((element) => `${start} { ${element.replace(' : ', ' } ')}`);
    return cases.map((each) => ({ text, ...parseNftRule(each) }));
  });
  const isRaw = priority.startsWith('raw') || Number(priority) <= -200;
  const base = { isNat: type === 'nat', isRaw, dropsByDefault: policy === 'drop' };
  return { name, rules, base: hook === undefined ? undefined : { hook, ...base } };
}

function parseNftRule(rule: string): Omit<Rule, 'text'> {
  const [ending, action] = parseNftAction(rule);
  let rest = rule.slice(0, rule.length - ending.length);
  // In a table of both families, nft does not list the condition that the type of ICMP implies.
  const [, icmp] = /^ reject with (icmp|icmpv6) /u.exec(ending) ?? [];
  const conditions = icmp ? [buildCondition('meta nfproto', icmp === 'icmp' ? 'ipv4' : 'ipv6')] : [];
  for (let next = readNftCondition(rest); next !== undefined; next = readNftCondition(rest)) {
    conditions.push(next.condition);
    rest = rest.slice(next.length);
  }
  return {
    conditions: nftIcmp.test(rest) ? [buildCondition('meta l4proto', 'icmp')] : conditions,
    hasUnknownCondition: !/^(?: log(?: (?:level|flags|group) \w+)*| counter(?: name "[^"]*")?)*$/u.test(rest),
    action: nftEffect.test(rest) ? { kind: 'unknown' } : action,
  };
}

const buildCondition = (field: string, list: string, negation?: string): Condition => ({
  fields: [field],
  isNegated: negation !== undefined,
  values: list.split(',').map((value) => [value]),
});

function readNftCondition(rest: string): { condition: Condition; length: number } | undefined {
  const [mark, mask = '0xffffffff', negation, bits] = nftMark.exec(rest) ?? [];
  if (mark !== undefined) {
    return { condition: buildCondition('meta mark', `${bits}/${mask}`, negation), length: mark.length };
  }
  const [found, fields = '', not, list = ''] = nftCondition.exec(rest) ?? [];
  // `ct state != new,related` compares with both bits at once.
  if (found === undefined || (not !== undefined && /^\w+,/u.test(list))) {
    return undefined;
  }
  const values = splitList(list).map((value) => value.replaceAll('"', '').split(' . '));
  return {
    condition: { fields: fields.split(' . '), isNegated: not !== undefined, values },
    length: found.length,
  };
}

/** Returns the end of the rule that is its action. */
function parseNftAction(rule: string): readonly [ending: string, action: Action] {
  const [jump, kind, chain = ''] = / (jump|goto) (\S+)$/u.exec(rule) ?? [];
  if (jump !== undefined) {
    return [jump, { kind: kind === 'jump' ? 'jump' : 'goto', chain }];
  }
  const [mark, added, assigned] =
    / meta mark set (?:meta mark(?: & 0x\w+)?(?: [|^] (0x\w+))?|(0x\w+))$/u.exec(rule) ?? [];
  if (mark !== undefined) {
    return [mark, { kind: 'mark', bits: Number(added ?? assigned ?? 0) }];
  }
  const [ending = '', word = 'continue'] =
    / (accept|drop|return|reject|masquerade|snat(?= (?:ip6? )?to))(?:$|(?<=reject|masquerade|snat) .*)/u.exec(
      rule,
    ) ?? [];
  return [ending, { kind: verdicts.get(word) ?? 'continue' }];
}

const verdicts = new Map<string, 'accept' | 'drop' | 'return' | 'snat'>([
  ['accept', 'accept'],
  ['drop', 'drop'],
  ['reject', 'drop'],
  ['return', 'return'],
  ['masquerade', 'snat'],
  ['snat', 'snat'],
]);

/** @param saved the output of `iptables-save` */
export function parseIptables(saved: string, program: string): readonly Table[] {
  const family = program.startsWith('ip6') ? 'ip6' : 'ip';
  return [...saved.matchAll(/^\*(\w+)$(.*?)^COMMIT$/gmsu)].map(([, name = '', body = '']) => {
    const policies = new Map(
      [...body.matchAll(/^:(\S+) (\S+)/gmu)].map(([, chain = '', policy]) => [chain, policy]),
    );
    const lines = body
      .replace(/"(?:\\.|[^"\\])*"/gsu, '""')
      .replace(/ -m comment --comment \S+/gu, '')
      .matchAll(/^-A (\S+)(.*)/gmu);
    const rules = Map.groupBy(lines, ([, chain]) => chain);
    const chains = [...policies].map(([chain, policy]): Chain => {
      const base = { isNat: name === 'nat', isRaw: name === 'raw', dropsByDefault: policy === 'DROP' };
      return {
        name: chain,
        base: policy === '-' ? undefined : { hook: chain.toLowerCase(), ...base },
        rules: (rules.get(chain) ?? []).map(([, , rule = '']) => parseIptablesRule(rule, family, policies)),
      };
    });
    return { program, family, name, chains };
  });
}

const iptablesFields: Readonly<Record<string, string>> = {
  '-s': 'IP saddr',
  '-d': 'IP daddr',
  '-i': 'iifname',
  '-o': 'oifname',
  '-p': 'meta l4proto',
  '--src-range': 'IP saddr',
  '--dst-range': 'IP daddr',
  '--sport': 'th sport',
  '--sports': 'th sport',
  '--dport': 'th dport',
  '--dports': 'th dport',
  '--state': 'ct state',
  '--ctstate': 'ct state',
  '--src-type': 'fib saddr type',
  '--dst-type': 'fib daddr type',
  '--mark': 'meta mark',
};
const iptablesOption =
  /^(?: -m (?:tcp|udp|multiport|iprange|state|conntrack|mark|addrtype(?!.* --limit-iface)))?( !)? (-\S+) (\S+)/u;

function parseIptablesRule(rule: string, family: string, chains: ReadonlyMap<string, unknown>): Rule {
  const [, matches = rule, how, target = '', options = ''] = /^(.*?) -([jg]) (\S+)(.*)/u.exec(rule) ?? [];
  const conditions: Condition[] = [];
  let rest = matches;
  for (;;) {
    const [found = '', negation, option = '', list = ''] = iptablesOption.exec(rest) ?? [];
    const field = iptablesFields[option]?.replace('IP', family);
    if (field === undefined) {
      break;
    }
    const values = field.endsWith('name') ? list.replace(/\+$/u, '*') : list.toLowerCase();
    conditions.push(buildCondition(field, values, negation));
    rest = rest.slice(found.length);
  }
  const action: Action = chains.has(target)
    ? { kind: how === 'j' ? 'jump' : 'goto', chain: target }
    : parseTarget(target, options);
  return { text: rule.trim(), conditions, hasUnknownCondition: rest !== '', action };
}

function parseTarget(target: string, options: string): Action {
  const [, bits] = /^ --set-xmark (0x\w+)\//u.exec(options) ?? [];
  if (target === 'MARK' && bits !== undefined) {
    return { kind: 'mark', bits: Number(bits) };
  }
  const isHarmless = ['', 'LOG', 'NFLOG', 'TRACE', 'TCPMSS', 'CHECKSUM'].includes(target);
  return { kind: isHarmless ? 'continue' : (verdicts.get(target.toLowerCase()) ?? 'unknown') };
}
