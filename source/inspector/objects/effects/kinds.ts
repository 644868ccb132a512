import { type ByteString, fromBytes } from '../../../base/bytes/byte-string.js';
import { describeValue } from '../../../kubernetes/codec/describe.js';
import { explainUnreadable } from '../../../kubernetes/codec/explain-unreadable.js';
import type { KubeMap } from '../../../kubernetes/codec/tree.js';
import { UnreadableTally } from '../../../kubernetes/codec/unreadable-tally.js';
import { KindCatalog } from '../../../kubernetes/objects/catalog.js';
import { EtcdObjects } from '../../../kubernetes/objects/etcd-objects.js';
import type { ObjectKind } from '../../../kubernetes/objects/kind.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import type { Services } from '../../effects/services.js';

const builtIn = new KindCatalog();

/**
 * Definitions are large, because they have the schema of each version. Node's own parser is fast enough to drop
 * the schemas before anything else reads the definition.
 */
function withoutSchemas(value: Uint8Array): Uint8Array {
  if (value[0] !== openingBrace) {
    return value;
  }
  const isSchema = (name: string): boolean =>
    name === 'schema' || name === 'validation' || name === 'managedFields';
  try {
    const slim = JSON.stringify(JSON.parse(Buffer.from(value).toString()), (name, member: unknown) =>
      isSchema(name) ? undefined : member,
    );
    return Buffer.from(slim);
  } catch {
    return value;
  }
}

const openingBrace = 0x7b;

/** Reads the custom kinds of a cluster, which are a few megabytes in a large cluster. */
export async function readKinds(
  services: Services,
  root: ByteString,
  signal: AbortSignal,
): Promise<KindCatalog> {
  const definitions = builtIn.findServed('apiextensions.k8s.io', 'customresourcedefinitions');
  const trees: KubeMap[] = [];
  const unreadable = new UnreadableTally();
  if (definitions !== undefined) {
    for await (const { objects } of new EtcdObjects(getDecryptingClient(services), root).readPages(
      { kind: definitions },
      { signal },
    )) {
      for (const { value } of objects) {
        const described = describeValue(withoutSchemas(value));
        if (described.kind === 'object') {
          trees.push(described.tree);
        } else {
          unreadable.add(explainUnreadable(described));
        }
        await new Promise((resolve) => setImmediate(resolve));
      }
    }
  }
  return new KindCatalog(trees, unreadable);
}

export const findBuiltInKind = (name: string): ObjectKind | undefined => builtIn.find(name);

/** The kind whose objects are stored in a directory of the registry. */
export function findStoredKind(
  catalog: Pick<KindCatalog, 'kinds'>,
  directory: ByteString,
): ObjectKind | undefined {
  return catalog.kinds.find((kind) => fromBytes(Buffer.from(kind.directory)) === directory);
}

export const findBuiltInDirectory = (directory: ByteString): ObjectKind | undefined =>
  findStoredKind(builtIn, directory);

/** A kind whose definition is gone or cannot be read, by the directory that still has its objects. */
export function guessKind(directory: ByteString, isNamespaced: boolean): ObjectKind {
  const path = Buffer.from(directory, 'latin1').toString().replace(/\/$/u, '');
  const [plural = '', group = ''] = path.split('/').reverse();
  return {
    ...{ group, plural, kind: plural, singular: plural, isNamespaced },
    version: '',
    shortNames: [],
    categories: [],
    directory: `${path}/`,
  };
}
