/** Changes to the text of packages. Only the bundle has them. */

/** @param replacements pairs of a pattern and its replacement, for the files that match `filter` */
const edit = (name, filter, ...replacements) => ({ name, filter, replacements });

/**
 * Returns the changed text of a file.
 * @throws Error if a new version of the package no longer has the text that is replaced
 */
export const applyEdit = ({ name, replacements }, file, text) =>
  replacements.reduce((source, [from, to]) => {
    if (source.search(from) < 0) {
      throw new Error(
        `${file} is not the version that scripts/build/package-edits.mjs knows: look at ${name} again`,
      );
    }
    return source.replace(from, to);
  }, text);

/** Removes Ink's development code, which has top-level awaits and loads devtools. */
const stripInkDevelopment = edit('strip-ink-development', /[\\/]ink[\\/]build[\\/]reconciler\.js$/, [
  /^if \(process\.env\['DEV'\] === 'true'\) \{[\s\S]*?^\}\n/gmu,
  '',
]);

/**
 * Loads Yoga synchronously. Yoga reads its own data URL with `fetch`, which makes Node load its whole HTTP
 * client and costs 20 ms at each start. Its own base64 decoder costs another 5 ms. No module has to wait for
 * it with a top-level await.
 */
const loadYogaAtOnce = edit(
  'load-yoga-at-once',
  /[\\/]yoga-layout[\\/]dist[\\/]binaries[\\/]/,
  [
    /\(function\(\)\{return w\|\|"function"!=typeof WebAssembly\.instantiateStreaming[\s\S]*?\}\)\(\)\.catch\(ca\);return\{\}/u,
    'a(new WebAssembly.Instance(new WebAssembly.Module(Buffer.from(H.slice(37),"base64")),d));return{}',
  ],
  [/return loadYoga\.ready/u, 'return h'],
);
const beginYogaAtOnce = edit('begin-yoga-at-once', /[\\/]yoga-layout[\\/]dist[\\/]src[\\/]index\.js$/, [
  /await loadYoga\(\)/u,
  'loadYoga()',
]);

/**
 * Stops lmdb from calling V8 directly on Node 22. Only a module that was compiled for that version of Node
 * could do this.
 */
const useNodeApiAlone = edit('use-node-api-alone', /[\\/]lmdb[\\/]node-index\.js$/, [
  /versions\.v8 && \+majorVersion == nativeAddon\.version\.nodeCompiledVersion/u,
  'false',
]);

/**
 * Removes a function that lmdb creates from text with `eval`, because the bundle changes the names in it. It
 * reads keys as text, and all keys here are bytes.
 */
const dropKeysOfText = edit('drop-keys-of-text', /[\\/]ordered-binary[\\/]index\.js$/, [
  /\beval\(makeStringBuilder\(\)\)/u,
  "() => { throw new Error('a key was read as text'); }",
]);

export const packageEdits = [
  stripInkDevelopment,
  loadYogaAtOnce,
  beginYogaAtOnce,
  useNodeApiAlone,
  dropKeysOfText,
];
