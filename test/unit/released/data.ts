import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { openServed } from '../../support/node-core/served-file.js';
import { type Check, type Release, rootLogin } from './release.js';

/** A key as `etcdctl get -w json` prints it. */
interface StoredKey {
  readonly key: string;
  readonly value: string;
  readonly create_revision: number;
  readonly mod_revision: number;
  readonly version: number;
  readonly lease?: string;
}

interface StoredKeys {
  readonly header: { readonly cluster_id: string; readonly member_id: string; readonly revision: number };
  readonly kvs: readonly StoredKey[];
}

/** The 64-bit ids become strings, because a number would round them. */
const parseKeys = (json: string): StoredKeys =>
  JSON.parse(json.replace(/(?<="(?:lease|cluster_id|member_id)":)\d+/gu, '"$&"'));

const toBase64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');

/** Opens a data directory or a backup as `--file` does, and compares it with `keys.json` and `hashkv`. */
async function assertOpensWhole(t: TestContext, release: Release, path: string): Promise<void> {
  const expected = parseKeys(release.read('keys.json'));
  const { client } = await openServed(t, path);
  const { kvs, header } = await client.kv.range({ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) });
  assert.deepEqual(
    kvs.map((kv) => ({
      key: toBase64(kv.key),
      value: toBase64(kv.value),
      create_revision: kv.createRevision,
      mod_revision: kv.modRevision,
      version: kv.version,
      ...(kv.lease === 0n ? {} : { lease: String(kv.lease) }),
    })),
    expected.kvs,
  );
  assert.equal(header?.revision, expected.header.revision);
  assert.equal((await client.maintenance.hashKv(0)).hash, Number(release.read('hashkv')));
  const { leases } = await client.lease.list();
  assert.deepEqual(
    leases.map(({ id }) => String(id)),
    expected.kvs.flatMap(({ lease }) => lease ?? []),
  );
}

export const checkDataDirectory: Check = async (release, _file, t) => {
  await assertOpensWhole(t, release, await release.unpackData());
};

export const checkKeys: Check = async (release, file) => {
  const member = await release.startStoredMember();
  const select = ({ header: { cluster_id, member_id, revision }, kvs }: StoredKeys) => ({
    cluster_id,
    member_id,
    revision,
    kvs,
  });
  const json = await release
    .makeHome()
    .run(['ctl', 'get', '', '--prefix', '-wjson', ...member, ...rootLogin]);
  assert.deepEqual(select(parseKeys(json)), select(parseKeys(release.read(file))));

  // Authentication is still on, and the other user has kept the password and the permission.
  await release.makeHome().run(['ctl', 'get', '/config/k1', ...member], [1]);
  await release.makeHome().run(['ctl', 'get', '/config/k1', '--user', 'ann:annpw', ...member]);
};

/** The hash covers the history since the compaction, which `keys.json` does not show. */
export const checkHash: Check = async (release, file) => {
  const member = await release.startStoredMember();
  const json = await release.makeHome().run(['ctl', 'endpoint', 'hashkv', '-wjson', ...member, ...rootLogin]);
  assert.equal(JSON.parse(json)[0].HashKV.hash, Number(release.read(file)));
};

export const checkBackup: Check = async (release, file, t) => {
  const home = release.makeHome();
  const backup = join(home.directory, file);
  cpSync(join(release.folder, file), backup);
  await assertOpensWhole(t, release, backup);
  await home.run(['snapshot', 'verify', backup]);

  const restored = join(home.directory, 'restored');
  await home.run(['snapshot', 'restore', backup, '--data-dir', restored]);
  await assertOpensWhole(t, release, restored);

  // Retention recognizes a backup by its name.
  const { files } = JSON.parse(await home.run(['snapshot', 'list', dirname(backup), '-w', 'json']));
  assert.deepEqual(
    files.map(({ path, revision }: { path: string; revision: number }) => [basename(path), revision]),
    [[basename(file), parseKeys(release.read('keys.json')).header.revision]],
  );
  const member = await release.startStoredMember();
  const save = ['snapshot', 'save', '--dir', dirname(backup), '--keep', '1', '-w', 'json'];
  assert.deepEqual(JSON.parse(await home.run([...save, ...member, ...rootLogin])).removed, [backup]);
};

/** Releases that wrote the same bytes need only one import. */
const importedTexts = new Set<string>();

async function assertImportsWhole(release: Release, file: string): Promise<void> {
  if (importedTexts.has(release.read(file))) {
    return;
  }
  const home = release.makeHome();
  const empty = release.newMember;
  await home.run(['ctl', 'del', '/config/', '--prefix', ...empty]);
  await home.run(['import', join(release.folder, file), '--yes', ...empty]);
  const listPairs = (json: string) => parseKeys(json).kvs.map(({ key, value }) => [key, value]);
  assert.deepEqual(
    listPairs(await home.run(['ctl', 'get', '/config/', '--prefix', '-wjson', ...empty])),
    listPairs(release.read(file)),
  );
  importedTexts.add(release.read(file));
}

export const checkExport: Check = async (release, file) => {
  await assertImportsWhole(release, file);

  // Scripts read exports, too.
  const home = release.makeHome();
  const exported = join(home.directory, file);
  await home.run(['export', '/config/', exported, ...(await release.startStoredMember()), ...rootLogin]);
  assert.partialDeepStrictEqual(parseKeys(readFileSync(exported, 'utf8')), parseKeys(release.read(file)));
};
