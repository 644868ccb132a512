import type { Entropy } from '../../ports/entropy.js';
import type { RunBcrypt } from './bcrypt-job.js';
import { hashPassword, matchesPassword } from './password-hash.js';

/** Hashes and checks passwords. */
export class Passwords {
  readonly #cost: number;
  readonly #entropy: Entropy;
  readonly #run: RunBcrypt | undefined;

  /**
   * @param cost bcrypt's cost, from 4 to 31
   * @param run the default is a separate thread, which runs one job after the other
   */
  constructor(cost: number, entropy: Entropy, run?: RunBcrypt) {
    this.#cost = cost;
    this.#entropy = entropy;
    this.#run = run;
  }

  /** @returns the hash in base64, as requests in the log contain it @throws AuthError */
  hash(password: string): Promise<string> {
    return hashPassword(password, this.#cost, this.#entropy, this.#run);
  }

  /** @throws AuthError if too many logins are waiting */
  matches(password: string, stored: Uint8Array): Promise<boolean> {
    return matchesPassword(password, stored, this.#run);
  }
}
