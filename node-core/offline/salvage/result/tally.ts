import type { ByteString } from '../../../formats/schema/byte-string.js';
import type { KeyState, Salvage } from '../../open/salvage.js';

const directoriesMax = 10_000;
const keysMax = 10_000;

const noCounts = (): Record<KeyState, number> => ({
  proven: 0,
  unverified: 0,
  stale: 0,
  lost: 0,
  guessed: 0,
});

/** Counts the keys of a salvage by their state. */
export class Tally {
  readonly counts = noCounts();
  readonly #directories = new Map<ByteString, Record<KeyState, number>>();
  readonly #keys = {
    unverified: new FirstKeys(),
    stale: new FirstKeys(),
    lost: new FirstKeys(),
    guessed: new FirstKeys(),
  };

  add(key: ByteString, state: KeyState): void {
    const own = key.slice(0, key.lastIndexOf('/') + 1);
    let counts = this.#directories.get(own);
    if (counts === undefined) {
      const directory = this.#directories.size < directoriesMax ? own : '';
      counts = this.#directories.get(directory) ?? noCounts();
      this.#directories.set(directory, counts);
    }
    counts[state] += 1;
    this.counts[state] += 1;
    if (state !== 'proven') {
      this.#keys[state].add(key);
    }
  }

  finish(): Pick<Salvage, 'counts' | 'directories' | 'keys'> {
    const { unverified, stale, lost, guessed } = this.#keys;
    return {
      counts: this.counts,
      directories: [...this.#directories]
        .map(([directory, counts]) => ({ directory, ...counts }))
        .sort((one, other) => (one.directory < other.directory ? -1 : 1)),
      keys: {
        unverified: unverified.list(),
        stale: stale.list(),
        lost: lost.list(),
        guessed: guessed.list(),
      },
    };
  }
}

/** Keeps the smallest keys. */
class FirstKeys {
  #keys: ByteString[] = [];
  #bound: ByteString | undefined;

  add(key: ByteString): void {
    if ((this.#bound === undefined || key < this.#bound) && this.#keys.push(key) >= 2 * keysMax) {
      this.#keys = this.list();
      this.#bound = this.#keys.at(-1);
    }
  }

  list(): ByteString[] {
    return this.#keys.sort().slice(0, keysMax);
  }
}
