import { join } from 'node:path';
import type { LogOptions } from '../../../node-core/offline/open/file-contents.js';
import type { OfflineState } from '../../../node-core/offline/open/open-state.js';
import type { SalvageOptions } from '../../../node-core/offline/open/salvage.js';
import { openOrSalvage } from '../../../node-core/offline/salvage/salvage.js';
import { realClock } from '../../../node-core/ports/real-clock.js';
import { Turns } from '../../../node-core/ports/turns.js';
import { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type Files, writeFiles } from './member-files.js';
import { text } from './model.js';

/** Writes the files below a directory, and opens `path` in them. */
export function openSalvage(
  temporaryDirectory: string,
  files: Files,
  {
    path = '',
    backups = [],
    includesGuesses = false,
    checkedEntries,
  }: Partial<SalvageOptions> & Pick<LogOptions, 'checkedEntries'> & { readonly path?: string } = {},
): Promise<OfflineState> {
  const data = join(temporaryDirectory, 'data');
  writeFiles(data, files);
  return openOrSalvage({
    path: join(data, path),
    name: join(data, path),
    temporaryDirectory,
    turns: new Turns(realClock, setImmediate),
    maxFragmentBytes: 1 << 20,
    onProgress: () => undefined,
    log: { checkedEntries, salvage: { backups: backups.map((name) => join(data, name)), includesGuesses } },
  });
}

export function readKeys({ state }: OfflineState): Map<string, KeyValue> {
  const { kvs } = state.store.range(Uint8Array.of(0), Uint8Array.of(0), {
    revision: 0,
    limit: 0,
    countOnly: false,
  });
  return new Map(kvs.map(({ key, bytes }) => [text(key), KeyValue.decode(bytes)]));
}
