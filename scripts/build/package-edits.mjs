/**
 * The changes without which packages cannot be bundled. A part of the program is evaluated synchronously, so no module
 * in it may have a top-level `await`. Only the bundle has these changes: tests load the packages as they were published.
 */

import { readFileSync } from 'node:fs';

/** @typedef {{ file: string, change: string, replacements: [RegExp, string][] }} PackageEdit */

/**
 * `file` is a path below `node_modules/`. `change` is printed in the third-party notices.
 * @type {readonly PackageEdit[]}
 */
export const packageEdits = [
  {
    // esbuild's `define` cannot remove these blocks, because Ink imports `process`.
    file: 'ink/build/reconciler.js',
    change: "does not load React's developer tools",
    replacements: [[/^if \(process\.env\['DEV'\] === 'true'\) \{[\s\S]*?^\}\n/gmu, '']],
  },
  {
    file: 'yoga-layout/dist/binaries/yoga-wasm-base64-esm.js',
    change: 'instantiates its WebAssembly synchronously',
    replacements: [
      [
        /\(function\(\)\{return w\|\|"function"!=typeof WebAssembly\.instantiateStreaming[\s\S]*?\}\)\(\)\.catch\(ca\);return\{\}/u,
        'a(new WebAssembly.Instance(new WebAssembly.Module(Buffer.from(H.slice(37),"base64")),d));return{}',
      ],
      [/return loadYoga\.ready/u, 'return h'],
    ],
  },
  {
    file: 'yoga-layout/dist/src/index.js',
    change: 'does not await its WebAssembly',
    replacements: [[/await loadYoga\(\)/u, 'loadYoga()']],
  },
];

const advice = 'review its edit in scripts/build/package-edits.mjs';

/** @param {PackageEdit} edit */
function applyEdit({ file, replacements }, text) {
  return replacements.reduce((source, [from, to]) => {
    if (source.search(from) < 0) {
      throw new Error(`${file} no longer has the text ${from}: ${advice}`);
    }
    return source.replace(from, to);
  }, text);
}

/**
 * Applies the edits. The build fails if the text of one is gone, or if its file is not in the bundle.
 * @param {readonly PackageEdit[]} edits
 * @returns {import('esbuild').Plugin}
 */
export const editPackages = (edits) => ({
  name: 'edit-packages',
  setup(build) {
    const unapplied = new Set(edits);
    for (const edit of edits) {
      const pattern = `/node_modules/${edit.file}$`.replaceAll('.', '\\.').replaceAll('/', '[\\\\/]');
      build.onLoad({ filter: new RegExp(pattern) }, ({ path }) => {
        unapplied.delete(edit);
        return { contents: applyEdit(edit, readFileSync(path, 'utf8')), loader: 'js' };
      });
    }
    build.onEnd(() => ({
      errors: [...unapplied].map(({ file }) => ({ text: `${file} is not in the bundle: ${advice}` })),
    }));
  },
});
