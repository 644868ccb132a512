/** Finds the key of an object by kubectl's name for it, also if the object or its definition is deleted. */

import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { type ByteString, fromBytes } from '../../../base/bytes/byte-string.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { readNewestRevision } from '../../../keyspace/history/find-moment.js';
import { decodeObject } from '../../../keyspace/history/object-changes.js';
import { replayRevisions } from '../../../keyspace/history/replay-revisions.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { KindCatalog } from '../../../kubernetes/objects/catalog.js';
import { EtcdObjects, keysOf } from '../../../kubernetes/objects/etcd-objects.js';
import { findNamespacesOf } from '../../../kubernetes/objects/guess-keys.js';
import { readCatalog } from '../../../kubernetes/objects/read-catalog.js';
import { renderForCaller } from '../../../messages/caller.js';
import { onExamined } from '../../../messages/typed-command.js';
import type { Invocation } from '../../shared/command.js';
import type { ConnectionTarget } from '../../shared/connection.js';
import { CommandPast } from '../../shared/past.js';
import { parseNamespace } from '../get-request.js';
import { searchRoot } from '../open-objects.js';
import { resolveTargets } from '../targets.js';
import { isOneObject, type OneObject } from './object-command.js';
import type { ObjectName } from './request.js';

export interface FoundObject {
  readonly object: OneObject;
  readonly root: ByteString;
  readonly key: ByteString;
  readonly past: CommandPast;
}

/** @throws ExpectedError for a kind that the cluster neither has nor had */
export async function findObject(
  name: ObjectName,
  client: EtcdClient,
  target: ConnectionTarget,
  invocation: Invocation,
): Promise<FoundObject> {
  const { flags, io } = invocation;
  const past = new CommandPast(client, target, io);
  // Nothing is left to find when the whole registry was deleted.
  const [usual = ''] = likelyRoots(target.registryRoot);
  const root = (await searchRoot(client, target, undefined, invocation)) ?? usual;
  const catalog = await findCatalog(name.type, past.decrypt(past.probes), root, io.signal);
  const [object, ...others] = resolveTargets(name, catalog, parseNamespace(flags));
  if (others.length > 0) {
    throw new ExpectedError(`${safeText(name.type)} stands for several kinds; name one kind, such as deploy`);
  }
  if (!isOneObject(object)) {
    throw new ExpectedError(
      `a Helm release is not one object: use helm history and helm rollback on this cluster, or ${renderForCaller(onExamined('undelete'))} after an uninstall`,
    );
  }
  return { object, root, key: keysOf(root, object).from, past };
}

/** Reads no more than the type needs: nothing, the present definitions, or also the history of all definitions. */
async function findCatalog(
  type: string,
  client: EtcdClient,
  root: ByteString,
  signal: AbortSignal,
): Promise<KindCatalog> {
  const builtIn = new KindCatalog();
  const present = builtIn.find(type) ? builtIn : await readCatalog(new EtcdObjects(client, root), signal);
  if (present.find(type) !== undefined || present.listCategory(type).length > 0) {
    return present;
  }
  const earlier = new KindCatalog(await readEarlierDefinitions(client, root, signal));
  return earlier.find(type) === undefined ? present : earlier;
}

/** Returns the last value of each CustomResourceDefinition that has changed, as far back as the history reaches. */
async function readEarlierDefinitions(client: EtcdClient, root: ByteString, signal: AbortSignal) {
  const ranges = { prefixes: [`${root}apiextensions.k8s.io/customresourcedefinitions/`], keys: [] };
  const newest = await readNewestRevision({ client, signal });
  const values = new Map<ByteString, Uint8Array>();
  await replayRevisions({ after: 1, newest, ranges, prevKv: true }, { client, signal }, () => ({
    addHole: () => undefined,
    addEvents(events) {
      for (const kv of events.flatMap((event) => [event.prevKv, event.kv])) {
        if (kv !== undefined && kv.value.length > 0) {
          values.set(fromBytes(kv.key), new Uint8Array(kv.value));
        }
      }
    },
  }));
  return [...values.values()].flatMap((value) => {
    const definition = decodeObject(value);
    return definition === undefined ? [] : [definition.tree];
  });
}

/** Names the other namespaces that have an object of this name. Undefined if there are none. */
export async function suggestNamespace(
  { object, root, past }: FoundObject,
  signal: AbortSignal,
): Promise<string | undefined> {
  const namespaces = object.kind.isNamespaced
    ? await findNamespacesOf(past.probes, root, object, signal)
    : [];
  return namespaces.length === 0 || namespaces.includes(object.namespace ?? '')
    ? undefined
    : safeText(`it exists in ${namespaces.join(' and in ')}: add -n ${namespaces[0]}`);
}
