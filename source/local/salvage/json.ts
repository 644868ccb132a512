import type { Salvage } from '../../../node-core/offline/open/salvage.js';
import { toBytes } from '../../base/bytes/byte-string.js';
import { bytesField, type Json } from '../../base/text/json-output.js';
import { isExact, keyStates, listGroups } from './groups.js';
import { describeLimits } from './text.js';

export function salvageJson(salvage: Salvage): Json {
  const { isComplete, lastEntry, damage, sources, rejected, doubts, counts, keys } = salvage;
  return {
    exact: isExact(salvage),
    complete: isComplete,
    lastEntry,
    limits: describeLimits(salvage),
    damage,
    sources: sources.map(({ kind, path, detail }) => ({ kind, path, detail })),
    rejected,
    doubts,
    counts: { ...counts },
    directories: listGroups(salvage).map(
      ({ directory, resource, namespace, proven, unverified, stale, lost, guessed }) => ({
        ...bytesField('directory', toBytes(directory)),
        resource,
        namespace,
        counts: { proven, unverified, stale, lost, guessed },
      }),
    ),
    keys: keyStates.flatMap((state) =>
      state === 'proven' ? [] : keys[state].map((key) => ({ ...bytesField('key', toBytes(key)), state })),
    ),
  };
}
