import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { type TestContext, test } from 'node:test';
import { build } from 'esbuild';
import { editPackages, type PackageEdit, replacing } from '../../../scripts/build/package-edits.mjs';
import { emptyFolder } from '../../support/empty-folder.js';

const edit: PackageEdit = {
  file: 'layout/load.js',
  change: 'does not await',
  apply: replacing([/await ready/u, 'ready']),
};

/** Bundles a program that imports the package `layout`, whose only file has this name and text. */
async function bundle(t: TestContext, file: string, text: string): Promise<string> {
  const root = await emptyFolder(t);
  const folder = path.join(root, 'node_modules', 'layout');
  await mkdir(folder, { recursive: true });
  await writeFile(path.join(folder, 'package.json'), JSON.stringify({ main: file }));
  await writeFile(path.join(folder, file), text);
  const { outputFiles } = await build({
    stdin: { contents: "import 'layout';", resolveDir: root },
    bundle: true,
    format: 'esm',
    write: false,
    logLevel: 'silent',
    plugins: [editPackages([edit])],
  });
  return outputFiles.map((output) => output.text).join('');
}

test('the bundle has the edited text', async (t) => {
  assert.match(await bundle(t, 'load.js', 'start(await ready);'), /^start\(ready\);$/mu);
});

test('the build fails when a new version of the package has changed the text', async (t) => {
  await assert.rejects(
    bundle(t, 'load.js', 'start(await loaded);'),
    /layout\/load\.js no longer has the text/u,
  );
});

test('the build fails when a new version of the package has renamed the file', async (t) => {
  await assert.rejects(
    bundle(t, 'start.js', 'start(await ready);'),
    /layout\/load\.js is not in the bundle/u,
  );
});
