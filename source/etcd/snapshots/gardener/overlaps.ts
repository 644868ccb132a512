import { hash } from 'node:crypto';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { formatNumber } from '../../../base/text/quantities.js';
import type { PartName } from './part-name.js';
import type { DeltaEvent } from './read-delta.js';

/** `message` is a clause. */
export class DisagreementError extends ExpectedError {
  override readonly name = 'DisagreementError';
}

/** Compares the revisions that several deltas have. It keeps a hash of those revisions only. */
export class Overlaps {
  /** For each delta, the first revision of the deltas after it. */
  readonly #sharedFrom = new Map<PartName, number>();
  readonly #known = new Map<number, { readonly digest: string; readonly name: string }>();
  readonly #current = new Map<number, string>();

  /** @param deltas in the order in which they are read */
  constructor(deltas: readonly PartName[]) {
    let first = Number.POSITIVE_INFINITY;
    for (const delta of deltas.toReversed()) {
      this.#sharedFrom.set(delta, first);
      first = Math.min(first, delta.firstRevision);
    }
  }

  add(delta: PartName, { isDeletion, kv }: DeltaEvent): void {
    const { modRevision } = kv;
    if (this.#known.has(modRevision) || modRevision >= (this.#sharedFrom.get(delta) ?? 0)) {
      const before = Buffer.from(`${this.#current.get(modRevision)} ${isDeletion} `);
      this.#current.set(modRevision, hash('sha256', Buffer.concat([before, KeyValue.encode(kv)]), 'base64'));
    }
  }

  /** Compares the revisions that the delta has had so far. Returns the first revision that differs. */
  findDifference(): { readonly revision: number; readonly other: string } | undefined {
    for (const [revision, digest] of this.#current) {
      const known = this.#known.get(revision);
      if (known !== undefined && known.digest !== digest) {
        return { revision, other: known.name };
      }
    }
    return undefined;
  }

  /**
   * Call it once the delta's SHA-256 is checked, so that damage is not taken for another history.
   * @throws DisagreementError
   */
  finish({ name }: PartName): void {
    const difference = this.findDifference();
    if (difference !== undefined) {
      const { revision, other } = difference;
      throw new DisagreementError(`${name} and ${other} disagree about revision ${formatNumber(revision)}`);
    }
    for (const [revision, digest] of this.#current) {
      this.#known.set(revision, { digest, name });
    }
    this.#current.clear();
  }
}
