/** A salvage in words. */

import type { KeyState, Salvage, SalvageSource } from '../../../node-core/offline/open/salvage.js';
import { toBytes } from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import { capitalize, dropPeriod } from '../../base/text/sentence.js';
import { renderForCaller } from '../../messages/caller.js';
import { withoutCluster } from '../../messages/typed-command.js';
import {
  findLogWithoutBase,
  isExact,
  type KeyGroup,
  keyStates,
  listGroups,
  nameGroup,
  stateNames,
} from './groups.js';

export interface SalvageSection {
  readonly label: string;
  readonly texts: readonly string[];
}

export const uncertainStates = ['lost', 'stale', 'guessed'] as const;

/** Returns a clause such as `60 keys proven, 3 possibly stale, 2 lost`. */
export function summarizeSalvage(salvage: Salvage): string {
  const { counts, isComplete } = salvage;
  const others = keyStates.filter((state) => state !== 'proven' && counts[state] > 0);
  return [
    `${formatCount(counts.proven, 'key')} proven`,
    ...others.map((state) => `${formatNumber(counts[state])} ${stateNames[state]}`),
    ...(others.length > 0 ? [] : [isExact(salvage) ? 'the result is exact' : 'but the result is not exact']),
    ...(others.length > 0 && isComplete ? ['the result is complete'] : []),
  ].join(', ');
}

const renumbering = "Revisions and versions are renumbered, and may not be the cluster's.";

/** Returns sentences that say what the result is relative to, and what the files cannot show. */
export function describeLimits({ counts, isComplete, isRenumbered, lastEntry }: Salvage): readonly string[] {
  return [
    ...(isRenumbered ? [renumbering] : []),
    ...(counts.proven > 0 || isComplete
      ? [
          `The result is valid up to entry ${lastEntry}: files cannot show writes that never reached the disk.`,
        ]
      : []),
    ...(counts.unverified > 0
      ? [
          'Unverified keys show no damage, but only the database has their values, and its records have no checksum.',
        ]
      : []),
  ];
}

/**
 * Returns the lines that a command prints before it shows salvaged data.
 * @param flags the flags that `open` needs for the same salvage
 */
export function warnOfSalvage(salvage: Salvage, path: string, flags: readonly string[]): readonly string[] {
  const details = `  ${renderForCaller(withoutCluster('open', path, ...flags))} | less names the damage and the keys`;
  const advice =
    findLogWithoutBase(salvage) === undefined
      ? ''
      : ' --backups PATH gives the real history, if the WAL reaches back to that backup.';
  return [
    `▲ ${safeText(path)} is damaged, and was salvaged: ${summarizeSalvage(salvage)}`,
    ...(salvage.isRenumbered ? [`  ${renumbering}${advice}`] : []),
    details,
  ];
}

/** The short form's limit for the sentences of a kind, and for the groups or keys of a state. */
const shortListMax = 3;

/** The short form, which fits a small terminal. @param notes follow the result */
export function outlineSalvage(salvage: Salvage, notes: readonly string[] = []): readonly SalvageSection[] {
  const groups = listGroups(salvage);
  const result = uncertainStates
    .filter((state) => salvage.counts[state] > 0)
    .map((state) => `${capitalize(stateNames[state])}: ${outlineState(salvage, groups, state)}.`);
  return describeSections(salvage, [...result, ...notes], shortListMax);
}

/** The long form, with every directory, and every key that is not proven. */
export function listSalvage(salvage: Salvage): readonly SalvageSection[] {
  const { counts, keys } = salvage;
  const describeGroup = (group: KeyGroup): string => {
    const states = keyStates.filter((state) => group[state] > 0);
    return `${nameGroup(group)}: ${states.map((state) => `${formatNumber(group[state])} ${stateNames[state]}`).join(', ')}`;
  };
  return [
    ...describeSections(salvage, [], Number.POSITIVE_INFINITY),
    ...[...uncertainStates, 'unverified' as const].map((state) => ({
      label: `${capitalize(stateNames[state])} keys`,
      texts: [...keys[state].map(showKey), ...describeRest(counts[state] - keys[state].length)],
    })),
    { label: 'All keys', texts: listGroups(salvage).map(describeGroup) },
  ].filter(({ texts }) => texts.length > 0);
}

/** Indents the texts below their labels. */
export const formatSections = (sections: readonly SalvageSection[]): readonly string[] =>
  sections.flatMap(({ label, texts }) => [label, ...texts.map((text) => `  ${text}`)]);

/** @param most the number of sentences of a kind after which the rest is counted */
export function describeSalvage(salvage: Salvage, most: number) {
  const { damage, sources, rejected, doubts } = salvage;
  const sentences = (texts: readonly string[]): readonly string[] => [
    ...texts.slice(0, most).map((text) => `${dropPeriod(safeText(text))}.`),
    ...describeRest(texts.length - most),
  ];
  return {
    damage: sentences(damage),
    sources: [...sources.map(describeSource), ...sentences(rejected.map((text) => `Not used: ${text}`))],
    doubts: [...describeLimits(salvage), ...sentences(doubts)],
  };
}

function describeSections(
  salvage: Salvage,
  result: readonly string[],
  most: number,
): readonly SalvageSection[] {
  const { damage, sources, doubts } = describeSalvage(salvage, most);
  return [
    { label: 'Damage', texts: damage },
    { label: 'Salvaged from', texts: sources },
    { label: 'Result', texts: [`${summarizeSalvage(salvage)}.`, ...doubts, ...result] },
  ];
}

const sourceNames: Readonly<Record<SalvageSource['kind'], string>> = {
  database: 'The database',
  'previous-transaction': 'The previous transaction of',
  'received-snapshot': "The leader's snapshot",
  backup: 'The backup',
  log: 'The WAL',
  pages: 'The damaged database',
};

const describeSource = ({ kind, path, detail }: SalvageSource): string =>
  safeText(`${sourceNames[kind]} ${path}: ${dropPeriod(detail)}.`);

const describeRest = (count: number): readonly string[] =>
  count > 0 ? [`… and ${formatNumber(count)} more`] : [];

export const showKey = (key: string): string => keyText(toBytes(key));

const shownLengthMax = 70;
const shorten = (text: string): string =>
  text.length > shownLengthMax ? `${[...text].slice(0, shownLengthMax).join('')}…` : text;

/** Names the keys if they are few, and otherwise the groups that have most of them. */
function outlineState(
  { counts, keys }: Salvage,
  groups: readonly KeyGroup[],
  state: Exclude<KeyState, 'proven'>,
): string {
  if (counts[state] <= shortListMax) {
    return keys[state].map((key) => shorten(showKey(key))).join(', ');
  }
  const largest = groups
    .filter((group) => group[state] > 0)
    .toSorted((one, other) => other[state] - one[state])
    .slice(0, shortListMax + 1);
  const rest = largest.reduce((count, group) => count - group[state], counts[state]);
  return [
    ...largest.map((group) => `${shorten(nameGroup(group))} (${formatNumber(group[state])})`),
    ...(rest > 0 ? [`and ${formatNumber(rest)} more`] : []),
  ].join(', ');
}
