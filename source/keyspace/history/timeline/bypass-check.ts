/** Decides whether a single change in the WAL bypassed the API server. */

import type { ChangesPage, LoggedRevision } from '../../../../node-core/offline/history/log-history.js';
import { type ByteString, fromBytes } from '../../../base/bytes/byte-string.js';
import { safeText } from '../../../base/text/safe-text.js';
import { likelyRegistryKey } from '../../../kubernetes/codec/registry-key.js';
import { knownRoots } from '../../../kubernetes/codec/resources.js';
import type { Past } from '../log/past.js';
import { ApiServerNames, compactionMarkKey } from './api-server-names.js';
import { addBypassUser } from './bypass-user.js';
import { ChangeReader, type KeySelection } from './change-reader.js';
import { formatUser } from './describe-timeline.js';
import { findRegistryPlace, leaseNamespaces } from './registry-places.js';
import type { RevisionRange } from './timeline.js';

/** API server activity is read in windows of this many revisions: the window of a change, and its neighbours. */
const windowRevisions = 5_000;

interface Registry {
  readonly roots: readonly ByteString[];
  readonly servers: ApiServerNames;
  /** By window: the signs that are not read yet. */
  readonly unreadSigns: Map<number, KeySelection[]>;
}

/** Lists the keys that only API servers write. */
function listSigns(roots: readonly ByteString[]): KeySelection[] {
  const directories = ['masterleases/', ...leaseNamespaces.map((namespace) => `leases/${namespace}/`)];
  return [
    ...roots.flatMap((root) => directories.map((directory) => ({ prefix: root + directory }))),
    ...(roots === knownRoots ? [{ key: compactionMarkKey }] : []),
  ];
}

/** Its methods reject with the same errors as the methods of `Past`. */
export class BypassCheck {
  readonly #past: Past;
  readonly #reader: ChangeReader;
  readonly #previews: ChangeReader;
  readonly #registries = new Map<ByteString, Registry>();

  constructor(past: Past, signal: AbortSignal | undefined) {
    const createReader = (isPreview: boolean) =>
      new ChangeReader(
        {
          changes: (request) =>
            past.read((log, options) => log.changes({ ...request, isPreview }, options), signal),
        },
        { signal },
      );
    [this.#past, this.#reader, this.#previews] = [past, createReader(false), createReader(true)];
  }

  /** Returns the page with the writer on each such key. */
  async markPage(page: ChangesPage): Promise<ChangesPage> {
    const revisions: LoggedRevision[] = [];
    for (const logged of page.revisions) {
      revisions.push(this.#isOfApiServer(logged) ? logged : await this.#markRevision(logged));
    }
    return { ...page, revisions };
  }

  /** Finds the writers of one key by revision. Empty unless the WAL is open already. */
  async findUsers(key: ByteString, range: RevisionRange): Promise<ReadonlyMap<number, string>> {
    const users = new Map<number, string>();
    const isCheckable = this.#past.reach !== undefined && likelyRegistryKey(key) !== undefined;
    for await (const logged of isCheckable ? this.#reader.readRevisions({ key }, range, 'keys') : []) {
      const user = logged.changes.length > 0 ? await this.#findUser(logged, key) : undefined;
      if (user !== undefined) {
        users.set(logged.revision, user);
      }
    }
    return users;
  }

  /** Decides almost all revisions, without an `await` for each change. */
  #isOfApiServer({ user, changes }: LoggedRevision): boolean {
    return changes.every(({ kv }) => {
      const root = findRegistryPlace(knownRoots, fromBytes(kv.key))?.root;
      return root !== undefined && this.#getRegistry(root).servers.names.has(user);
    });
  }

  async #markRevision(logged: LoggedRevision): Promise<LoggedRevision> {
    const changes = [...logged.changes];
    for (const [index, change] of logged.changes.entries()) {
      const bypassUser = await this.#findUser(logged, fromBytes(change.kv.key));
      if (bypassUser !== undefined) {
        changes[index] = { ...change, kv: addBypassUser(change.kv, bypassUser) };
      }
    }
    return { ...logged, changes };
  }

  async #findUser(
    { revision, user, isLeaseEnd }: LoggedRevision,
    key: ByteString,
  ): Promise<string | undefined> {
    const root = isLeaseEnd ? undefined : likelyRegistryKey(key)?.root;
    const registry = root === undefined ? undefined : this.#getRegistry(root);
    const place = registry && findRegistryPlace(registry.roots, key);
    if (registry === undefined || place === undefined) {
      return undefined;
    }
    const own = Math.floor(revision / windowRevisions);
    for (const window of [own, own + 1, own - 1]) {
      if (window >= 0 && !registry.servers.names.has(user)) {
        await this.#lookForName(user, registry, window);
      }
    }
    return registry.servers.isBypass(user, place.resource) ? safeText(formatUser(user)) : undefined;
  }

  /** OpenShift's API servers share the usual roots. Any other root needs Leases of its own to be a registry. */
  #getRegistry(root: ByteString): Registry {
    const roots = knownRoots.includes(root) ? knownRoots : [root];
    const [name = root] = roots;
    const registry = this.#registries.get(name) ?? {
      roots,
      servers: new ApiServerNames(undefined),
      unreadSigns: new Map(),
    };
    this.#registries.set(name, registry);
    return registry;
  }

  /** Reads the signs of API servers in a window until one shows this name. */
  async #lookForName(user: string, { roots, servers, unreadSigns }: Registry, window: number): Promise<void> {
    const fromRevision = Math.max(window * windowRevisions, (this.#past.reach?.oldestRevision ?? 1) + 1);
    const toRevision = (window + 1) * windowRevisions - 1;
    const signs = unreadSigns.get(window) ?? listSigns(roots);
    unreadSigns.set(window, signs);
    for (
      let keys = signs.shift();
      keys !== undefined;
      keys = servers.names.has(user) ? undefined : signs.shift()
    ) {
      for await (const logged of this.#previews.readRevisions(keys, { fromRevision, toRevision }, 'keys')) {
        for (const change of logged.changes) {
          const key = fromBytes(change.kv.key);
          servers.note(logged, change, key, findRegistryPlace(roots, key));
        }
      }
    }
  }
}
