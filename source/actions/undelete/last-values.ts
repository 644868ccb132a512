import { type KeyAt, readStoredKeys, type StoredKey } from './past-keys.js';
import type { UndeletePorts } from './ports.js';
import { isMarkedObject } from './terminating.js';

/** Most changes of an object between the request to delete it and its deletion. */
const stepsMax = 50;

/**
 * Reads each key at its revision. An object that Kubernetes was deleting then is read from before that began, because
 * it has since lost finalizers, or was stopped.
 * @param oldest the oldest revision that can be read
 */
export async function* readLastValues(
  wanted: readonly KeyAt[],
  oldest: number,
  { reads, signal }: UndeletePorts,
): AsyncGenerator<readonly StoredKey[], void> {
  const canStepBack = (each: StoredKey): boolean =>
    each.modRevision > Math.max(oldest, each.createRevision) && isMarkedObject(each);
  for await (const page of readStoredKeys(wanted, reads, signal)) {
    const values = new Map(page.map((each) => [each.key, each]));
    let marked = page.filter(canStepBack);
    for (let step = 0; step < stepsMax && marked.length > 0; step += 1) {
      const before = marked.map(({ key, modRevision }) => ({ key, revision: modRevision - 1 }));
      marked = [];
      for await (const earlier of readStoredKeys(before, reads, signal)) {
        for (const each of earlier) {
          values.set(each.key, each);
        }
        marked.push(...earlier.filter(canStepBack));
      }
    }
    yield [...values.values()];
  }
}
