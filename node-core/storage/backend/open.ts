import { BufferedBackend } from './buffered-backend.js';
import type { OpenEngine } from './engine.js';
import { openLmdbEngine } from './lmdb-engine.js';
import type { Backend, BackendOptions } from './types.js';

/**
 * Opens the backend in a directory, or creates an empty backend there.
 * @param openEngine the default is LMDB, which is always on the real disk
 */
export async function openBackend(
  options: BackendOptions & { readonly openEngine?: OpenEngine | undefined },
): Promise<Backend> {
  const { directory, openEngine = openLmdbEngine } = options;
  return new BufferedBackend(await openEngine(directory), options);
}
