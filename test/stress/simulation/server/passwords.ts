import { pause } from '../../../../node-core/ports/pause.js';
import {
  type BcryptJob,
  type BcryptResult,
  runBcryptNow,
} from '../../../../node-core/storage/auth/bcrypt-job.js';
import { textOf } from '../history/revisions.js';
import type { Process } from '../host/process.js';

/** The server's thread is busy with a password for a tenth of a second. */
const longestJobMs = 200;

/** Hashes the passwords of all members in simulated time, and knows which password each hash belongs to. */
export class Passwords {
  readonly #ofHash = new Map<string, string>();

  async run({ clock, entropy }: Process, job: BcryptJob): Promise<BcryptResult> {
    await pause(clock, entropy.between(1, longestJobMs));
    if (job.kind === 'compare') {
      return { matches: this.#ofHash.get(job.hash) === job.password };
    }
    const result = runBcryptNow(job);
    this.#ofHash.set(result.hash ?? '', job.password);
    return result;
  }

  /** @returns undefined for a user without a password */
  find(hash: Uint8Array | undefined): string | undefined {
    return hash && this.#ofHash.get(textOf(hash));
  }
}
