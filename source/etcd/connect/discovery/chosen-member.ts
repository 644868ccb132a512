/**
 * Lets a command work on one of several local members. The choice travels with the asynchronous context, so that no
 * check of a repair can read another member than the repair changes.
 */

import { AsyncLocalStorage } from 'node:async_hooks';

const chosenKeys = new AsyncLocalStorage<string>();

/**
 * Makes this member "this host's member" during the work, for `findMember` and for connections without endpoints.
 * @param key the result of `keyOf`
 */
export const onLocalMember = <T>(key: string, work: () => T): T => chosenKeys.run(key, work);

export const findChosenKey = (): string | undefined => chosenKeys.getStore();
