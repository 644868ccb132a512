/** The messages for the thread that hashes and checks passwords, and the work behind them. */

import { compareSync, encodeBase64, hashSync } from 'bcryptjs';

export type BcryptJob =
  | {
      readonly kind: 'hash';
      readonly password: string;
      /** From 4 to 31. */
      readonly cost: number;
      /** 16 bytes. */
      readonly salt: Uint8Array;
    }
  | { readonly kind: 'compare'; readonly password: string; readonly hash: string };

/** The result of a job: either the new hash, or whether the password matches. */
export interface BcryptResult {
  readonly hash?: string;
  readonly matches?: boolean;
}

/** Runs a job without holding up other requests. */
export type RunBcrypt = (job: BcryptJob) => Promise<BcryptResult>;

/** Runs a job at once. With etcd's cost, that takes a tenth of a second. */
export function runBcryptNow(job: BcryptJob): BcryptResult {
  switch (job.kind) {
    case 'hash': {
      const salt = encodeBase64([...job.salt], job.salt.length);
      return { hash: hashSync(job.password, `$2a$${String(job.cost).padStart(2, '0')}$${salt}`) };
    }
    case 'compare':
      return { matches: matches(job.password, job.hash) };
  }
}

/** Returns false if the stored text is not a bcrypt hash. */
function matches(password: string, hash: string): boolean {
  try {
    return compareSync(password, hash);
  } catch {
    return false;
  }
}
