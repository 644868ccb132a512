/** Finds the keys of a configuration file that etcd ignores. etcd logs nothing about them. */

import {
  clientKeysWithoutFlag,
  findFlagOfKey,
  oddKeys,
  sections,
} from '../../../node-core/shared/config-keys.js';
import { parseLooseVersion } from '../../../node-core/shared/etcd-version.js';
import { findNearestWord } from '../../base/text/nearest-word.js';
import { type ConfigurationEntry, listConfigurationEntries } from '../../host/settings.js';
import type { YamlValue } from '../../host/yaml/yaml-value.js';
import { etcdFlagNames, type FlagProblem, findFlagProblem } from './etcd-flags.js';

type Place = Omit<ConfigurationEntry, 'value'>;

/** The `flag` of a whole section is the section's name. A key without a flag has its own name there. */
type RealKey = Place & { readonly flag: string };

export interface IgnoredKey extends ConfigurationEntry {
  /** The key that was probably meant. */
  readonly nearest: RealKey | undefined;
  /** Set if other versions have the key. */
  readonly problem: FlagProblem | undefined;
}

const minors = ['3.4', '3.5', '3.6', '3.7'];

/** These versions have the flag, but no key for it. */
const withoutKey = new Map([
  ['discovery-fallback', /^3\.[67]\b/u],
  ['experimental-peer-skip-client-san-verification', /^3\.[45]\b/u],
]);

/** Go also fills the fields that have no key of their own, by their names. */
const goFields = /^(?:client|peer)(?:tlsinfo|autotls)$/iu;

const clientSection = 'client-transport-security';

/** Returns the flag whose versions also have the key. */
function findVersionedFlag({ key, section }: Place): string | undefined {
  const isOfPeers = section === clientSection && clientKeysWithoutFlag.includes(key.toLowerCase());
  return findFlagOfKey(key, isOfPeers ? 'peer-transport-security' : section);
}

/** The keys `allowed-cn` and `allowed-hostname` came later than their flags. */
function findKeyProblem(flag: string, version: string): FlagProblem | undefined {
  const { major, minor = 0, patch = 0 } = parseLooseVersion(version, Infinity) ?? {};
  const isTooOld = major === 3 && (minor < 5 || (minor === 5 && patch < 14));
  return (
    findFlagProblem(flag, version) ??
    (isTooOld && flag.includes('-cert-allowed-') ? { kind: 'not-yet', since: '3.5.14' } : undefined)
  );
}

function isRead(place: Place, version: string): boolean {
  // The keys of this section come from etcd's client library, and are not judged one by one.
  const flag = place.section === 'discovery-config' ? 'discovery-token' : findVersionedFlag(place);
  return (
    flag !== undefined &&
    (goFields.test(flag) || (!findKeyProblem(flag, version) && !withoutKey.get(flag)?.test(version)))
  );
}

/** The search for the nearest key is slow, so the number and the length of keys are limited. */
const [keysMax, keyLengthMax] = [100, 80];

/** @param readVersion is called only if a key is in doubt. Without a version, a key counts if any version reads it */
export async function listIgnoredKeys(
  document: YamlValue,
  readVersion: () => Promise<string | undefined>,
): Promise<readonly IgnoredKey[]> {
  const doubtful = listConfigurationEntries(document).filter((entry) =>
    minors.some((minor) => !isRead(entry, `${minor}.0`)),
  );
  const version = doubtful.length === 0 ? undefined : await readVersion();
  const isReal = (place: Place) =>
    (version === undefined ? minors : [version]).some((each) => isRead(place, each));
  const realKeys = listRealKeys(isReal);
  return doubtful
    .filter((entry) => !isReal(entry))
    .slice(0, keysMax)
    .map((entry) => {
      const key = entry.key.slice(0, keyLengthMax);
      const found = findKeyProblem(findVersionedFlag({ ...entry, key }) ?? '', version ?? '');
      const problem = found?.since === undefined ? undefined : found;
      const successor = realKeys.find(({ flag }) => `--${flag}` === found?.replacement);
      const nearest = successor ?? (problem ? undefined : findNearestKey({ ...entry, key }, realKeys));
      return { ...entry, key, problem, nearest };
    });
}

function listRealKeys(isReal: (place: Place) => boolean): readonly RealKey[] {
  const atTop = [...etcdFlagNames, ...Object.keys(oddKeys)].map((key) => ({
    key,
    flag: oddKeys[key] ?? key,
  }));
  const inSections = Object.entries(sections).flatMap(([section, keys]) =>
    Object.entries(keys).map(([key, flag]) => ({ section, key, flag })),
  );
  const withoutFlag = clientKeysWithoutFlag.map((key) => ({ section: clientSection, key, flag: key }));
  return [
    ...[...atTop, ...inSections, ...withoutFlag].filter(isReal),
    ...Object.keys(sections).map((key) => ({ key, flag: key })),
  ];
}

/** A key may be misspelt, in the wrong section, or written as a flag or a variable. */
function findNearestKey({ key, section }: Place, realKeys: readonly RealKey[]): RealKey | undefined {
  const typed = key
    .toLowerCase()
    .replaceAll('_', '-')
    .replace(/^(?:-+|etcd-)/u, '');
  // In a section, its own keys override the flags with the same names.
  const byName = new Map([
    ...realKeys
      .filter(({ flag }) => !clientKeysWithoutFlag.includes(flag))
      .map((real) => [real.flag, real] as const),
    ...realKeys.filter((real) => real.section === section).map((real) => [real.key, real] as const),
  ]);
  const longestFirst = [...byName.keys()].sort((one, other) => other.length - one.length);
  // A flag that has no key is no misspelling.
  return byName.get(etcdFlagNames.includes(typed) ? typed : (findNearestWord(typed, longestFirst) ?? ''));
}
