/**
 * Lets Node run the source for tests and benchmarks: `node --import ./scripts/load-source.mjs FILE.ts`.
 *
 * Node removes the types itself, so that the code runs as it is written and needs no source maps. Packages get the
 * same patches for speed as in the bundle.
 * `tsx` is slower, because it names each closure at run time.
 */

import { existsSync, readFileSync } from 'node:fs';
import { createRequire, enableCompileCache, registerHooks } from 'node:module';
import { fileURLToPath } from 'node:url';

const require = createRequire(import.meta.url);
const root = new URL('..', import.meta.url).href;
const packages = `${root}node_modules/`;

/** The TypeScript file of each URL that ends in `.js`. Most files are imported many times. */
const sources = new Map();

/** Returns the TypeScript file that an import of the project means by `.js`, if there is one. */
function findSource(specifier, parentUrl = root) {
  if (!specifier.endsWith('.js') || !/^(\.|\/|file:)/u.test(specifier) || parentUrl.startsWith(packages)) {
    return undefined;
  }
  const stem = new URL(specifier, parentUrl).href.slice(0, -'.js'.length);
  const source = sources.get(stem) ?? [`${stem}.ts`, `${stem}.tsx`].find((url) => existsSync(new URL(url)));
  sources.set(stem, source);
  return source;
}

/** Node does not know JSX. */
function compileJsx(file) {
  const options = { loader: 'tsx', jsx: 'automatic', sourcefile: file };
  return require('esbuild').transformSync(readFileSync(file, 'utf8'), options).code;
}

const { bundlePatches } = require('../package.json');

/** Returns the patched text of a package's file, or undefined if it has no patch. */
function applyPatch(url) {
  if (!Object.keys(bundlePatches).some((name) => url.startsWith(`${packages}${name}/`))) {
    return undefined;
  }
  const { patches } = require('./build/package-edits.mjs');
  return patches.find(({ file }) => url === packages + file)?.apply(readFileSync(new URL(url), 'utf8'));
}

enableCompileCache(fileURLToPath(`${packages}.cache/compiled`));
registerHooks({
  resolve(specifier, context, next) {
    const url = findSource(specifier, context.parentURL);
    return url === undefined ? next(specifier, context) : { url, shortCircuit: true };
  },
  load(url, context, next) {
    const source = url.endsWith('.tsx') ? compileJsx(fileURLToPath(url)) : applyPatch(url);
    return source === undefined ? next(url, context) : { format: 'module', source, shortCircuit: true };
  },
});

await import('../source/startup/wake-thread-pool.ts');
