/** Changes to packages. The bundle has all of them, and tests have the patches. */

import { readFileSync } from 'node:fs';
import { applyPatch, parsePatch } from 'diff';

/**
 * @typedef {object} PackageEdit
 * @property {string} file a path below `node_modules/`
 * @property {string} change printed in the third-party notices
 * @property {(text: string) => string | false} apply returns false if the text is not as expected
 */

const readProjectFile = (file) => readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');

/**
 * @param {[RegExp, string][]} replacements
 * @returns {PackageEdit['apply']}
 */
export const replacing =
  (...replacements) =>
  (text) =>
    replacements.every(([from]) => text.search(from) >= 0) &&
    replacements.reduce((source, [from, to]) => source.replace(from, to), text);

/**
 * A part of the program is evaluated synchronously, so no module in it may have a top-level `await`.
 * @type {readonly PackageEdit[]}
 */
const editsForBundling = [
  {
    // esbuild's `define` cannot remove these blocks, because Ink imports `process`.
    file: 'ink/build/reconciler.js',
    change: "does not load React's developer tools",
    apply: replacing([/^if \(process\.env\['DEV'\] === 'true'\) \{[\s\S]*?^\}\n/gmu, '']),
  },
  {
    file: 'yoga-layout/dist/binaries/yoga-wasm-base64-esm.js',
    change: 'instantiates its WebAssembly synchronously',
    apply: replacing(
      [
        /\(function\(\)\{return w\|\|"function"!=typeof WebAssembly\.instantiateStreaming[\s\S]*?\}\)\(\)\.catch\(ca\);return\{\}/u,
        'a(new WebAssembly.Instance(new WebAssembly.Module(Buffer.from(H.slice(37),"base64")),d));return{}',
      ],
      [/return loadYoga\.ready/u, 'return h'],
    ),
  },
  {
    file: 'yoga-layout/dist/src/index.js',
    change: 'does not await its WebAssembly',
    apply: replacing([/await loadYoga\(\)/u, 'loadYoga()']),
  },
];

/** @type {[RegExp, string]} */
const lazySegmenter = [
  /^const (\w+) = (new Intl\.Segmenter\(.*\));$/mu,
  'let $1Made; const $1 = { segment: (text) => ($1Made ??= $2).segment(text) };',
];

/** @returns {PackageEdit} */
const deferTables = (file, ...replacements) => ({
  file,
  change: 'builds its tables when they are first needed',
  apply: replacing(...replacements),
});

/** These packages load Unicode tables when they are imported, and a screen of one-cell characters needs none. */
const editsForUnicode = [
  deferTables('string-width/index.js', lazySegmenter, [
    /^const emojiPrefixRegex = (.*);$/mu,
    'let emojiMade; const emojiPrefixRegex = { exec: (text) => (emojiMade ??= $1).exec(text), test: (text) => emojiPrefixRegex.exec(text) !== null };',
  ]),
  deferTables('wrap-ansi/index.js', lazySegmenter),
  deferTables('slice-ansi/tokenize-ansi.js', lazySegmenter),
  deferTables('@alcalzone/ansi-tokenize/build/tokenize.js', lazySegmenter),
];

/**
 * The patches for speed that `bundlePatches` in package.json names. Each file says why it exists.
 * @type {readonly PackageEdit[]}
 */
export const patches = Object.entries(JSON.parse(readProjectFile('package.json')).bundlePatches).flatMap(
  ([name, file]) =>
    parsePatch(readProjectFile(file)).map((patch) => ({
      file: patch.newFileName.replace(/^b\//u, `${name}/`),
      change: `is patched with etcdscope's ${file}`,
      apply: (text) => applyPatch(text, patch),
    })),
);

/** The edits of Ink and of the packages that it imports. */
export const inkEdits = [...editsForBundling, ...editsForUnicode, ...patches];

/** The program gives meow a name in place of a package.json. meow's readers of that file take 8 ms of each start. */
const meowEdit = {
  file: 'meow/build/dependencies.js',
  change: 'does not load the code that checks a package.json',
  apply: replacing(
    [
      /^var normalizeExports = .*\nconst normalizePackageData = .*$/mu,
      'const normalizePackageData = () => {};',
    ],
    [/^promisify\(execFile\);$/mu, ''],
    [/^var libExports = .*$/mu, 'var libExports = {};'],
  ),
};

export const programEdits = [...inkEdits, meowEdit];

const advice = 'review its edit or patch (see scripts/build/package-edits.mjs)';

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
        const contents = edit.apply(readFileSync(path, 'utf8'));
        return contents === false
          ? { errors: [{ text: `${edit.file} no longer has the text that is replaced: ${advice}` }] }
          : { contents, loader: 'js' };
      });
    }
    build.onEnd(() => ({
      errors: [...unapplied].map(({ file }) => ({ text: `${file} is not in the bundle: ${advice}` })),
    }));
  },
});
