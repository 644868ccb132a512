import type { Salvage } from '../../../node-core/offline/open/salvage.js';
import { toBytes } from '../../base/bytes/byte-string.js';
import { bytesField, type Json } from '../../base/text/json-output.js';
import { keyStates, listGroups } from './groups.js';

export function salvageJson(salvage: Salvage): Json {
  const { isExact, damage, sources, rejected, doubts, counts, keys } = salvage;
  return {
    exact: isExact,
    damage,
    sources: sources.map(({ kind, path, detail }) => ({ kind, path, detail })),
    rejected,
    doubts,
    counts: { ...counts },
    directories: listGroups(salvage).map(
      ({ directory, resource, namespace, proven, stale, lost, guessed }) => ({
        ...bytesField('directory', toBytes(directory)),
        resource,
        namespace,
        counts: { proven, stale, lost, guessed },
      }),
    ),
    keys: keyStates.flatMap((state) =>
      state === 'proven' ? [] : keys[state].map((key) => ({ ...bytesField('key', toBytes(key)), state })),
    ),
  };
}
