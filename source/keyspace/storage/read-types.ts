import { type ByteString, keyAfter, prefixEnd, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import { definitionsDirectory } from '../../kubernetes/codec/owners.js';
import { isInternalDirectory } from '../../kubernetes/codec/registry-children.js';
import type { Keyring } from '../../kubernetes/encryption/keyring.js';
import {
  type Definition,
  isBuiltInDirectory,
  parseDefinition,
  ReadableTypes,
} from '../../kubernetes/objects/versions/readable-types.js';
import { readRelease } from '../../kubernetes/objects/versions/release.js';
import { surveyUsage, type UsagePorts } from '../search/usage.js';
import { defaultSeparator } from '../tree/separator.js';
import type { KindStorage } from './kind-storage.js';
import { findPlaintext } from './kind-tally.js';

export interface RegistryPorts extends UsagePorts {
  readonly root: ByteString;
  /** A past revision; undefined for the current revision. */
  readonly pastRevision?: number | undefined;
  /** The reads must deliver the stored bytes. */
  readonly keyring: Keyring;
  /** True if only sizes and encryption matter. No value is decoded then. */
  readonly skipsContent?: boolean;
  /** The image of the API server, if this host has its manifest. */
  readonly apiServerImage?: string | undefined;
}

export type CountedKind = Pick<KindStorage, 'resource' | 'directory' | 'count'>;

export interface CountedKinds {
  readonly revision: number;
  readonly kinds: readonly CountedKind[];
}

/** Counts the objects of each kind. It reads no value. */
export async function countKinds(ports: RegistryPorts): Promise<CountedKinds> {
  const { root, pastRevision } = ports;
  const past = { revision: pastRevision, isPast: pastRevision !== undefined };
  const query = { by: 'kind', prefix: root, separator: defaultSeparator, depth: 1, ...past } as const;
  const { groups, revision } = await surveyUsage(query, ports);
  const kinds = groups.map(({ name, path = root, keys }) => ({
    resource: name,
    directory: path.slice(root.length),
    count: keys,
  }));
  return { revision, kinds };
}

/** Reads the version of Kubernetes, and the definitions of the custom kinds that have objects. */
export async function readTypes({ kinds }: CountedKinds, ports: RegistryPorts): Promise<ReadableTypes> {
  const { root, apiServerImage } = ports;
  const release = await readRelease(
    (prefix, limit) => readPlaintexts(root + prefix, prefixEnd(root + prefix), limit, ports),
    apiServerImage,
  );
  const definitions: Definition[] = [];
  for (const { resource, directory } of kinds) {
    if (!isBuiltInDirectory(directory) && !isInternalDirectory(resource)) {
      const key = root + definitionsDirectory + resource;
      const values = await readPlaintexts(key, keyAfter(key), 1, ports);
      definitions.push(...values.flatMap((value) => parseDefinition(value) ?? []));
    }
  }
  return new ReadableTypes(release, definitions);
}

async function readPlaintexts(
  from: ByteString,
  to: ByteString,
  limit: number,
  { range, budget, keyring, pastRevision = 0, signal }: RegistryPorts,
): Promise<readonly Uint8Array[]> {
  await budget.waitForRequest(signal);
  const request = { key: rangeStart(from), rangeEnd: rangeEnd(to), limit, revision: pastRevision };
  const { kvs, count } = await range({ ...request, serializable: true }, { signal });
  budget.countKeysVisited(count);
  const values = kvs.map(async ({ key, value }) => findPlaintext(value, await keyring.decrypt(key, value)));
  return (await Promise.all(values)).filter((value) => value !== undefined);
}
