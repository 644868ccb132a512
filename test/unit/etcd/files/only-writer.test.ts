import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

/** Calls that can create or change a file without the checks of `source/etcd/files/`. */
const unguardedWrite =
  /\b(?:(?:writeFile|appendFile|copyFile|cp)(?:Sync)?\(|createWriteStream\(|writeFileAtomically\(|realDisk\b|toDiskFile\(|O_(?:CREAT|WRONLY|RDWR)\b|open(?:Sync)?\([^;]*?,\s*'(?:[wa]|r\+)[sx+]*')/u;

/** Small files of the program itself, under names that it chooses. */
const ownFiles = [
  'actions/plans/audit-file.ts',
  ...['host-lock', 'journal', 'kept-files'].map((name) => `actions/repair/${name}.ts`),
  'commands/aliases/difference-note.ts',
  'startup/compiled-code.ts',
  'etcd/connect/contexts/contexts-file.ts',
  'etcd/destination/save-record.ts',
  'etcd/identity/rescue-record.ts',
  'inspector/config/settings-file.ts',
  'inspector/value/effects/editor.ts',
  'local/cluster/cluster.ts',
  'startup/program-files.ts',
  'etcd/connect/members/known-clusters.ts',
  'triage/collect/backups/stores/store-memory.ts',
];
/** These write into the directory of a stopped member, under a plan that has checked its disk. */
const repairs = ['prepare-rejoin', 'replace-data', 'salvage-record', 'swap'].map(
  (name) => `actions/rescue/${name}.ts`,
);
/** These open a file themselves, and write to it through a guard. */
const guarded = [
  'base/debug/bounded-file.ts',
  'etcd/snapshots/defragment-database.ts',
  'etcd/snapshots/unpack.ts',
];

test('every other file is written with writeUserFile or as a private file of source/etcd/files/', () => {
  const root = new URL('../../../../source/', import.meta.url);
  const writers = readdirSync(root, { recursive: true, encoding: 'utf8' })
    .filter((path) => /\.tsx?$/u.test(path) && !/^(?:base|etcd)\/files\//u.test(path))
    .filter((path) => unguardedWrite.test(readFileSync(new URL(path, root), 'utf8')));
  assert.deepEqual(writers.toSorted(), [...ownFiles, ...repairs, ...guarded].toSorted());
});
