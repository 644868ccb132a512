/**
 * Lets Node run the source for tests and benchmarks: `node --import ./scripts/load-source.mjs FILE.ts`.
 *
 * Node removes the types itself, so that the code runs as it is written and needs no source maps. Packages are loaded
 * as they were published.
 */

import { existsSync, readFileSync } from 'node:fs';
import { createRequire, enableCompileCache, registerHooks } from 'node:module';
import { fileURLToPath } from 'node:url';

const require = createRequire(import.meta.url);
const root = new URL('..', import.meta.url).href;
const packages = `${root}node_modules/`;

/** Returns the TypeScript file that an import of the project means by `.js`, if there is one. */
function findSource(specifier, parentUrl = root) {
  if (!specifier.endsWith('.js') || !/^(\.|\/|file:)/u.test(specifier) || parentUrl.startsWith(packages)) {
    return undefined;
  }
  const stem = new URL(specifier, parentUrl).href.slice(0, -'.js'.length);
  return [`${stem}.ts`, `${stem}.tsx`].find((url) => existsSync(new URL(url)));
}

/** Node does not know JSX. */
function compileJsx(file) {
  const options = { loader: 'tsx', jsx: 'automatic', sourcefile: file };
  return require('esbuild').transformSync(readFileSync(file, 'utf8'), options).code;
}

enableCompileCache(fileURLToPath(`${packages}.cache/compiled`));
registerHooks({
  resolve(specifier, context, next) {
    const url = findSource(specifier, context.parentURL);
    return url === undefined ? next(specifier, context) : { url, shortCircuit: true };
  },
  load(url, context, next) {
    if (url.endsWith('.tsx')) {
      return { format: 'module', source: compileJsx(fileURLToPath(url)), shortCircuit: true };
    }
    return next(url, context);
  },
});
