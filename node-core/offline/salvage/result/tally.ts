import type { ByteString } from '../../../formats/schema/byte-string.js';
import type { KeyState, Salvage } from '../../open/salvage.js';

const directoriesMax = 10_000;
const keysMax = 10_000;

const noCounts = (): Record<KeyState, number> => ({ proven: 0, stale: 0, lost: 0, guessed: 0 });

/** Counts the keys of a salvage by their state. */
export class Tally {
  readonly counts = noCounts();
  readonly #directories = new Map<ByteString, Record<KeyState, number>>();
  readonly #keys: Record<Exclude<KeyState, 'proven'>, ByteString[]> = { stale: [], lost: [], guessed: [] };

  add(key: ByteString, state: KeyState): void {
    const own = key.slice(0, key.lastIndexOf('/') + 1);
    const directory = this.#directories.size < directoriesMax || this.#directories.has(own) ? own : '';
    const counts = this.#directories.get(directory) ?? noCounts();
    this.#directories.set(directory, counts);
    counts[state] += 1;
    this.counts[state] += 1;
    if (state !== 'proven' && this.#keys[state].push(key) >= 4 * keysMax) {
      this.#keys[state] = keepFirst(this.#keys[state]);
    }
  }

  finish(): Pick<Salvage, 'counts' | 'directories' | 'keys'> {
    const { stale, lost, guessed } = this.#keys;
    return {
      counts: this.counts,
      directories: [...this.#directories]
        .map(([directory, counts]) => ({ directory, ...counts }))
        .sort((one, other) => (one.directory < other.directory ? -1 : 1)),
      keys: { stale: keepFirst(stale), lost: keepFirst(lost), guessed: keepFirst(guessed) },
    };
  }
}

const keepFirst = (keys: ByteString[]): ByteString[] => keys.sort().slice(0, keysMax);
