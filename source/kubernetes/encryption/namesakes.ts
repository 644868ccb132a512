import type { ConfigurationEntry, ProviderKey } from './configuration.js';

function findMaterial(key: ProviderKey): string {
  if ('secret' in key) {
    return key.secret.toString('base64');
  }
  return 'socket' in key ? key.socket : '';
}

/** Gives a `position` to different keys that have one provider and name. A repeated key keeps its first one. */
export function numberNamesakes(entries: readonly ConfigurationEntry[]): readonly ConfigurationEntry[] {
  const identify = ({ provider, name }: ProviderKey): string => `${provider}:${name}`;
  const byName = Map.groupBy(
    entries.flatMap(({ keys }) => keys),
    identify,
  );
  const number = (key: ProviderKey): ProviderKey => {
    const materials = (byName.get(identify(key)) ?? []).map(findMaterial);
    return new Set(materials).size > 1 ? { ...key, position: materials.indexOf(findMaterial(key)) + 1 } : key;
  };
  return entries.map((entry) => ({ ...entry, keys: entry.keys.map(number) }));
}
