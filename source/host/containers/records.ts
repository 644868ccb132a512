/** Reads the records of container runtimes. A field that is missing, or has another type, counts as empty. */

import { Bucket, type Database, openDatabase } from '../../../node-core/formats/bbolt/reader.js';
import { findBucketAt, findValueAt } from '../../../node-core/formats/bbolt/tree.js';
import { collectAll } from '../../base/collections.js';
import { tryRead } from '../failed-reads.js';
import { type HostFiles, readText } from '../host-files.js';
import { withFile } from '../read-file.js';
import { parseVariables } from '../shell-words.js';

export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export const readJson = async (host: HostFiles, path: string): Promise<unknown> =>
  parseJson(await readText(host, path));

export const valueAt = (record: unknown, ...path: readonly string[]): unknown =>
  path.reduce((value, key) => (value instanceof Object ? Reflect.get(value, key) : undefined), record);

export function textAt(record: unknown, ...path: readonly string[]): string {
  const value = valueAt(record, ...path);
  return value instanceof Object ? '' : String(value ?? '');
}

export function entriesAt(
  record: unknown,
  ...path: readonly string[]
): readonly (readonly [string, unknown])[] {
  const value = valueAt(record, ...path);
  return value instanceof Object ? Object.entries(value) : [];
}

export const itemsAt = (record: unknown, ...path: readonly string[]): readonly unknown[] =>
  entriesAt(record, ...path).map(([, item]) => item);

export const textsAt = (record: unknown, ...path: readonly string[]): readonly string[] =>
  itemsAt(record, ...path).map((item) => textAt(item));

/** Parses `UID` or `UID:GID`. Without a user, a container runs as root. */
export const parseUid = (user: string): number | undefined =>
  /^\d*(?::|$)/u.test(user) ? Number(user.split(':')[0]) : undefined;

/** Source: config.md of the OCI runtime specification. */
export const parseOciSpec = (spec: unknown) => ({
  command: textsAt(spec, 'process', 'args'),
  variables: parseVariables(textsAt(spec, 'process', 'env')),
  workingDirectory: textAt(spec, 'process', 'cwd'),
  mounts: itemsAt(spec, 'mounts').map((mount) => ({
    inside: textAt(mount, 'destination'),
    outside: [textAt(mount, 'type'), ...textsAt(mount, 'options')].some((word) => /^r?bind$/u.test(word))
      ? textAt(mount, 'source')
      : undefined,
  })),
  uid:
    itemsAt(spec, 'linux', 'uidMappings').length > 0
      ? undefined
      : parseUid(textAt(spec, 'process', 'user', 'uid')),
  hasHostNetwork: !itemsAt(spec, 'linux', 'namespaces').some((each) => textAt(each, 'type') === 'network'),
});

/** The plugin `local-persist` keeps its volumes in plain directories. */
export const isMountingPlugin = (driver: string): boolean => !['', 'local', 'local-persist'].includes(driver);

/** Reads a bbolt file without its lock, which the runtime holds. Undefined if that fails. */
export const readBolt = <T>(host: HostFiles, path: string, read: (database: Database) => Promise<T>) =>
  tryRead(path, async () =>
    withFile(await host.actualPath(path), async (file) => read(await openDatabase(file))),
  );

export async function listBuckets({ pages }: Database, path: readonly string[]): Promise<readonly string[]> {
  const root = await pages.run(findBucketAt(pages.meta, path));
  const names = root === undefined ? [] : await new Bucket(pages, root).bucketNames();
  return names.map((name) => Buffer.from(name).toString());
}

export async function listKeys({ pages }: Database, path: readonly string[]): Promise<readonly string[]> {
  const root = await pages.run(findBucketAt(pages.meta, path));
  const batches = root === undefined ? [] : await collectAll(new Bucket(pages, root).entries());
  return batches.flat().map(({ key }) => Buffer.from(key).toString());
}

export const readValue = async ({ pages }: Database, path: readonly string[], key: string): Promise<string> =>
  Buffer.from((await pages.run(findValueAt(pages.meta, path, key))) ?? []).toString();
