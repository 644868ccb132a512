import type { ByteString } from '../../../source/base/bytes/byte-string.js';
import type { SeededRandom } from '../seeded-random.js';

const draw = (random: SeededRandom, alphabet: string, length: number): string =>
  Array.from({ length }, () => alphabet.charAt(random.below(alphabet.length))).join('');

const hex = '0123456789abcdef';
const podLetters = 'bcdfghjklmnpqrstvwxz2456789';
const allBytes = String.fromCharCode(...Array.from({ length: 256 }, (_, byte) => byte));

function toBigEndian(number: number): ByteString {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt(number));
  return bytes.toString('latin1');
}

/** Each returns the name of the key with this index. Names may repeat. */
export const keyLayouts = {
  'padded numbers': (index) => `key-${10_000_000 + index}`,
  'plain numbers': (index) => `job/${index}`,
  'rows with fields': (index) => `users/${index >> 2}/${['mail', 'name', 'plan', 'seen'][index % 4]}`,
  timestamps: (index) => new Date(Date.UTC(2026, 5, 1) + index * 7_321).toISOString(),
  hashes: (_, random) => `sha256:${draw(random, hex, 64)}`,
  uuids: (_, random) => [8, 4, 4, 4, 12].map((length) => draw(random, hex, length)).join('-'),
  pods: (index, random) =>
    `pods/team-${Math.floor(Math.sqrt(index) / 9)}/web-${index % 7}-5d4f8c7b9-${draw(random, podLetters, 5)}`,
  'a long stem': (index) => `${'very/long/stem/'.repeat(20)}${index}`,
  'binary counters': (index) => toBigEndian(index),
  'random bytes': (_, random) => draw(random, allBytes, 1 + random.below(12)),
  'extreme bytes': (_, random) => draw(random, '\0\x01/\xfe\xff', random.below(12)),
  'Chinese words': (_, random) => Buffer.from(draw(random, '数据库集群节点配置服务', 6)).toString('latin1'),
  'prefixes of each other': (index) => `${'a'.repeat(index % 400)}${index < 400 ? '' : index}`,
} satisfies Record<string, (index: number, random: SeededRandom) => ByteString>;

export type LayoutName = keyof typeof keyLayouts;

export const layoutNames = Object.keys(keyLayouts) as readonly LayoutName[];

/** Returns at most `count` keys below the prefix, in order. */
export function createKeys(
  prefix: ByteString,
  layouts: readonly LayoutName[],
  count: number,
  random: SeededRandom,
): readonly ByteString[] {
  const names = Array.from({ length: count }, (_, index) => keyLayouts[random.pick(layouts)](index, random));
  return [...new Set(names)].map((name) => prefix + name).sort();
}
