import type { ByteString } from '../../base/bytes/byte-string.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { UnreadableRangeError } from '../../etcd/ranges/range-ports.js';
import { searchRegistry } from '../../keyspace/search/find-registry.js';
import { countKinds, readTypes } from '../../keyspace/storage/read-types.js';
import type { ListingPorts } from '../../keyspace/tree/listing.js';
import { countKindParts, resourceName } from '../../kubernetes/codec/registry-key.js';
import { createKeyring } from '../../kubernetes/encryption/create-keyring.js';
import {
  type ReadableTypes,
  readValueType,
  type TypeFault,
} from '../../kubernetes/objects/versions/readable-types.js';
import type { adviseOnType } from '../../triage/advise.js';
import { readApiServerImage } from '../shared/api-server-image.js';
import type { CommandIo } from '../shared/command.js';
import type { ConnectionTarget } from '../shared/connection.js';
import { write } from '../shared/output/write.js';

export type UnreadableType = ReturnType<typeof adviseOnType> & Pick<TypeFault, 'problem'>;

/** Finds an object that is whole, but of a version or kind that its API server cannot decode. */
export type FindUnreadableType = (key: ByteString, value: Uint8Array) => UnreadableType | undefined;

/**
 * Reads what the cluster's API server can decode. A user who may not read that gets a note, and no such check.
 * @param reads these decrypt, as `client` does
 */
export async function prepareTypeCheck(
  client: EtcdClient,
  reads: ListingPorts,
  target: ConnectionTarget,
  io: CommandIo,
): Promise<FindUnreadableType> {
  const { signal } = io;
  try {
    const root = await searchRegistry(client, reads, { likelyRoot: target.registryRoot, signal });
    if (root !== undefined) {
      const apiServerImage = await readApiServerImage(target, io);
      const ports = { ...reads, root, signal, apiServerImage, keyring: createKeyring({ kind: 'none' }) };
      const types = await readTypes(await countKinds(ports), ports);
      const stamp = Math.floor(io.now() / 1000);
      const advise = (await import('../../triage/advise.js')).adviseOnType;
      return (key, value) => {
        const found = key.startsWith(root) ? findCertainFault(types, root, key, value) : undefined;
        return found && { problem: found.fault.problem, ...advise(found.fault, found.place, stamp) };
      };
    }
  } catch (error) {
    if (signal.aborted || !(error instanceof EtcdError || error instanceof UnreadableRangeError)) {
      throw error;
    }
    await write(io.stderr, `Stored API versions are not checked: ${error.message}\n`);
  }
  return () => undefined;
}

function findCertainFault(types: ReadableTypes, root: ByteString, key: ByteString, value: Uint8Array) {
  const parts = key.slice(root.length).split('/');
  const kindParts = parts.splice(0, countKindParts(parts[0] ?? ''));
  const type = readValueType(value);
  const fault = type && types.findFault(`${kindParts.join('/')}/`, type);
  if (fault?.isCertain !== true) {
    return undefined;
  }
  return { fault, place: { resource: resourceName(kindParts), key, path: parts.join('/') } };
}
